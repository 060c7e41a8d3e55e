package metalog

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/quorum"
	"odradek/node/wire"
)

// Addresses keeps the endpoints of the voters in the log up to date, with UpdateRaftVoter (key 82, KIP-853).
//
// A voter that has moved gets no messages of Raft, and so knows neither the leader nor its epoch. It sends the request
// to one controller after the other, and takes the epoch from the responses.
//
// Only a leader can correct an address in the log, and none is elected if most are wrong. So an address gets there
// only after the leader has reached the voter at it.
type Addresses struct {
	node    *local.Node
	replica *Replica
	peers   *Peers
	guard   *Guard

	refused     map[int32]string // by voter: the last address that was logged as wrong
	nextRequest time.Duration
	attempts    int // selects the next controller
}

const (
	addressInterval = time.Second // between two attempts; also the timeout of a request
	verifyTimeout   = 3 * time.Second
	kraftVersion    = 1 // the level of kraft.version with voters in the log
)

// Limits for the endpoints of a voter. The set of all voters is one record, which each snapshot has.
const (
	maxEndpoints     = 100
	maxEndpointBytes = 255 // of a listener's name or a host
)

// HasValidEndpoints reports whether a voter has endpoints, and they are within the limits.
func HasValidEndpoints(v quorum.Voter) bool {
	isTooLong := func(e quorum.Endpoint) bool { return max(len(e.Name), len(e.Host)) > maxEndpointBytes }
	return len(v.Endpoints) > 0 && len(v.Endpoints) <= maxEndpoints && !slices.ContainsFunc(v.Endpoints, isTooLong)
}

// tick reports the endpoints of this voter, unless the leader is known to have them. In a static quorum the nodes use
// the addresses of their configuration.
func (a *Addresses) tick() {
	if !a.node.Config.HasDynamicQuorum() || a.replica.Voter() == nil || a.node.Now.Mono < a.nextRequest {
		return
	}
	a.nextRequest = a.node.Now.Mono + addressInterval
	self := a.replica.self()
	self.Endpoints = VoterEndpoints(a.node.Config)
	switch others := a.replica.OtherControllers(); {
	case a.peers.Leader() != NoNode && a.isCommitted(self):
	case a.replica.IsLeading():
		a.update(self, func(*kerr.Error) {}) // the next tick tries again
	case len(others) > 0:
		a.attempts++
		a.send(others[a.attempts%len(others)], a.newRequest(self))
	}
}

// isCommitted reports whether the log has a voter with these endpoints.
func (a *Addresses) isCommitted(v quorum.Voter) bool {
	return slices.ContainsFunc(a.replica.Voters(), func(x quorum.Voter) bool {
		return IsSameVoter(x, v) && slices.Equal(x.Endpoints, v.Endpoints)
	})
}

func (a *Addresses) newRequest(v quorum.Voter) kmsg.UpdateRaftVoterRequest {
	req := kmsg.UpdateRaftVoterRequest{
		ClusterID: new(a.node.Image.ClusterID), CurrentLeaderEpoch: -1, VoterID: v.ID, VoterDirectoryID: v.Dir,
	}
	req.KRaftVersionFeature.MaxSupportedVersion = kraftVersion
	for _, e := range v.Endpoints {
		l := kmsg.UpdateRaftVoterRequestListener{Name: e.Name, Host: e.Host, Port: e.Port}
		req.Listeners = append(req.Listeners, l)
	}
	return req
}

// send sends a request on a connection of its own. A request without an epoch is repeated with
// that of the response.
func (a *Addresses) send(at string, req kmsg.UpdateRaftVoterRequest) {
	l := a.node.NewLink(func() string { return at })
	l.Request(&req, addressInterval, func(resp kmsg.Response, err error) {
		l.Close()
		if err != nil || req.CurrentLeaderEpoch >= 0 {
			return
		}
		leader := resp.(*kmsg.UpdateRaftVoterResponse).CurrentLeader
		if leader.LeaderID != NoNode && leader.LeaderEpoch >= 0 {
			req.CurrentLeaderEpoch = leader.LeaderEpoch
			a.send(at, req)
		}
	})
}

// Serve handles a request that has arrived at a listener. As in Kafka, the response does not wait for the commit.
func (a *Addresses) Serve(listener string, req *kmsg.UpdateRaftVoterRequest, done func(kmsg.Response)) {
	resp := kmsg.NewPtrUpdateRaftVoterResponse()
	leader := &resp.CurrentLeader
	leader.LeaderID, leader.LeaderEpoch = a.peers.Leader(), a.replica.lastEpoch
	if q := a.replica.Voter(); q != nil {
		leader.LeaderEpoch = q.Describe(a.node.Now).Epoch
	}
	for _, v := range a.replica.Voters() {
		for _, e := range v.Endpoints {
			if v.ID == leader.LeaderID && e.Name == listener {
				leader.Host, leader.Port = e.Host, int32(e.Port)
			}
		}
	}
	respond := func(err *kerr.Error) {
		if err != nil {
			resp.ErrorCode = err.Code
		}
		done(resp)
	}
	if err := a.checkRequest(req, leader.LeaderEpoch); err != nil {
		respond(err)
		return
	}
	v := quorum.Voter{ID: req.VoterID, Dir: req.VoterDirectoryID}
	for _, l := range req.Listeners {
		v.Endpoints = append(v.Endpoints, quorum.Endpoint{Name: l.Name, Host: l.Host, Port: l.Port})
	}
	a.update(v, respond)
}

func (a *Addresses) checkRequest(req *kmsg.UpdateRaftVoterRequest, epoch int32) *kerr.Error {
	switch levels := req.KRaftVersionFeature; {
	case req.ClusterID != nil && *req.ClusterID != a.node.Image.ClusterID:
		return kerr.InconsistentClusterID
	case req.CurrentLeaderEpoch < epoch:
		return kerr.FencedLeaderEpoch
	case req.CurrentLeaderEpoch > epoch:
		return kerr.UnknownLeaderEpoch
	case !a.replica.IsLeading() || a.replica.Voter() == nil:
		return kerr.NotLeaderForPartition
	case levels.MinSupportedVersion < 0 || levels.MinSupportedVersion > kraftVersion ||
		levels.MaxSupportedVersion < kraftVersion:
		return kerr.InvalidRequest
	}
	return nil
}

// update proposes the endpoints of a voter, if they are new and can be reached. This node must lead.
func (a *Addresses) update(v quorum.Voter, done func(*kerr.Error)) {
	isUsable := func(e quorum.Endpoint) bool { return e.Name == a.node.Config.ControllerListenerName && e.Host != "" }
	switch {
	case v.ID < 0 || v.Dir.IsZero() || !HasValidEndpoints(v) || !slices.ContainsFunc(v.Endpoints, isUsable):
		done(kerr.InvalidRequest)
	case !a.replica.HasVoter(v):
		done(kerr.VoterNotFound)
	case a.isCommitted(v):
		done(nil)
	case a.replica.IsOnlyVoter() || a.replica.endpointOf(v).Address() == a.replica.addressOf(v.ID):
		done(a.propose(v))
	case a.replica.isSelf(v):
		// It would reach itself even at localhost. The old address works, so the change waits for the next leader.
		done(kerr.RequestTimedOut)
	default:
		a.Verify(v, func(err error) {
			if err != nil {
				a.logRefusal(v, err)
				done(kerr.RequestTimedOut)
				return
			}
			done(a.propose(v))
		})
	}
}

// Verify calls done with an error unless a node responds at its endpoints, which must be valid. Those of a node in
// controller.quorum.voters are not used, and are not checked.
func (a *Addresses) Verify(v quorum.Voter, done func(error)) {
	if slices.ContainsFunc(a.node.Config.Voters, func(x config.Voter) bool { return x.ID == v.ID }) {
		done(nil)
		return
	}
	at := a.replica.endpointOf(v).Address()
	l := a.guard.newLink(func() string { return at })
	l.Request(a.replica.newPull(0, positionOnly), verifyTimeout, func(resp kmsg.Response, err error) {
		l.Close()
		if err != nil {
			done(fmt.Errorf("node %d does not respond at %q", v.ID, at))
			return
		}
		peer := a.guard.parsePosition(resp.(*wire.MetadataPullResponse).Tags.Get(wire.PositionTag))
		if peer.isOtherCluster || (peer.node != v.ID && peer.node != NoNode) { // a new node shows no id
			err = fmt.Errorf("the node at %q is not node %d of this cluster", at, v.ID)
		}
		done(err)
	})
}

// logRefusal logs once that a voter advertises a wrong address.
func (a *Addresses) logRefusal(v quorum.Voter, err error) {
	if at := a.replica.endpointOf(v).Address(); a.refused[v.ID] != at {
		a.refused[v.ID] = at
		a.node.Out.LogLimited(env.Warn, "voter %d keeps the address %q: %v. Correct its advertised.listeners",
			v.ID, a.replica.addressOf(v.ID), err)
	}
}

// propose proposes the endpoints of a voter.
func (a *Addresses) propose(v quorum.Voter) *kerr.Error {
	if !a.replica.IsLeading() || a.replica.Voter() == nil {
		return kerr.NotLeaderForPartition
	}
	err := a.replica.Voter().UpdateVoter(a.node.Now, v, a.node.Out)
	switch {
	case errors.Is(err, quorum.ErrVoters):
		return kerr.VoterNotFound
	case err != nil:
		return kerr.RequestTimedOut // another change is in progress
	}
	e := a.replica.endpointOf(v)
	a.node.Out.Logf(env.Info, "voter %d advertises other listeners: it is now reached at host %q, port %d",
		v.ID, e.Host, e.Port)
	return nil
}
