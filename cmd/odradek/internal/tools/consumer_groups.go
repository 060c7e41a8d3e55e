package tools

import (
	"cmp"
	"errors"
	"regexp"
	"regexp/syntax"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/admin"
	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/console"
	"odradek/cmd/odradek/internal/java"
	"odradek/cmd/odradek/internal/options"
)

var consumerGroupsTool = Tool{
	Command: options.Command{
		Name:    "kafka-consumer-groups",
		Summary: "Manage consumer groups and their offsets.",
		Table: connectionOptions + `
	--list                     Print the names of the groups.
	--describe                 Print offsets and lag, members, or the state.
	--delete                   Delete groups without members.
	--reset-offsets            Compute new offsets for groups without members.
	--delete-offsets           Delete the offsets of one group for some topics.
	--validate-regex <regex>   Check a subscription pattern of the consumer protocol.
	--group <name> repeatable  A group.
	--all-groups               All consumer groups.
	--topic <name> repeatable  A topic, or some of its partitions: orders:0,1.
	--all-topics               All partitions for which the group has offsets.
	--offsets                  Describe offsets and lag. This is the default.
	--members                  Describe the members.
	--state [<states>]         Describe the state. With --list: print it, or select by it.
	--type [<types>]           With --list: print the type, or select by it.
	--verbose                  Also describe epochs and assignments.
	--dry-run                  Only print the new offsets.
	--execute                  Commit the new offsets.
	--export                   Print the new offsets as CSV.
	--to-earliest              Reset to the start of the log.
	--to-latest                Reset to the end of the log.
	--to-current               Reset to the committed offset.
	--to-offset <long>         Reset to this offset.
	--to-datetime <time>       Reset to a time, such as 2026-01-31T12:00:00.000 (UTC).
	--by-duration <duration>   Reset to a time before now, such as P1DT2H30M.
	--shift-by <long>          Add this to the committed offset.
	--from-file <file>         Reset to the offsets in a file of --export.
	--timeout <long> =30000    Longest wait for the cluster, in ms.`,
	},
	check:           checkConsumerGroupsOptions,
	run:             runConsumerGroups,
	report:          reportConsumerGroupsError,
	badOptionFormat: "%v",
}

var consumerGroupActions = []string{"list", "describe", "delete", "reset-offsets", "delete-offsets", "validate-regex"}

func runConsumerGroups(c *call) error {
	if c.Has("validate-regex") {
		return validateRegex(c)
	}
	all := actions{
		"list":           listConsumerGroups,
		"describe":       describeGroups,
		"delete":         deleteGroups,
		"reset-offsets":  resetOffsets,
		"delete-offsets": deleteOffsets,
	}
	return withAdmin(all.byOption, applyTimeout)(c)
}

func applyTimeout(c *call, cfg *client.Config) {
	cfg.Properties["default.api.timeout.ms"] = c.Text("timeout")
}

// reportConsumerGroupsError returns 0: Kafka's tool fails only for wrong command lines.
func reportConsumerGroupsError(c *call, err error) int {
	isAboutPartitions := c.Has("reset-offsets") &&
		ignore(err, kerr.UnknownTopicOrPartition, kerr.LeaderNotAvailable) == nil
	c.printf("\nError: Executing consumer group command failed due to %s\n",
		choose(isAboutPartitions, java.Message(err), err.Error()))
	c.notef("%v", err)
	return 0
}

// checkAvailableOptions refuses the options of --describe and --list with other actions.
func checkAvailableOptions(c *call) error {
	unavailable := slices.Concat(choose(c.Has("describe"), nil, c.Among("members", "offsets", "verbose")),
		choose(c.Has("describe", "list"), nil, c.Among("state")), choose(c.Has("list"), nil, c.Among("type")))
	return failIf(len(unavailable) > 0, "Option(s) [%s] are unavailable given other options on the command line",
		join(unavailable, ", "))
}

func checkConsumerGroupsOptions(c *call) error {
	if err := cmp.Or(
		checkAvailableOptions(c),
		choose(c.Has("validate-regex"), nil, c.Require("bootstrap-server")),
	); err != nil {
		return err
	}
	return cmp.Or(
		checkConsumerGroupAction(c),
		c.Exclude("group", "all-groups", "list"),
		c.Exclude("topic", "list", "describe"),
		usageIf(c.Count(consumerGroupActions...) != 1, "Command must include exactly one action: --%s",
			join(consumerGroupActions, ", --")),
	)
}

func checkConsumerGroupAction(c *call) error {
	action := c.firstGiven(consumerGroupActions...)
	noGroup := usageIf(!c.Has("group", "all-groups"),
		"Option [%s] takes one of these options: [all-groups], [group]", action)
	switch action {
	case "describe":
		return cmp.Or(noGroup,
			usageIf(c.Count("members", "offsets", "state") > 1,
				"Option [describe] takes at most one of these options: [members], [offsets], [state]"),
			usageIf(c.Text("state") != "", "Option [describe] does not take a value for [state]"))
	case "delete":
		return cmp.Or(
			noGroup,
			usageIf(c.Has("topic"),
				"The consumer does not support topic-specific offset deletion from a consumer group."),
		)
	case "delete-offsets":
		return usageIf(len(c.All("group")) != 1 || !c.Has("topic"),
			"Option [delete-offsets] takes the following options: [group], [topic]")
	case "reset-offsets":
		return cmp.Or(noGroup, checkResetOptions(c))
	}
	return nil
}

func validateRegex(c *call) error {
	_, err := regexp.Compile(c.Text("validate-regex"))
	result := "valid"
	if invalid, ok := errors.AsType[*syntax.Error](err); ok {
		result = "invalid: " + invalid.Code.String()
	}
	c.printf("The regular expression `%s` is %s.\n", c.Text("validate-regex"), result)
	return nil
}

// namedGroups returns the groups of --group, or with --all-groups those of a type.
func namedGroups(c *call, hasType func(admin.ListedGroup) bool) ([]string, error) {
	if !c.Has("all-groups") {
		return java.HashSet(c.All("group")), nil
	}
	all, err := selectGroups(c, hasType)
	return mapped(all, groupName), err
}

var consumerGroupStates = []string{
	"PreparingRebalance", "CompletingRebalance", "Stable", "Dead", "Empty", "Assigning", "Reconciling",
}

func listConsumerGroups(c *call) error {
	states, types := splitList(c.Text("state")), splitList(c.Text("type"))
	all, err := selectGroups(c, func(g admin.ListedGroup) bool {
		return isConsumerGroup(g) && (len(states) == 0 || containsFold(states, g.State)) &&
			(len(types) == 0 || containsFold(types, g.Type))
	})
	if err := cmp.Or(
		checkListFilter(c, "type", "types", admin.ConsumerGroup, admin.ClassicGroup),
		checkListFilter(c, "state", "state", consumerGroupStates...),
		err,
	); err != nil {
		return err
	}
	rows := mapped(all, func(g admin.ListedGroup) []string { return console.Row(g.Group, g.Type, g.State) })
	if c.Has("state", "type") {
		c.println(formatColumns(rows, fixed("GROUP", max(15, longestCell(rows, 0))+10),
			fixed("TYPE", 20).onlyIf(c.Has("type")), fixed("STATE", 20).onlyIf(c.Has("state"))))
	} else if len(all) > 0 {
		c.println(join(mapped(all, groupName), "\n"))
	}
	return nil
}

func checkListFilter(c *call, option, noun string, valid ...string) error {
	return untilError(splitList(c.Text(option)), func(value string) error {
		return usageIf(!containsFold(valid, value), "Invalid %s list '%s'. Valid %ss are: %s",
			noun, c.Text(option), option, join(valid, ", "))
	})
}
