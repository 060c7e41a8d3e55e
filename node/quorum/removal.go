package quorum

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"odradek/node/env"
	"odradek/node/record"
)

// A leader stops sending to a voter once it has removed it. A voter that was offline at that time
// does not learn that it was removed. So a voter that has not heard of a leader for some time
// pulls what was committed since, as an observer would:
//
//	pull from the high watermark --> batches or a snapshot --> CheckRemoval, CheckRemovalInSnapshot
//	    they set voters without this one --> ShouldObserve, PrepareObserving, MakeObserver, OpenObserver
//
// A voter that has applied its own removal does the same before it stops voting. A leader that
// removes itself may leave voters behind that do not know yet that the removal is committed, and
// that need its vote.

// removalReport is what other voters have reported about the removal of this one.
type removalReport struct {
	self   Voter
	before int64 // self was removed before this offset; 0: no voter says so
}

// noteVoters stores whether this voter is among the voters that another node reports as of an
// offset.
func (r *removalReport) noteVoters(at int64, voters []Voter) {
	r.before = 0
	if !containsVoter(voters, r.self) {
		r.before = at + 1
	}
}

// isRemoved reports whether another voter says that this one was removed, unless the own log says
// that it was added again later. Once it was added again, the others rely on its vote.
func (r *removalReport) isRemoved(log *entries) bool {
	if r.before == 0 {
		return false
	}
	if c := log.snapshot; c != nil && c.offset >= r.before && containsVoter(c.voters, r.self) {
		return false
	}
	return !slices.ContainsFunc(log.list, func(e *entry) bool {
		return e.batch.BaseOffset() >= r.before && containsVoter(e.voters, r.self)
	})
}

// CheckRemoval reports whether this voter was removed, according to another voter that knows the
// leader. batches are the committed batches from this voter's high watermark on, highWatermark is
// that of the other voter. The batches are not stored.
func (q *Quorum) CheckRemoval(batches []byte, highWatermark int64) (bool, error) {
	if q.IsRemoved() && highWatermark >= q.applied.highWatermark {
		q.removal.before = q.applied.highWatermark
	}
	for b, err := range record.Batches(batches) {
		if errors.Is(err, record.ErrTruncated) {
			break
		}
		if err != nil {
			return false, fmt.Errorf("%w: %w", ErrPulled, err)
		}
		voters, err := votersIn(b)
		if err != nil {
			return false, fmt.Errorf("%w: %w", ErrPulled, err)
		}
		if voters != nil && b.BaseOffset() >= q.applied.highWatermark {
			q.removal.noteVoters(b.BaseOffset(), voters)
		}
	}
	return q.removal.isRemoved(&q.log.entries), nil
}

// CheckRemovalInSnapshot is CheckRemoval for a snapshot.
func (q *Quorum) CheckRemovalInSnapshot(end int64, epoch int32, file []byte) (bool, error) {
	c, err := parseCheckpoint(end, epoch, file)
	if err != nil {
		return false, fmt.Errorf("%w: %w", ErrPulled, err)
	}
	if end > q.applied.highWatermark {
		q.removal.noteVoters(end-1, c.voters)
	}
	return q.removal.isRemoved(&q.log.entries), nil
}

// PrepareObserving truncates uncommitted entries before a Quorum for which ShouldObserve is true
// is closed. The log of an observer contains only committed ones.
func (q *Quorum) PrepareObserving(t *env.Task) error {
	if q.log.entries.last() > q.applied.index {
		if err := q.truncate(t, q.applied.index+1); err != nil {
			return err
		}
	}
	if !q.Outdated() {
		return nil
	}
	// The observer must not vote. It counts as having voted for the current leader in its term.
	p := q.state.saved
	p.vote = cmp.Or(p.vote, q.rawNode.BasicStatus().Lead)
	return q.writeState(t, p, true)
}
