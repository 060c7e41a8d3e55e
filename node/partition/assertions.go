package partition

import (
	"slices"

	"odradek/node/assert"
)

// assertCommittable is called before a leader raises its high watermark: enough replicas are in sync, and each has
// the records.
func (p *Partition) assertCommittable(offset int64) {
	s := &p.state
	if s.Leader != p.nodeID || p.loss.IsPending() || len(s.ISR) < s.MinISR || offset > p.log.AckLimit() {
		assert.Failf("%s: offset %d is committed with leader %d, ISR %v, minimum %d, durable end %d, lost storage %t",
			p.owner.Name(), offset, s.Leader, s.ISR, s.MinISR, p.log.AckLimit(), p.loss.IsPending())
	}
	for _, id := range s.ISR {
		if id != p.nodeID {
			p.assertReached(id, offset)
		}
	}
	if c := p.leading.pending; c != nil && c.joining >= 0 && slices.Contains(s.Replicas, c.joining) {
		p.assertReached(c.joining, offset)
	}
}

// assertReached checks that a follower that is in the ISR, or joins it, has the committed records.
func (p *Partition) assertReached(id int32, committed int64) {
	if !p.leading.hasReached(id, committed) {
		assert.Failf("%s: replica %d is in the ISR or joins it, but lacks the committed records below %d",
			p.owner.Name(), id, committed)
	}
}

// hasReached reports whether a follower has all records below an offset.
func (l *leaderState) hasReached(id int32, offset int64) bool {
	f := l.follower(id)
	return f != nil && f.durableEnd >= offset
}

// assertProposal is called before a leader proposes an ISR: it is a member, and adds only a replica that is in sync.
func (p *Partition) assertProposal(isr []int32) {
	if p.state.Leader != p.nodeID || !slices.Contains(isr, p.nodeID) {
		assert.Failf("%s: broker %d proposes the ISR %v with leader %d", p.owner.Name(), p.nodeID, isr, p.state.Leader)
	}
	for _, id := range isr {
		if !slices.Contains(p.state.ISR, id) {
			p.assertReached(id, max(p.highWatermark, p.leading.epochStart))
		}
	}
}

// assertTruncatable is called before a truncation: a leader never truncates, and a replica that may be elected keeps
// its committed records, unless their loss was accepted.
func (p *Partition) assertTruncatable(to int64) {
	s := &p.state
	isEligible := slices.Contains(s.ISR, p.nodeID) || slices.Contains(s.ELR, p.nodeID)
	if s.Leader == p.nodeID || (isEligible && p.refusesTruncation(to)) {
		assert.Failf("%s: truncation at %d with high watermark %d, leader %d, ISR %v and ELR %v",
			p.owner.Name(), to, p.highWatermark, s.Leader, s.ISR, s.ELR)
	}
}
