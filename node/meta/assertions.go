package meta

import (
	"slices"

	"odradek/node/assert"
)

// assertSafe is called before a partition changes. A new leader has all committed records, unless the election is
// unclean. inSync is the ISR that the decision intended; it has a replica that the old leader has just added.
func (s *partitionState) assertSafe(t *Topic, p *Partition, inSync []int32) {
	isNew := s.leader != NoLeader && s.leader != p.Leader
	isEligible := slices.Contains(p.ISR, s.leader) || slices.Contains(p.ELR, s.leader) ||
		slices.Contains(inSync, s.leader)
	if isNew && !s.electedUncleanly && (!isEligible || slices.Contains(s.lostReplicas, s.leader)) {
		assert.Failf("%s-%d: broker %d is elected with ISR %v, ELR %v and lost storage on %v",
			t.Name, p.Index, s.leader, p.ISR, p.ELR, s.lostReplicas)
	}
	if !assert.Expensive {
		return
	}
	eligible := slices.Concat(s.isr, s.elr)
	isLeaderInISR := s.leader == NoLeader || slices.Contains(s.isr, s.leader)
	if !isLeaderInISR || len(difference(eligible, s.replicas)) > 0 || len(intersection(s.isr, s.elr)) > 0 {
		assert.Failf("%s-%d: leader %d, ISR %v, ELR %v, replicas %v",
			t.Name, p.Index, s.leader, s.isr, s.elr, s.replicas)
	}
}
