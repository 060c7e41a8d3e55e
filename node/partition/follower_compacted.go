package partition

import (
	"errors"
	"slices"

	"odradek/node/env"
	"odradek/node/mutant"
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
var ErrMustLeaveISR = errors.New("the replica lacks records that its leader has compacted, and leaves the ISR to copy the log again")

// missesPurged reports whether the log may have records whose tombstones or markers the leader has
// removed.
func (p *Partition) missesPurged(r *Response) bool {
	if r.PurgeID == 0 || r.PurgeID == p.copiedPurgeID || len(r.Records) == 0 || mutant.On("C11") { // C11: the follower goes on, as in Kafka
		return false
	}
	producer, _ := p.log.OldestTransaction()
	return p.log.End() > p.log.Start() || producer >= 0
}

// copyAgain empties the log. It begins at offset 0, like that of a new replica.
func (p *Partition) copyAgain(now env.Time, reason string, out *env.Outbox) error {
	if slices.Contains(p.state.ISR, p.nodeID) || slices.Contains(p.state.ELR, p.nodeID) {
		p.loss.Declare(loss.MissedCompaction)
		return ErrMustLeaveISR
	}
	out.Logf(env.Warn, "%s: %s. This replica removes its records up to offset %d, and copies the whole log of leader %d",
		p.owner.Name(), reason, p.log.End(), p.state.Leader)
	p.startTruncation(now, 0, true, nil, out)
	return nil
}

// truncateToLeader truncates the log at an offset. After an unclean election that may remove records
// for whose sake compaction has removed earlier ones. Then the whole log is copied again.
func (p *Partition) truncateToLeader(now env.Time, to int64, out *env.Outbox) error {
	if compacted := p.log.Compacted(); compacted > 0 && to < max(compacted, p.highWatermark) && !p.refusesTruncation(to) {
		return p.copyAgain(now, "the leader lacks committed records that were compacted here", out)
	}
	p.truncate(now, to, false, nil, out)
	return nil
}
