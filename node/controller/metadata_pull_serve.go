package controller

import (
	"cmp"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

// pendingPull is a pull that waits for new committed records.
type pendingPull struct {
	c    *Controller
	req  *wire.MetadataPullRequest
	done func(kmsg.Response)
}

// handlePull responds to the pull of an observer at once if there are new records, or else later.
func (c *Controller) handlePull(req *wire.MetadataPullRequest, done func(kmsg.Response)) {
	if !c.acceptsPull(req) {
		refusal := &wire.MetadataPullResponse{ErrorCode: kerr.UnsupportedVersion.Code, LeaderID: noNode}
		refusal.Tags = c.versionTags()
		done(refusal)
		return
	}
	p := &pendingPull{c, req, done}
	if req.MaxBytes == positionOnly {
		p.respond(&wire.MetadataPullResponse{LeaderID: noNode})
		return
	}
	if c.quorum != nil && req.ClusterID == c.image.ClusterID {
		c.recordObserverPull(req)
	}
	if resp := p.response(); resp != nil {
		p.respond(resp)
		return
	}
	c.pendingPulls = append(c.pendingPulls, p)
	maxWait := cmp.Or(c.Out.Knobs.PullWait, maxPullWait)
	c.Timers.Set(p, c.Now.Mono+min(time.Duration(req.WaitMillis)*time.Millisecond, maxWait))
}

// respond sends a response, with the position of this node.
func (p *pendingPull) respond(resp *wire.MetadataPullResponse) {
	if p.c.image.ClusterID != "" {
		puller := p.c.parsePosition(p.req.Tags.Get(wire.PositionTag))
		resp.Tags.Set(wire.PositionTag, p.c.encodePosition(p.c.history.PositionFor(puller.Position)))
	}
	p.done(resp)
}

// leaderForObservers returns the leader, or noNode while this voter is not caught up: its high
// watermark may then be far behind (see metadataPuller.isCurrent). A suspended quorum has no leader either.
func (c *Controller) leaderForObservers() int32 {
	if !c.caughtUp() || c.suspension() != nil {
		return noNode
	}
	return c.leader
}

// response returns the response, or nil while there are no new records.
func (p *pendingPull) response() *wire.MetadataPullResponse {
	c := p.c
	resp := &wire.MetadataPullResponse{LeaderID: c.leaderForObservers()}
	switch {
	case p.req.ClusterID != c.image.ClusterID:
		resp.ErrorCode = kerr.InconsistentClusterID.Code
		return resp
	case c.quorum == nil:
		resp.ErrorCode = kerr.NotController.Code
		return resp
	}
	d := c.quorum.Describe(c.Now)
	resp.LeaderEpoch, resp.HighWatermark = d.Epoch, d.HighWatermark
	batches, err := c.quorum.ReadCommitted(p.req.FromOffset, int(max(p.req.MaxBytes, 0)))
	if err == nil {
		resp.Payload = batches
		return p.nilIfEmpty(resp)
	}
	var ok bool
	resp.SnapshotEnd, resp.SnapshotEpoch, resp.Payload, ok = c.quorum.Snapshot()
	if resp.Snapshot = true; !ok {
		return nil
	}
	return resp
}

// nilIfEmpty returns nil if the response has no records.
func (p *pendingPull) nilIfEmpty(resp *wire.MetadataPullResponse) *wire.MetadataPullResponse {
	if len(resp.Payload) == 0 {
		return nil
	}
	return resp
}

// Fired responds after the maximum wait, with the current leader but without records.
func (p *pendingPull) Fired() {
	p.c.pendingPulls = slices.DeleteFunc(p.c.pendingPulls, func(x *pendingPull) bool { return x == p })
	resp := p.response()
	if resp == nil {
		d := p.c.quorum.Describe(p.c.Now)
		resp = &wire.MetadataPullResponse{LeaderID: p.c.leaderForObservers(), LeaderEpoch: d.Epoch, HighWatermark: d.HighWatermark}
	}
	p.respond(resp)
}

// respondToPendingPulls is called when new records are committed.
func (c *Controller) respondToPendingPulls() {
	all := c.pendingPulls
	c.pendingPulls = nil
	for _, p := range all {
		if resp := p.response(); resp != nil {
			c.Timers.Cancel(p)
			p.respond(resp)
			continue
		}
		c.pendingPulls = append(c.pendingPulls, p)
	}
}
