package models

import (
	"cmp"
	"fmt"
	"slices"
)

// QuorumSnapshot is a checkpoint. It stands for the entries up to its position.
type QuorumSnapshot struct {
	QuorumPosition
	Index  uint64
	Voters []QuorumVoter
}

// QuorumBatch is the content of an entry.
type QuorumBatch struct {
	Term     uint64
	End      int64
	Checksum uint32
	Voters   []QuorumVoter // nil: it does not change them
}

// Load gives a replica that was just opened the log on its disk. s is nil if that is empty.
func (r *QuorumReplica) Load(s *QuorumSnapshot, batches []QuorumBatch) error {
	if s != nil {
		if err := r.continueFrom(s); err != nil {
			return err
		}
	}
	for _, b := range batches {
		if err := r.copyEntry(b); err != nil {
			return err
		}
	}
	return r.checkKept()
}

// Install is the step in which a replica gets a checkpoint. That replaces its log, unless it is a part of it.
func (r *QuorumReplica) Install(s *QuorumSnapshot) error {
	before := r.last
	if err := r.continueFrom(s); err != nil {
		return err
	}
	if before.contains(r.last) {
		r.last = before
		return nil
	}
	return r.checkKept()
}

// continueFrom makes a checkpoint the end of the log.
func (r *QuorumReplica) continueFrom(s *QuorumSnapshot) error {
	r.last = r.quorum.entryOf(s)
	switch {
	case r.last == nil || r.last.index != s.Index:
		return r.violation(quorumNoAction, "has a checkpoint at %+v, where no log had entry %d",
			s.QuorumPosition, s.Index)
	case !r.last.isCommitted:
		return r.violation(quorumCommitByMajority, "has a checkpoint of %v, which no majority has", r.last)
	}
	return nil
}

// entryOf returns the last entry in a checkpoint, or nil. The first checkpoint of a log adds a root.
func (q *Quorum) entryOf(s *QuorumSnapshot) *quorumEntry {
	newRoot := func() *quorumEntry {
		config := q.newConfig(s.Voters, nil)
		return &quorumEntry{QuorumPosition: s.QuorumPosition, index: s.Index, config: config, isCommitted: true}
	}
	switch {
	case s.End == 0:
		voters := fmt.Sprint(s.Voters)
		q.foundings[voters] = cmp.Or(q.foundings[voters], newRoot())
		return q.foundings[voters]
	case q.awaitsRoot:
		q.awaitsRoot, q.entries[s.QuorumPosition] = false, newRoot()
	case s.Recovery != 0 && !slices.Contains(q.recoveries, s.Recovery):
		q.recoveries, q.entries[s.QuorumPosition] = append(q.recoveries, s.Recovery), newRoot()
	}
	return q.entries[s.QuorumPosition]
}

// Last returns the index of the last entry, or 0.
func (r *QuorumReplica) Last() uint64 {
	if r.last == nil {
		return 0
	}
	return r.last.index
}

// TermAt returns the term of an entry that the log has.
func (r *QuorumReplica) TermAt(index uint64) uint64 { return r.last.upTo(index).Term }

// Truncate is the step that removes the entries after an index.
func (r *QuorumReplica) Truncate(index uint64) error {
	r.last = r.last.upTo(index)
	return r.checkKept()
}

// checkKept checks that a voter has the committed entries that it has acknowledged, unless it was removed since.
func (r *QuorumReplica) checkKept() error {
	p := r.promises
	needed := p.acknowledged.lastCommitted()
	p.acknowledged = p.acknowledged.commonWith(r.last)
	if needed == nil || needed.parent == nil || !r.quorum.newest.config.hasHad(r.self, needed.config) {
		return nil
	}
	if !r.last.contains(needed) || r.disk.End() < needed.End {
		return r.violation(quorumCommittedIsKept, "has acknowledged %v, which is committed up to offset %d, "+
			"but now ends with %v, and its disk at offset %d", needed, needed.End, r.last, r.disk.End())
	}
	return nil
}

// positionOf returns the position of a batch at the end of the log.
func (r *QuorumReplica) positionOf(b QuorumBatch) QuorumPosition {
	at := QuorumPosition{r.last.Recovery, b.Term, b.Checksum, b.End}
	if b.Term == r.last.Term {
		at.Election = r.last.Election
	}
	return at
}

// Append is the step that adds an entry. Only the leader of its term adds a new one.
func (r *QuorumReplica) Append(b QuorumBatch) error {
	at := r.positionOf(b)
	if r.quorum.entries[at] != nil {
		return r.copyEntry(b)
	}
	e := &quorumEntry{
		QuorumPosition: at, index: r.last.index + 1, checksum: b.Checksum, parent: r.last,
		leadership: r.last.leadership, config: r.last.config,
	}
	if r.applied != nil {
		e.usedConfig = r.applied.config
	}
	if b.Term > r.last.Term {
		if err := r.elect(e); err != nil {
			return err
		}
	} else if b.Term < r.last.Term || !r.hasLed() {
		return r.violation(quorumLeadsOwnTerm, "appends %v after %v, but is not the leader of that term", e, r.last)
	}
	if b.Voters != nil {
		e.config = r.quorum.newConfig(b.Voters, e.config)
	}
	r.quorum.entries[at], r.last = e, e
	return nil
}

// copyEntry adds an entry that a leader has appended to the same log.
func (r *QuorumReplica) copyEntry(b QuorumBatch) error {
	e := r.quorum.entries[r.positionOf(b)]
	if e == nil || e.parent != r.last || e.checksum != b.Checksum {
		return r.violation(quorumOtherLogIsRefused, "has a batch of term %d up to offset %d after %v, as no leader had",
			b.Term, b.End, r.last)
	}
	r.last = e
	return nil
}

// Acknowledge is the step in which a voter reports to the leader of a term that it has the entries up to an index.
// It commits those that a majority has, up to one of that term.
func (r *QuorumReplica) Acknowledge(term, index uint64) error {
	e := r.last.upTo(index)
	if e == nil || e.index != index || e.Term > term { // a later leader has replaced the entry: it is never committed
		return nil
	}
	if end := r.disk.End(); end < e.End {
		return r.violation(quorumCopyIsDurable, "acknowledges %v up to offset %d, but its disk ends at %d",
			e, e.End, end)
	}
	if p := r.promises; p.acknowledged == nil || p.acknowledged.index < index {
		p.acknowledged = e
	}
	if l := e.leadership; l != nil && e.Term == term {
		l.acknowledged[r.self] = max(l.acknowledged[r.self], index)
		r.quorum.commit(e)
	}
	return r.checkNamed()
}

// Sync is the step in which the log has become durable up to an offset. A leader counts that as its acknowledgement.
func (r *QuorumReplica) Sync(end int64) error {
	e := r.last
	for e != nil && e.End > end {
		e = e.parent
	}
	if e == nil || e.leadership == nil || e.leadership.leader != r {
		return nil
	}
	return r.Acknowledge(e.Term, e.index)
}

// commit commits the entries up to the last one that a majority has acknowledged in the term of last.
func (q *Quorum) commit(last *quorumEntry) {
	l, e := last.leadership, last
	hasEntry := func(v QuorumVoter) bool { return l.acknowledged[v] >= e.index }
	for e.leadership == l && !e.isCommitted && !e.parent.config.hasMajority(e.usedConfig, hasEntry) {
		e = e.parent
	}
	if e.leadership != l || e.isCommitted {
		return
	}
	for q.newest = e; !e.isCommitted; e = e.parent {
		e.isCommitted = true
	}
}

// Apply is the step in which a node has passed the entries up to an index to its metadata.
func (r *QuorumReplica) Apply(index uint64) error {
	e := r.last.upTo(index)
	if e != nil && !e.isCommitted {
		return r.violation(quorumCommitByMajority, "applies %v, which no majority has acknowledged", e)
	}
	r.applied = e
	return nil
}
