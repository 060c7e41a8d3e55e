package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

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
	topics, err := cluster.DescribeTopics(ctx, cl, nil, cluster.DefaultPageSize)
	if err != nil {
		return err
	}
	req, skipped := c.request(topics)
	if len(req.Topics) == 0 {
		if skipped == nil {
			fmt.Println("All partitions have a leader.")
		}
		return skipped
	}
	resp, err := req.RequestWith(ctx, cl)
	if err == nil {
		err = kerr.ErrorForCode(resp.ErrorCode)
	}
	if err != nil {
		return fmt.Errorf("elect leaders: %w", err)
	}
	elected, failed := electionResults(resp)
	fmt.Printf("Elected leaders for %d partitions.\n", elected)
	return errors.Join(skipped, failed)
}

// request returns the request for the partitions that need an election. The error names those that
// are left out.
func (c *electLeadersCmd) request(topics []topicInfo) (*kmsg.ElectLeadersRequest, error) {
	req := kmsg.NewPtrElectLeadersRequest()
	req.ElectionType = int8(kadm.ElectLiveReplica)
	skipped, example := 0, ""
	for _, topic := range topics {
		t := kmsg.NewElectLeadersRequestTopic()
		t.Topic = displayName(topic)
		for _, p := range topic.Partitions {
			switch {
			case p.LeaderID >= 0:
			case len(p.OfflineReplicas) > 0 && !c.IgnoreOffline:
				skipped++
				example = fmt.Sprintf("%s-%d on the brokers %v", t.Topic, p.Partition, p.OfflineReplicas)
			default:
				t.Partitions = append(t.Partitions, p.Partition)
			}
		}
		if len(t.Partitions) > 0 {
			req.Topics = append(req.Topics, t)
		}
	}
	if skipped == 0 {
		return req, nil
	}
	return req, fmt.Errorf("%d partitions stay without a leader because they have offline replicas, such as %s. "+
		"Start these brokers with all their disks, and run the command again. "+
		"If the brokers are lost, or their disks were replaced, add --ignore-offline", skipped, example)
}

// electionResults returns the number of new leaders, and an error if an election has failed.
func electionResults(resp *kmsg.ElectLeadersResponse) (elected int, err error) {
	failed := 0
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			switch {
			case p.ErrorCode == 0:
				elected++
			case p.ErrorCode != kerr.ElectionNotNeeded.Code:
				failed++
				reason := kerr.ErrorForCode(p.ErrorCode).Error()
				if p.ErrorMessage != nil {
					reason = *p.ErrorMessage
				}
				err = fmt.Errorf("the election failed in %d partitions, such as %s-%d: %s", failed, t.Topic, p.Partition, reason)
			}
		}
	}
	return elected, err
}
