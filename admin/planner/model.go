package planner

import (
	"cmp"
	"math/rand/v2"
	"slices"
)

// model is a cluster while it is planned. Only add, remove and setLeader change it.
//
// Invariant: b is in p.brokers exactly if p is in b.partitions, and the counters of b are sums over these.
type model struct {
	brokers     []*broker
	inService   []*broker // in the order of their ids
	partitions  []*partition
	ignoreRacks bool
	copied      volume // the replicas that are on a broker that did not have them
	budget      budget
}

// volume is a number of replicas, and their size.
type volume struct {
	replicas int
	bytes    int64
}

func (v *volume) add(p *partition, sign int) {
	v.replicas += sign
	v.bytes += int64(sign) * p.Bytes
}

// broker is a broker with its planned load.
type broker struct {
	Broker
	index      int          // in model.brokers
	partitions []*partition // in random order, so that neighbours are a fair sample
	cursor     int          // where the next sample of partitions begins
	byTopic    map[int]int  // number of partitions by partition.topic
	bytes      int64
	copiedIn   volume // the replicas that the plan copies to it
	leads      int
}

// partition is a partition with its planned replicas.
type partition struct {
	Partition
	topic           int // a number for Topic
	brokers         []*broker
	mayChangeLeader bool
}

func newModel(c Cluster) *model {
	m := &model{ignoreRacks: c.IgnoreRacks}
	byID, topics := map[int32]*broker{}, map[string]int{}
	addBroker := func(b Broker) {
		byID[b.ID] = &broker{Broker: b, index: len(m.brokers), byTopic: map[int]int{}}
		m.brokers = append(m.brokers, byID[b.ID])
	}
	for _, b := range slices.SortedFunc(slices.Values(c.Brokers), func(a, b Broker) int {
		return cmp.Compare(a.ID, b.ID)
	}) {
		addBroker(b)
		if b.State == InService {
			m.inService = append(m.inService, byID[b.ID])
		}
	}
	for _, given := range c.Partitions {
		if topics[given.Topic] == 0 {
			topics[given.Topic] = len(topics) + 1
		}
		p := &partition{Partition: given, topic: topics[given.Topic]}
		m.partitions = append(m.partitions, p)
		for i, id := range given.Replicas {
			if byID[id] == nil {
				addBroker(Broker{ID: id, State: Stopped})
			}
			m.add(p, byID[id], i)
		}
	}
	random := rand.New(rand.NewPCG(1, 1))
	for _, b := range m.brokers {
		random.Shuffle(len(b.partitions), func(i, j int) {
			b.partitions[i], b.partitions[j] = b.partitions[j], b.partitions[i]
		})
	}
	return m
}

// add puts a replica on a broker, at a position in the list of replicas.
func (m *model) add(p *partition, b *broker, position int) {
	p.countLeader(-1)
	p.brokers = slices.Insert(p.brokers, position, b)
	p.countLeader(1)
	b.partitions = append(b.partitions, p)
	m.count(p, b, 1)
}

// remove takes a replica off a broker, and returns its position in the list of replicas.
func (m *model) remove(p *partition, b *broker) (position int) {
	position = slices.Index(p.brokers, b)
	p.countLeader(-1)
	p.brokers = slices.Delete(p.brokers, position, position+1)
	p.countLeader(1)
	last := len(b.partitions) - 1
	b.partitions[slices.Index(b.partitions, p)] = b.partitions[last]
	b.partitions = b.partitions[:last]
	m.count(p, b, -1)
	return position
}

func (m *model) move(p *partition, from, to *broker) { m.add(p, to, m.remove(p, from)) }

// count adds a replica to the counters, or subtracts it if sign is -1.
func (m *model) count(p *partition, b *broker, sign int) {
	b.byTopic[p.topic] += sign
	b.bytes += int64(sign) * p.Bytes
	if !slices.Contains(p.Replicas, b.ID) {
		b.copiedIn.add(p, sign)
		m.copied.add(p, sign)
	}
}

func (p *partition) countLeader(sign int) {
	if len(p.brokers) > 0 {
		p.brokers[0].leads += sign
	}
}

// setLeader makes one of the replicas the first.
func (p *partition) setLeader(b *broker) {
	p.countLeader(-1)
	position := slices.Index(p.brokers, b)
	p.brokers[0], p.brokers[position] = b, p.brokers[0]
	p.countLeader(1)
}

// inRack returns the number of replicas in a rack.
func (p *partition) inRack(rack string) (n int) {
	for _, b := range p.brokers {
		if b.Rack == rack {
			n++
		}
	}
	return n
}

// canMove reports whether a replica fits on another broker, and would be spread over the racks no worse.
func (p *partition) canMove(from, to *broker) bool {
	if slices.Contains(p.brokers, to) || !to.hasRoomFor(p) {
		return false
	}
	return from.Rack == to.Rack || p.inRack(to.Rack) < p.inRack(from.Rack)
}

func (b *broker) hasRoomFor(p *partition) bool {
	return p.Bytes <= b.Free-b.copiedIn.bytes || slices.Contains(p.Replicas, b.ID)
}

// compareLoad orders brokers by their replicas, and then by their bytes.
func compareLoad(a, b *broker) int {
	return cmp.Or(cmp.Compare(len(a.partitions), len(b.partitions)), cmp.Compare(a.bytes, b.bytes))
}

// moves returns the partitions that have other replicas or another leader than at the beginning.
func (m *model) moves() (all []Move, _ error) {
	for _, p := range m.partitions {
		move := Move{Partition: p.Partition}
		for _, b := range p.brokers {
			move.To = append(move.To, b.ID)
		}
		if len(move.To) == len(p.Replicas) && move.To[0] == p.Replicas[0] && len(move.Added()) == 0 {
			continue
		}
		if i := slices.IndexFunc(p.brokers, func(b *broker) bool { return b.State == Stopped }); i >= 0 {
			return nil, &StoppedError{move.To[i], p.String()}
		}
		all = append(all, move)
	}
	return all, nil
}
