package quorum

import (
	"errors"
	"fmt"

	"go.etcd.io/raft/v3"

	"odradek/node/env"
	"odradek/node/record"
)

// Propose appends records as one batch, which is committed completely or not at all. end is the
// offset after the last record. The records are committed once Committed has passed the record
// before end with the current epoch. After Following it is unknown whether they will be committed.
// If the error is ErrNotLeader, ErrTooLarge, ErrBusy or ErrFailed, nothing was appended.
func (q *Quorum) Propose(now env.Time, records [][]byte, out *env.Outbox) (end int64, err error) {
	if err := q.checkLeading(); err != nil {
		return 0, err
	}
	// Once removed, this voter cannot be elected. Another one that does not know of the commit may still need its
	// vote, and would not get it with a shorter log.
	if q.leader.isLeaving {
		return 0, ErrNotLeader
	}
	batch, err := dataBatch(q.leader.nextPosition(), now.Wall, records)
	if err != nil {
		return 0, err
	}
	return q.propose(now, batch, func() error { return q.rawNode.Propose(batch) }, out)
}

// NextOffset returns the offset of the next proposal while this voter is the leader.
func (q *Quorum) NextOffset() int64 { return q.leader.nextOffset }

// checkLeading returns nil if this voter accepts proposals, or else the reason.
func (q *Quorum) checkLeading() error {
	if q.tasks.failed != nil {
		return q.tasks.failed
	}
	if q.rawNode == nil || q.leader.term == 0 {
		return ErrNotLeader
	}
	if s := q.rawNode.BasicStatus(); s.RaftState != raft.StateLeader || s.GetTerm() != q.leader.term {
		return ErrNotLeader
	}
	return nil
}

// propose calls submit, which passes the batch to raft, and then lets raft continue.
func (q *Quorum) propose(
	now env.Time, batch record.Batch, submit func() error, out *env.Outbox,
) (end int64, err error) {
	q.callRaft(now, out, func() error { err = submit(); return nil })
	switch {
	case q.tasks.failed != nil:
		return 0, q.tasks.failed
	case errors.Is(err, raft.ErrProposalDropped):
		return 0, fmt.Errorf("%w: %w", ErrBusy, err)
	case err != nil:
		return 0, err
	}
	end = batch.NextOffset()
	q.leader.nextOffset = end
	q.processReady(now, out)
	return end, nil
}

// Resign transfers the leadership to the voter with the longest log, so that a shutdown does not
// cost an election timeout. Propose returns ErrBusy in the meantime. If the transfer does not
// succeed within an election timeout, this voter remains the leader.
func (q *Quorum) Resign(now env.Time, out *env.Outbox) {
	if q.checkLeading() != nil {
		return
	}
	var successor progress
	for _, p := range q.progress() {
		if !p.voter.equals(q.options.Self) && p.match > successor.match {
			successor = p
		}
	}
	if successor.match > 0 {
		q.callRaft(now, out, func() error { q.rawNode.TransferLeader(successor.voter.raftID()); return nil })
		q.processReady(now, out)
	}
}
