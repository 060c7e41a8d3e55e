package group

import (
	"cmp"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/coordinator"
)

// regexLookupTimer continues the lookups of all groups: it finds the topics that their
// regular expressions match. It fires right after the step that requests the first lookup.
type regexLookupTimer struct{}

// updateRegex processes a change of the member's regular expression. resolved reports
// whether the matching topics are known already. An expression that no other member uses
// must be valid for RE2.
func (u *memberUpdate) updateRegex() (changed, resolved bool, err *responseError) {
	old, next := u.before.metadata.regex, u.after.metadata.regex
	if old == next {
		return false, false, nil
	}
	if _, found := u.g.subscriptions.resolved[old]; found && u.g.subscriptions.counts.regexes[old] == 1 {
		u.records = append(u.records, consumerTombstone(keyResolvedRegex, u.g.id, old))
	}
	if next == "" {
		return true, true, nil
	}
	if u.g.subscriptions.counts.regexes[next] == 0 {
		if _, err := coordinator.ParseRegex(next); err != nil {
			return false, false, errorf(kerr.InvalidRegularExpression, "%v", err)
		}
	}
	_, resolved = u.g.subscriptions.resolved[next]
	return true, resolved, nil
}

// scheduleRegexLookup requests a lookup if one is due.
func (g *consumerGroup) scheduleRegexLookup() {
	c := g.c
	if !g.lookup.isDue(&g.subscriptions, c.config, c.now.Wall) {
		return
	}
	g.lookup.isPending, g.lookup.seesTopic = true, c.SeesTopic
	c.regexLookups = append(c.regexLookups, g.id)
	if len(c.regexLookups) == 1 {
		c.timers.Set(regexLookupTimer{}, c.now.Mono)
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
		done := g.lookup.run(&g.subscriptions, &work)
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

// finishRegexLookup writes the result of a lookup. It returns false if the records do not
// fit into the present batch. If they fit into none, the group tries again after
// minRegexLookupInterval.
func (g *consumerGroup) finishRegexLookup() bool {
	g.lookup.lastAt = g.c.now.Wall
	if err := g.resolveRegexes(); err != nil && g.c.mayFitLater() {
		return false
	}
	g.lookup.isPending, g.lookup.checkedTopics = false, g.c.topics.current()
	return true
}

// resolveRegexes writes the topics that the regular expressions match. If they have
// changed, the group epoch increases.
func (g *consumerGroup) resolveRegexes() *responseError {
	var records []Record
	before := g.subscriptions.resolved
	after := maps.Clone(before)
	epochChanges, room := false, g.c.room
	for _, regex := range g.subscriptions.regexesInUse() {
		match := resolvedRegex{g.lookup.matching(regex), g.c.now.Wall}
		epochChanges = epochChanges || !slices.Equal(match.topics, before[regex].topics)
		after[regex] = match
		records = append(records, match.record(g.id, regex))
		if !room.Take(records[len(records)-1]) {
			return batchTooLarge()
		}
	}
	epochChanges = epochChanges || (len(after) > len(before) && g.hasUnsubscribedTarget())
	hash := g.metadata.topicsHash
	if epochChanges || g.topicsChanged() {
		hash = g.subscriptions.topicsHashWith(after)
	}
	if epochChanges || hash != g.metadata.topicsHash {
		records = append(records, groupMetadata{g.metadata.epoch + 1, hash}.record(g.id))
	}
	epoch := g.metadata.epoch
	err := g.writeAll(records)
	if g.metadata.epoch > epoch {
		g.logNewEpoch(because("its patterns match other topics or partitions"))
	}
	return err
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
			if !g.subscriptions.isSubscribed(g.members[id], p.topicID) {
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
