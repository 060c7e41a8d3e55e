package controller

import (
	"errors"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/quorum"
	"odradek/node/wire"
)

// AddRaftVoter, key 80, and RemoveRaftVoter, key 81 (KIP-853). The active controller changes one
// voter at a time. A voter that lost its disk is removed with its old directory id and added with
// the new one. A controller must be running to be added; otherwise the response is
// REQUEST_TIMED_OUT.

const (
	voterPollInterval  = 50 * time.Millisecond
	voterChangeTimeout = 30 * time.Second

	voterSilenceTimeout = time.Second // a voter that has not responded for so long counts as offline; each responds every 200 ms
)

// addVoter adds a voter once it has all committed records, as Kafka does. A voter that is offline
// would reduce the number of failures that the quorum tolerates.
func (c *Controller) addVoter(req *kmsg.AddRaftVoterRequest, done func(kmsg.Response)) {
	v := quorum.Voter{ID: req.VoterID, Dir: req.VoterDirectoryID}
	for _, l := range req.Listeners {
		v.Endpoints = append(v.Endpoints, quorum.Endpoint{Name: l.Name, Host: l.Host, Port: l.Port})
	}
	code := c.checkCluster(req.ClusterID)
	switch {
	case code != 0:
	case c.hasVoter(func(x quorum.Voter) bool { return x.ID == v.ID }):
		code = kerr.DuplicateVoter.Code
	case v.ID < 0 || !hasValidEndpoints(v):
		code = kerr.InvalidRequest.Code
	}
	if code != 0 {
		done(wire.DeniedResponse(req, kerr.TypedErrorForCode(code)))
		return
	}
	wait := voterTimeout(req.TimeoutMillis)
	until := c.Now.Mono + wait
	c.pollUntil(wait, func() bool { return c.isObserverCaughtUp(v) }, func(isCaughtUp bool) {
		if !isCaughtUp || c.active == nil {
			done(wire.ErrorResponse(req, kerr.RequestTimedOut.Code))
			return
		}
		if code := c.voterErrorCode(c.quorum.AddVoter(c.Now, v, c.Out)); code != 0 {
			done(wire.ErrorResponse(req, code))
			return
		}
		c.awaitVoters(req, until-c.Now.Mono, func() bool { return c.hasVoter(isVoter(v)) }, done)
	})
}

// Limits for the endpoints of a voter. The set of all voters is one record, which each snapshot has.
const (
	maxEndpoints     = 100
	maxEndpointBytes = 255 // of a listener's name or a host
)

// hasValidEndpoints reports whether a voter has endpoints, and they are within the limits.
func hasValidEndpoints(v quorum.Voter) bool {
	isTooLong := func(e quorum.Endpoint) bool { return max(len(e.Name), len(e.Host)) > maxEndpointBytes }
	return len(v.Endpoints) > 0 && len(v.Endpoints) <= maxEndpoints && !slices.ContainsFunc(v.Endpoints, isTooLong)
}

// removeVoter removes a voter if a majority of the remaining ones is online.
func (c *Controller) removeVoter(req *kmsg.RemoveRaftVoterRequest, done func(kmsg.Response)) {
	v := quorum.Voter{ID: req.VoterID, Dir: req.VoterDirectoryID}
	code := c.checkCluster(req.ClusterID)
	switch {
	case code != 0:
	case !c.hasVoter(isVoter(v)):
		code = kerr.VoterNotFound.Code
	case !c.hasMajorityWithout(v):
		resp := wire.ErrorResponse(req, kerr.InvalidRequest.Code).(*kmsg.RemoveRaftVoterResponse)
		resp.ErrorMessage = new("the removal would leave the quorum without a majority, because too few of the other voters respond: start them, or replace them first")
		done(resp)
		return
	default:
		code = c.voterErrorCode(c.quorum.RemoveVoter(c.Now, v, c.Out))
	}
	if code != 0 {
		done(wire.DeniedResponse(req, kerr.TypedErrorForCode(code)))
		return
	}
	c.awaitVoters(req, voterChangeTimeout, func() bool { return !c.hasVoter(isVoter(v)) }, done)
}

// hasMajorityWithout reports whether a majority of the other voters responds. Without one, nothing
// could be committed after the removal, not even the addition of another voter.
func (c *Controller) hasMajorityWithout(v quorum.Voter) bool {
	others, responding := 0, 0
	for _, r := range c.quorum.Describe(c.Now).Voters {
		if isVoter(v)(r.Voter) {
			continue
		}
		if others++; c.Now.Wall-r.LastFetch <= voterSilenceTimeout.Milliseconds() {
			responding++
		}
	}
	return others == 0 || responding > others/2 // the quorum refuses to remove the last voter
}

// voterTimeout returns the timeout of a request, limited to voterChangeTimeout.
func voterTimeout(ms int32) time.Duration {
	if ms <= 0 {
		return voterChangeTimeout
	}
	return min(time.Duration(ms)*time.Millisecond, voterChangeTimeout)
}

// isVoter returns a function that reports whether a voter is v.
func isVoter(v quorum.Voter) func(quorum.Voter) bool {
	return func(x quorum.Voter) bool { return x.ID == v.ID && x.Dir == v.Dir }
}

// hasVoter reports whether a voter satisfies a condition.
func (c *Controller) hasVoter(is func(quorum.Voter) bool) bool {
	return slices.ContainsFunc(c.quorum.Voters(), is)
}

// checkCluster returns INCONSISTENT_CLUSTER_ID if a request is for another cluster.
func (c *Controller) checkCluster(id *string) int16 {
	if id != nil && *id != c.image.ClusterID {
		return kerr.InconsistentClusterID.Code
	}
	return 0
}

// voterErrorCode converts an error of the quorum.
func (c *Controller) voterErrorCode(err error) int16 {
	switch {
	case err == nil:
		return 0
	case errors.Is(err, quorum.ErrBusy):
		return kerr.RequestTimedOut.Code // another change is in progress; Kafka returns the same
	case errors.Is(err, quorum.ErrVoters):
		return kerr.InvalidRequest.Code
	}
	return proposalError(err).Code
}

// awaitVoters responds when the change is committed.
func (c *Controller) awaitVoters(req kmsg.Request, wait time.Duration, isDone func() bool, done func(kmsg.Response)) {
	c.pollUntil(wait, func() bool { return c.quorum != nil && isDone() }, func(inTime bool) {
		if !inTime {
			done(wire.ErrorResponse(req, kerr.RequestTimedOut.Code))
			return
		}
		done(wire.ErrorResponse(req, 0))
	})
}

// pollUntil calls done(true) as soon as a condition holds, or done(false) if the time is over or this
// node is no longer the active controller. It checks the condition repeatedly.
func (c *Controller) pollUntil(wait time.Duration, condition func() bool, done func(inTime bool)) {
	until := c.Now.Mono + wait
	var poll func()
	poll = func() {
		switch {
		case condition():
			done(true)
		case c.active == nil || c.Now.Mono >= until:
			done(false)
		default:
			c.After(voterPollInterval, poll)
		}
	}
	poll()
}
