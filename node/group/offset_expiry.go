package group

import (
	"bytes"
	"cmp"
	"maps"
	"slices"

	"odradek/node/probe"
)

// offsetExpiryTimer deletes expired offsets, every offsets.retention.check.interval.ms.
type offsetExpiryTimer struct{}

// deletedTopicTimer deletes the offsets of deleted topics.
type deletedTopicTimer struct{}

// nextBatchDelay is the time, in ns, until the next batch when one is full.
const nextBatchDelay = 1_000_000 // ns

// fire deletes expired offsets of all groups, as many as fit into a batch, and sets the
// timer again.
func (offsetExpiryTimer) fire(c *Coordinator) {
	again := c.config.OffsetsRetentionCheckInterval
	for _, id := range c.groupIDs() {
		before := c.offsets.countOf(id)
		isDone := c.expireOffsets(id)
		if expired := before - c.offsets.countOf(id); expired > 0 {
			c.out.logf(id, "%d of %d committed offsets have expired. Cause: offsets.retention.minutes", expired, before)
		}
		if !isDone {
			probe.Reach("group: expired offsets need more than one batch")
			again = nextBatchDelay
			break
		}
	}
	c.timers.Set(offsetExpiryTimer{}, c.now.Mono+again)
}

// expireOffsets writes tombstones for a group's expired offsets, and for the group after
// its last offset. An offset that an open transaction replaces does not expire. It returns false
// if the batch is full and there is more to delete.
func (c *Coordinator) expireOffsets(id string) (all bool) {
	g := c.groups[id]
	probe.When(c.offsets.hasPending(id) && g.isAutoDeletable(), "group: only a transaction keeps a group from expiring")
	for p, o := range c.offsets.all(id) {
		if !c.isExpired(g, p.topic, o) || c.offsets.isPending(id, p) {
			continue
		}
		isWritten := c.tryWrite(offsetTombstone(id, p))
		if !isWritten {
			return !c.mayFitLater()
		}
	}
	if len(c.offsets.byGroup[id]) == 0 && !c.offsets.hasPending(id) && g.isAutoDeletable() {
		return c.tombstoneGroup(id) || !c.mayFitLater()
	}
	return true
}

// isExpired reports whether an offset has passed its retention time, or the expiry time
// that its commit set. Offsets of subscribed topics do not expire.
func (c *Coordinator) isExpired(g group, topic string, o committedOffset) bool {
	since, expires := g.offsetExpiryStart(o)
	if !expires || g.isSubscribedTo(topic) {
		return false
	}
	if o.expiresAt != noExpiry {
		return c.now.Earliest() >= o.expiresAt
	}
	return c.now.Earliest()-since >= c.config.OffsetsRetention.Milliseconds()
}

// fire deletes the offsets of deleted topics. A topic that is missing in the metadata was
// deleted, and is not too new to be known: a loaded coordinator has metadata that is newer
// than all commits in its log.
func (deletedTopicTimer) fire(c *Coordinator) {
	deleted := c.deletedTopics()
	if len(deleted) == 0 {
		return
	}
	for _, id := range c.groupIDs() {
		for _, p := range c.offsets.partitions(id) {
			if !c.offsets.isOfTopic(id, p, deleted) {
				continue
			}
			isWritten := c.tryWrite(offsetTombstone(id, p))
			if !isWritten && c.mayFitLater() {
				c.timers.Set(deletedTopicTimer{}, c.now.Mono+nextBatchDelay)
				return
			}
		}
	}
}

// deletedTopics returns the topics with offsets that do not exist any more. A topic of the
// same name with another id is another topic. Offsets written by Kafka before 4.1 have no
// topic id.
func (c *Coordinator) deletedTopics() map[topicKey]bool {
	deleted := map[topicKey]bool{}
	for _, t := range slices.SortedFunc(maps.Keys(c.offsets.countByTopic), topicKey.compare) {
		id, found := c.topics.ID(t.name)
		if !found || (!t.id.IsZero() && t.id != id) {
			deleted[t] = true
		}
	}
	return deleted
}

func (t topicKey) compare(o topicKey) int {
	return cmp.Or(cmp.Compare(t.name, o.name), bytes.Compare(t.id[:], o.id[:]))
}
