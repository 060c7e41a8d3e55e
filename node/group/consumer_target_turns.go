package group

import (
	"cmp"

	"odradek/node/group/assign"
)

// largeTarget is the number of members and partitions from which on the target assignments of a group
// are computed in turn. For 2,000 members and 10,000 partitions this takes about 20 ms.
const largeTarget = 2000

// targetTimer computes the target assignments of large groups that wait for their turn.
type targetTimer struct{}

// mustWaitForTarget reports whether the group is large and another one had its turn a moment ago.
// Then the timer computes the target, and the members get it with their next heartbeats.
func (g *consumerGroup) mustWaitForTarget() bool {
	c := g.c
	if g.waitsForTarget {
		return true
	}
	if g.isTargetTooLarge || !g.isLarge() {
		return false
	}
	if c.now.Mono >= c.config.pauseEnd {
		c.config.pauseEnd = c.now.Mono + slicePause
		return false
	}
	if c.groups[g.id] != g { // it is not in the coordinator yet
		return false
	}
	g.waitsForTarget = true
	c.targetQueue = append(c.targetQueue, g.id)
	if len(c.targetQueue) == 1 {
		c.timers.Set(targetTimer{}, c.config.pauseEnd)
	}
	return true
}

// isLarge reports whether the group has at least largeTarget members and partitions.
func (g *consumerGroup) isLarge() bool {
	n, large := len(g.members), cmp.Or(g.c.config.Knobs.LargeTarget, largeTarget)
	for _, name := range g.subscriptions.topicNames() {
		if n >= large {
			break
		}
		if id, ok := g.c.topics.ID(name); ok {
			n += int(g.c.topics.Partitions(id))
		}
	}
	return n >= large
}

// fire computes the target of the first group in the queue that needs one.
func (t targetTimer) fire(c *Coordinator) {
	for len(c.targetQueue) > 0 {
		if c.now.Mono < c.config.pauseEnd {
			c.timers.Set(t, c.config.pauseEnd)
			return
		}
		g, ok := c.groups[c.targetQueue[0]].(*consumerGroup)
		if ok && g.waitsForTarget && !g.renewTarget() {
			c.timers.Set(t, c.now.Mono+nextBatchDelay)
			return
		}
		c.targetQueue = c.targetQueue[1:]
	}
}

// renewTarget writes new target assignments if the group epoch has increased. It returns false if the
// records do not fit into the present batch. If they fit into none, the next heartbeat gets the error.
func (g *consumerGroup) renewTarget() bool {
	if g.target.epoch < g.metadata.epoch && len(g.members) > 0 {
		g.c.config.pauseEnd = g.c.now.Mono + slicePause
		assignor, _ := assign.ByName(g.assignorName())
		_, records := g.newTarget(g.sortedMembers(), assignor, g.metadata.epoch)
		err := g.writeAll(records)
		if err != nil && g.c.mayFitLater() {
			return false
		}
		g.isTargetTooLarge = err != nil
	}
	g.waitsForTarget = false
	return true
}
