package group

import (
	"slices"
	"time"

	"odradek/node/coordinator"
	"odradek/node/mutant"
)

// Regular expressions are matched in slices, with pauses for other requests.
const (
	regexSliceWork = coordinator.RegexSliceWork
	slicePause     = 20 * time.Millisecond
)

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
		if *work <= 0 && !mutant.On("H7") { // H7: all is matched in one step, while other requests wait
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
