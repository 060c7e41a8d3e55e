package scale

import (
	"fmt"
	"slices"

	"odradek/admin"
	"odradek/admin/planner"
)

// DiskPlan evens out the log directories of each broker that has several, and empties cordoned ones.
type DiskPlan struct {
	Moves []DiskMove // those in progress first
	Disks []DiskChange
}

// DiskMove is the move of a replica to another log directory of its broker.
type DiskMove struct {
	planner.DiskMove
	Broker    int32
	isStarted bool
}

func (m *DiskMove) partition() admin.Partition { return admin.PartitionOf(m.Topic, m.Index) }

// DiskChange is the effect of a plan on a log directory. Before counts the moves in progress as finished.
type DiskChange struct {
	Broker        int32
	Path          string
	IsCordoned    bool
	Before, After Load
}

// PlanDisks returns the plan for the disks. It leaves out the replicas that another plan, which may be nil, takes from
// their brokers.
func (l *Layout) PlanDisks(first *Plan) (*DiskPlan, error) {
	var targets map[admin.Partition][]int32
	if first != nil {
		targets = first.targets()
	}
	plan, running := &DiskPlan{}, l.runningDiskMoves()
	for _, id := range l.brokersWithDisks() {
		disks := l.plannerDisks(id, targets)
		moves, err := planner.BalanceDisks(disks)
		if err != nil {
			return nil, withRemedy(fmt.Errorf("broker %d: %w", id, err))
		}
		isRedirected := map[string]bool{}
		for _, m := range moves {
			plan.Moves, isRedirected[m.String()] = append(plan.Moves, DiskMove{DiskMove: m, Broker: id}), true
		}
		isReplaced := func(m DiskMove) bool { return m.Broker == id && isRedirected[m.String()] }
		running = slices.DeleteFunc(running, isReplaced)
		for _, d := range disks {
			plan.Disks = append(plan.Disks, changeOf(id, d, moves))
		}
	}
	plan.Moves = append(running, plan.Moves...)
	return plan, nil
}

// brokersWithDisks returns the brokers that respond, and have several log directories.
func (l *Layout) brokersWithDisks() []int32 {
	return slices.DeleteFunc(l.brokerIDs(), func(id int32) bool { return len(l.brokers[id].Dirs) < 2 })
}

// runningDiskMoves returns the moves between log directories that are in progress.
func (l *Layout) runningDiskMoves() (all []DiskMove) {
	for _, id := range l.brokersWithDisks() {
		b := l.brokers[id]
		for _, dir := range b.Dirs {
			for _, p := range admin.Sorted(dir.Replicas) {
				if current, future := b.Locate(p); future == dir.Path && current != "" {
					replica := planner.Partition{Topic: p.Topic, Index: p.Index, Bytes: b.Size(p)}
					move := planner.DiskMove{Partition: replica, From: current, To: future}
					all = append(all, DiskMove{DiskMove: move, Broker: id, isStarted: true})
				}
			}
		}
	}
	return all
}

// plannerDisks returns the online directories of a broker as they are after the moves in progress.
func (l *Layout) plannerDisks(id int32, targets map[admin.Partition][]int32) (all []planner.Disk) {
	b := l.brokers[id]
	for _, dir := range b.Dirs {
		if dir.Err != nil {
			continue
		}
		d := planner.Disk{Path: dir.Path, Capacity: dir.TotalBytes, Free: planner.Unlimited, IsCordoned: dir.IsCordoned}
		if dir.UsableBytes >= 0 {
			d.Free = dir.UsableBytes - dir.UsableBytes/10 // producers go on writing
		}
		for _, p := range admin.Sorted(dir.Replicas) {
			brokers, isReassigned := targets[p]
			if !isReassigned {
				brokers = l.partitions[p].Replicas
			}
			if _, future := b.Locate(p); slices.Contains(brokers, id) && (future == "" || future == dir.Path) {
				d.Replicas = append(d.Replicas, planner.Partition{Topic: p.Topic, Index: p.Index, Bytes: b.Size(p)})
				d.Free = max(d.Free-(b.Size(p)-dir.Replicas[p].Size), 0)
			}
		}
		all = append(all, d)
	}
	return all
}

func changeOf(broker int32, d planner.Disk, moves []planner.DiskMove) DiskChange {
	c := DiskChange{Broker: broker, Path: d.Path, IsCordoned: d.IsCordoned, Before: Load{Replicas: len(d.Replicas)}}
	for _, p := range d.Replicas {
		c.Before.Bytes += p.Bytes
	}
	c.After = c.Before
	for _, m := range moves {
		switch d.Path {
		case m.From:
			c.After.Replicas, c.After.Bytes = c.After.Replicas-1, c.After.Bytes-m.Bytes
		case m.To:
			c.After.Replicas, c.After.Bytes = c.After.Replicas+1, c.After.Bytes+m.Bytes
		}
	}
	return c
}

// Bytes returns the size of all replicas that move.
func (p *DiskPlan) Bytes() (sum int64) {
	for _, m := range p.Moves {
		sum += m.Bytes
	}
	return sum
}
