package quorum

import (
	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"odradek/node/record"
)

// View shows an open log to the simulator's checks. Two views are equal if they show the same Quorum or Observer.
type View struct {
	voter   *Quorum // nil: an observer
	options *Options
	applied *applier
}

// View returns the view of this voter.
func (q *Quorum) View() View { return View{q, &q.options, q.applied} }

// View returns the view of this observer.
func (o *Observer) View() View { return View{nil, &o.options, o.applied} }

// Self returns the identity of the node.
func (v View) Self() Voter { return v.options.Self }

// Dir returns the directory of the log.
func (v View) Dir() string { return v.options.Dir }

// IsVoter reports whether the log is that of a Quorum.
func (v View) IsVoter() bool { return v.voter != nil }

// Voters returns the voters as of the last applied entry. They must not be modified.
func (v View) Voters() []Voter { return v.applied.voters }

// Progress is the part of a View that changes. A voter's changes at least with each tick.
type Progress struct {
	Generation          int32
	Base, Last, Applied uint64 // indexes: of the checkpoint, the last entry, and the last applied one; 0: none
	LastTerm            uint64
	Durable             int64 // offset
	hasRaft             bool
	ticks               int
}

// Ticks returns how often the clock of a voter has ticked.
func (p Progress) Ticks() int { return p.ticks }

// Progress returns how far the log has got.
func (v View) Progress() Progress {
	l := v.applied.log
	p := Progress{
		Generation: l.history.Generation, Last: l.entries.last(), LastTerm: l.entries.lastTerm(),
		Applied: v.applied.index, Durable: l.segments.Durable(),
	}
	p.Base, _ = l.entries.base()
	if v.voter != nil {
		p.hasRaft, p.ticks = v.voter.rawNode != nil, v.voter.ticks
	}
	return p
}

// Checkpoint returns the position and the voters of the checkpoint. There must be one.
func (v View) Checkpoint() (Position, []Voter) {
	c := v.applied.log.entries.snapshot
	return c.history.Position(), c.voters
}

// Entry returns the batch of an entry after the checkpoint, and the voters that it sets, if any.
func (v View) Entry(index uint64) (record.Batch, []Voter) {
	e := v.applied.log.entries.at(index)
	return e.batch, e.voters
}

// IsLeading reports whether raft runs, and is the leader.
func (v View) IsLeading() bool {
	q := v.voter
	return q != nil && q.rawNode != nil && q.tasks.failed == nil && !q.Outdated() &&
		q.rawNode.BasicStatus().RaftState == raft.StateLeader
}

// IsHandingOver reports whether a leader tries to transfer its role, see Quorum.Resign.
func (v View) IsHandingOver() bool {
	return v.IsLeading() && v.voter.rawNode.BasicStatus().LeadTransferee != raft.None
}

// Vote returns the term that raft has, and the node for which it has voted in it, or -1. ok is false unless raft runs.
func (v View) Vote() (term uint64, node int32, ok bool) {
	if v.voter == nil || v.voter.rawNode == nil {
		return 0, -1, false
	}
	s := v.voter.rawNode.BasicStatus()
	if candidate, isKnown := v.voter.voterByRaftID(s.GetVote()); isKnown {
		return s.GetTerm(), candidate.ID, true
	}
	return s.GetTerm(), -1, true
}

// Promise is a message on which its receiver relies.
type Promise struct {
	Type        pb.MessageType // MsgVote, with which a candidate votes for itself, MsgVoteResp or MsgAppResp
	To          Voter
	Term, Index uint64
}

// PromiseIn returns the promise in a frame that was passed to Owner.Send, if it has one.
func PromiseIn(frame []byte) (p Promise, ok bool) {
	e, err := decodeEnvelope(frame)
	if err != nil || e.kind != raftKind || len(e.payload) < 2 {
		return p, false
	}
	p.Type = pb.MessageType(e.payload[1]) // the first field; most frames need not be decoded
	var m pb.Message
	if p.Type != pb.MsgVote && p.Type != pb.MsgVoteResp && p.Type != pb.MsgAppResp {
		return p, false
	}
	if proto.Unmarshal(e.payload, &m) != nil || m.GetReject() {
		return p, false
	}
	return Promise{m.GetType(), e.to, m.GetTerm(), m.GetIndex()}, true
}
