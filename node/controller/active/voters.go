package active

import (
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/controller/metalog"
	"odradek/node/local"
	"odradek/node/quorum"
	"odradek/node/wire"
)

// voterChanges handles AddRaftVoter, key 80, and RemoveRaftVoter, key 81 (KIP-853). The quorum changes one voter at
// a time. A voter that lost its disk is removed with its old directory id and added with the new one. A controller
// must respond at its endpoints to be added; otherwise the response is REQUEST_TIMED_OUT.
type voterChanges struct {
	node      *local.Node
	replica   *metalog.Replica
	observers *metalog.Observers
	addresses *metalog.Addresses
}

// MaxWait is the longest time that the active controller lets a request wait: that of a change of the voters.
const MaxWait = 30 * time.Second

// pollInterval is how often pollUntil checks its condition.
const pollInterval = 50 * time.Millisecond

// add adds a voter once it has all committed records, as Kafka does. A voter that is offline
// would reduce the number of failures that the quorum tolerates.
func (c voterChanges) add(req *kmsg.AddRaftVoterRequest, done func(kmsg.Response)) {
	v := quorum.Voter{ID: req.VoterID, Dir: req.VoterDirectoryID}
	for _, l := range req.Listeners {
		v.Endpoints = append(v.Endpoints, quorum.Endpoint{Name: l.Name, Host: l.Host, Port: l.Port})
	}
	switch {
	case c.isOtherCluster(req.ClusterID):
		done(wire.DeniedResponse(req, kerr.InconsistentClusterID))
	case c.replica.HasVoterID(v.ID):
		done(wire.DeniedResponse(req, kerr.DuplicateVoter))
	case v.ID < 0 || !metalog.HasValidEndpoints(v):
		done(wire.DeniedResponse(req, kerr.InvalidRequest))
	default:
		c.addWhenCaughtUp(req, v, done)
	}
}

func (c voterChanges) addWhenCaughtUp(req *kmsg.AddRaftVoterRequest, v quorum.Voter, done func(kmsg.Response)) {
	wait := MaxWait
	if req.TimeoutMillis > 0 {
		wait = min(wait, time.Duration(req.TimeoutMillis)*time.Millisecond)
	}
	until := c.node.Now.Mono + wait
	pollUntil(c.node, c.replica, wait, func() bool { return c.observers.IsCaughtUp(v) }, func(isCaughtUp bool) {
		if !isCaughtUp || !c.replica.IsLeading() {
			done(wire.ErrorResponse(req, kerr.RequestTimedOut.Code))
			return
		}
		c.addresses.Verify(v, func(err error) {
			if err == nil {
				c.proposeAddition(req, v, until, done)
				return
			}
			resp := wire.ErrorResponse(req, kerr.RequestTimedOut.Code).(*kmsg.AddRaftVoterResponse)
			resp.ErrorMessage = new(fmt.Sprintf("%v: name a listener at which the other controllers reach it", err))
			done(resp)
		})
	})
}

func (c voterChanges) proposeAddition(req kmsg.Request, v quorum.Voter, until time.Duration, done func(kmsg.Response)) {
	if !c.replica.IsLeading() || c.replica.Voter() == nil {
		done(wire.ErrorResponse(req, kerr.RequestTimedOut.Code))
		return
	}
	if err := c.replica.Voter().AddVoter(c.node.Now, v, c.node.Out); err != nil {
		done(wire.ErrorResponse(req, voterError(err).Code))
		return
	}
	c.awaitCommit(req, until-c.node.Now.Mono, func() bool { return c.replica.HasVoter(v) }, done)
}

// remove removes a voter if a majority of the remaining ones is online.
func (c voterChanges) remove(req *kmsg.RemoveRaftVoterRequest, done func(kmsg.Response)) {
	v := quorum.Voter{ID: req.VoterID, Dir: req.VoterDirectoryID}
	canDecide := func() bool { return c.replica.Voter() == nil || !c.replica.HasVoter(v) || c.hasMajorityWithout(v) }
	pollUntil(c.node, c.replica, firstResponseWait, canDecide, func(bool) { c.decideRemoval(req, v, done) })
}

// firstResponseWait is how long a removal waits for the other voters. After an election, a start or an addition the
// leader has not heard from all that are online.
const firstResponseWait = 2 * metalog.VoterSilenceTimeout

func (c voterChanges) decideRemoval(req *kmsg.RemoveRaftVoterRequest, v quorum.Voter, done func(kmsg.Response)) {
	switch {
	case !c.replica.IsLeading() || c.replica.Voter() == nil:
		done(wire.ErrorResponse(req, kerr.RequestTimedOut.Code))
	case c.isOtherCluster(req.ClusterID):
		done(wire.DeniedResponse(req, kerr.InconsistentClusterID))
	case !c.replica.HasVoter(v):
		done(wire.DeniedResponse(req, kerr.VoterNotFound))
	case !c.hasMajorityWithout(v):
		resp := wire.ErrorResponse(req, kerr.InvalidRequest.Code).(*kmsg.RemoveRaftVoterResponse)
		resp.ErrorMessage = new("the removal would leave the quorum without a majority, " +
			"because too few of the other voters respond: start them, or replace them first")
		done(resp)
	default:
		if err := c.replica.Voter().RemoveVoter(c.node.Now, v, c.node.Out); err != nil {
			done(wire.DeniedResponse(req, voterError(err)))
			return
		}
		c.awaitCommit(req, MaxWait, func() bool { return !c.replica.HasVoter(v) }, done)
	}
}

// unregister handles UnregisterController, key 94. Controllers have no registration apart from their vote, so it only
// forgets one that has none.
func (c voterChanges) unregister(req *kmsg.UnregisterControllerRequest) kmsg.Response {
	resp, id := kmsg.NewPtrUnregisterControllerResponse(), req.ControllerID
	switch {
	case c.replica.HasVoterID(id):
		resp.ErrorCode = kerr.InvalidRequest.Code
		resp.ErrorMessage = new(fmt.Sprintf(
			`controller %d is a voter: remove it first with "kafka-metadata-quorum remove-controller"`, id))
	case !c.observers.IsController(id):
		resp.ErrorCode = kerr.ControllerIDNotRegistered.Code
		resp.ErrorMessage = new(fmt.Sprintf("controller %d is not registered", id))
	default:
		c.observers.Forget(id)
	}
	return resp
}

// hasMajorityWithout reports whether a majority of the other voters responds. Without one, nothing
// could be committed after the removal, not even the addition of another voter.
func (c voterChanges) hasMajorityWithout(v quorum.Voter) bool {
	others, responding := 0, 0
	for _, r := range c.replica.Voter().Describe(c.node.Now).Voters {
		if metalog.IsSameVoter(r.Voter, v) {
			continue
		}
		others++
		if c.node.Now.Wall-r.LastFetch <= metalog.VoterSilenceTimeout.Milliseconds() {
			responding++
		}
	}
	return others == 0 || responding > others/2 // the quorum refuses to remove the last voter
}

// isOtherCluster reports whether a request names another cluster.
func (c voterChanges) isOtherCluster(id *string) bool {
	return id != nil && *id != c.node.Image.ClusterID
}

// voterError converts an error of the quorum to one of the protocol.
func voterError(err error) *kerr.Error {
	switch {
	case errors.Is(err, quorum.ErrBusy):
		return kerr.RequestTimedOut // another change is in progress; Kafka returns the same
	case errors.Is(err, quorum.ErrVoters):
		return kerr.InvalidRequest
	}
	return proposalError(err)
}

// awaitCommit responds when the change is committed.
func (c voterChanges) awaitCommit(req kmsg.Request, wait time.Duration, isDone func() bool, done func(kmsg.Response)) {
	pollUntil(c.node, c.replica, wait, func() bool { return c.replica.Voter() != nil && isDone() }, func(inTime bool) {
		if !inTime {
			done(wire.ErrorResponse(req, kerr.RequestTimedOut.Code))
			return
		}
		done(wire.ErrorResponse(req, 0))
	})
}

// pollUntil calls done(true) as soon as a condition holds, or done(false) if the time is over or this
// node is no longer the active controller. It checks the condition repeatedly.
func pollUntil(node *local.Node, r *metalog.Replica, wait time.Duration, condition func() bool, done func(bool)) {
	until := node.Now.Mono + wait
	switch {
	case condition():
		done(true)
	case !r.IsLeading() || wait <= 0:
		done(false)
	default:
		node.After(pollInterval, func() { pollUntil(node, r, until-node.Now.Mono, condition, done) })
	}
}
