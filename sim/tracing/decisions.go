package tracing

import (
	"reflect"
	"slices"
	"strings"

	"odradek/node/meta"
	"odradek/sim/workload"
)

// brokerStatus is the part of a broker's registration that matters to the specification.
type brokerStatus struct {
	epoch  int64
	active bool
}

// brokers returns the status of all registered brokers.
func (r *Recorder) brokers() map[int32]brokerStatus {
	all := map[int32]brokerStatus{}
	for b := range r.decidedImage.Brokers() {
		all[b.ID] = brokerStatus{b.Epoch, b.Active()}
	}
	return all
}

// updatePartitions adds a decision to the trace of each partition, and starts the traces of new
// partitions. was is the status of the brokers before the decision.
func (r *Recorder) updatePartitions(was map[int32]brokerStatus) {
	for t := range r.decidedImage.Topics() {
		if !strings.HasPrefix(t.Name, workload.TopicPrefix) {
			continue
		}
		for i := range t.Partitions {
			m := &t.Partitions[i]
			p := r.partitions[partitionKey{t.ID, m.Index}]
			switch {
			case p == nil && len(m.Replicas) > 1:
				r.startTrace(partitionKey{t.ID, m.Index}, t.Name, m)
			case p != nil && p.endReason == "":
				p.addDecision(r, m, was)
			}
		}
	}
}

// addDecision adds a line for a decision if it concerns the partition.
func (p *partitionTrace) addDecision(r *Recorder, m *meta.Partition, was map[int32]brokerStatus) {
	l := &line{at: r.w.Now()}
	p.addRegistrations(r, l, was)
	p.addFencing(r, l, was)
	switch next := p.entry(m); {
	case slices.ContainsFunc(p.registeredDead, func(at int) bool {
		return p.lostStorageOf(at, r.decidedImage.Broker(p.brokers[at-1]))
	}):
		p.endReason = "a process was registered that has lost its storage"
		return
	case m.PartitionEpoch > p.epoch+1:
		p.endReason = "its metadata was replayed from a snapshot"
		return
	case !slices.Equal(sorted32(m.Replicas), p.brokers):
		p.endReason = "the partition was reassigned"
		return
	case m.PartitionEpoch == p.epoch+1:
		p.addState(l, m.PartitionEpoch, next)
	}
	if len(l.acts) == 0 {
		return
	}
	p.lines = append(p.lines, l)
	p.finishDecision(l)
}

// addState adds a new state of the partition to the metadata log of the specification. A change
// that concerns only log directories does not exist there.
func (p *partitionTrace) addState(l *line, epoch int32, next Entry) {
	place := p.metalogIndex[p.epoch]
	if len(l.acts) == 0 || !reflect.DeepEqual(next, p.lastEntry) {
		place++
		l.after = append(l.after, change{name: "metalog", entry: next})
	}
	if len(l.acts) == 0 {
		l.acts = append(l.acts, p.actionOf(next))
	}
	p.epoch, p.lastEntry, p.metalogIndex = epoch, next, append(p.metalogIndex, place)
}

// finishDecision updates the replicas that a decision has registered or removed. A broker whose
// process ended before its registration crashes again after it.
func (p *partitionTrace) finishDecision(l *line) {
	for _, a := range l.acts {
		x := p.replicas[max(a.replica-1, 0)]
		switch a.name {
		case "Register":
			x.up, x.reportsLoss, x.storageLost = true, false, false
			x.registeredAt, x.applied = p.epoch, p.epoch
			l.after = append(l.after, change{name: "applied", replica: a.replica, n: int64(p.metalogIndex[x.applied])},
				p.upChange())
		case "ReportLoss":
			x.reportsLoss = false
			if a.n == 0 {
				continue // it was in neither ISR nor ELR, and replays the decision like any other
			}
			x.registeredAt, x.applied = p.epoch, p.epoch
			l.after = append(l.after, change{name: "applied", replica: a.replica, n: int64(p.metalogIndex[x.applied])})
		}
	}
	for _, at := range p.registeredDead {
		p.crashed(l.at, at)
	}
	p.registeredDead = nil
}

// addRegistrations adds an action for each new registration. The process may have ended before
// it was registered.
func (p *partitionTrace) addRegistrations(r *Recorder, l *line, was map[int32]brokerStatus) {
	for at, id := range p.brokers {
		b := r.decidedImage.Broker(id)
		if b == nil || was[id].epoch == b.Epoch {
			continue
		}
		p.epochsSeen[at] = append(p.epochsSeen[at], b.Epoch)
		l.acts = append(l.acts, act{name: "Register", replica: at + 1})
		l.after = append(l.after, change{name: "brokerEpoch", replica: at + 1, n: int64(len(p.epochsSeen[at]))},
			p.activeChange(r))
		if !r.isRunning(b) {
			p.registeredDead = append(p.registeredDead, at+1)
		}
	}
}

// lostStorageOf reports whether the registered process had storage that was lost since.
func (p *partitionTrace) lostStorageOf(at int, b *meta.Broker) bool {
	x := p.replica(at)
	return x.storageLost && x.lastOwner == b.Incarnation
}

// addFencing adds the actions that fence and unfence brokers.
func (p *partitionTrace) addFencing(r *Recorder, l *line, was map[int32]brokerStatus) {
	var fenced []int
	for at, id := range p.brokers {
		b := r.decidedImage.Broker(id)
		if b == nil || was[id].epoch != b.Epoch || was[id].active == b.Active() {
			continue
		}
		if b.Active() {
			l.acts = append(l.acts, act{name: "Unfence", replica: at + 1})
		} else {
			fenced = append(fenced, at+1)
		}
	}
	if len(fenced) > 0 {
		l.acts = append(l.acts, act{name: "Fence", set: fenced})
	}
	if len(l.acts) > 0 && len(l.after) == 0 {
		l.after = append(l.after, p.activeChange(r))
	}
}

// actionOf returns the action that led to the next state of the partition, if no broker was
// registered, fenced or unfenced.
func (p *partitionTrace) actionOf(next Entry) act {
	for at, x := range p.replicas {
		isMember := func(e Entry) bool { return slices.Contains(e.ISR, at+1) || slices.Contains(e.ELR, at+1) }
		switch {
		case next.LeaderEpoch == p.lastEntry.LeaderEpoch || isMember(next):
		case x.reportsLoss && isMember(p.lastEntry):
			return act{name: "ReportLoss", replica: at + 1, n: 1}
		case x.hasReportedLoss && next.Leader == p.lastEntry.Leader:
			return act{name: "ReportLoss", replica: at + 1}
		}
	}
	if next.Leader != p.lastEntry.Leader && slices.Equal(next.ISR, p.lastEntry.ISR) {
		return act{name: "Elect"}
	}
	return act{name: "Commit"}
}

// activeChange returns the variable active: the replicas whose brokers are registered and not
// fenced.
func (p *partitionTrace) activeChange(r *Recorder) change {
	c := change{name: "active", set: []int{}}
	for at, id := range p.brokers {
		if b := r.decidedImage.Broker(id); b != nil && b.Active() {
			c.set = append(c.set, at+1)
		}
	}
	return c
}

// upChange returns the variable up: the replicas whose processes run.
func (p *partitionTrace) upChange() change {
	c := change{name: "up", set: []int{}}
	for at, x := range p.replicas {
		if x.up {
			c.set = append(c.set, at+1)
		}
	}
	return c
}

// entry returns the partition's metadata in the form of the specification.
func (p *partitionTrace) entry(m *meta.Partition) Entry {
	e := Entry{Leader: p.place(m.Leader), LeaderEpoch: int(m.LeaderEpoch), ISR: p.places(m.ISR), ELR: p.places(m.ELR)}
	if len(m.LastKnownELR) > 0 {
		e.LastKnownLeader = p.place(m.LastKnownELR[0])
	}
	return e
}

// place returns the number of a broker among the replicas, from 1; 0 if it has no replica.
func (p *partitionTrace) place(id int32) int { return slices.Index(p.brokers, id) + 1 }

// places returns the sorted replica numbers of brokers.
func (p *partitionTrace) places(ids []int32) []int {
	all := []int{}
	for _, id := range ids {
		all = append(all, p.place(id))
	}
	return sorted(all)
}

func sorted32(ids []int32) []int32 {
	ids = slices.Clone(ids)
	slices.Sort(ids)
	return ids
}
