package quorum

import (
	"fmt"
	"math"

	pb "go.etcd.io/raft/v3/raftpb"

	"odradek/node/env"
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

// detectMissingEntries checks whether a heartbeat commits an entry that this voter lacks. If so,
// the voter is outdated: it only takes the leader from the heartbeat, and sends nothing any more.
func (q *Quorum) detectMissingEntries(m *pb.Message) {
	if m.GetType() != pb.MsgHeartbeat || m.GetTerm() < q.rawNode.BasicStatus().GetTerm() {
		return
	}
	term, err := q.log.entries.Term(m.GetCommit())
	isOther := err == nil && m.GetLogTerm() != 0 && m.GetLogTerm() != term
	if m.GetCommit() <= q.log.entries.last() && !isOther {
		return
	}
	q.state.saved.missingIndex = m.GetCommit()
	m.Commit = new(uint64(0))
}

// Outdated reports whether this voter lacks entries that it had acknowledged.
func (q *Quorum) Outdated() bool { return q.state.isOutdated() }

// clearOutdatedOnRemoval ends the outdated state of an observer once a later set of voters does
// not contain it. It is called when such a set was applied.
func (o *Observer) clearOutdatedOnRemoval() {
	if o.applied.index > o.state.saved.missingIndex && !containsVoter(o.applied.voters, o.options.Self) {
		o.state.saved.missingIndex = 0
	}
}

// unknownIndex is the missing index of a voter that lost its whole log.
const unknownIndex = math.MaxUint64

// ResolveOutdated must be called while an observer has all committed entries. An observer that
// lost its log finds out here whether it is still named as a voter. If so, it has to be removed
// and added again before it may vote.
func (o *Observer) ResolveOutdated() {
	p := &o.state.saved
	switch {
	case p.missingIndex != unknownIndex:
	case containsVoter(o.applied.voters, o.options.Self):
		p.missingIndex = o.applied.index
	default:
		p.missingIndex = 0
	}
}

// MoveAside moves a directory for which Open or OpenObserver returned ErrLost to a path that does
// not exist. Call MakeOutdated next.
func MoveAside(t *env.Task, o Options, to string) error {
	if done := t.Do(env.Disk{Kind: env.Rename, Path: o.Dir, To: to}); done.Err != nil {
		return fmt.Errorf("rename %s: %w", o.Dir, done.Err)
	}
	return nil
}

// MakeOutdated creates an empty directory for an observer. The node must not vote, because its
// acknowledgements are lost.
func MakeOutdated(t *env.Task, o Options) error {
	if err := makeDir(t, o.Dir); err != nil {
		return err
	}
	state := stateFiles{dir: o.Dir, saved: voterState{missingIndex: unknownIndex}}
	return state.writeSaved(t, true)
}

// MayVote reports whether an observer may become a voter when the log names it.
func (o *Observer) MayVote() bool { return !o.state.isOutdated() }

// MayVote reports whether a directory may be opened as that of a voter: it is not known to be
// outdated.
func MayVote(t *env.Task, o Options) (bool, error) {
	if err := makeDir(t, o.Dir); err != nil {
		return false, err
	}
	state, err := readStateFiles(t, o.Dir)
	return err == nil && !state.isOutdated(), err
}
