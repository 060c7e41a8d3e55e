package group

import (
	"maps"
	"slices"

	"odradek/node/env"
	"odradek/node/mutant"
)

// subscriptions counts the members of a group by topic, regular expression, assignor and
// protocol, so that a heartbeat does not have to look at all members.
type subscriptions struct {
	topics    map[string]int // named by members
	regexes   map[string]int
	assignors map[string]int
	classic   int // members that speak the classic protocol
}

func newSubscriptions() subscriptions {
	return subscriptions{topics: map[string]int{}, regexes: map[string]int{}, assignors: map[string]int{}}
}

// add adds n members with the same metadata; n may be negative. changed reports whether a
// topic or a regular expression has got its first member, or lost its last one.
func (s *subscriptions) add(m *memberMetadata, n int) (changed bool) {
	for _, topic := range m.topics {
		changed = addCount(s.topics, topic, n) || changed
	}
	if m.regex != "" {
		changed = addCount(s.regexes, m.regex, n) || changed
	}
	if m.assignor != nil {
		addCount(s.assignors, *m.assignor, n)
	}
	if m.classic != nil {
		s.classic += n
	}
	return changed
}

// addCount adds n to a count, and reports whether it was 0 or is 0 now.
func addCount(counts map[string]int, key string, n int) (changed bool) {
	before := counts[key]
	if before+n == 0 {
		delete(counts, key)
		return true
	}
	counts[key] = before + n
	return before == 0
}

// countMember adds a member to the subscriptions (n = 1), or removes it (n = -1).
func (g *consumerGroup) countMember(m *consumerMember, n int) (changed bool) {
	changed = g.subscriptions.add(&m.metadata, n)
	if changed {
		g.subscribedTopics = nil
	}
	return changed
}

// previewSubscriptions changes the subscriptions as if members were added and removed.
// changed reports whether other topics may be subscribed then. undo restores the
// subscriptions.
func (g *consumerGroup) previewSubscriptions(added, removed []*consumerMember) (changed bool, undo func()) {
	replace := func(added, removed []*consumerMember) {
		for _, m := range added {
			changed = g.countMember(m, 1) || changed
		}
		for _, m := range removed {
			changed = g.countMember(m, -1) || changed
		}
	}
	replace(added, removed)
	return changed, func() { replace(removed, added) }
}

// regexesInUse returns the regular expressions of all members, sorted.
func (g *consumerGroup) regexesInUse() []string {
	return slices.Sorted(maps.Keys(g.subscriptions.regexes))
}

// topicNames returns the topics to which the members are subscribed, by name or by regular
// expression, sorted. Some may not exist.
func (g *consumerGroup) topicNames() []string {
	if g.subscribedTopics == nil {
		names := slices.Sorted(maps.Keys(g.subscriptions.topics))
		for _, regex := range g.regexesInUse() {
			names = append(names, g.regexes[regex].topics...)
		}
		slices.Sort(names)
		g.subscribedTopics = append([]string{}, slices.Compact(names)...)
	}
	return g.subscribedTopics
}

// isSubscribedTo reports whether a member is subscribed to the topic.
func (g *consumerGroup) isSubscribedTo(topic string) bool {
	_, found := slices.BinarySearch(g.topicNames(), topic)
	return found
}

// subscribedIDs returns the ids of the existing topics to which a member is subscribed.
func (g *consumerGroup) subscribedIDs(m *consumerMember) (ids []env.UUID) {
	names := m.metadata.topics
	if m.metadata.regex != "" {
		names = sortedUnique(slices.Concat(names, g.regexes[m.metadata.regex].topics))
	}
	for _, name := range names {
		if id, ok := g.c.topics.ID(name); ok {
			ids = append(ids, id)
		}
	}
	return ids
}

// isSubscribed reports whether a member is subscribed to the topic with an id.
func (g *consumerGroup) isSubscribed(m *consumerMember, topic env.UUID) bool {
	name, ok := g.c.topics.Name(topic)
	if id, found := g.c.topics.ID(name); !ok || !found || id != topic {
		return false
	}
	_, named := slices.BinarySearch(m.metadata.topics, name)
	_, matched := slices.BinarySearch(g.regexes[m.metadata.regex].topics, name)
	return named || matched
}

// idsByMember returns subscribedIDs of each member. Members with equal subscriptions share a
// slice: with one regular expression it is computed once, however many members there are.
func (g *consumerGroup) idsByMember(members []*consumerMember) [][]env.UUID {
	type subscription struct {
		topics []string
		ids    []env.UUID
	}
	last := map[string]subscription{} // by regular expression
	all := make([][]env.UUID, len(members))
	for i, m := range members {
		known, found := last[m.metadata.regex]
		// J131: all members count as subscribed to the topics of the first one
		if !found || (!slices.Equal(known.topics, m.metadata.topics) && !mutant.On("J131")) {
			known = subscription{m.metadata.topics, g.subscribedIDs(m)}
			last[m.metadata.regex] = known
		}
		all[i] = known.ids
	}
	return all
}
