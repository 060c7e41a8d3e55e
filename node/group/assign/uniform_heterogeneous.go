package assign

import (
	"cmp"
	"slices"
)

// assignHeterogeneous assigns partitions to members with different subscriptions. Members
// keep the partitions of topics to which they are still subscribed, and free partitions go
// to the subscriber with the fewest. Then partitions move from subscribers with more to
// subscribers with fewer, until the numbers within each topic differ by at most one. Each
// move reduces the sum of the squared loads, so the loop ends.
func (b *builder) assignHeterogeneous() {
	b.keepCurrent()
	order := make([]*topic, len(b.topics))
	for i := range b.topics {
		order[i] = &b.topics[i]
	}
	slices.SortFunc(order, comparePartitionsPerSubscriber)
	for _, topic := range order {
		for p, owner := range topic.owners {
			if owner == noOwner {
				b.setOwner(topic, p, b.leastLoaded(topic))
			}
		}
	}
	for moved := true; moved; {
		moved = false
		for _, topic := range order {
			moved = b.levelTopic(topic) || moved
		}
	}
}

// leastLoaded returns the subscriber with the fewest partitions; of equal ones the first.
func (b *builder) leastLoaded(t *topic) int {
	return slices.MinFunc(t.subscribers, func(m, n int) int { return b.load[m] - b.load[n] })
}

// levelTopic moves partitions of one topic from the subscriber with the most partitions to
// the one with the fewest, and reports whether it moved any. Members give up their last
// partitions first.
func (b *builder) levelTopic(t *topic) (moved bool) {
	if b.load[b.mostLoaded(t)]-b.load[b.leastLoaded(t)] <= 1 {
		return false
	}
	partitionsByOwner := make(map[int][]int, len(t.subscribers)) // partitions by owner
	for p, owner := range t.owners {
		partitionsByOwner[owner] = append(partitionsByOwner[owner], p)
	}
	for {
		from, to := b.mostLoaded(t), b.leastLoaded(t)
		if b.load[from]-b.load[to] <= 1 {
			return moved
		}
		last := len(partitionsByOwner[from]) - 1
		p := partitionsByOwner[from][last]
		partitionsByOwner[from] = partitionsByOwner[from][:last]
		partitionsByOwner[to] = append(partitionsByOwner[to], p)
		b.setOwner(t, p, to)
		moved = true
	}
}

// mostLoaded returns the subscriber with the most partitions among those that own some of
// the topic; of equal ones the last.
func (b *builder) mostLoaded(t *topic) int {
	return slices.MaxFunc(t.owners, func(m, n int) int { return cmp.Or(b.load[m]-b.load[n], m-n) })
}
