package controller

import (
	"errors"
	"hash/crc32"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/machine"
	"odradek/node/mutant"
	"odradek/node/quorum"
	"odradek/node/wire"
)

// A node shows the position of its metadata log in every request to a controller, and in every response to a pull.
// The receiver compares it with its own history (see quorum.History), and refuses the message if the logs conflict:
//
//	Raft, MetadataPull, registration, heartbeat, AlterPartition, forwarded requests --> admitRequest
//	response to MetadataPull --> admitResponse
//	                                                 both --> admit --> log_conflict.go

// peerPosition is a node with the position of its metadata log:
//
//	uint32 CRC-32 of the cluster id | int32 node id | quorum.Position
type peerPosition struct {
	node int32 // noNode: unknown
	quorum.Position
	end            int64 // the node has the committed records before this offset
	isOtherCluster bool
}

// encodePosition returns a position of this node for a message.
func (c *Controller) encodePosition(p quorum.Position) []byte {
	return p.AppendTo(kbin.AppendInt32(kbin.AppendUint32(nil, c.clusterChecksum()), c.config.NodeID))
}

func (c *Controller) clusterChecksum() uint32 { return crc32.ChecksumIEEE([]byte(c.image.ClusterID)) }

// parsePosition reads the position of another node. A node that shows none is of the first release.
func (c *Controller) parsePosition(b []byte) peerPosition {
	r := kbin.Reader{Src: b}
	cluster, node := r.Uint32(), r.Int32()
	p, err := quorum.ParsePosition(r.Src)
	if err != nil {
		return peerPosition{node: noNode, Position: quorum.Position{Identity: quorum.Unidentified}}
	}
	return peerPosition{node, p, p.Epoch.End, cluster != c.clusterChecksum()}
}

// senderOf returns the position of the node that has sent a request, or nil if it may be a client.
func (c *Controller) senderOf(from wire.Sender, req kmsg.Request) *peerPosition {
	encoded, isOfNode := wire.PositionIn(req)
	if !isOfNode || !c.authorizer.IsNode(from) {
		return nil
	}
	p := c.parsePosition(encoded)
	if pull, ok := req.(*wire.MetadataPullRequest); ok {
		p.node, p.end = pull.NodeID, max(p.end, pull.FromOffset)
		p.isOtherCluster = pull.ClusterID != c.image.ClusterID
	}
	return &p
}

// withPosition adds the position of this node to a request. During a conflict it is one that proves the conflict to
// the other side.
func (c *Controller) withPosition(req kmsg.Request) kmsg.Request {
	p := c.history.Position()
	if last := c.conflicts.latest(); last != nil {
		p = c.history.PositionFor(last.Position)
	}
	if _, isRaft := req.(*wire.RaftRequest); isRaft && !c.hasLog() {
		p = quorum.Position{} // its hellos must reach a recovered quorum
	}
	return wire.WithPosition(req, c.encodePosition(p))
}

// newControllerLink returns a link to a controller. Its requests have the position of this node.
func (c *Controller) newControllerLink(address func() string) *machine.Link {
	l := c.NewLink(address)
	l.BeforeSend = c.withPosition
	return l
}

// hasLog reports whether this node has a metadata log, at least its first checkpoint.
func (c *Controller) hasLog() (has bool) {
	switch {
	case c.quorum != nil:
		_, _, _, has = c.quorum.Snapshot()
	case c.puller != nil:
		_, has = c.puller.log.NextOffset()
	}
	return has
}

// admitRequest reports whether the request of a node may be handled. sender is nil for a client.
func (c *Controller) admitRequest(sender *peerPosition, req kmsg.Request) bool {
	if sender == nil {
		return true
	}
	pull, isPull := req.(*wire.MetadataPullRequest)
	if isPull && pull.FromOffset < 0 && sender.Generation > 0 && sender.Generation < c.history.Generation {
		return false // no conflict: a node without a log takes the generation from the response, see admit
	}
	if !c.admit(*sender) {
		return false
	}
	// A leader that was replaced learns that from the frames of Raft.
	return c.active == nil || req.Key() == wire.Raft || !c.active.isBehind(*sender)
}

// refuseOtherLog responds to a request that was not admitted. The sender tries again.
func (c *Controller) refuseOtherLog(req kmsg.Request, done func(kmsg.Response)) {
	if pull, ok := req.(*wire.MetadataPullRequest); ok {
		p := &pendingPull{c, pull, done}
		p.respond(&wire.MetadataPullResponse{ErrorCode: kerr.InconsistentClusterID.Code, LeaderID: noNode})
		return
	}
	done(wire.ErrorResponse(req, kerr.NotController.Code))
}

// admitResponse reports whether the response to a pull is from a node with the same log.
func (c *Controller) admitResponse(resp *wire.MetadataPullResponse) bool {
	position := resp.Tags.Get(wire.PositionTag)
	if position == nil && resp.ErrorCode != 0 {
		return true // it has nothing but the error
	}
	return c.admit(c.parsePosition(position))
}

// admitLeader reports whether the leader in a response is as new as the history. An older one has not noticed its
// successor yet. If there has been no other for a long time, it leads another log.
func (c *Controller) admitLeader(resp *wire.MetadataPullResponse) bool {
	if resp.LeaderEpoch >= c.history.Position().Epoch.Number {
		return true
	}
	if c.lacksQuorum() {
		c.noteConflict(c.parsePosition(resp.Tags.Get(wire.PositionTag)), quorum.ErrDivergedLog)
	}
	return false
}

// admit reports whether another node may have the same log as this one. If not, it handles the conflict.
func (c *Controller) admit(p peerPosition) bool {
	if c.isSuperseded() {
		return false
	}
	if p.isOtherCluster && c.image.ClusterID != "" {
		if p.Generation > 0 && !c.mayAdoptClusterID() { // a new node reports a wrong id itself
			c.noteConflict(p, errOtherCluster)
		}
		return false
	}
	if c.mayJoin(p.Identity) {
		c.history = quorum.History{Identity: p.Identity}
	}
	err := c.history.Check(p.Position)
	switch {
	case err == nil:
		return true
	case !errors.Is(err, quorum.ErrSuperseded):
		c.noteConflict(p, err)
	case mutant.On("L2"): // L2: an old node goes on after it has met a recovered one
	case c.hasLog():
		c.supersede(p)
	}
	return false
}

// mayJoin reports whether this node may exchange its history for that of a recovered log, because its own log was
// set aside. A history without epochs is only the identity of a recovery, which may have been repeated since.
func (c *Controller) mayJoin(id quorum.Identity) bool {
	h := &c.history
	if h.Generation == 0 || c.replica() == nil || c.hasLog() {
		return false
	}
	return id.Generation > h.Generation || (id.Generation == h.Generation && h.End() == 0)
}

// aheadNode is a node that has shown more committed records than the active controller had in its log.
type aheadNode struct {
	end   int64
	ticks int // quorumWatch.ticks when it first did
}

// aheadTicks is longer than a leader that was replaced can believe that it leads.
const aheadTicks = 30

// isBehind reports whether another node has committed records that this one lacks. Then this node is no longer the
// leader and will notice it soon, or its log is another one. This finds conflicts that the histories do not show,
// because the other node or its snapshot is of the first release.
func (a *activeController) isBehind(p peerPosition) bool {
	if p.end == 0 {
		return false
	}
	ahead := a.aheadNodes[p.node]
	if ahead == nil || ahead.end != p.end {
		if p.end <= a.c.quorum.NextOffset() {
			return false
		}
		ahead = &aheadNode{end: p.end, ticks: a.c.watch.ticks}
		if len(a.aheadNodes) < maxConflicts {
			a.aheadNodes[p.node] = ahead
		}
	}
	if a.c.watch.ticks-ahead.ticks > aheadTicks {
		p.Epoch.End = p.end
		a.c.noteConflict(p, quorum.ErrDivergedLog)
	}
	return true
}
