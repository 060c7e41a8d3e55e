package tools

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/console"
)

func describeShareGroups(c *call) error {
	all, err := describedGroups(c, isShareGroup, describeShareGroup)
	if err != nil {
		return err
	}
	return untilError(all, func(g *admin.Group) error {
		if !c.Has("members", "state") {
			return printShareOffsets(c, g.Name)
		}
		if g.State == "Empty" {
			c.notef("\nShare group '%s' has no active members.", g.Name)
		}
		if c.Has("state") {
			printShareGroupState(c, g)
		} else if len(g.Members) > 0 {
			printShareGroupMembers(c, g)
		}
		return nil
	})
}

func describeShareGroup(c *call, name string) (*admin.Group, error) {
	g, err := client.Await(c.admin, func(ctx context.Context) (*admin.Group, error) {
		return admin.DescribeShareGroup(ctx, c.admin.Kadm(), name)
	})
	if errors.Is(err, kerr.GroupIDNotFound) { // kadm drops the message, which says if the group has another type
		err = cmp.Or(c.admin.Do(&kmsg.ShareGroupDescribeRequest{GroupIDs: []string{name}}), err)
	}
	return g, err
}

func printShareOffsets(c *call, group string) error {
	all, err := admin.ShareOffsets(c.admin.Context(), c.admin.Kadm(), group)
	if err != nil {
		return err
	}
	if len(all) == 0 {
		c.printf("\nShare group '%s' has no offset information.\n", group)
		return nil
	}
	rows := mapped(all, func(o kadm.ShareOffset) []string {
		if o.Err != nil {
			c.logf("WARN", "The offset of %s-%d is unknown: %v", o.Topic, o.Partition, o.Err)
		}
		return console.Row(group, o.Topic, o.Partition, choose(o.StartOffset < 0, "-", epochOrDash(o.LeaderEpoch)),
			console.FormatNumber(o.StartOffset), console.FormatNumber(o.Lag))
	})
	c.println("\n" + formatColumns(rows, growing("GROUP", 15), growing("TOPIC", 15), fixed("PARTITION", 10),
		fixed("LEADER-EPOCH", 13).onlyIf(c.Has("verbose")), fixed("START-OFFSET", 13), fixed("LAG", 0)))
	return nil
}

func printShareGroupMembers(c *call, g *admin.Group) {
	rows := mapped(g.Members, func(m admin.Member) []string {
		count := console.CountPartitions(m.Assigned)
		return console.Row(g.Name, m.ID, m.Host, m.Client, count, m.Epoch,
			choose(count == 0, "", console.FormatPartitions(m.Assigned)))
	})
	c.println("\n" + formatColumns(rows, growing("GROUP", 15), growing("CONSUMER-ID", 15), growing("HOST", 15),
		growing("CLIENT-ID", 15), fixed("#PARTITIONS", 12), fixed("MEMBER-EPOCH", 13).onlyIf(c.Has("verbose")),
		fixed("ASSIGNMENT", 0)))
}

func printShareGroupState(c *call, g *admin.Group) {
	coordinator := fmt.Sprintf("%s:%d  (%d)", g.Coordinator.Host, g.Coordinator.Port, g.Coordinator.NodeID)
	row := console.Row(g.Name, coordinator, g.State, g.Epoch, g.TargetEpoch, len(g.Members))
	c.println("\n" + formatColumns([][]string{row}, growing("GROUP", 15), growing("COORDINATOR (ID)", 25),
		fixed("STATE", 15), fixed("GROUP-EPOCH", 12).onlyIf(c.Has("verbose")),
		fixed("ASSIGNMENT-EPOCH", 17).onlyIf(c.Has("verbose")), fixed("#MEMBERS", 0)))
}
