package planner

import (
	"cmp"
	"math"
	"slices"
)

const (
	// sampleSize is how many movable replicas of a broker are compared for one move. It keeps the time for a move
	// independent of the size of the cluster.
	sampleSize = 64

	// minByteGap is the difference between two brokers that is never worth a move.
	minByteGap = 64 << 20
)

// balance evens out racks, replicas and bytes.
func (m *model) balance() {
	filled := m.brokersToFill()
	m.spreadOverRacks()
	m.evenOutReplicas(filled)
	m.budget = newBudget(filled, m.copied)
	for m.evenOutReplicas(m.inService) || m.evenOutBytes() || m.spreadOverRacks() {
		// A move of one step can make one of another step possible.
	}
}

// spreadOverRacks moves replicas out of racks that have two more of a partition than another rack. It reports whether
// it has moved any.
func (m *model) spreadOverRacks() (hasMoved bool) {
	if countRacks(m.inService) < 2 {
		return false
	}
	for _, p := range m.partitions {
		for m.spread(p) {
			hasMoved = true
		}
	}
	return hasMoved
}

// spread moves one replica of a partition to a rack with fewer, and reports whether that was possible.
func (m *model) spread(p *partition) bool {
	from := slices.MaxFunc(p.brokers, func(a, b *broker) int {
		return cmp.Or(
			compareBool(a.State == InService, b.State == InService),
			cmp.Compare(p.inRack(a.Rack), p.inRack(b.Rack)),
			compareLoad(a, b))
	})
	if from.State != InService || p.inRack(from.Rack) < 2 {
		return false
	}
	to, err := m.receiver(p)
	if err != nil || p.inRack(to.Rack)+2 > p.inRack(from.Rack) {
		return false
	}
	m.move(p, from, to)
	return true
}

// evenOut calls shift for the emptiest receiver and the fullest broker that is too far ahead of it, until shift has
// failed for all such pairs. It reports whether shift has ever succeeded.
func (m *model) evenOut(
	receivers []*broker, compare func(a, b *broker) int, isTooFarAhead, shift func(from, to *broker) bool,
) bool {
	hasMoved := false
	hasFailed := make([]bool, len(m.brokers)*len(m.brokers))
	pair := func(from, to *broker) int { return from.index*len(m.brokers) + to.index }
	for receivers = slices.Clone(receivers); len(receivers) > 0; {
		to := slices.MinFunc(receivers, compare)
		var from *broker
		for _, b := range m.inService {
			if isTooFarAhead(b, to) && !hasFailed[pair(b, to)] && (from == nil || compare(b, from) > 0) {
				from = b
			}
		}
		switch {
		case from == nil:
			receivers = slices.DeleteFunc(receivers, func(b *broker) bool { return b == to })
		case shift(from, to):
			hasMoved = true
		default:
			hasFailed[pair(from, to)] = true
		}
	}
	return hasMoved
}

// evenOutReplicas moves replicas to receivers that have at least two fewer. It reports whether it has moved any.
func (m *model) evenOutReplicas(receivers []*broker) bool {
	return m.evenOut(receivers, compareLoad, hasTwoMoreReplicas, m.shiftReplica)
}

func hasTwoMoreReplicas(a, b *broker) bool { return len(a.partitions) >= len(b.partitions)+2 }

// shiftReplica moves one replica, and reports whether that was possible. It prefers the topic in which the receiver is
// most behind, then the size with which both brokers reach the same replicas and the same bytes together.
func (m *model) shiftReplica(from, to *broker) bool {
	size := (from.bytes - to.bytes) / int64(len(from.partitions)-len(to.partitions))
	var best *partition
	bestSurplus := math.MinInt
	for i, sampled := 0, 0; i < len(from.partitions) && sampled < sampleSize; i++ {
		from.cursor = (from.cursor + 1) % len(from.partitions)
		p := from.partitions[from.cursor]
		if !p.canMove(from, to) {
			continue
		}
		sampled++
		surplus := from.byTopic[p.topic] - to.byTopic[p.topic]
		if surplus > bestSurplus || (surplus == bestSurplus && abs(p.Bytes-size) < abs(best.Bytes-size)) {
			best, bestSurplus = p, surplus
		}
	}
	return best != nil && m.tryExchange(best, nil, from, to)
}

func abs(n int64) int64 { return max(n, -n) }

// evenOutBytes shifts bytes between brokers that differ by more than a fifth of the mean. It reports whether it has
// moved any.
func (m *model) evenOutBytes() bool {
	var total int64
	for _, b := range m.inService {
		total += b.bytes
	}
	tolerance := max(total/int64(max(len(m.inService), 1))/5, minByteGap)
	compareBytes := func(a, b *broker) int { return cmp.Compare(a.bytes, b.bytes) }
	isTooFarAhead := func(from, to *broker) bool { return from.bytes-to.bytes > tolerance }
	return m.evenOut(m.inService, compareBytes, isTooFarAhead, m.shiftBytes)
}

// shiftBytes moves the replica that best closes the gap between two brokers. Unless the receiver has fewer replicas,
// its smallest one moves the other way. It reports false if the gap would close by less than half the bytes copied.
func (m *model) shiftBytes(from, to *broker) bool {
	var small *partition
	var returned int64
	if len(to.partitions) >= len(from.partitions) {
		small = to.bestMovable(from, func(p *partition) int64 { return -p.Bytes })
		if small == nil {
			return false
		}
		returned = small.Bytes
	}
	gap := from.bytes - to.bytes
	benefit := func(p *partition) int64 { return gap - abs(gap-2*(p.Bytes-returned)) - (p.Bytes+returned)/2 }
	large := from.bestMovable(to, benefit)
	return large != nil && benefit(large) > 0 && m.tryExchange(large, small, from, to)
}

// bestMovable returns the partition with the highest score among those that can move to another broker, or nil.
func (b *broker) bestMovable(to *broker, score func(*partition) int64) (best *partition) {
	highest := int64(math.MinInt64)
	for _, p := range b.partitions {
		if s := score(p); s > highest && p.canMove(b, to) {
			best, highest = p, s
		}
	}
	return best
}
