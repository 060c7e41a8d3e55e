package tools

import (
	"cmp"

	"odradek/admin"
	"odradek/cmd/odradek/internal/console"
	"odradek/cmd/odradek/internal/java"
	"odradek/cmd/odradek/internal/options"
)

var shareGroupsTool = Tool{
	Command: options.Command{
		Name:    "kafka-share-groups",
		Summary: "Manage share groups and their offsets.",
		Table: connectionOptions + `
	--list                     Print the names of the groups.
	--describe                 Print start offsets and lag, members, or the state.
	--delete                   Delete groups without members.
	--reset-offsets            Compute new start offsets for one group without members.
	--delete-offsets           Delete the offsets of one group for some topics.
	--group <name> repeatable  A group.
	--all-groups               All share groups.
	--topic <name> repeatable  A topic. For a reset also some of its partitions: orders:0,1.
	--all-topics               All partitions for which the group has offsets.
	--offsets                  Describe offsets and lag. This is the default.
	--members                  Describe the members.
	--state [<states>]         Describe the state. With --list: print it, or select by it.
	--verbose                  Also describe epochs.
	--dry-run                  Only print the new offsets.
	--execute                  Store the new offsets.
	--export                   Print the new offsets as CSV.
	--to-earliest              Reset to the start of the log.
	--to-latest                Reset to the end of the log.
	--to-current               Reset to the start offset of the group.
	--to-offset <long>         Reset to this offset.
	--to-datetime <time>       Reset to a time, such as 2026-01-31T12:00:00.000 (UTC).
	--from-file <file>         Reset to the offsets in a file of --export.
	--timeout <long> =30000    Longest wait for the cluster, in ms.`,
	},
	check:           checkShareGroupsOptions,
	run:             withAdmin(shareGroupActions.byOption, applyTimeout),
	report:          reportShareGroupsError,
	badOptionFormat: "%v",
}

var shareGroupActions = actions{
	"list":           listShareGroups,
	"describe":       describeShareGroups,
	"delete":         deleteShareGroups,
	"reset-offsets":  resetShareOffsets,
	"delete-offsets": deleteShareOffsets,
}

// reportShareGroupsError returns 0, as Kafka's tool does.
func reportShareGroupsError(c *call, err error) int {
	c.printf("\nError: Executing share group command failed due to %s\n",
		choose(c.Has("describe"), err.Error(), java.Message(err)))
	c.notef("%v", err)
	return 0
}

func checkShareGroupsOptions(c *call) error {
	return cmp.Or(
		checkAvailableOptions(c),
		c.Require("bootstrap-server"),
		checkShareGroupAction(c),
		c.Exclude("group", "all-groups", "list"),
		c.Exclude("topic", "list", "describe"),
		usageIf(c.Count(sortedKeys(shareGroupActions)...) != 1, "Command must include exactly one action: "+
			"--list, --describe, --delete, --reset-offsets, --delete-offsets."),
	)
}

func checkShareGroupAction(c *call) error {
	switch {
	case c.Has("delete"):
		return cmp.Or(
			usageIf(!c.Has("group", "all-groups"), "Option [delete] takes the options [group] or [all-groups]."),
			usageIf(c.Count("group", "all-groups") == 2,
				"Option [delete] takes either [group] or [all-groups], not both."),
			usageIf(c.Has("topic", "all-topics"), "Option [delete] does not take the options [topic] or [all-topics]."))
	case c.Has("reset-offsets"):
		return cmp.Or(
			usageIf(c.Count("dry-run", "execute") == 2,
				"Option [reset-offsets] only accepts one of [execute] and [dry-run]"),
			usageIf(!c.Has("dry-run", "execute"), "Option [reset-offsets] takes the option: [execute] or [dry-run]"),
			usageIf(len(c.All("group")) != 1, "Option [reset-offsets] takes the option: [group]"),
			checkResetTakesOne(c, "topic", "all-topics", "from-file"),
			checkResetTakesOne(c, without(resetScenarios, "by-duration", "shift-by")...))
	}
	return checkConsumerGroupAction(c)
}

func checkResetTakesOne(c *call, names ...string) error {
	first := c.firstGiven(names...)
	return cmp.Or(
		usageIf(first == "", "Option [reset-offsets] takes one of these options: [%s]", join(distinct(names), "], [")),
		c.Exclude(first, without(names, first)...))
}

func isShareGroup(g admin.ListedGroup) bool { return g.Type == admin.ShareGroup }

func listShareGroups(c *call) error {
	states := splitList(c.Text("state"))
	all, err := selectGroups(c, func(g admin.ListedGroup) bool {
		return isShareGroup(g) && (len(states) == 0 || containsFold(states, g.State))
	})
	if err := cmp.Or(checkListFilter(c, "state", "state", "Stable", "Dead", "Empty"), err); err != nil {
		return err
	}
	if c.Has("state") {
		rows := mapped(all, func(g admin.ListedGroup) []string { return console.Row(g.Group, g.State) })
		c.println(formatColumns(rows, growing("GROUP", 15), fixed("STATE", 0)))
	} else if len(all) > 0 {
		c.println(join(mapped(all, groupName), "\n"))
	}
	return nil
}
