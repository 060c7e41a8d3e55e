package controller

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/wire"
)

// removalCheck finds out whether this voter was removed from the quorum. A voter that has not
// heard of a leader for a while, or has applied its own removal, asks one controller after the
// other. See quorum.CheckRemoval.
type removalCheck struct {
	c             *Controller
	leaderKnownAt time.Duration // when a leader was known last
	lastRequest   time.Duration // time of the last request
	attempts      int           // selects the next controller
	pending       bool          // a request is in progress
}

const (
	// removalCheckAfter is the time without a leader after which a voter checks whether it was
	// removed.
	removalCheckAfter    = 5 * time.Second
	removalCheckInterval = time.Second
)

// check is called at each tick.
func (r *removalCheck) check() {
	c := r.c
	removed := c.quorum != nil && c.quorum.IsRemoved()
	// A voter without a log starts no election, so it never forgets a leader that has stopped sending to it.
	if c.quorum == nil || c.leader != noNode && !removed && c.quorum.CaughtUp() {
		r.leaderKnownAt = c.Now.Mono
		return
	}
	if c.Now.Mono-r.leaderKnownAt < removalCheckAfter && !removed || c.Now.Mono-r.lastRequest < removalCheckInterval || r.pending {
		return
	}
	all := c.otherControllers()
	if len(all) == 0 {
		return
	}
	r.request(all[r.attempts%len(all)])
}

// request pulls the records committed since this voter's high watermark.
func (r *removalCheck) request(addr string) {
	c := r.c
	r.lastRequest, r.pending = c.Now.Mono, true
	r.attempts++
	l := c.newControllerLink(func() string { return addr })
	req := &wire.MetadataPullRequest{ClusterID: c.image.ClusterID, NodeID: c.config.NodeID, DirectoryID: c.metadataDirID,
		FromOffset: c.quorum.HighWatermark(), MaxBytes: maxPullBytes}
	l.Request(req, removalCheckInterval, func(resp kmsg.Response, err error) {
		r.pending = false
		l.Close()
		if err == nil && c.quorum != nil {
			r.handleResponse(resp.(*wire.MetadataPullResponse))
		}
	})
}

// handleResponse passes the records in the response to the quorum, which finds out whether they
// remove this node from the voters.
func (r *removalCheck) handleResponse(resp *wire.MetadataPullResponse) {
	if !r.c.admitResponse(resp) || resp.ErrorCode != 0 || resp.LeaderID == noNode || resp.LeaderID == r.c.config.NodeID {
		return
	}
	q := r.c.quorum
	removed, err := false, error(nil)
	if resp.Snapshot {
		removed, err = q.CheckRemovalInSnapshot(resp.SnapshotEnd, resp.SnapshotEpoch, resp.Payload)
	} else {
		removed, err = q.CheckRemoval(resp.Payload, resp.HighWatermark)
	}
	switch {
	case err != nil:
		r.c.Out.Logf(env.Warn, "cannot find out whether this node was removed from the metadata quorum; retrying: %v", err)
	case removed:
		r.c.Out.Logf(env.Info, "this node was removed from the voters of the metadata quorum: continuing as observer")
	}
}
