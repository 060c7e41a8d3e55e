package group

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/coordinator"
)

// minRegexLookupInterval is the least time between two lookups of a group's regular
// expressions (a constant in Kafka, too).
const minRegexLookupInterval = 10 * time.Second

// regexLookupTimer continues the lookups of all groups: it finds the topics that their
// regular expressions match. It fires right after the step that requests the first lookup.
type regexLookupTimer struct{}

// sortedRegexes returns the regular expressions, sorted.
func sortedRegexes(regexes map[string]resolvedRegex) []string {
	return slices.Sorted(maps.Keys(regexes))
}

// updateRegex processes a change of the member's regular expression. resolved reports
// whether the matching topics are known already. An expression that no other member uses
// must be valid for RE2.
func (u *memberUpdate) updateRegex() (changed, resolved bool, err *responseError) {
	old, next := u.before.metadata.regex, u.after.metadata.regex
	if old == next {
		return false, false, nil
	}
	if _, found := u.g.regexes[old]; found && u.g.subscriptions.regexes[old] == 1 {
		u.records = append(u.records, consumerTombstone(keyResolvedRegex, u.g.id, old))
	}
	if next == "" {
		return true, true, nil
	}
	if u.g.subscriptions.regexes[next] == 0 {
		if _, err := coordinator.ParseRegex(next); err != nil {
			return false, false, errorf(kerr.InvalidRegularExpression, "%v", err)
		}
	}
	_, resolved = u.g.regexes[next]
	return true, resolved, nil
}

// scheduleRegexLookup requests a lookup if an expression is new, if topics were created, or
// if the refresh interval has passed. Two lookups are at least minRegexLookupInterval
// apart.
func (g *consumerGroup) scheduleRegexLookup() {
	inUse := len(g.subscriptions.regexes)
	if inUse == 0 || g.regexLookupPending {
		return
	}
	due := inUse != len(g.regexes) || g.regexesOutdated
	if g.lastRegexLookup != 0 {
		since := g.c.now.Wall - g.lastRegexLookup
		if since >= 0 && since <= cmp.Or(g.c.config.Knobs.RegexInterval, minRegexLookupInterval).Milliseconds() {
			return
		}
		due = due || since > g.c.config.RegexRefreshInterval.Milliseconds()
	}
	if due {
		g.regexLookupPending, g.regexSeesTopic = true, g.c.SeesTopic
		g.c.regexLookups = append(g.c.regexLookups, g.id)
		if len(g.c.regexLookups) == 1 {
			g.c.timers.Set(regexLookupTimer{}, g.c.now.Mono)
		}
	}
}

// cancelRegexLookup cancels the lookup of a group that is deleted.
func (g *consumerGroup) cancelRegexLookup() {
	g.c.regexLookups = slices.DeleteFunc(g.c.regexLookups, func(id string) bool { return id == g.id })
}

// fire continues the lookups in turn, until all are complete or the work of one slice is
// done. If the records do not fit into the batch, it tries again with the next one.
func (t regexLookupTimer) fire(c *Coordinator) {
	if c.now.Mono < c.config.pauseEnd {
		c.timers.Set(t, c.config.pauseEnd)
		return
	}
	work := cmp.Or(c.config.Knobs.RegexSliceWork, regexSliceWork)
	for len(c.regexLookups) > 0 {
		g, ok := c.groups[c.regexLookups[0]].(*consumerGroup)
		c.regexLookups = c.regexLookups[1:]
		if !ok {
			continue
		}
		pause := slicePause + 1 // after the other coordinators
		done := g.matchRegexes(&work)
		if work <= 0 {
			c.config.pauseEnd = c.now.Mono + slicePause
		}
		if done {
			if g.finishRegexLookup() {
				continue
			}
			pause = nextBatchDelay
		}
		c.regexLookups = append(c.regexLookups, g.id)
		c.timers.Set(t, c.now.Mono+pause)
		return
	}
}

// matchRegexes matches the group's regular expressions until the work is used up, and
// reports whether all topics are checked.
func (g *consumerGroup) matchRegexes(work *int) (done bool) {
	for _, regex := range g.regexesInUse() {
		if g.matchers[regex] == nil {
			g.matchers[regex] = &topicMatcher{regex: regex}
		}
		if !g.matchers[regex].run(g.c.allTopics(), g.c.topicsVersion, work) {
			return false
		}
	}
	maps.DeleteFunc(g.matchers, func(regex string, _ *topicMatcher) bool { return g.subscriptions.regexes[regex] == 0 })
	return true
}

// allTopics returns the names of all topics, sorted.
func (c *Coordinator) allTopics() []string {
	if c.topicNames == nil {
		c.topicNames = slices.Collect(c.topics.Names())
	}
	return c.topicNames
}

// finishRegexLookup writes the result of a lookup. It returns false if the records do not
// fit into the present batch. If they fit into none, the group tries again after
// minRegexLookupInterval.
func (g *consumerGroup) finishRegexLookup() bool {
	g.lastRegexLookup = g.c.now.Wall
	if err := g.resolveRegexes(); err != nil && g.c.mayFitLater() {
		return false
	}
	g.regexLookupPending, g.regexesOutdated = false, false
	return true
}

// resolveRegexes writes the topics that the regular expressions match. If they have
// changed, the group epoch increases.
func (g *consumerGroup) resolveRegexes() *responseError {
	var records []Record
	before := g.regexes
	after := maps.Clone(before)
	epochChanges, room := false, g.c.room
	for _, regex := range g.regexesInUse() {
		match := resolvedRegex{visibleTopics(g.matchers[regex].current.matching, g.regexSeesTopic), g.c.now.Wall}
		epochChanges = epochChanges || !slices.Equal(match.topics, before[regex].topics)
		after[regex] = match
		records = append(records, match.record(g.id, regex))
		if !room.Take(records[len(records)-1]) {
			return batchTooLarge()
		}
	}
	epochChanges = epochChanges || (len(after) > len(before) && g.hasUnsubscribedTarget())
	hash := g.metadata.topicsHash
	if epochChanges || g.topicsChanged {
		g.regexes, g.subscribedTopics = after, nil
		hash = g.topicsHash()
		g.regexes, g.subscribedTopics = before, nil
	}
	if epochChanges || hash != g.metadata.topicsHash {
		records = append(records, groupMetadata{g.metadata.epoch + 1, hash}.record(g.id))
	}
	return g.writeAll(records)
}

// hasUnsubscribedTarget reports whether the current target gives a member a topic to which it is not subscribed. That
// happens when it changes to an expression that matches nothing. Without a new epoch no other member would get these
// partitions.
func (g *consumerGroup) hasUnsubscribedTarget() bool {
	if g.metadata.epoch > g.target.epoch {
		return false
	}
	for _, id := range g.memberIDs() {
		for _, p := range partitionsOf(g.targetAssignments[id]) {
			if !g.isSubscribed(g.members[id], p.topicID) {
				return true
			}
		}
	}
	return false
}

// visibleTopics returns the topics that a client may describe. sees is its SeesTopic.
func visibleTopics(names []string, sees func(name string) bool) []string {
	if sees == nil {
		return names
	}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !sees(name) })
}
