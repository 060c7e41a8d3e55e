package planner

import (
	"cmp"
	"slices"
)

// evenOutLeaders changes preferred leaders until no broker can gain one at the expense of a broker that leads two
// more partitions.
func (m *model) evenOutLeaders() {
	compareLeads := func(a, b *broker) int { return cmp.Compare(a.leads, b.leads) }
	for receivers := slices.Clone(m.inService); len(receivers) > 0; {
		to, most := slices.MinFunc(receivers, compareLeads), slices.MaxFunc(m.inService, compareLeads).leads
		if most < to.leads+2 {
			return
		}
		if !m.gainLeader(to, most) {
			receivers = slices.DeleteFunc(receivers, func(b *broker) bool { return b == to })
		}
	}
}

// handover says that a broker could pass the leadership of a partition to another one.
type handover struct {
	partition *partition
	to        *broker
}

// gainLeader makes a broker the leader of one more partition, and reports whether that was possible. The broker that
// leads one less need not share a partition with it: a breadth-first search finds the shortest chain of handovers.
// most is the highest number of partitions that a broker leads.
func (m *model) gainLeader(to *broker, most int) bool {
	handovers := make([]handover, len(m.brokers)) // by the index of the present leader
	handovers[to.index].to = to
	donor := to
	for queue := []*broker{to}; len(queue) > 0 && donor.leads < to.leads+2; queue = queue[1:] {
		for _, p := range queue[0].partitions {
			leader := p.brokers[0]
			if handovers[leader.index].to != nil || !p.mayChangeLeader || leader.State != InService {
				continue
			}
			handovers[leader.index] = handover{p, queue[0]}
			queue = append(queue, leader)
			if leader.leads > donor.leads {
				donor = leader
			}
			if donor.leads == most {
				break
			}
		}
	}
	if donor.leads < to.leads+2 {
		return false
	}
	for b := donor; b != to; b = handovers[b.index].to {
		handovers[b.index].partition.setLeader(handovers[b.index].to)
	}
	return true
}
