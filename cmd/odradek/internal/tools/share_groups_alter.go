package tools

import (
	"cmp"
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/java"
)

func resetShareOffsets(c *call) error {
	return resetEach(c, c.All("group"), func(c *call, name string) ([]admin.PartitionReset, error) {
		g, err := describeShareGroup(c, name)
		if ignore(err, kerr.GroupIDNotFound) != nil {
			c.notef("%s", java.Message(err))
			return nil, errReported
		}
		if err == nil && g.State != "Empty" {
			c.notef("Share group '%s' is not empty.", name)
			return nil, errReported
		}
		plan, err := resetStored(c, admin.OffsetStore{Client: c.admin.Kadm(), Group: name, IsShare: true})
		partitions := mapped(plan, func(r admin.PartitionReset) admin.Partition {
			return admin.PartitionOf(r.Topic, r.Partition)
		})
		return plan, java.Reword(err, kerr.GroupIDNotFound, "Group %s is not a share group. "+
			"Failed altering group offsets for the following partitions: [%s]", name, join(partitions, ", "))
	})
}

func deleteShareGroups(c *call) error {
	all, err := selectGroups(c, isShareGroup)
	if err != nil {
		return err
	}
	names := mapped(all, groupName)
	deleteEach(c, "share", choose(c.Has("all-groups"), names, java.HashSet(c.All("group"))), func(name string) error {
		if !slices.Contains(names, name) {
			return java.Errorf(kerr.GroupIDNotFound, "Group '%s' is not a share group.", name)
		}
		return java.Reword(deleteGroup(c, name), kerr.NonEmptyGroup, "Share group '%s' is not EMPTY.", name)
	})
	return nil
}

func deleteShareOffsets(c *call) error {
	topics := distinct(c.All("topic"))
	resp, err := client.Await(c.admin, func(ctx context.Context) (*kmsg.DeleteShareGroupOffsetsResponse, error) {
		return admin.DeleteShareOffsetsRequest(c.Text("group"), topics).RequestWith(ctx, c.admin)
	})
	results := map[string]error{}
	if err != nil {
		c.println("\nError: " + java.Message(err))
	} else {
		for _, t := range resp.Topics {
			results[t.Topic] = java.Error(t.ErrorCode, t.ErrorMessage)
		}
	}
	rows := mapped(topics, func(topic string) []string {
		if err := cmp.Or(err, results[topic]); err != nil {
			return []string{topic, "Error: " + java.Message(err)}
		}
		return []string{topic, "Successful"}
	})
	c.println("\n" + formatColumns(rows, growing("TOPIC", 15), fixed("STATUS", 0)))
	return nil
}
