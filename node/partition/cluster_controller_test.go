package partition_test

import (
	"cmp"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/partition"
)

// controller decides one thing after the other. Each entry of its log is the complete metadata
// after a decision.
type controller struct {
	c   *cluster
	log []metadata
	elr bool // it supports eligible leader replicas (KIP-966)
}

// metadata is an entry of the controller's log.
type metadata struct {
	partition.State
	brokers map[int32]broker
}

// broker is the registration of a broker.
type broker struct {
	epoch    int64
	fenced   bool
	stopping bool // in a controlled shutdown
}

func (b broker) active() bool { return !b.fenced && !b.stopping }

func newController(c *cluster, n, minISR int) *controller {
	m := metadata{brokers: map[int32]broker{}}
	m.Leader, m.LeaderEpoch, m.PartitionEpoch, m.MinISR = -1, 0, 0, minISR
	for id := range int32(n) {
		m.Replicas = append(m.Replicas, id+1)
		m.brokers[id+1] = broker{fenced: true}
	}
	m.ISR = slices.Clone(m.Replicas)
	return &controller{c: c, log: []metadata{m}, elr: c.draw(2, "ELR") == 1}
}

// current returns a copy of the latest metadata.
func (k *controller) current() metadata {
	m := k.log[len(k.log)-1]
	m.ISR, m.ELR = slices.Clone(m.ISR), slices.Clone(m.ELR)
	m.brokers = maps.Clone(m.brokers)
	return m
}

// commit appends metadata to the log, after it has updated the leader, the ELR and the epochs.
func (k *controller) commit(m metadata) {
	old := k.log[len(k.log)-1]
	k.elect(&m)
	m.ELR = slices.DeleteFunc(m.ELR, func(id int32) bool {
		return slices.Contains(m.ISR, id) || len(m.ISR) >= m.MinISR
	})
	if m.Leader != old.Leader {
		m.LeaderEpoch = max(m.LeaderEpoch, old.LeaderEpoch+1)
	}
	if m.LeaderEpoch != old.LeaderEpoch || !slices.Equal(m.ISR, old.ISR) || !slices.Equal(m.ELR, old.ELR) {
		m.PartitionEpoch = max(m.PartitionEpoch, old.PartitionEpoch+1)
	}
	k.log = append(k.log, m)
	k.c.logf("metadata %d: leader %d/%d, partition epoch %d, ISR %v, ELR %v, min %d, brokers %v",
		len(k.log)-1, m.Leader, m.LeaderEpoch, m.PartitionEpoch, m.ISR, m.ELR, m.MinISR, m.brokers)
}

// elect elects a leader from the ISR, or else from the ELR, if the partition has none.
func (k *controller) elect(m *metadata) {
	if m.Leader >= 0 && m.brokers[m.Leader].active() && slices.Contains(m.ISR, m.Leader) {
		return
	}
	m.Leader = -1
	able := func(ids []int32) (all []int32) {
		for _, id := range ids {
			if m.brokers[id].active() {
				all = append(all, id)
			}
		}
		return all
	}
	if from := able(m.ISR); len(from) > 0 {
		m.Leader = from[k.c.draw(len(from), "elected of the ISR")]
	} else if from := able(m.ELR); len(from) > 0 {
		m.Leader = from[k.c.draw(len(from), "elected of the ELR")]
		m.ISR = []int32{m.Leader}
		k.c.coverage["elected of the ELR"]++
	}
}

// removeFromISR removes a broker from the ISR, unless it is the last one.
func (k *controller) removeFromISR(m *metadata, id int32) {
	if !slices.Contains(m.ISR, id) || len(m.ISR) == 1 {
		return
	}
	m.ISR = slices.DeleteFunc(m.ISR, func(x int32) bool { return x == id })
	if k.elr && len(m.ISR) < m.MinISR {
		m.ELR = append(m.ELR, id)
	}
}

// register registers a broker when it starts. If it has lost its disk it leaves ISR and ELR.
func (k *controller) register(id int32, diskLost bool) int64 {
	m := k.current()
	epoch := int64(len(k.log))
	m.brokers[id] = broker{epoch: epoch, fenced: true}
	if diskLost {
		isLost := func(x int32) bool { return x == id }
		m.ISR, m.ELR = slices.DeleteFunc(m.ISR, isLost), slices.DeleteFunc(m.ELR, isLost)
	} else if m.Leader >= 0 {
		k.removeFromISR(&m, id)
	}
	k.commit(m)
	return epoch
}

// canLoseDisk reports whether a node may lose its disk without losing committed records.
func (k *controller) canLoseDisk(id int32) bool {
	m := k.current()
	return (!slices.Contains(m.ISR, id) && len(m.ISR) > 0) || len(m.ISR) > 1
}

// changeBroker changes the registration of a broker.
func (k *controller) changeBroker(id int32, change func(*broker)) {
	m := k.current()
	b := m.brokers[id]
	change(&b)
	m.brokers[id] = b
	if !b.active() {
		k.removeFromISR(&m, id)
	}
	k.commit(m)
}

func (k *controller) fence(id int32) { k.changeBroker(id, func(b *broker) { b.fenced = true }) }
func (k *controller) unfence(id int32) {
	k.changeBroker(id, func(b *broker) { b.fenced, b.stopping = false, false })
}
func (k *controller) stop(id int32) { k.changeBroker(id, func(b *broker) { b.stopping = true }) }

// moveLeader makes a member of the ISR the leader, with a new leader epoch even if it leads
// already.
func (k *controller) moveLeader(id int32) {
	m := k.current()
	if m.Leader < 0 || !slices.Contains(m.ISR, id) || !m.brokers[id].active() {
		return
	}
	m.Leader, m.LeaderEpoch = id, m.LeaderEpoch+1
	k.commit(m)
}

func (k *controller) setMinISR(n int) {
	m := k.current()
	m.MinISR = n
	k.commit(m)
}

// alterPartition decides a proposal as Kafka's ReplicationControlManager does. Unlike there, an
// unchanged ISR gets a new partition epoch, too.
func (k *controller) alterPartition(from int32, epoch int64, p partition.Proposal) error {
	m := k.current()
	switch {
	case m.brokers[from].epoch != epoch:
		return kerr.StaleBrokerEpoch
	case p.LeaderEpoch < m.LeaderEpoch:
		return kerr.FencedLeaderEpoch
	case m.Leader != from || p.LeaderEpoch > m.LeaderEpoch:
		return kerr.InvalidRequest
	case p.PartitionEpoch != m.PartitionEpoch:
		return kerr.InvalidUpdateVersion
	}
	for _, x := range p.ISR {
		if b := m.brokers[x.ID]; !b.active() || (x.Epoch >= 0 && x.Epoch != b.epoch) {
			return kerr.IneligibleReplica
		}
	}
	verdict := k.c.draw(8, "of proposals")
	if k.c.healing {
		verdict = 7
	}
	if verdict == 0 {
		return kerr.NotController
	}
	ids := p.IDs()
	k.c.coverage[map[int]string{-1: "shrunk", 0: "shut out", 1: "expanded"}[cmp.Compare(len(ids), len(m.ISR))]]++
	if k.elr && len(ids) < m.MinISR {
		for _, id := range m.ISR {
			if !slices.Contains(ids, id) && !slices.Contains(m.ELR, id) {
				m.ELR = append(m.ELR, id)
			}
		}
	}
	m.ISR, m.PartitionEpoch = ids, m.PartitionEpoch+1
	k.commit(m)
	if verdict == 1 {
		return kerr.NotController // the controller has lost its role since
	}
	return nil
}
