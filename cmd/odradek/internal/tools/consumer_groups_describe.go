package tools

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/admin"
	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/console"
	"odradek/cmd/odradek/internal/java"
)

func describeGroups(c *call) error {
	all, err := describedGroups(c, isConsumerGroup, describeGroup)
	if err != nil {
		return err
	}
	return untilError(all, func(g *admin.Group) error {
		noteGroupState(c, g)
		switch {
		case c.Has("members"):
			printGroupMembers(c, g)
		case c.Has("state"):
			printGroupState(c, g)
		default:
			return printGroupOffsets(c, g)
		}
		return nil
	})
}

// describedGroups returns the named groups, sorted. All must exist.
func describedGroups(
	c *call, hasType func(admin.ListedGroup) bool, describe func(*call, string) (*admin.Group, error),
) (all []*admin.Group, _ error) {
	names, err := namedGroups(c, hasType)
	for _, name := range distinct(names) {
		g, err := describe(c, name)
		if err != nil {
			return nil, err
		}
		all = append(all, g)
	}
	return all, err
}

func describeGroup(c *call, name string) (*admin.Group, error) {
	g, err := client.Await(c.admin, func(ctx context.Context) (*admin.Group, error) {
		return admin.DescribeGroup(ctx, c.admin.Kadm(), name)
	})
	err = java.Reword(err, kerr.GroupIDNotFound, "Group %s not found.", name)
	return g, java.Reword(err, kerr.GroupAuthorizationFailed,
		"FindCoordinator request for groupId `CoordinatorKey(idValue='%s', "+
			"type=GROUP)` failed due to authorization failure", name)
}

func noteGroupState(c *call, g *admin.Group) {
	if g.State == "Empty" {
		c.notef("\nConsumer group '%s' has no active members.", g.Name)
	} else if g.State != "Stable" {
		c.notef("\nWarning: Consumer group '%s' is rebalancing.", g.Name)
	}
}

func epochOrDash(epoch int32) string { return console.FormatNumber(int64(epoch)) }

func printGroupOffsets(c *call, g *admin.Group) error {
	all, err := admin.FetchPositions(c.admin.Context(), c.admin.Brokers, g)
	if err != nil || len(all) == 0 {
		return err
	}
	rows := mapped(sortedByOwner(all), func(p admin.Position) []string {
		owner := cmp.Or(p.Owner, &admin.Member{ID: "-", Host: "-", Client: "-"})
		return console.Row(g.Name, p.Topic, p.Partition, epochOrDash(p.LeaderEpoch), console.FormatNumber(p.Committed),
			console.FormatNumber(p.LogEnd),
			choose[any](p.Lag() < 0, "-", p.LogEnd-p.Committed), owner.ID, owner.Host, owner.Client)
	})
	c.println("\n" + formatColumns(rows, growing("GROUP", 15), growing("TOPIC", 15), fixed("PARTITION", 10),
		fixed("LEADER-EPOCH", 15).onlyIf(c.Has("verbose")),
		fixed("CURRENT-OFFSET", 15), fixed("LOG-END-OFFSET", 15), fixed("LAG", 15), growing("CONSUMER-ID", 15),
		growing("HOST", 15), fixed("CLIENT-ID", 0)))
	return nil
}

// sortedByOwner puts the members with the most partitions first, and partitions without an owner last.
func sortedByOwner(all []admin.Position) []admin.Position {
	owner := func(p admin.Position) string { return cmp.Or(p.Owner, &admin.Member{}).ID }
	counts := map[string]int{}
	for _, p := range all {
		counts[owner(p)]++
	}
	delete(counts, "")
	return slices.SortedStableFunc(slices.Values(all), func(a, b admin.Position) int {
		return cmp.Or(counts[owner(b)]-counts[owner(a)], cmp.Compare(owner(a), owner(b)))
	})
}

func printGroupMembers(c *call, g *admin.Group) {
	rows := mapped(g.Members, func(m admin.Member) []string {
		return console.Row(g.Name, m.ID, m.Instance, m.Host, m.Client, console.CountPartitions(m.Assigned), "",
			epochOrDash(m.Epoch), console.FormatPartitions(m.Assigned), epochOrDash(g.TargetEpoch),
			console.FormatPartitions(m.Target), m.IsUpgraded)
	})
	verbose, upgraded := c.Has("verbose"), len(filtered(g.Members, func(m admin.Member) bool { return m.IsUpgraded }))
	c.println("\n" + formatColumns(rows, growing("GROUP", 15), growing("CONSUMER-ID", 15),
		growing("GROUP-INSTANCE-ID", 17).onlyIf(longestCell(rows, 2) > 0),
		growing("HOST", 15), growing("CLIENT-ID", 15), fixed("#PARTITIONS", 15), fixed("", 0).onlyIf(!verbose),
		fixed("CURRENT-EPOCH", 15).onlyIf(verbose), growing("CURRENT-ASSIGNMENT", 20).onlyIf(verbose),
		fixed("TARGET-EPOCH", 15).onlyIf(verbose), growing("TARGET-ASSIGNMENT", 20).onlyIf(verbose),
		fixed("UPGRADED", 0).onlyIf(verbose && upgraded > 0 && upgraded < len(rows))))
}

func printGroupState(c *call, g *admin.Group) {
	coordinator := fmt.Sprintf("%s:%d  (%d)", g.Coordinator.Host, g.Coordinator.Port, g.Coordinator.NodeID)
	row := console.Row(g.Name, coordinator, cmp.Or(g.Strategy, "-"), g.State, epochOrDash(g.Epoch),
		epochOrDash(g.TargetEpoch), len(g.Members))
	c.println("\n" + formatColumns([][]string{row}, growing("GROUP", 15), growing("COORDINATOR (ID)", 25),
		fixed("ASSIGNMENT-STRATEGY", 20), fixed("STATE", 20),
		fixed("GROUP-EPOCH", 15).onlyIf(c.Has("verbose")),
		fixed("TARGET-ASSIGNMENT-EPOCH", 25).onlyIf(c.Has("verbose")), fixed("#MEMBERS", 0)))
}
