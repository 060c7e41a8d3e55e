package group

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"odradek/node/coordinator"
)

// Regular expressions are matched in slices, with pauses for other requests.
const (
	regexSliceWork = coordinator.RegexSliceWork
	slicePause     = 20 * time.Millisecond
)

// minRegexLookupInterval is the least time between two lookups of a group's regular
// expressions (a constant in Kafka, too).
const minRegexLookupInterval = 10 * time.Second

// regexLookup finds the topics that the regular expressions of one group match. It exists in memory only.
type regexLookup struct {
	checkedTopics topicsVersion            // with which the regular expressions were last matched
	isPending     bool                     // the group is in Coordinator.regexLookups
	seesTopic     func(name string) bool   // SeesTopic of the request that started the lookup
	lastAt        int64                    // time of the last lookup in ms; 0: none
	matchers      map[string]*topicMatcher // by regular expression
}

// isDue reports whether a lookup should start at a time in ms: if an expression is new, if topics were created, or if
// the refresh interval has passed. Two lookups are at least minRegexLookupInterval apart.
func (l *regexLookup) isDue(s *subscriptions, config *Config, now int64) bool {
	inUse := len(s.counts.regexes)
	if inUse == 0 || l.isPending {
		return false
	}
	hasChanged := inUse != len(s.resolved) || l.checkedTopics != s.catalog.current()
	if l.lastAt == 0 {
		return hasChanged
	}
	since := now - l.lastAt
	if since >= 0 && since <= cmp.Or(config.Knobs.RegexInterval, minRegexLookupInterval).Milliseconds() {
		return false
	}
	return hasChanged || since > config.RegexRefreshInterval.Milliseconds()
}

// run matches the regular expressions in use until the work is used up, and reports whether all topics are checked.
func (l *regexLookup) run(s *subscriptions, work *int) (done bool) {
	for _, regex := range s.regexesInUse() {
		if l.matchers[regex] == nil {
			l.matchers[regex] = &topicMatcher{regex: regex}
		}
		if !l.matchers[regex].run(s.catalog.sortedNames(), s.catalog.version, work) {
			return false
		}
	}
	maps.DeleteFunc(l.matchers, func(regex string, _ *topicMatcher) bool { return s.counts.regexes[regex] == 0 })
	return true
}

// matching returns the topics that a complete lookup has found for an expression, and that its client may describe.
func (l *regexLookup) matching(regex string) []string {
	return visibleTopics(l.matchers[regex].current.matching, l.seesTopic)
}

// topicMatcher finds the topics that a regular expression matches as a whole. It remembers
// the result for each name: when topics are created, only their names are matched.
type topicMatcher struct {
	regex    string
	compiled *coordinator.Regex // nil: not needed now

	version  uint64 // of the topics
	current  matchResult
	previous matchResult // of an earlier version
}

// matchResult holds the sorted names that were checked, and those of them that match.
type matchResult struct{ checked, matching []string }

// run matches names until all are checked or the work is used up, and reports whether all
// are. names are those of all topics, sorted.
func (m *topicMatcher) run(names []string, version uint64, work *int) (done bool) {
	if m.version != version {
		m.version, m.previous, m.current = version, m.current, matchResult{}
	}
	for len(m.current.checked) < len(names) {
		if *work <= 0 {
			return false
		}
		name := names[len(m.current.checked)]
		if m.matches(name, work) {
			m.current.matching = append(m.current.matching, name)
		}
		m.current.checked = names[:len(m.current.checked)+1]
	}
	m.compiled, m.previous = nil, matchResult{}
	return true
}

// matches reports whether the expression matches a name as a whole, and subtracts the work.
func (m *topicMatcher) matches(name string, work *int) bool {
	if _, known := slices.BinarySearch(m.previous.checked, name); known {
		*work -= len(name)
		_, matches := slices.BinarySearch(m.previous.matching, name)
		return matches
	}
	if m.compiled == nil {
		m.compiled, _ = coordinator.ParseRegex(m.regex) // a Kafka broker may have accepted an invalid one
		*work -= m.compiled.CompileWork()
	}
	*work -= m.compiled.MatchWork(len(name))
	return m.compiled.Matches(name)
}
