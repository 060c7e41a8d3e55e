package broker

import (
	"iter"
	"slices"
	"unicode/utf8"

	"odradek/node/coordinator"
	"odradek/node/group"
	"odradek/node/machine"
	"odradek/node/metrics"
)

// listedGroup is a group with its coordinator.
type listedGroup struct {
	group.Summary
	coordinator *group.Coordinator
}

// addMetrics adds the groups within the limit, and their committed offsets and lags within the limit.
func (g *groupService) addMetrics(out *machine.Scrape, active iter.Seq[coordinator.StateMachine]) {
	selected, allGroups, allOffsets := selectGroups(out, active)
	var offsets []group.Offset
	for _, x := range selected {
		out.Add(metrics.GroupMembers, int64(x.Members), x.ID)
		if left := out.Limit - len(offsets); left > 0 {
			offsets = append(offsets, x.coordinator.Offsets(x.ID, left)...)
		}
		out.Visited(1 + x.Offsets)
	}
	out.AddOmitted("groups", allGroups-len(selected))
	out.AddOmitted("offsets", allOffsets-len(offsets))
	isNone := func(o group.Offset) bool { return o.Offset < 0 } // clients commit -1 for none
	g.lags.addMetrics(out, slices.DeleteFunc(offsets, isNone))
}

// maxGroupLabel is the length in bytes of the longest group id that gets series. Clients can choose 32 KiB.
const maxGroupLabel = 512

func isGroupLabel(id string) bool { return len(id) <= maxGroupLabel && utf8.ValidString(id) }

// selectGroups returns the groups that get series, first those with members, and counts all groups and offsets.
func selectGroups(
	out *machine.Scrape, active iter.Seq[coordinator.StateMachine],
) (selected []listedGroup, groups, offsets int) {
	var empty []listedGroup
	for state := range active {
		c := state.(*groupMachine).groups
		for g := range c.Summaries() {
			groups, offsets = groups+1, offsets+g.Offsets
			list := &selected
			if g.Members == 0 {
				list = &empty
			}
			if len(*list) < out.Limit && isGroupLabel(g.ID) {
				*list = append(*list, listedGroup{g, c})
			}
			out.Visited(1 + g.Offsets)
		}
	}
	selected = append(selected, empty...)
	return selected[:min(len(selected), out.Limit)], groups, offsets
}
