package broker

import (
	"slices"
	"unicode/utf8"

	"odradek/node/access/quota"
	"odradek/node/group"
	"odradek/node/machine"
	"odradek/node/metrics"
)

// addMetrics adds all metrics of the shard.
func (s *shard) addMetrics(out *machine.Scrape) {
	s.requests.addMetrics(out, s.Now.Mono)
	out.Add(metrics.Denials, s.authorizer.Denials())
	for kind, n := range s.throttles {
		out.Add(metrics.Throttles, n, quota.Kind(kind).String())
	}
	out.Add(metrics.OpenTransactions, s.openTransactions())
	s.replicas.AddMetrics(out)
	s.addLags(out, s.addGroups(out))
}

func (s *shard) openTransactions() (n int64) {
	for _, c := range s.sortedCoordinators() {
		if c.transactions != nil && c.Active() {
			n += int64(c.transactions.OpenCount())
		}
	}
	return n
}

// listedGroup is a group with its coordinator.
type listedGroup struct {
	group.Summary
	coordinator *group.Coordinator
}

// addGroups adds the groups within the limit, and returns their committed offsets within the limit.
func (s *shard) addGroups(out *machine.Scrape) (offsets []group.Offset) {
	selected, allGroups, allOffsets := s.selectGroups(out)
	for _, g := range selected {
		out.Add(metrics.GroupMembers, int64(g.Members), g.ID)
		if left := out.Limit - len(offsets); left > 0 {
			offsets = append(offsets, g.coordinator.Offsets(g.ID, left)...)
		}
		out.Visited(1 + g.Offsets)
	}
	out.AddOmitted("groups", allGroups-len(selected))
	out.AddOmitted("offsets", allOffsets-len(offsets))
	return slices.DeleteFunc(offsets, func(o group.Offset) bool { return o.Offset < 0 }) // clients commit -1 for none
}

// maxGroupLabel is the length in bytes of the longest group id that gets series. Clients can choose 32 KiB.
const maxGroupLabel = 512

// selectGroups returns the groups that get series, first those with members, and counts all groups and offsets.
func (s *shard) selectGroups(out *machine.Scrape) (selected []listedGroup, groups, offsets int) {
	var empty []listedGroup
	for _, c := range s.sortedCoordinators() {
		if c.groups == nil || !c.Active() {
			continue
		}
		for g := range c.groups.Summaries() {
			list := &selected
			if groups, offsets = groups+1, offsets+g.Offsets; g.Members == 0 {
				list = &empty
			}
			if len(*list) < out.Limit && len(g.ID) <= maxGroupLabel && utf8.ValidString(g.ID) {
				*list = append(*list, listedGroup{g, c.groups})
			}
			out.Visited(1 + g.Offsets)
		}
	}
	selected = append(selected, empty...)
	return selected[:min(len(selected), out.Limit)], groups, offsets
}
