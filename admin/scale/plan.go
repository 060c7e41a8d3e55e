package scale

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"odradek/admin"
	"odradek/admin/planner"
)

// Goal is what a plan achieves.
type Goal struct {
	Balance     bool    // even out all brokers
	Drain       []int32 // brokers that lose all replicas
	Topic       string  // the topic that gets Factor replicas; "": none
	Factor      int
	IgnoreRacks bool // see planner.Cluster
	IsRepeated  bool // an earlier plan was executed, after which the cluster may not know a drained broker
}

// Plan is the way from a layout to a goal.
type Plan struct {
	Running   []planner.Move // reassignments that are in progress already
	Moves     []planner.Move // those to start after them
	Elections int            // other partitions that get their preferred leader back

	goal   Goal
	layout *Layout
	input  planner.Cluster
}

// Plan returns the plan for a goal. An error says why there is none, and what the operator can do.
func (l *Layout) Plan(goal Goal) (_ *Plan, err error) {
	if err := l.checkGoal(goal); err != nil {
		return nil, err
	}
	plan := &Plan{goal: goal, layout: l}
	plan.input = planner.Cluster{Brokers: l.plannerBrokers(goal), IgnoreRacks: goal.IgnoreRacks}
	for _, p := range admin.Sorted(l.partitions) {
		input := planner.Partition{Topic: p.Topic, Index: p.Index, Replicas: l.partitions[p].Replicas, Bytes: l.size(p)}
		if r, isMoving := l.moving[p]; isMoving {
			if err := l.checkRunning(p, r); err != nil {
				return nil, err
			}
			input.Replicas = admin.OldReplicas(r)
			plan.Running = append(plan.Running, planner.Move{Partition: input, To: admin.TargetReplicas(r)})
			input.Replicas = admin.TargetReplicas(r)
		}
		if len(input.Replicas) == 0 {
			return nil, fmt.Errorf("the cluster lists no replicas of %s. Run the command again", p)
		}
		if p.Topic == goal.Topic {
			input.Factor = goal.Factor
		}
		plan.input.Partitions = append(plan.input.Partitions, input)
	}
	if goal.Balance {
		plan.Moves, err = planner.Balance(plan.input)
	} else {
		plan.Moves, err = planner.Required(plan.input)
	}
	if err != nil {
		return nil, withRemedy(err)
	}
	for _, m := range plan.Moves {
		if err := l.checkMove(m); err != nil {
			return nil, err
		}
	}
	plan.Elections = plan.countElections()
	return plan, nil
}

func (l *Layout) checkGoal(goal Goal) error {
	for _, id := range goal.Drain {
		if err := l.checkKnown(id); err != nil && !goal.IsRepeated {
			return err
		}
	}
	if _, exists := l.configs[goal.Topic]; goal.Topic != "" && !exists {
		return fmt.Errorf(`topic %s does not exist. "odradek topic list" shows those that do`, goal.Topic)
	}
	return nil
}

// checkRunning refuses to wait for a reassignment that cannot finish.
func (l *Layout) checkRunning(p admin.Partition, r admin.Reassignment) error {
	for _, id := range admin.TargetReplicas(r) {
		if !l.IsUp(id) {
			return fmt.Errorf("%s is moving, and waits for broker %d, which is stopped or does not respond. "+
				`Start it, or run "odradek cluster balance --cancel"`, p, id)
		}
	}
	return nil
}

func (l *Layout) plannerBrokers(goal Goal) (all []planner.Broker) {
	for _, id := range slices.Compact(slices.Sorted(slices.Values(append(l.brokerIDs(), goal.Drain...)))) {
		known := l.brokers[id]
		b := planner.Broker{ID: id, Rack: known.rack, Free: planner.Unlimited}
		if usable, ok := known.UsableBytes(); ok {
			b.Free = usable - usable/10 // producers go on writing
		}
		switch {
		case slices.Contains(goal.Drain, id):
			b.State = planner.Draining
		case !known.isUp:
			b.State = planner.Stopped
		case known.IsCordoned():
			b.State = planner.Cordoned
		}
		all = append(all, b)
	}
	return all
}

// withRemedy adds to a refusal of the planner what the operator can do.
func withRemedy(err error) error {
	if stopped, ok := errors.AsType[*planner.StoppedError](err); ok {
		return fmt.Errorf(`%w. Start it. If it is lost, run "odradek cluster drain" with the ids of all lost brokers, `+
			"such as %d", err, stopped.Broker)
	}
	switch {
	case errors.Is(err, planner.ErrTooFewBrokers):
		return fmt.Errorf("%w. Stopped and cordoned brokers get none. Add a broker, or choose fewer replicas with "+
			`"odradek topic alter TOPIC --replication-factor N"`, err)
	case errors.Is(err, planner.ErrTooFewRacks):
		return fmt.Errorf("%w. Add a broker to the rack that would be missing, or pass --ignore-racks", err)
	case errors.Is(err, planner.ErrMissingRack):
		return fmt.Errorf("%w. Set its broker.rack and restart it, or pass --ignore-racks", err)
	}
	return fmt.Errorf("%w. Add a broker or a disk, or shorten the retention of topics", err)
}

// checkMove refuses a move that cannot finish, or that would make producers with acks=all fail. Brokers require
// min.insync.replicas, but at most all replicas; those that are being copied count, too.
func (l *Layout) checkMove(m planner.Move) error {
	isCopied, minISR := len(m.Added()) > 0, l.configs[m.Topic].MinISR()
	const setMinISR = "kafka-configs.sh --bootstrap-server HOST:PORT --alter --topic %[1]s " +
		"--add-config min.insync.replicas=%[3]d"
	switch {
	case isCopied && l.partitions[partitionOf(m)].Leader < 0:
		return fmt.Errorf("%s cannot be copied, because it has no leader. Start one of the brokers %v. "+
			"If they or their disks are lost, see docs/operate/recovery.md, or delete the topic", m, m.Replicas)
	case isCopied && len(m.Replicas) < minISR:
		return fmt.Errorf(
			"topic %s has min.insync.replicas=%d and only %d replicas, so producers would fail while it is "+
				"copied. Lower the setting until the move has ended: "+setMinISR, m.Topic, minISR, len(m.Replicas))
	case len(m.To) < len(m.Replicas) && len(m.To) < minISR:
		return fmt.Errorf("topic %s has min.insync.replicas=%d, which %d replicas cannot provide. "+
			"Lower the setting first: "+setMinISR, m.Topic, minISR, len(m.To))
	}
	return nil
}

func partitionOf(m planner.Move) admin.Partition { return admin.PartitionOf(m.Topic, m.Index) }

// targets returns the final replicas of the partitions that move.
func (p *Plan) targets() map[admin.Partition][]int32 {
	all := map[admin.Partition][]int32{}
	for _, m := range slices.Concat(p.Running, p.Moves) {
		all[partitionOf(m)] = m.To
	}
	return all
}

func (p *Plan) countElections() (n int) {
	targets := p.targets()
	for partition, state := range p.layout.partitions {
		if p.goal.Balance && targets[partition] == nil && needsElection(state) {
			n++
		}
	}
	return n
}

// needsElection reports whether the preferred leader could lead, and does not.
func needsElection(p partitionState) bool {
	return len(p.Replicas) > 0 && p.Leader != p.Replicas[0] && slices.Contains(p.ISR, p.Replicas[0])
}

// IsEmpty reports whether the goal is reached.
func (p *Plan) IsEmpty() bool { return len(p.Running)+len(p.Moves)+p.Elections == 0 }

// Load is what a broker has.
type Load struct {
	Replicas, Leaders int
	Bytes             int64
}

// BrokerChange is the effect of a plan on a broker. Before counts the running reassignments as finished.
type BrokerChange struct {
	planner.Broker
	Before, After Load
}

// Brokers returns the effect on each broker, in the order of their ids.
func (p *Plan) Brokers() (all []BrokerChange) {
	byID := map[int32]*BrokerChange{}
	for _, b := range p.input.Brokers {
		byID[b.ID] = &BrokerChange{Broker: b}
	}
	count := func(replicas []int32, bytes int64, of func(*BrokerChange) *Load) {
		for _, id := range replicas {
			if byID[id] == nil {
				byID[id] = &BrokerChange{Broker: planner.Broker{ID: id, State: planner.Stopped}}
			}
			of(byID[id]).Replicas++
			of(byID[id]).Bytes += bytes
		}
		of(byID[replicas[0]]).Leaders++
	}
	targets := p.targets()
	for _, partition := range p.input.Partitions {
		to, isMoved := targets[admin.PartitionOf(partition.Topic, partition.Index)]
		if !isMoved {
			to = partition.Replicas
		}
		count(partition.Replicas, partition.Bytes, func(b *BrokerChange) *Load { return &b.Before })
		count(to, partition.Bytes, func(b *BrokerChange) *Load { return &b.After })
	}
	for _, id := range slices.Sorted(maps.Keys(byID)) {
		all = append(all, *byID[id])
	}
	return all
}
