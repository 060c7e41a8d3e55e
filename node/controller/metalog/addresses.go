package metalog

import (
	"errors"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/quorum"
)

// Addresses keeps the endpoints of the voters in the log up to date, with UpdateRaftVoter (key 82, KIP-853).
//
// A voter that has moved gets no messages of Raft, and so knows neither the leader nor its epoch. It sends the request
// to one controller after the other, and takes the epoch from the responses.
type Addresses struct {
	node    *local.Node
	replica *Replica
	peers   *Peers

	nextRequest time.Duration
	attempts    int // selects the next controller
}

const (
	addressInterval = time.Second // between two attempts; also the timeout of a request
	kraftVersion    = 1           // the level of kraft.version with voters in the log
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
		_ = a.propose(self) // the next tick tries again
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

// send sends a request on a connection of its own, because an earlier release closes it. A request without an epoch is
// repeated with that of the response.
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
func (a *Addresses) Serve(listener string, req *kmsg.UpdateRaftVoterRequest) kmsg.Response {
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
	if err := a.update(req, leader.LeaderEpoch); err != nil {
		resp.ErrorCode = err.Code
	}
	return resp
}

func (a *Addresses) update(req *kmsg.UpdateRaftVoterRequest, epoch int32) *kerr.Error {
	v, levels := quorum.Voter{ID: req.VoterID, Dir: req.VoterDirectoryID}, req.KRaftVersionFeature
	for _, l := range req.Listeners {
		v.Endpoints = append(v.Endpoints, quorum.Endpoint{Name: l.Name, Host: l.Host, Port: l.Port})
	}
	switch {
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
	return a.propose(v)
}

// propose proposes the endpoints of a voter, if they are new. This node must lead.
func (a *Addresses) propose(v quorum.Voter) *kerr.Error {
	isUsable := func(e quorum.Endpoint) bool { return e.Name == a.node.Config.ControllerListenerName && e.Host != "" }
	if v.ID < 0 || v.Dir.IsZero() || !HasValidEndpoints(v) || !slices.ContainsFunc(v.Endpoints, isUsable) {
		return kerr.InvalidRequest
	}
	if a.isCommitted(v) {
		return nil
	}
	err := a.replica.Voter().UpdateVoter(a.node.Now, v, a.node.Out)
	switch {
	case errors.Is(err, quorum.ErrVoters):
		return kerr.VoterNotFound
	case err != nil:
		return kerr.RequestTimedOut // another change is in progress
	}
	e := v.Endpoints[slices.IndexFunc(v.Endpoints, isUsable)]
	a.node.Out.Logf(env.Info, "voter %d advertises other listeners: it is now reached at host %q, port %d",
		v.ID, e.Host, e.Port)
	return nil
}
