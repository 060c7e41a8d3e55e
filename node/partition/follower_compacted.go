package partition

import (
	"errors"

	"odradek/node/env"
	"odradek/node/storage/loss"
)

// Replicas compact their logs independently. So a leader may have removed a tombstone or a marker
// that a follower has not fetched yet:
//
//	follower   k=1 ....|
//	leader     (gap) ......... (gap, was the tombstone of k) .........|
//
// If the follower went on, it would keep k for ever, or a transaction would never end. It removes its
// records instead, and copies the whole log from one leader. That loses nothing: only committed records
// are compacted, so the follower lacks committed records and cannot be elected.

// ErrMustLeaveISR means that the replica has to copy its log again, but is in ISR or ELR as far as it
// knows. The owner has to report that like lost storage.
var ErrMustLeaveISR = errors.New(
	"the replica lacks records that its leader has compacted, and leaves the ISR to copy the log again")

// missesPurged reports whether the log may have records whose tombstones or markers the leader has
// removed.
func (f *Follower) missesPurged(r *Response) bool {
	if r.PurgeID == 0 || r.PurgeID == f.copiedPurgeID || len(r.Records) == 0 {
		return false
	}
	producer, _ := f.local.log.OldestTransaction()
	return f.local.log.End() > f.local.log.Start() || producer >= 0
}

// copyAgain empties the log. It begins at offset 0, like that of a new replica.
func (f *Follower) copyAgain(now env.Time, reason string, out *env.Outbox) error {
	if f.local.state.IsElectable(f.local.nodeID) {
		f.local.loss.Declare(loss.MissedCompaction)
		return ErrMustLeaveISR
	}
	out.Logf(env.Warn,
		"%s: %s. This replica removes its records up to offset %d, and copies the whole log of leader %d",
		f.local.owner.Name(), reason, f.local.log.End(), f.local.state.Leader)
	f.startTruncation(now, 0, true, nil, out)
	return nil
}

// truncateToLeader truncates the log at an offset. After an unclean election that may remove records
// for whose sake compaction has removed earlier ones. Then the whole log is copied again.
func (f *Follower) truncateToLeader(now env.Time, to int64, out *env.Outbox) error {
	compacted := f.local.log.Compacted()
	if compacted > 0 && to < max(compacted, f.local.highWatermark) && !f.refusesTruncation(to) {
		return f.copyAgain(now, "the leader lacks committed records that were compacted here", out)
	}
	f.truncate(now, to, false, nil, out)
	return nil
}
