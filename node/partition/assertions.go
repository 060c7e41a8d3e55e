package partition

import (
	"slices"

	"odradek/node/assert"
)

// assertCommittable is called before a leader raises its high watermark: enough replicas are in sync, and each has
// the records.
func (l *Leader) assertCommittable(offset int64) {
	r, s := l.local, &l.local.state
	if s.Leader != r.nodeID || r.loss.IsPending() || len(s.ISR) < s.MinISR || offset > r.log.AckLimit() {
		assert.Failf("%s: offset %d is committed with leader %d, ISR %v, minimum %d, durable end %d, lost storage %t",
			r.owner.Name(), offset, s.Leader, s.ISR, s.MinISR, r.log.AckLimit(), r.loss.IsPending())
	}
	for _, id := range s.ISR {
		if id != r.nodeID {
			l.assertReached(id, offset)
		}
	}
	if c := l.pending; c != nil && c.joining >= 0 && slices.Contains(s.Replicas, c.joining) {
		l.assertReached(c.joining, offset)
	}
}

// assertReached checks that a follower that is in the ISR, or joins it, has the committed records.
func (l *Leader) assertReached(id int32, committed int64) {
	if !l.hasReached(id, committed) {
		assert.Failf("%s: replica %d is in the ISR or joins it, but lacks the committed records below %d",
			l.local.owner.Name(), id, committed)
	}
}

// hasReached reports whether a follower has all records below an offset.
func (l *Leader) hasReached(id int32, offset int64) bool {
	f := l.follower(id)
	return f != nil && f.durableEnd >= offset
}

// assertProposal is called before a leader proposes an ISR: it is a member, and adds only a replica that is in sync.
func (l *Leader) assertProposal(isr []int32) {
	if l.local.state.Leader != l.local.nodeID || !slices.Contains(isr, l.local.nodeID) {
		assert.Failf("%s: broker %d proposes the ISR %v with leader %d",
			l.local.owner.Name(), l.local.nodeID, isr, l.local.state.Leader)
	}
	for _, id := range isr {
		if !slices.Contains(l.local.state.ISR, id) {
			l.assertReached(id, max(l.local.highWatermark, l.epochStart))
		}
	}
}

// assertTruncatable is called before a truncation: a leader never truncates, and a replica that may be elected keeps
// its committed records, unless their loss was accepted.
func (f *Follower) assertTruncatable(to int64) {
	s := &f.local.state
	if s.Leader == f.local.nodeID || (s.IsElectable(f.local.nodeID) && f.refusesTruncation(to)) {
		assert.Failf("%s: truncation at %d with high watermark %d, leader %d, ISR %v and ELR %v",
			f.local.owner.Name(), to, f.local.highWatermark, s.Leader, s.ISR, s.ELR)
	}
}
