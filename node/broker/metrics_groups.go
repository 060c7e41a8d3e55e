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
	var shared []shareOffset
	for _, x := range selected {
		members := metrics.GroupMembers
		if x.IsShareGroup {
			members = metrics.ShareGroupMembers
		}
		out.Add(members, int64(x.Members), x.ID)
		if left := out.Limit - len(offsets) - len(shared); left > 0 {
			offsets = append(offsets, x.coordinator.Offsets(x.ID, left)...)
			all := shareOffsetsOf(x.ID, x.coordinator.SharePartitions(x.ID))
			shared = append(shared, all[:min(len(all), left)]...)
		}
		out.Visited(1 + x.Offsets)
	}
	out.AddOmitted("groups", allGroups-len(selected))
	out.AddOmitted("offsets", allOffsets-len(offsets)-len(shared))
	finishShared := g.lags.startShareMetrics(out, shared)
	isNone := func(o group.Offset) bool { return o.Offset < 0 } // clients commit -1 for none
	g.lags.addMetrics(out, slices.DeleteFunc(offsets, isNone))
	finishShared()
}

// maxGroupLabel is the length in bytes of the longest group id that gets series. Clients can choose 32 KiB.
const maxGroupLabel = 512

func isGroupLabel(id string) bool { return len(id) <= maxGroupLabel && utf8.ValidString(id) }

// selectGroups returns the groups that get series, first those with members, and counts all groups and offsets.
// It adds the numbers of share groups.
func selectGroups(
	out *machine.Scrape, active iter.Seq[coordinator.StateMachine],
) (selected []listedGroup, groups, offsets int) {
	var empty []listedGroup
	shareGroups := map[bool]int64{} // by whether they are empty
	for state := range active {
		c := state.(*groupMachine).groups
		for g := range c.Summaries() {
			groups, offsets = groups+1, offsets+g.Offsets
			if g.IsShareGroup {
				shareGroups[g.Members == 0]++
			}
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
	out.Add(metrics.ShareGroups, shareGroups[true], "Empty")
	out.Add(metrics.ShareGroups, shareGroups[false], "Stable")
	selected = append(selected, empty...)
	return selected[:min(len(selected), out.Limit)], groups, offsets
}
