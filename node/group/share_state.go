package group

import (
	"bytes"
	"maps"
	"slices"
	"time"

	"odradek/node/env"
)

// The share coordinator has the state of each partition of a share group. The group records what it is about to
// request there, so that another coordinator can finish it:
//
//	no state --subscribed, or altered--> initializing --InitializeShareGroupState--> initialized
//	    ^                                                                                |
//	    '------DeleteShareGroupState------ deleting <--offsets or group are deleted------'
//
// The share coordinator itself removes the state of deleted topics.

// stateTopics are the topics for which a share group has state, by id.
type stateTopics map[env.UUID]stateTopic

// stateTopic is one of stateTopics. Its slices are never modified.
//
// Invariant: in a group, the slices are sorted and disjoint, and both are empty if and only if isDeleting.
type stateTopic struct {
	topicKey
	initializing, initialized []int32
	isDeleting                bool
}

// sorted returns the topics by name.
func (s stateTopics) sorted() (all []stateTopic) {
	for _, id := range slices.SortedFunc(maps.Keys(s), func(a, b env.UUID) int { return s[a].compare(s[b].topicKey) }) {
		all = append(all, s[id])
	}
	return all
}

func (s stateTopics) initialized(topic env.UUID) []int32 { return s[topic].initialized }

// addInitializing adds those partitions of a topic that have no state, and reports whether there are any.
func (s stateTopics) addInitializing(topic topicKey, partitions []int32) bool {
	t := s[topic.id]
	partitions = without(without(partitions, t.initialized), t.initializing)
	if t.isDeleting || len(partitions) == 0 {
		return false
	}
	t.topicKey, t.initializing = topic, sortedUnique(slices.Concat(t.initializing, partitions))
	s[topic.id] = t
	return true
}

// without returns the partitions that are not in a sorted list.
func without(partitions, sorted []int32) (rest []int32) {
	for _, p := range partitions {
		if _, found := slices.BinarySearch(sorted, p); !found {
			rest = append(rest, p)
		}
	}
	return rest
}

// withSubscribedPartitions returns the group's topics, with all subscribed partitions that have no state as
// initializing. It reports whether there are such partitions.
func (g *shareGroup) withSubscribedPartitions() (next stateTopics, hasChanged bool) {
	next = maps.Clone(g.topics)
	for _, name := range g.subscriptions.topicNames() {
		id, ok := g.c.topics.ID(name)
		if ok && len(next.initialized(id)) < int(g.c.topics.Partitions(id)) {
			hasChanged = next.addInitializing(topicKey{name, id}, g.c.topics.indexes(id)) || hasChanged
		}
	}
	return next, hasChanged
}

// setTopics replaces the topics for which the group has state.
func (g *shareGroup) setTopics(topics stateTopics) {
	byTopic := g.c.shares.byTopic
	for _, id := range sortedTopicIDs(g.topics) {
		delete(byTopic[id], g.id)
		if len(byTopic[id]) == 0 {
			delete(byTopic, id)
		}
	}
	g.topics = topics
	for _, id := range sortedTopicIDs(topics) {
		if byTopic[id] == nil {
			byTopic[id] = map[string]*shareGroup{}
		}
		byTopic[id][g.id] = g
	}
}

func sortedTopicIDs[V any](m map[env.UUID]V) []env.UUID {
	return slices.SortedFunc(maps.Keys(m), func(a, b env.UUID) int { return bytes.Compare(a[:], b[:]) })
}

// dropDeletedTopics lets those groups continue that have state for a deleted topic.
func (s *shareGroups) dropDeletedTopics() {
	for _, topic := range sortedTopicIDs(s.byTopic) {
		if s.c.topics.Partitions(topic) > 0 {
			continue
		}
		for _, id := range slices.Sorted(maps.Keys(s.byTopic[topic])) {
			s.byTopic[topic][id].continueStateAfter(0)
		}
	}
}

// shareStateTimer continues the operation of a group, or starts the one that its topics require.
type shareStateTimer struct{ g *shareGroup }

func (g *shareGroup) continueStateAfter(pause time.Duration) {
	g.c.timers.Set(shareStateTimer{g}, g.c.now.Mono+pause)
}

func (t shareStateTimer) fire(c *Coordinator) {
	if t.g.isBusy() {
		t.g.operation.advance()
		return
	}
	if err := t.g.resumeState(); err != nil {
		t.g.continueStateAfter(c.writeRetryPause())
	}
}

// resumeState drops the topics that were deleted, and starts an operation for those that are initializing or deleting.
func (g *shareGroup) resumeState() *responseError {
	next := stateTopics{}
	var changes []stateChange
	for _, t := range g.topics.sorted() {
		if g.c.topics.Partitions(t.id) > 0 {
			next[t.id] = t
			changes = append(changes, g.pendingChanges(t)...)
		}
	}
	switch {
	case len(changes) > 0:
		return g.startOperation(&stateOperation{changes: changes}, next)
	case len(next) < len(g.topics):
		g.continueStateAfter(0)
		return g.write(next.record(g.id))
	case g.operation != nil:
		g.operation.advance()
	case g.needsCheck && len(g.members) > 0:
		g.startCheck()
	}
	return nil
}

// noStartOffset lets the leader of a partition apply share.auto.offset.reset.
const noStartOffset = -1

// pendingChanges returns what the share coordinator has to do for a topic. Partitions that are added to a topic with
// state start at 0, so that the group misses none of their records.
func (g *shareGroup) pendingChanges(t stateTopic) (changes []stateChange) {
	partitions, start := t.initializing, int64(noStartOffset)
	if t.isDeleting {
		partitions = g.c.topics.indexes(t.id)
	}
	if len(t.initialized) > 0 {
		start = 0
	}
	for _, p := range partitions {
		changes = append(changes, stateChange{topicIDPartition{t.id, p}, start, t.isDeleting})
	}
	return changes
}

// after returns the topics when the share coordinator has made changes.
func (s stateTopics) after(changes []stateChange) stateTopics {
	next, initialized := maps.Clone(s), map[env.UUID][]int32{}
	for _, x := range changes {
		if x.deletes {
			delete(next, x.topicID)
		} else {
			initialized[x.topicID] = append(initialized[x.topicID], x.partition)
		}
	}
	for _, t := range next.sorted() {
		t.initialized = sortedUnique(slices.Concat(t.initialized, initialized[t.id]))
		t.initializing = without(t.initializing, t.initialized)
		next[t.id] = t
	}
	return next
}
