package metalog

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/quorum"
	"odradek/node/wire"
)

// removalCheck finds out whether this voter was removed from the quorum. A voter that has not
// heard of a leader for a while, or has applied its own removal, asks one controller after the
// other. See quorum.CheckRemoval.
type removalCheck struct {
	node    *local.Node
	replica *Replica
	peers   *Peers
	guard   *Guard

	leaderKnownAt time.Duration // when a leader was known last
	lastRequest   time.Duration // time of the last request
	attempts      int           // selects the next controller
	isPending     bool          // a request is in progress
}

const (
	removalCheckAfter    = 5 * time.Second // without a leader
	removalCheckInterval = time.Second
)

// tick sends a request if one is due.
func (r *removalCheck) tick() {
	q, now := r.replica.Voter(), r.node.Now.Mono
	// A voter without a log starts no election, so it never forgets a leader that has stopped sending to it.
	if q == nil || (r.peers.Leader() != NoNode && !q.IsRemoved() && q.CaughtUp()) {
		r.leaderKnownAt = now
		return
	}
	isSuspect := q.IsRemoved() || now-r.leaderKnownAt >= removalCheckAfter
	if !isSuspect || now-r.lastRequest < removalCheckInterval || r.isPending {
		return
	}
	if all := r.replica.OtherControllers(); len(all) > 0 {
		r.request(all[r.attempts%len(all)])
	}
}

// request pulls the records committed since this voter's high watermark.
func (r *removalCheck) request(at string) {
	r.lastRequest, r.isPending = r.node.Now.Mono, true
	r.attempts++
	req := r.replica.newPull(r.replica.Voter().HighWatermark(), maxPullBytes)
	l := r.guard.newLink(func() string { return at })
	l.Request(req, removalCheckInterval, func(resp kmsg.Response, err error) {
		r.isPending = false
		l.Close()
		if q := r.replica.Voter(); err == nil && q != nil {
			r.handleResponse(q, resp.(*wire.MetadataPullResponse))
		}
	})
}

// handleResponse passes the records in the response to the quorum, which finds out whether they
// remove this node from the voters.
func (r *removalCheck) handleResponse(q *quorum.Quorum, resp *wire.MetadataPullResponse) {
	isAdmitted := r.guard.admitResponse(resp)
	if !isAdmitted || resp.ErrorCode != 0 || resp.LeaderID == NoNode || resp.LeaderID == r.node.ID() {
		return
	}
	isRemoved, err := false, error(nil)
	if resp.Snapshot {
		isRemoved, err = q.CheckRemovalInSnapshot(resp.SnapshotEnd, resp.SnapshotEpoch, resp.Payload)
	} else {
		isRemoved, err = q.CheckRemoval(resp.Payload, resp.HighWatermark)
	}
	switch {
	case err != nil:
		r.node.Out.Logf(env.Warn,
			"cannot find out whether this node was removed from the metadata quorum; retrying: %v", err)
	case isRemoved:
		r.node.Out.Logf(env.Info,
			"this node was removed from the voters of the metadata quorum: continuing as observer")
	}
}
