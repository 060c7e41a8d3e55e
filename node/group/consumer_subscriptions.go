package group

import (
	"cmp"
	"encoding/binary"
	"maps"
	"slices"

	"odradek/node/env"
)

// subscriptions are the topics that the members of a consumer group want, by name or by regular expression.
//
// Invariant: names is nil, or follows from counts and resolved.
type subscriptions struct {
	catalog  *topicCatalog
	counts   memberCounts
	resolved map[string]resolvedRegex // by regular expression, as in the log
	names    []string                 // cache of topicNames; nil: to be computed
}

func newSubscriptions(catalog *topicCatalog) subscriptions {
	return subscriptions{catalog: catalog, counts: newMemberCounts(), resolved: map[string]resolvedRegex{}}
}

// memberCounts counts the members of a group by topic, regular expression, assignor and
// protocol, so that a heartbeat does not have to look at all members.
type memberCounts struct {
	topics    map[string]int // named by members
	regexes   map[string]int
	assignors map[string]int
	classic   int // members that speak the classic protocol
}

func newMemberCounts() memberCounts {
	return memberCounts{topics: map[string]int{}, regexes: map[string]int{}, assignors: map[string]int{}}
}

// add adds n members with the same metadata; n may be negative. changed reports whether a
// topic or a regular expression has got its first member, or lost its last one.
func (s *memberCounts) add(m *memberMetadata, n int) (changed bool) {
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
func addCount[K comparable, N int | int64](counts map[K]N, key K, n N) (changed bool) {
	before := counts[key]
	if before+n == 0 {
		delete(counts, key)
		return true
	}
	counts[key] = before + n
	return before == 0
}

// countMember adds a member to the subscriptions (n = 1), or removes it (n = -1).
func (s *subscriptions) countMember(m *consumerMember, n int) (changed bool) {
	changed = s.counts.add(&m.metadata, n)
	if changed {
		s.names = nil
	}
	return changed
}

// preview changes the subscriptions as if members were added and removed.
// changed reports whether other topics may be subscribed then. undo restores the
// subscriptions.
func (s *subscriptions) preview(added, removed []*consumerMember) (changed bool, undo func()) {
	replace := func(added, removed []*consumerMember) {
		for _, m := range added {
			changed = s.countMember(m, 1) || changed
		}
		for _, m := range removed {
			changed = s.countMember(m, -1) || changed
		}
	}
	replace(added, removed)
	return changed, func() { replace(removed, added) }
}

// regexesInUse returns the regular expressions of all members, sorted.
func (s *subscriptions) regexesInUse() []string {
	return slices.Sorted(maps.Keys(s.counts.regexes))
}

// resolvedRegexes returns the regular expressions whose topics are known, sorted.
func (s *subscriptions) resolvedRegexes() []string { return slices.Sorted(maps.Keys(s.resolved)) }

// resolve sets the topics that a regular expression matches.
func (s *subscriptions) resolve(regex string, match resolvedRegex) {
	s.resolved[regex], s.names = match, nil
}

// unresolve forgets the topics that a regular expression matches.
func (s *subscriptions) unresolve(regex string) {
	delete(s.resolved, regex)
	s.names = nil
}

// topicNames returns the topics to which the members are subscribed, by name or by regular
// expression, sorted. Some may not exist.
func (s *subscriptions) topicNames() []string {
	if s.names == nil {
		names := slices.Sorted(maps.Keys(s.counts.topics))
		for _, regex := range s.regexesInUse() {
			names = append(names, s.resolved[regex].topics...)
		}
		slices.Sort(names)
		s.names = append([]string{}, slices.Compact(names)...)
	}
	return s.names
}

// subscribedIDs returns the ids of the existing topics to which a member is subscribed.
func (s *subscriptions) subscribedIDs(m *consumerMember) (ids []env.UUID) {
	names := m.metadata.topics
	if m.metadata.regex != "" {
		names = sortedUnique(slices.Concat(names, s.resolved[m.metadata.regex].topics))
	}
	for _, name := range names {
		if id, ok := s.catalog.ID(name); ok {
			ids = append(ids, id)
		}
	}
	return ids
}

// isSubscribed reports whether a member is subscribed to the topic with an id.
func (s *subscriptions) isSubscribed(m *consumerMember, topic env.UUID) bool {
	name, ok := s.catalog.Name(topic)
	if id, found := s.catalog.ID(name); !ok || !found || id != topic {
		return false
	}
	_, named := slices.BinarySearch(m.metadata.topics, name)
	_, matched := slices.BinarySearch(s.resolved[m.metadata.regex].topics, name)
	return named || matched
}

// idsByMember returns subscribedIDs of each member. Members with equal subscriptions share a
// slice: with one regular expression it is computed once, however many members there are.
func (s *subscriptions) idsByMember(members []*consumerMember) [][]env.UUID {
	type subscription struct {
		topics []string
		ids    []env.UUID
	}
	last := map[string]subscription{} // by regular expression
	all := make([][]env.UUID, len(members))
	for i, m := range members {
		known, found := last[m.metadata.regex]
		if !found || !slices.Equal(known.topics, m.metadata.topics) {
			known = subscription{m.metadata.topics, s.subscribedIDs(m)}
			last[m.metadata.regex] = known
		}
		all[i] = known.ids
	}
	return all
}

// topicsHash returns a hash of the topics to which the members are subscribed: names, ids
// and numbers of partitions. 0 means that none exists. Kafka computes another hash, which
// includes racks; when a Kafka broker takes over the group, it therefore increases the
// group epoch.
func (s *subscriptions) topicsHash() int64 {
	sum := uint64(0)
	for _, name := range s.topicNames() {
		id, ok := s.catalog.ID(name)
		if !ok {
			continue
		}
		b := append([]byte(name), id[:]...)
		sum = fnv1a(sum, binary.BigEndian.AppendUint32(b, uint32(s.catalog.Partitions(id))))
	}
	return int64(sum)
}

// topicsHashWith returns the hash that other results of the regular expressions would lead to.
func (s *subscriptions) topicsHashWith(resolved map[string]resolvedRegex) int64 {
	other := subscriptions{catalog: s.catalog, counts: s.counts, resolved: resolved}
	return other.topicsHash()
}

// fnv1a continues an FNV-1a hash; sum 0 starts a new one.
func fnv1a(sum uint64, b []byte) uint64 {
	sum = cmp.Or(sum, 14695981039346656037)
	for _, x := range b {
		sum = (sum ^ uint64(x)) * 1099511628211
	}
	return sum
}

// preferredAssignor returns the assignor that most members ask for. Without a majority it
// is the first of the configured ones (group.consumer.assignors).
func (s *subscriptions) preferredAssignor(configured []string) string {
	votes := s.counts.assignors
	best := configured[0]
	for _, name := range configured {
		if votes[name] > votes[best] {
			best = name
		}
	}
	return best
}
