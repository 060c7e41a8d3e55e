package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/admin"
	"odradek/cmd/odradek/internal/cluster"
)

// electLeadersCmd requests an unclean election for the partitions without a leader. Unlike
// kafka-leader-election it leaves out those with an offline replica, which may have the longest log.
type electLeadersCmd struct {
	cluster.Flags
	IgnoreOffline bool `help:"Elect also if replicas are offline. Records that only they have are lost."`
}

// Run elects the leaders. It fails if a partition is left without one.
func (c *electLeadersCmd) Run() error { return c.WithClient(c.elect) }

func (c *electLeadersCmd) elect(ctx context.Context, cl *kgo.Client) error {
	topics, err := admin.DescribeTopics(ctx, cl, nil, admin.DefaultPageSize)
	if err != nil {
		return err
	}
	partitions, skipped := c.selectPartitions(topics)
	if len(partitions) == 0 {
		if skipped == nil {
			fmt.Println("All partitions have a leader.")
		}
		return skipped
	}
	results, err := admin.ElectLeaders(ctx, cl, kadm.ElectLiveReplica, partitions)
	if err != nil {
		return fmt.Errorf("elect leaders: %w", err)
	}
	fmt.Printf("Elected leaders for %d partitions.\n", len(results.Elected))
	if failed := admin.Sorted(results.Failed); len(failed) > 0 {
		err = fmt.Errorf("the election failed in %d partitions, such as %s: %s",
			len(failed), failed[0], admin.Message(results.Failed[failed[0]]))
	}
	return errors.Join(skipped, err)
}

// selectPartitions returns the partitions that need an election. The error names those that are left out.
func (c *electLeadersCmd) selectPartitions(topics []admin.TopicInfo) (selected []admin.Partition, _ error) {
	skipped, example := 0, ""
	for _, t := range topics {
		for _, p := range t.Partitions {
			partition := admin.PartitionOf(admin.TopicName(t), p.Partition)
			switch {
			case p.LeaderID >= 0:
			case len(p.OfflineReplicas) > 0 && !c.IgnoreOffline:
				skipped++
				example = fmt.Sprintf("%s on the brokers %v", partition, p.OfflineReplicas)
			default:
				selected = append(selected, partition)
			}
		}
	}
	if skipped == 0 {
		return selected, nil
	}
	return selected, fmt.Errorf("%d partitions stay without a leader because they have offline replicas, such as %s. "+
		"Start these brokers with all their disks, and run the command again. "+
		"If the brokers are lost, or their disks were replaced, add --ignore-offline", skipped, example)
}
