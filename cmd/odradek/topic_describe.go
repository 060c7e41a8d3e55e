package main

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/console"
)

// topicDescribeCmd prints topics and their partitions; all topics if none is named.
type topicDescribeCmd struct {
	cluster.Flags
	topicNames
	UnderReplicated bool `name:"under-replicated-partitions" help:"Show only partitions with replicas that are not in the ISR, except those that a reassignment is adding."`
	Unavailable     bool `name:"unavailable-partitions" help:"Show only partitions without a live leader."`
	AtMinISR        bool `name:"at-min-isr-partitions" help:"Show only partitions whose ISR is exactly min.insync.replicas."`
	UnderMinISR     bool `name:"under-min-isr-partitions" help:"Show only partitions whose ISR is smaller than min.insync.replicas, or that have no leader."`
	Lag             bool `help:"Also show leader epochs, and by how many records each replica lags."`
}

// Run prints the topics.
func (c *topicDescribeCmd) Run() error {
	return c.WithClient(c.describe)
}

func (c *topicDescribeCmd) describe(ctx context.Context, cl *kgo.Client) error {
	topics, err := admin.DescribeTopics(ctx, cl, c.Topic, admin.DefaultPageSize)
	if err != nil {
		return err
	}
	details, err := admin.LoadTopicDetails(ctx, cl, topics)
	if err != nil {
		return err
	}
	var ends admin.ReplicaLogEnds
	if c.Lag {
		ends = admin.FetchReplicaLogEnds(ctx, cl, topics)
	}
	loadReassignments(ctx, cl, details, topics)
	var failed []error
	for _, t := range topics {
		failed = append(failed, c.printTopic(t, details, c.extraColumns(ends, t)))
	}
	return errors.Join(failed...)
}

// printTopic prints a topic with its partitions, or only the partitions that the flags select.
func (c *topicDescribeCmd) printTopic(t admin.TopicInfo, details *admin.TopicDetails, more console.ExtraColumns) error {
	name := admin.TopicName(t)
	if t.ErrorCode != 0 {
		return topicError(name, kerr.ErrorForCode(t.ErrorCode), "")
	}
	only := admin.Health{
		UnderReplicated: c.UnderReplicated,
		Unavailable:     c.Unavailable,
		AtMinISR:        c.AtMinISR,
		UnderMinISR:     c.UnderMinISR,
	}
	if only != (admin.Health{}) {
		return console.DescribePartitions(os.Stdout, t, more, func(p *admin.PartitionInfo) bool {
			return details.Health(name, p).Matches(only)
		})
	}
	configs := details.Configs[name]
	err := console.DescribeTopic(os.Stdout, t, details,
		sortedPairs(configs.WithSource(kmsg.ConfigSourceDynamicTopicConfig)), more)
	if configs.Err != nil {
		return errors.Join(fmt.Errorf("configs of %s: %w", name, configs.Err), err)
	}
	return err
}

func (c *topicDescribeCmd) extraColumns(ends admin.ReplicaLogEnds, t admin.TopicInfo) console.ExtraColumns {
	if !c.Lag || t.ErrorCode != 0 {
		return nil
	}
	return lagColumns(ends, *t.Topic)
}
