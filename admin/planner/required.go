package planner

import (
	"cmp"
	"fmt"
	"slices"
)

// makeRequiredChanges empties the draining brokers, and gives each partition its replication factor. It begins with
// the largest partitions, which are the hardest to place.
func (m *model) makeRequiredChanges() error {
	if err := m.checkRacks(); err != nil {
		return err
	}
	changed := slices.DeleteFunc(slices.Clone(m.partitions), func(p *partition) bool {
		return p.factor() == len(p.brokers) && !slices.ContainsFunc(p.brokers, isDraining)
	})
	slices.SortStableFunc(changed, func(p, q *partition) int { return cmp.Compare(q.Bytes, p.Bytes) })
	for _, p := range changed {
		if err := m.change(p); err != nil {
			return err
		}
	}
	return nil
}

func isDraining(b *broker) bool { return b.State == Draining }

func (p *partition) factor() int { return cmp.Or(p.Factor, len(p.Replicas)) }

// checkRacks refuses a broker without a rack among brokers with racks. As a rack of its own it would attract a
// replica of every partition.
func (m *model) checkRacks() error {
	i := slices.IndexFunc(m.inService, func(b *broker) bool { return b.Rack == "" })
	if i < 0 || countRacks(m.inService) == 0 || m.ignoreRacks {
		return nil
	}
	return fmt.Errorf("%w: broker %d has none", ErrMissingRack, m.inService[i].ID)
}

// countRacks returns the number of different racks that brokers are known to be in.
func countRacks(brokers []*broker) int {
	var racks []string
	for _, b := range brokers {
		if b.Rack != "" && !slices.Contains(racks, b.Rack) {
			racks = append(racks, b.Rack)
		}
	}
	return len(racks)
}

// change makes the required changes of one partition.
func (m *model) change(p *partition) error {
	leader, racks := p.brokers[0], countRacks(p.brokers)
	for _, b := range slices.Clone(p.brokers) {
		if isDraining(b) {
			m.remove(p, b)
		}
	}
	for len(p.brokers) > p.factor() {
		m.remove(p, p.leastNeeded())
	}
	for len(p.brokers) < p.factor() {
		to, err := m.receiver(p)
		if err != nil {
			return err
		}
		m.add(p, to, len(p.brokers))
	}
	p.mayChangeLeader = p.brokers[0] != leader
	if left := countRacks(p.brokers); left < racks && p.factor() >= len(p.Replicas) && !m.ignoreRacks {
		return fmt.Errorf("%w: %s is in %d racks, and would be in %d", ErrTooFewRacks, p, racks, left)
	}
	return nil
}

// leastNeeded returns the replica to remove: one that is stopped, else one in the rack with the most replicas. Among
// these it spares the leader, and prefers a cordoned broker and then a full one.
func (p *partition) leastNeeded() *broker {
	return slices.MaxFunc(p.brokers, func(a, b *broker) int {
		return cmp.Or(
			compareBool(a.State == Stopped, b.State == Stopped),
			cmp.Compare(p.inRack(a.Rack), p.inRack(b.Rack)),
			compareBool(a != p.brokers[0], b != p.brokers[0]),
			compareBool(a.State == Cordoned, b.State == Cordoned),
			compareLoad(a, b))
	})
}

// compareBool orders false before true.
func compareBool(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

// receiver returns the broker for a further replica: the emptiest one with room, in the racks with the fewest
// replicas of the partition.
func (m *model) receiver(p *partition) (*broker, error) {
	candidates := slices.DeleteFunc(slices.Clone(m.inService), func(b *broker) bool {
		return slices.Contains(p.brokers, b)
	})
	if len(candidates) == 0 {
		return nil, fmt.Errorf("%w: %s needs %d replicas, and only %d brokers can have one",
			ErrTooFewBrokers, p, p.factor(), len(p.brokers))
	}
	best := slices.MinFunc(candidates, func(a, b *broker) int {
		if order := cmp.Compare(p.inRack(a.Rack), p.inRack(b.Rack)); order != 0 {
			return order
		}
		return cmp.Or(compareBool(b.hasRoomFor(p), a.hasRoomFor(p)), compareLoad(a, b))
	})
	if !best.hasRoomFor(p) {
		return nil, fmt.Errorf("%w: %s has %d bytes, and broker %d would have room for %d", ErrNoSpace,
			p, p.Bytes, best.ID, best.Free-best.copiedIn.bytes)
	}
	return best, nil
}
