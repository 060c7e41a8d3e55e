package planner

import "slices"

// budget limits a plan that fills new brokers: it copies at most a tenth more than the filled brokers get.
type budget struct {
	filled []*broker // nil: there is no limit
	exempt volume    // was copied to other brokers before the limit was set
}

func newBudget(filled []*broker, copied volume) budget {
	b := budget{filled: filled}
	got := b.received()
	if got.replicas == 0 {
		return budget{}
	}
	b.exempt = volume{copied.replicas - got.replicas, copied.bytes - got.bytes}
	return b
}

func (b budget) received() (all volume) {
	for _, to := range b.filled {
		all.replicas += to.copiedIn.replicas
		all.bytes += to.copiedIn.bytes
	}
	return all
}

func (b budget) allows(copied volume) bool {
	got := b.received()
	return b.filled == nil || (copied.replicas-b.exempt.replicas <= got.replicas+got.replicas/10 &&
		copied.bytes-b.exempt.bytes <= got.bytes+got.bytes/10)
}

// tryExchange moves a replica between two brokers, and another one back unless that is nil. If this exceeds the budget,
// it changes nothing and reports false.
func (m *model) tryExchange(p, back *partition, from, to *broker) bool {
	exchange := func(from, to *broker) {
		m.move(p, from, to)
		if back != nil {
			m.move(back, to, from)
		}
	}
	exchange(from, to)
	if m.budget.allows(m.copied) {
		return true
	}
	exchange(to, from)
	return false
}

// brokersToFill returns the empty brokers. If there are any, it adds those that are behind regardless of them;
// otherwise the empty ones would get their part, too.
func (m *model) brokersToFill() (all []*broker) {
	if !slices.ContainsFunc(m.inService, isEmpty) {
		return nil
	}
	for _, to := range m.inService {
		canGive := func(from *broker) bool {
			return hasTwoMoreReplicas(from, to) &&
				slices.ContainsFunc(from.partitions, func(p *partition) bool { return p.canMove(from, to) })
		}
		if isEmpty(to) || slices.ContainsFunc(m.inService, canGive) {
			all = append(all, to)
		}
	}
	return all
}

func isEmpty(b *broker) bool { return len(b.partitions) == 0 }
