package meta

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
)

// placeReplicas chooses the replicas of new partitions; the first replica of each is the
// preferred leader (Kafka's StripedReplicaPlacer). Leaders rotate over the racks, and
// within a rack over its brokers. The other replicas come from the racks that follow, so
// that a partition is in all racks before it is in one rack twice:
//
//	rack  brokers        partition 0   1   2   3
//	a     10 11          10*           11  ..          * leader
//	b     20 21          20  20*       21*
//	c     30 31          30  30 31*    ...
//
// The first replica is never on a fenced broker. For full disks see newStripedPlacer.
// An error means INVALID_REPLICATION_FACTOR.
func placeReplicas(im *Image, random *rand.Rand, partitions int, replicas int16) ([][]int32, error) {
	racks := newStripedPlacer(im, random, int(replicas))
	switch {
	case replicas <= 0:
		return nil, fmt.Errorf("replication factor %d is not positive", replicas)
	case racks.unfenced == 0:
		return nil, fmt.Errorf("no broker is available: all are fenced or have only cordoned log directories")
	case int(replicas) > racks.total:
		return nil, fmt.Errorf("the replication factor is %d, but only %d brokers are available", replicas, racks.total)
	}
	all := make([][]int32, partitions)
	for i := range all {
		all[i] = racks.next(int(replicas))
	}
	return all, nil
}

// stripedPlacer chooses the replicas of one partition after another.
type stripedPlacer struct {
	random          *rand.Rand
	racks           []*rack
	offset          int // index of the rack that has the next leader
	round           int // number of partitions placed since the brokerRings were last shuffled
	total, unfenced int // numbers of brokers
}

// rack is the brokers of one rack.
type rack struct {
	name             string
	unfenced, fenced brokerRing
}

// newStripedPlacer returns a placer for the brokers that accept new replicas. It starts
// with a random rack, and with a random broker in each rack.
//
// A broker whose disks are all full is left out if the others suffice for this number of replicas. Otherwise it is
// used like a fenced one, unless all are full.
func newStripedPlacer(im *Image, random *rand.Rand, replicas int) *stripedPlacer {
	s := &stripedPlacer{random: random}
	withRoom := 0
	for b := range im.Brokers() {
		if b.acceptsNewReplicas() && !b.Fenced && b.hasRoom() {
			withRoom++
		}
	}
	for b := range im.Brokers() {
		if b.acceptsNewReplicas() && (b.hasRoom() || withRoom < replicas) {
			s.add(b, b.Fenced || (!b.hasRoom() && withRoom > 0))
		}
	}
	slices.SortFunc(s.racks, func(a, b *rack) int { return cmp.Compare(a.name, b.name) })
	for _, r := range s.racks {
		r.unfenced.setRandomOffset(random)
		r.fenced.setRandomOffset(random)
	}
	if len(s.racks) > 0 {
		s.offset = random.IntN(len(s.racks))
	}
	return s
}

// acceptsNewReplicas reports whether the broker is not shutting down and has a directory
// that is not cordoned.
func (b *Broker) acceptsNewReplicas() bool {
	return !b.InControlledShutdown && !b.isCordoned()
}

// isCordoned reports whether all online log directories of the broker are cordoned.
func (b *Broker) isCordoned() bool {
	return len(b.CordonedLogDirs) > 0 && len(difference(b.LogDirs, b.CordonedLogDirs)) == 0
}

// hasRoom reports whether the broker has a log directory that is not full.
func (b *Broker) hasRoom() bool { return !b.isFull(dirUnassigned, "") }

// add adds a broker to its rack.
func (s *stripedPlacer) add(b *Broker, asFenced bool) {
	name := "" // brokers without a rack form one, which sorts first
	if b.Rack != nil {
		name = "/" + *b.Rack
	}
	at := slices.IndexFunc(s.racks, func(r *rack) bool { return r.name == name })
	if at < 0 {
		at = len(s.racks)
		s.racks = append(s.racks, &rack{name: name})
	}
	s.total++
	if asFenced {
		s.racks[at].fenced.brokers = append(s.racks[at].fenced.brokers, b.ID)
		return
	}
	s.unfenced++
	s.racks[at].unfenced.brokers = append(s.racks[at].unfenced.brokers, b.ID)
}

// next returns the replicas of one partition. The caller has checked that there are enough
// brokers.
func (s *stripedPlacer) next(replicas int) []int32 {
	if s.round == s.unfenced && s.unfenced > 1 {
		s.shuffle() // otherwise the same lists would repeat
		s.round = 0
	}
	s.offset %= len(s.racks)
	leaderRack, leader := s.nextLeader()
	list := append(make([]int32, 0, replicas), leader)
	for at := s.offset; len(list) < replicas; at = (at + 1) % len(s.racks) {
		if at == leaderRack {
			leaderRack = -1 // skip this rack once: it has the leader
			continue
		}
		if id, ok := s.racks[at].nextBroker(s.round); ok {
			list = append(list, id)
		}
	}
	s.round++
	s.offset++
	return list
}

// nextLeader returns a broker of the first rack, starting at offset, that has an unfenced
// one.
func (s *stripedPlacer) nextLeader() (at int, id int32) {
	for at = s.offset; ; at = (at + 1) % len(s.racks) {
		if id, ok := s.racks[at].unfenced.next(s.round); ok {
			return at, id
		}
	}
}

// shuffle changes the order of the racks and of the brokers in them.
func (s *stripedPlacer) shuffle() {
	s.random.Shuffle(len(s.racks), func(i, j int) { s.racks[i], s.racks[j] = s.racks[j], s.racks[i] })
	for _, r := range s.racks {
		r.unfenced.shuffle(s.random)
		r.fenced.shuffle(s.random)
	}
}

// nextBroker returns an unfenced broker, or if there is none left in this round a fenced
// one.
func (r *rack) nextBroker(round int) (int32, bool) {
	if id, ok := r.unfenced.next(round); ok {
		return id, true
	}
	return r.fenced.next(round)
}

// brokerRing returns its brokers in turn. In each round each broker comes once, and the
// next round starts one broker later.
type brokerRing struct {
	brokers                    []int32
	round, offset, usedInRound int
}

// setRandomOffset lets the ring begin with a random broker.
func (c *brokerRing) setRandomOffset(random *rand.Rand) {
	if len(c.brokers) > 0 {
		c.offset = random.IntN(len(c.brokers))
	}
}

func (c *brokerRing) shuffle(random *rand.Rand) {
	random.Shuffle(len(c.brokers), func(i, j int) { c.brokers[i], c.brokers[j] = c.brokers[j], c.brokers[i] })
}

// next returns the next broker of this round; ok is false if each has been returned.
func (c *brokerRing) next(round int) (id int32, ok bool) {
	if len(c.brokers) == 0 {
		return 0, false
	}
	if c.round != round {
		c.round, c.usedInRound = round, 0
		c.offset = (c.offset + 1) % len(c.brokers)
	}
	if c.usedInRound == len(c.brokers) {
		return 0, false
	}
	id = c.brokers[(c.usedInRound+c.offset)%len(c.brokers)]
	c.usedInRound++
	return id, true
}
