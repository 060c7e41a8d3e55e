package quorum

import (
	"fmt"
	"math"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"odradek/node/env"
	"odradek/node/mutant"
)

// A voter whose directory was restored from an older copy does not know which entries it has
// acknowledged, nor for whom it has voted. Its vote could undo committed entries. The copy itself
// is consistent, but the leader knows better: the commit index in its heartbeat to a voter never
// exceeds what that voter has acknowledged. So a voter that lacks this entry has lost data:
//
//	heartbeat: entry N of term T is committed --> it is missing here --> Outdated, ShouldObserve
//	    --> PrepareObserving saves this in quorum-state --> the node continues as an observer
//	    --> an operator removes the voter and adds it again --> it votes
//
// Removing and adding it makes it a new voter, and the others no longer rely on its old
// acknowledgements.

// addCommittedTerm adds the term of the committed entry to a heartbeat, in a field that raft does not
// use there. The copy may have another entry at the same index, which was truncated later.
func (q *Quorum) addCommittedTerm(m *pb.Message) {
	if term, err := q.entries.Term(m.GetCommit()); err == nil && m.GetType() == pb.MsgHeartbeat {
		m.LogTerm = &term
	}
}

// detectMissingEntries checks whether a heartbeat commits an entry that this voter lacks. If so,
// the voter is outdated: it only takes the leader from the heartbeat, and sends nothing any more.
func (q *Quorum) detectMissingEntries(m *pb.Message) {
	if m.GetType() != pb.MsgHeartbeat || m.GetTerm() < q.rawNode.BasicStatus().GetTerm() || mutant.On("A29") {
		return
	}
	term, err := q.entries.Term(m.GetCommit())
	isOther := err == nil && m.GetLogTerm() != 0 && m.GetLogTerm() != term
	if m.GetCommit() <= q.entries.last() && !isOther {
		return
	}
	q.entries.saved.missingIndex = m.GetCommit()
	m.Commit = new(uint64(0))
}

// Outdated reports whether this voter lacks entries that it had acknowledged.
func (q *Quorum) Outdated() bool { return q.entries.saved.missingIndex != 0 }

// saveOutdatedState turns the directory into that of an observer that must not vote. The voter
// counts as having voted for the current leader in its term.
func (q *Quorum) saveOutdatedState(t *env.Task) error {
	p := q.entries.saved
	if lead := q.rawNode.BasicStatus().Lead; p.vote == 0 && lead != raft.None {
		p.vote = lead
	}
	return q.writeStateFiles(t, p, true)
}

// clearOutdatedOnRemoval ends the outdated state of an observer once a later set of voters does
// not contain it.
func (q *Quorum) clearOutdatedOnRemoval(index uint64, voters []Voter) {
	if p := &q.entries.saved; q.isObserver && index > p.missingIndex && !containsVoter(voters, q.options.Self) {
		p.missingIndex = 0
	}
}

// unknownIndex is the missing index of a voter that lost its whole log.
const unknownIndex = math.MaxUint64

// ResolveOutdated must be called while an observer has all committed entries. An observer that
// lost its log finds out here whether it is still named as a voter. If so, it has to be removed
// and added again before it may vote.
func (o *Observer) ResolveOutdated() {
	q := o.quorum
	switch p := &q.entries.saved; {
	case p.missingIndex != unknownIndex:
	case containsVoter(q.voters, q.options.Self):
		p.missingIndex = q.applied
	default:
		p.missingIndex = 0
	}
}

// MoveAside moves a directory for which Open or OpenObserver returned ErrLost to a path that does
// not exist, and creates an empty one for an observer. The node must not vote, because its
// acknowledgements are lost.
func MoveAside(t *env.Task, o Options, to string) error {
	if done := t.Do(env.Disk{Kind: env.Rename, Path: o.Dir, To: to}); done.Err != nil {
		return fmt.Errorf("rename %s: %w", o.Dir, done.Err)
	}
	if err := makeDir(t, o.Dir); err != nil {
		return err
	}
	q := newQuorum(o)
	q.entries.saved.missingIndex = unknownIndex
	return q.writeState(t, true)
}

// MayVote reports whether an observer may become a voter when the log names it.
func (o *Observer) MayVote() bool { return !o.quorum.Outdated() }

// MayVote reports whether a directory may be opened as that of a voter: it is not known to be
// outdated.
func MayVote(t *env.Task, o Options) (bool, error) {
	q := newQuorum(o)
	if err := makeDir(t, o.Dir); err != nil {
		return false, err
	}
	_, err := q.readState(t)
	return !q.Outdated(), err
}
