package diagnosis

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"

	"odradek/admin"
)

// Move is a reassignment in progress.
type Move struct {
	Partition admin.Partition
	From, To  []int32
	Waiting   []string // for each replica that is not in the ISR yet, its broker and the reason
}

// Moves returns the reassignments in progress, sorted. One ends when all its new replicas are in the ISR.
func (c *Cluster) Moves() (all []Move) {
	partitions, obstacles := c.partitions(), c.obstacles()
	for _, name := range admin.Sorted(c.Details.Moving) {
		r, p := c.Details.Moving[name], partitions[name]
		if p == nil {
			continue
		}
		m := Move{Partition: name, From: admin.OldReplicas(r), To: admin.TargetReplicas(r)}
		for _, id := range admin.Without(m.To, p.ISR) {
			reason := cmp.Or(obstacles[replica{name, id}].Reason, "the reason is not known")
			switch {
			case c.isDown(id):
				reason = "it is not in service"
			case p.LeaderID < 0:
				reason = "the partition has no leader"
			}
			m.Waiting = append(m.Waiting, fmt.Sprintf("broker %d: %s", id, reason))
		}
		all = append(all, m)
	}
	return all
}

// MoveThrottle returns the lowest rate of a broker, in bytes per second, if a topic that moves is throttled.
func (c *Cluster) MoveThrottle() (rate int64, isThrottled bool) {
	hasThrottle := func(topic string) bool {
		return c.Details.Configs[topic].ThrottlesMoves() || c.Details.Configs[topic].ThrottlesAll()
	}
	if !slices.ContainsFunc(admin.TopicsOf(admin.Sorted(c.Details.Moving)), hasThrottle) {
		return 0, false
	}
	rate = math.MaxInt64 // the default
	for _, b := range c.Brokers {
		for _, key := range admin.ThrottleRates {
			if n, err := strconv.ParseInt(b.Configs.Value(key), 10, 64); err == nil {
				rate = min(rate, n)
			}
		}
	}
	return rate, rate < math.MaxInt64
}

// blockedMoves returns the replicas on stopped brokers that reassignments need.
func (c *Cluster) blockedMoves() (all []replica) {
	for _, name := range admin.Sorted(c.Details.Moving) {
		for _, id := range admin.TargetReplicas(c.Details.Moving[name]) {
			if c.isDown(id) {
				all = append(all, replica{name, id})
			}
		}
	}
	return all
}

// canCancelMoves reports whether each partition that moves has an old replica with all its records.
func (c *Cluster) canCancelMoves() bool {
	partitions := c.partitions()
	for name, r := range c.Details.Moving {
		p := partitions[name]
		if p != nil && len(admin.Without(slices.Concat(p.ISR, p.EligibleLeaderReplicas), r.AddingReplicas)) == 0 {
			return false
		}
	}
	return true
}

func (c *Cluster) moveProblems() []Problem {
	var found summary
	remedy := "Start the broker."
	if c.canCancelMoves() {
		remedy = "Start the broker. Or give up all moves, and remove their throttle: odradek cluster balance --cancel"
	}
	for _, r := range c.blockedMoves() {
		text := fmt.Sprintf("The move of %s cannot finish: it waits for broker %d", r.partition, r.broker)
		found.add(Problem{CauseBlockedMove, r.broker, text, remedy}, "")
	}
	return found.problems()
}
