package groupmodel

import (
	"cmp"
	"slices"
	"time"

	"odradek/checker"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// An offset expires when its retention time has passed, unless the group is subscribed to its topic or a transaction
// is about to replace it. The time counts from the commit, or from when a classic group became empty (KIP-211). A
// group without members is deleted with its last offset. The offsets of a deleted topic are removed at once.

func (c *modelClient) retentionOf(o modelOffset) time.Duration {
	return cmp.Or(o.retention, c.Params.Expiry.Offsets, workload.DefaultRetention)
}

// noteExpiry flags the offsets that may have expired by now. It is called before the model changes or is compared.
func (c *modelClient) noteExpiry(g *modelGroup) {
	const rounding = 2 * time.Millisecond
	trustsClocks := c.OutvotesWrongClocks()
	for _, at := range sortedPartitions(g.offsets) {
		if _, isPending := g.pending[at]; isPending || g.keepsOffsetsOf(at.Topic) {
			continue
		}
		for i, o := range g.offsets[at] {
			since := o.sentAt
			if o.retention == 0 && g.emptySince > 0 {
				since = g.emptySince
			}
			if c.World.Now()+rounding >= since+c.retentionOf(o) || !trustsClocks {
				g.offsets[at][i].mayBeRemoved = true
			}
		}
	}
	if !g.mustExist() {
		g.epoch = 0
	}
}

// allowRemoval notes that the offset of a partition may have been removed, if isAllowed is true.
func (g *modelGroup) allowRemoval(at checker.TP, isAllowed bool) {
	for i := range g.offsets[at] {
		g.offsets[at][i].mayBeRemoved = g.offsets[at][i].mayBeRemoved || isAllowed
	}
}

// mustExist reports whether the group has members or offsets for certain.
func (g *modelGroup) mustExist() bool {
	isCertain := func(at checker.TP) bool { return !slices.ContainsFunc(g.offsets[at], modelOffset.isRemovable) }
	return len(g.members) > 0 || len(g.pending) > 0 || slices.ContainsFunc(sortedPartitions(g.offsets), isCertain)
}

// keepsOffsetsOf reports whether the members protect the offsets of a topic for certain.
func (g *modelGroup) keepsOffsetsOf(topic string) bool {
	return slices.ContainsFunc(g.members, func(m *modelMember) bool {
		isAssigned := slices.ContainsFunc(m.assigned, func(p kafka.Partition) bool { return p.Topic == topic })
		isSubscribed := slices.Contains(m.topics, topic) || (isAssigned && !g.isChanging)
		return isSubscribed || g.protocolType != consumerProtocolType
	})
}

// hasSubscriber reports whether a member names a topic, or has a regular expression that matches it.
func (g *modelGroup) hasSubscriber(topic string) bool {
	return slices.ContainsFunc(g.members, func(m *modelMember) bool { return m.isSubscribedTo(topic) })
}

func (g *modelGroup) noteDeletedTopic(topic string) {
	for _, at := range sortedPartitions(g.offsets) {
		if at.Topic != topic {
			continue
		}
		g.allowRemoval(at, true)
		g.offsets[at][0].isOfDeletedTopic = true
	}
	for _, at := range sortedPartitions(g.pending) {
		if at.Topic == topic {
			delete(g.pending, at)
		}
	}
}

// findOffset returns a partition whose offset satisfies a condition.
func (g *modelGroup) findOffset(holds func(checker.TP, modelOffset) bool) (at checker.TP, found bool) {
	for _, at := range sortedPartitions(g.offsets) {
		if holds(at, g.offsets[at][0]) && !g.isAbandoned {
			return at, true
		}
	}
	return at, false
}

// awaitOffsetsOfDeletedTopic checks that they are removed. Each barrier proves that the coordinator can write.
func (c *modelClient) awaitOffsetsOfDeletedTopic(g *modelGroup) {
	for attempt := 0; ; attempt++ {
		at, found := g.findOffset(func(_ checker.TP, o modelOffset) bool { return o.isOfDeletedTopic })
		if !found {
			return
		}
		if attempt == 20 {
			g.fail("it keeps the offset of %v, although the topic was deleted", at)
		}
		c.link.reconnect()
		c.link.sleep(5 * time.Millisecond)
		c.fetch([]*modelGroup{g}, nil, 9)
	}
}

// expiryDelay returns how long the end of a run may have to wait for the coordinator's next check of offsets. In a
// long run the checks after the gaps may all have been lost: a leader whose session has ended in a gap writes
// tombstones that are never committed, and its successor checks only after a whole period.
func (c *modelClient) expiryDelay() time.Duration {
	if c.Params.IsLong() {
		return workload.DefaultOffsetsCheckInterval
	}
	return 0
}

// awaitExpiry checks that offsets and groups are removed whose time has come, or will come soon. The faults have ended.
func (c *modelClient) awaitExpiry() {
	if !c.ExpiresOnTime() {
		return
	}
	checksOften := !c.Params.IsLong() // which has the default period
	deadline := c.World.Now() - workload.LongOverdue
	if checksOften {
		deadline = c.World.Now() + time.Second
	}
	for _, g := range c.groups {
		isDue := func(at checker.TP, o modelOffset) bool {
			isKept := g.keepsOffsetsOf(at.Topic) || g.hasSubscriber(at.Topic)
			return !isKept && max(o.confirmedAt, g.changedAt)+c.retentionOf(o) < deadline
		}
		for began := c.World.Now(); !g.isAbandoned; c.link.sleep(100 * time.Millisecond) {
			c.fetchAll(g)
			at, found := g.findOffset(isDue)
			isUnused := checksOften && len(g.members) == 0 && len(g.offsets) == 0
			if !found && !(isUnused && c.exists(g)) {
				g.isAbsent = g.isAbsent || isUnused
				break
			}
			switch {
			case c.World.Now() < began+client.SetupTimeout+c.expiryDelay():
			case found:
				g.fail("the offset of %v does not expire: %+v", at, g.offsets[at])
			default:
				g.fail("it has neither members nor offsets, but is not deleted")
			}
		}
	}
}
