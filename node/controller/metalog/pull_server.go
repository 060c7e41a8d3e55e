package metalog

import (
	"cmp"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/local"
	"odradek/node/wire"
)

// PullServer responds to the pulls of other nodes: at once if there are new committed records, or else later.
type PullServer struct {
	node      *local.Node
	replica   *Replica
	peers     *Peers
	guard     *Guard
	versions  *Versions
	observers *Observers

	pending []*pendingPull
}

// pendingPull is a pull that waits for new committed records.
type pendingPull struct {
	req       *wire.MetadataPullRequest
	done      func(kmsg.Response)
	onTimeout func(*pendingPull)
}

// Fired is called after the maximum wait.
func (p *pendingPull) Fired() { p.onTimeout(p) }

// Serve handles a pull that the Guard has admitted.
func (s *PullServer) Serve(req *wire.MetadataPullRequest, done func(kmsg.Response)) {
	if !s.versions.acceptsPull(req) {
		refusal := &wire.MetadataPullResponse{ErrorCode: kerr.UnsupportedVersion.Code, LeaderID: NoNode}
		refusal.Tags = s.versions.tags()
		done(refusal)
		return
	}
	if req.MaxBytes == positionOnly {
		done(s.guard.withPositionFor(req, &wire.MetadataPullResponse{LeaderID: NoNode}))
		return
	}
	if s.replica.Voter() != nil && req.ClusterID == s.node.Image.ClusterID {
		s.observers.recordPull(req)
	}
	if resp := s.response(req); resp != nil {
		done(s.guard.withPositionFor(req, resp))
		return
	}
	p := &pendingPull{req, done, s.expire}
	s.pending = append(s.pending, p)
	maxWait := cmp.Or(s.node.Out.Knobs.PullWait, maxPullWait)
	s.node.SetTimer(p, min(time.Duration(req.WaitMillis)*time.Millisecond, maxWait))
}

// emptyResponse returns a response without records. It names no leader while this voter is not caught up: its high
// watermark may then be far behind (see pullTarget). A suspended quorum has no leader either.
func (s *PullServer) emptyResponse() *wire.MetadataPullResponse {
	if !s.replica.IsCaughtUp() || s.guard.IsSuspended() {
		return &wire.MetadataPullResponse{LeaderID: NoNode}
	}
	return &wire.MetadataPullResponse{LeaderID: s.peers.Leader()}
}

// response returns the response to a pull, or nil while there are no new records.
func (s *PullServer) response(req *wire.MetadataPullRequest) *wire.MetadataPullResponse {
	resp, q := s.emptyResponse(), s.replica.Voter()
	switch {
	case req.ClusterID != s.node.Image.ClusterID:
		resp.ErrorCode = kerr.InconsistentClusterID.Code
		return resp
	case q == nil:
		resp.ErrorCode = kerr.NotController.Code
		return resp
	}
	d := q.Describe(s.node.Now)
	resp.LeaderEpoch, resp.HighWatermark = d.Epoch, d.HighWatermark
	batches, err := q.ReadCommitted(req.FromOffset, int(max(req.MaxBytes, 0)))
	hasPayload := len(batches) > 0
	resp.Payload, resp.Snapshot = batches, err != nil
	if resp.Snapshot {
		resp.SnapshotEnd, resp.SnapshotEpoch, resp.Payload, hasPayload = q.Snapshot()
	}
	if !hasPayload {
		return nil
	}
	return resp
}

// expire responds to a pull, if necessary without records.
func (s *PullServer) expire(p *pendingPull) {
	s.pending = slices.DeleteFunc(s.pending, func(x *pendingPull) bool { return x == p })
	resp := s.response(p.req)
	if resp == nil {
		d := s.replica.Voter().Describe(s.node.Now)
		resp = s.emptyResponse()
		resp.LeaderEpoch, resp.HighWatermark = d.Epoch, d.HighWatermark
	}
	p.done(s.guard.withPositionFor(p.req, resp))
}

// RespondToPending must be called when new records are committed.
func (s *PullServer) RespondToPending() {
	all := s.pending
	s.pending = nil
	for _, p := range all {
		resp := s.response(p.req)
		if resp == nil {
			s.pending = append(s.pending, p)
			continue
		}
		s.node.Timers.Cancel(p)
		p.done(s.guard.withPositionFor(p.req, resp))
	}
}
