package tools

import (
	"cmp"
	"context"
	"strings"
	"unicode/utf8"

	"odradek/admin"
	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/java"
	"odradek/cmd/odradek/internal/options"
)

var groupsTool = Tool{
	Command: options.Command{Name: "kafka-groups", Summary: "List groups of all types.", Table: configOption + `
	--bootstrap-server <host:port> required  Brokers to connect to, separated by commas.
	--list               Print the groups.
	--group-type <type>  Only groups of this type: classic, consumer, share or streams.
	--protocol <name>    Only groups with this protocol.
	--consumer           Only consumer groups, classic ones included.
	--share              Only share groups.
	--streams            Only streams groups.`},
	check:  checkGroupsOptions,
	run:    withAdmin(listAllGroups),
	report: reportAndLog("Error while executing groups command : "),
}

func checkGroupsOptions(c *call) error {
	isKnown := containsFold([]string{"classic", "consumer", "share", "streams"}, c.Text("group-type"))
	return cmp.Or(usageIf(!c.Has("list"), "Command must include exactly one action: --list."),
		failIf(c.Has("group-type") && !isKnown, "--group-type must be a valid group type."),
		c.Exclude("consumer", "group-type", "protocol", "share", "streams"),
		c.Exclude("share", "group-type", "protocol", "streams"),
		c.Exclude("streams", "group-type", "protocol"))
}

// selectGroups returns the groups for which keep is true, in the order of Java's admin client.
func selectGroups(c *call, keep func(admin.ListedGroup) bool) ([]admin.ListedGroup, error) {
	all, err := client.Await(c.admin, func(ctx context.Context) ([]admin.ListedGroup, error) {
		return admin.ListGroups(ctx, c.admin.Brokers)
	})
	return java.HashOrder(filtered(all, keep), func(g admin.ListedGroup) int32 { return java.Hash(g.Group) }), err
}

func anyGroup(admin.ListedGroup) bool { return true }

func isConsumerGroup(g admin.ListedGroup) bool { return g.Protocol == "consumer" || g.Protocol == "" }

func groupName(g admin.ListedGroup) string { return g.Group }

func listAllGroups(c *call) error {
	all, err := selectGroups(c, anyGroup)
	if err != nil {
		return err
	}
	kind, width := cmp.Or(c.Text("group-type"), c.firstGiven("share", "streams")), 20
	all = filtered(all, func(g admin.ListedGroup) bool {
		return (kind == "" || strings.EqualFold(kind, g.Type)) &&
			(!c.Has("protocol") || g.Protocol == c.Text("protocol")) && (!c.Has("consumer") || isConsumerGroup(g))
	})
	for _, g := range all {
		width = max(width, utf8.RuneCountInString(g.Group), len(g.Protocol))
	}
	c.printf("%-*s %-*s %-*s\n", width, "GROUP", width, "TYPE", width, "PROTOCOL")
	for _, g := range all {
		c.printf("%-*s %-*s %-*s \n", width, g.Group, width, g.Type, width, g.Protocol)
	}
	return nil
}
