package diagnosis

import (
	"fmt"
	"slices"

	"odradek/admin"
	"odradek/node/meta"
	"odradek/node/wire"
)

// coordinatorEffects say what stops if a partition of an internal topic takes no records.
var coordinatorEffects = map[string]string{
	meta.OffsetsTopic:      "Groups that it coordinates can neither rebalance nor commit offsets",
	meta.TransactionsTopic: "Transactions that it coordinates can neither begin nor end",
	meta.ShareStateTopic:   "Share groups whose state it stores cannot acknowledge records",
}

// partitionProblems returns the partitions that take no records. Those of coordinators are problems of their own.
func (c *Cluster) partitionProblems() []Problem {
	var found summary
	partitions := c.partitions()
	for _, name := range admin.Sorted(partitions) {
		p, minISR := partitions[name], c.Details.Configs[name.Topic].MinISR()
		problem := Problem{Node: NoNode}
		switch {
		case p.LeaderID < 0 && len(p.OfflineReplicas) > 0:
			problem.Cause, problem.Text = CauseNoLeader, fmt.Sprintf("Partition %s has no leader", name)
			problem.Remedy = leaderRemedy(p)
		case p.LeaderID >= 0 && len(p.ISR) < min(minISR, len(p.Replicas)):
			problem.Cause = CauseUnderMinISR
			problem.Text = fmt.Sprintf("Partition %s refuses records with acks=all: it has %d replicas in the ISR, "+
				"and min.insync.replicas=%d", name, len(p.ISR), minISR)
			problem.Remedy = fmt.Sprintf("Fix the problems of the brokers %v.", admin.Without(p.Replicas, p.ISR))
		default:
			continue
		}
		effect := coordinatorEffects[name.Topic]
		if effect != "" {
			problem.Text += ". " + effect
		}
		found.add(problem, effect)
	}
	return found.problems()
}

// leaderRemedy says which brokers a partition without a leader waits for.
func leaderRemedy(p *admin.PartitionInfo) string {
	if complete := slices.Concat(p.ISR, p.EligibleLeaderReplicas); len(complete) > 0 {
		return fmt.Sprintf("Only the brokers %v have all its records. Start one, or repair its disk. "+
			"If they are lost, see docs/operate/recovery.md.", complete)
	}
	return fmt.Sprintf("No replica is known to have all its records. Start the brokers %v, or repair their disks. "+
		"If that elects no leader, see docs/operate/recovery.md.", p.OfflineReplicas)
}

// replica is the replica of a partition on a broker.
type replica struct {
	partition admin.Partition
	broker    int32
}

// obstacles returns the obstacle of each replica that has one. A replica knows more about itself than its leader does.
func (c *Cluster) obstacles() map[replica]wire.Obstacle {
	all := map[replica]wire.Obstacle{}
	for _, b := range c.Brokers {
		for _, o := range b.health().Obstacles {
			key := replica{admin.PartitionOf(o.Topic, o.Index), o.Broker}
			if _, isKnown := all[key]; !b.IsFenced && (o.IsOwn || !isKnown) {
				all[key] = o.Obstacle
			}
		}
	}
	return all
}

// replicaProblems returns why replicas on running brokers are not in the ISR, or do not lead.
func (c *Cluster) replicaProblems() []Problem {
	var found summary
	partitions, obstacles := c.partitions(), c.obstacles()
	for _, name := range admin.Sorted(partitions) {
		p := partitions[name]
		for _, id := range p.Replicas {
			o, state := obstacles[replica{name, id}], "is not in the ISR"
			isCatchingUp := o.Cause == wire.CauseBehind || o.Cause == wire.CauseThrottled
			switch {
			case o.Cause == "" || c.isDown(id):
				continue
			case o.Cause == wire.CauseNoFetch && c.broker(id).Err != nil: // that is the problem
				continue
			case o.Cause == wire.CauseCannotLead:
				state = "is elected, but does not lead"
			case slices.Contains(p.ISR, id): // it has just joined
				continue
			case isCatchingUp && slices.Contains(c.Details.Moving[name].AddingReplicas, id): // Moves has it
				continue
			}
			text := fmt.Sprintf("The replica of %s on broker %d %s: %s", name, id, state, o.Reason)
			found.add(Problem{o.Cause, id, text, o.Remedy}, "")
		}
	}
	return found.problems()
}

// summary keeps the first problem of each kind, and counts the partitions that have it.
type summary struct {
	first  []Problem
	kinds  []problemKind
	counts []int
}

type problemKind struct {
	cause   wire.Cause
	node    int32
	variant string
}

// add counts a problem of one partition. Problems are of one kind if they have the same cause, node and variant.
func (s *summary) add(p Problem, variant string) {
	kind := problemKind{p.Cause, p.Node, variant}
	if at := slices.Index(s.kinds, kind); at >= 0 {
		s.counts[at]++
		return
	}
	s.first, s.kinds, s.counts = append(s.first, p), append(s.kinds, kind), append(s.counts, 1)
}

func (s *summary) problems() []Problem {
	all := slices.Clone(s.first)
	for i, n := range s.counts {
		if n > 1 {
			all[i].Text += fmt.Sprintf(". This applies to %d partitions", n)
		}
	}
	return all
}
