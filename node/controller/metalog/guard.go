package metalog

import (
	"errors"
	"hash/crc32"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/logdir"
	"odradek/node/machine"
	"odradek/node/quorum"
	"odradek/node/wire"
)

// Guard keeps this node apart from nodes with another metadata log. A node shows the position of its log in every
// request to a controller, and in every response to a pull. The receiver compares it with its own history (see
// quorum.History), and refuses the message if the logs conflict:
//
//	Raft, MetadataPull, registration, heartbeat, AlterPartition, forwarded requests --> AdmitRequest
//	response to MetadataPull --> admitResponse
//	                                                 both --> admit --> guard_conflicts.go
type Guard struct {
	node    *local.Node
	dirs    *logdir.Set
	replica *Replica
	history *history

	conflicts  []*conflict          // the one that was seen last is at the end
	aheadNodes map[int32]*aheadNode // by node id, since this node has last become the active controller
	ticks      int
}

// Position is a node with the position of its metadata log:
//
//	uint32 CRC-32 of the cluster id | int32 node id | quorum.Position
type Position struct {
	node int32 // NoNode: unknown
	quorum.Position
	end            int64 // the node has the committed records before this offset
	isOtherCluster bool
}

// encodePosition returns a position of this node for a message.
func (g *Guard) encodePosition(p quorum.Position) []byte {
	return p.AppendTo(kbin.AppendInt32(kbin.AppendUint32(nil, g.clusterChecksum()), g.node.ID()))
}

func (g *Guard) clusterChecksum() uint32 { return crc32.ChecksumIEEE([]byte(g.node.Image.ClusterID)) }

// parsePosition reads the position of another node. A node of Kafka shows none.
func (g *Guard) parsePosition(b []byte) Position {
	r := kbin.Reader{Src: b}
	cluster, node := r.Uint32(), r.Int32()
	p, err := quorum.ParsePosition(r.Src)
	if err != nil {
		return Position{node: NoNode, Position: quorum.Position{Identity: quorum.Unidentified}}
	}
	return Position{node, p, p.Epoch.End, cluster != g.clusterChecksum()}
}

// SenderOf returns the position of the node that has sent a request. encoded is the result of wire.PositionIn.
func (g *Guard) SenderOf(req kmsg.Request, encoded []byte) *Position {
	p := g.parsePosition(encoded)
	if pull, ok := req.(*wire.MetadataPullRequest); ok {
		p.node, p.end = pull.NodeID, max(p.end, pull.FromOffset)
		p.isOtherCluster = pull.ClusterID != g.node.Image.ClusterID
	}
	return &p
}

// withPosition adds the position of this node to a request. During a conflict it is one that proves the conflict to
// the other side.
func (g *Guard) withPosition(req kmsg.Request) kmsg.Request {
	p := g.history.known.Position()
	if last := g.latestConflict(); last != nil {
		p = g.history.known.PositionFor(last.peer.Position)
	}
	if _, isRaft := req.(*wire.RaftRequest); isRaft && !g.replica.hasLog() {
		p = quorum.Position{} // its hellos must reach a recovered quorum
	}
	return wire.WithPosition(req, g.encodePosition(p))
}

// withPositionFor adds the position of this node to the response to a pull.
func (g *Guard) withPositionFor(req *wire.MetadataPullRequest, resp *wire.MetadataPullResponse) kmsg.Response {
	if g.node.Image.ClusterID != "" {
		sender := g.parsePosition(req.Tags.Get(wire.PositionTag))
		resp.Tags.Set(wire.PositionTag, g.encodePosition(g.history.known.PositionFor(sender.Position)))
	}
	return resp
}

// newLink returns a link to a controller. Its requests have the position of this node.
func (g *Guard) newLink(address func() string) *machine.Link {
	l := g.node.NewLink(address)
	l.BeforeSend = g.withPosition
	return l
}

// AdmitRequest reports whether a request may be handled. sender is nil for a client.
func (g *Guard) AdmitRequest(sender *Position, req kmsg.Request) bool {
	if sender == nil {
		return true
	}
	pull, isPull := req.(*wire.MetadataPullRequest)
	if isPull && pull.FromOffset < 0 && sender.Generation > 0 && sender.Generation < g.history.known.Generation {
		return false // no conflict: a node without a log takes the generation from the response, see admit
	}
	if !g.admit(*sender) {
		return false
	}
	// A leader that was replaced learns that from the frames of Raft.
	return !g.replica.IsLeading() || req.Key() == wire.Raft || !g.isBehind(*sender)
}

// Refusal returns the response to a request that was not admitted. The sender tries again.
func (g *Guard) Refusal(req kmsg.Request) kmsg.Response {
	if pull, ok := req.(*wire.MetadataPullRequest); ok {
		resp := &wire.MetadataPullResponse{ErrorCode: kerr.InconsistentClusterID.Code, LeaderID: NoNode}
		return g.withPositionFor(pull, resp)
	}
	return wire.ErrorResponse(req, kerr.NotController.Code)
}

// admitResponse reports whether the response to a pull is from a node with the same log.
func (g *Guard) admitResponse(resp *wire.MetadataPullResponse) bool {
	position := resp.Tags.Get(wire.PositionTag)
	if position == nil && resp.ErrorCode != 0 {
		return true // it has nothing but the error
	}
	return g.admit(g.parsePosition(position))
}

// admitLeader reports whether the leader in a response is as new as the history. An older one has not noticed its
// successor yet. If there has been no other for a long time, it leads another log.
func (g *Guard) admitLeader(resp *wire.MetadataPullResponse, lacksQuorum bool) bool {
	if resp.LeaderEpoch >= g.history.known.Position().Epoch.Number {
		return true
	}
	if lacksQuorum {
		g.noteConflict(g.parsePosition(resp.Tags.Get(wire.PositionTag)), quorum.ErrDivergedLog)
	}
	return false
}

// admit reports whether another node may have the same log as this one. If not, it handles the conflict.
func (g *Guard) admit(p Position) (isAdmitted bool) {
	defer func() { g.reportMeeting(p, isAdmitted) }()
	if g.history.isSuperseded() {
		return false
	}
	if p.isOtherCluster && g.node.Image.ClusterID != "" {
		if p.Generation > 0 && !g.mayAdoptClusterID() { // a new node reports a wrong id itself
			g.noteConflict(p, errOtherCluster)
		}
		return false
	}
	if g.mayJoin(p.Identity) {
		g.history.known = quorum.History{Identity: p.Identity}
	}
	err := g.history.known.Check(p.Position)
	switch {
	case err == nil:
		return true
	case !errors.Is(err, quorum.ErrSuperseded):
		g.noteConflict(p, err)
	case g.replica.hasLog():
		g.node.Out.Logf(env.Error, "node %d has a recovered metadata log (%v), and this node the one "+
			"from before the recovery: stopping", p.node, p.Position)
		g.history.supersede(p.Identity)
	}
	return false
}

// mayAdoptClusterID reports whether this node is new, and has only the hash of its voters as the cluster id.
func (g *Guard) mayAdoptClusterID() bool {
	hasData := g.history.known.Generation > 0 || g.dirs.HasPartitions()
	return g.node.Config.ClusterID == "" &&
		g.node.Image.ClusterID == clusterIDOfVoters(g.node.Config.Voters) && !hasData
}

// mayJoin reports whether this node may exchange its history for that of a recovered log, because its own log was
// set aside. A history without epochs is only the identity of a recovery, which may have been repeated since.
func (g *Guard) mayJoin(id quorum.Identity) bool {
	h := &g.history.known
	if h.Generation == 0 || g.replica.current() == nil || g.replica.hasLog() {
		return false
	}
	return id.Generation > h.Generation || (id.Generation == h.Generation && h.End() == 0)
}

// aheadNode is a node that has shown more committed records than the active controller had in its log.
type aheadNode struct {
	end   int64
	ticks int // Guard.ticks when it first did
}

// aheadTicks is longer than a leader that was replaced can take to notice it.
const aheadTicks = 30

func (g *Guard) forgetAheadNodes() { clear(g.aheadNodes) }

// isBehind reports whether another node has committed records that this active controller lacks. Then this node is no
// longer the leader and will notice it soon, or its log is another one. This finds conflicts that the histories do
// not show, such as that with a snapshot of a running virtual machine.
func (g *Guard) isBehind(p Position) bool {
	if p.end == 0 {
		return false
	}
	ahead := g.aheadNodes[p.node]
	if ahead == nil || ahead.end != p.end {
		if p.end <= g.replica.Voter().NextOffset() {
			return false
		}
		ahead = &aheadNode{end: p.end, ticks: g.ticks}
		if len(g.aheadNodes) < maxConflicts {
			g.aheadNodes[p.node] = ahead
		}
	}
	if g.ticks-ahead.ticks > aheadTicks {
		p.Epoch.End = p.end
		g.noteConflict(p, quorum.ErrDivergedLog)
	}
	return true
}
