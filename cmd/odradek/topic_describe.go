package main

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/console"
)

// topicDescribeCmd prints topics and their partitions; all topics if none is named.
type topicDescribeCmd struct {
	cluster.Flags
	topicNames
	UnderReplicated bool `name:"under-replicated-partitions" help:"Show only partitions with replicas that are not in the ISR."`
	Unavailable     bool `name:"unavailable-partitions" help:"Show only partitions without a live leader."`
	AtMinISR        bool `name:"at-min-isr-partitions" help:"Show only partitions whose ISR is exactly min.insync.replicas."`
	UnderMinISR     bool `name:"under-min-isr-partitions" help:"Show only partitions whose ISR is smaller than min.insync.replicas."`
	Lag             bool `help:"Also show leader epochs, and by how many records each replica lags."`
}

// Run prints the topics.
func (c *topicDescribeCmd) Run() error {
	return c.WithClient(c.describe)
}

func (c *topicDescribeCmd) describe(ctx context.Context, cl *kgo.Client) error {
	topics, err := cluster.DescribeTopics(ctx, cl, c.Topic, cluster.DefaultPageSize)
	if err != nil {
		return err
	}
	var ends cluster.ReplicaLogEnds
	if c.Lag {
		ends = cluster.FetchReplicaLogEnds(ctx, cl, topics)
	}
	if only := (console.Health{UnderReplicated: c.UnderReplicated, Unavailable: c.Unavailable, AtMinISR: c.AtMinISR, UnderMinISR: c.UnderMinISR}); only != (console.Health{}) {
		return c.describeUnhealthy(ctx, cl, topics, ends, only)
	}
	var failed []error
	for _, t := range topics {
		var configs []string
		if t.ErrorCode == 0 {
			configs, err = topicConfigOverrides(ctx, cl, *t.Topic)
			failed = append(failed, err)
		}
		failed = append(failed, console.DescribeTopic(os.Stdout, t, configs, c.extraColumns(ends, t)))
	}
	return errors.Join(failed...)
}

func (c *topicDescribeCmd) extraColumns(ends cluster.ReplicaLogEnds, t topicInfo) console.ExtraColumns {
	if !c.Lag || t.ErrorCode != 0 {
		return nil
	}
	return lagColumns(ends, *t.Topic)
}

// describeUnhealthy prints only partitions with one of the problems in only.
func (c *topicDescribeCmd) describeUnhealthy(ctx context.Context, cl *kgo.Client, topics []topicInfo, ends cluster.ReplicaLogEnds, only console.Health) error {
	live, err := liveBrokers(ctx, cl)
	if err != nil {
		return err
	}
	minISR, err := minISRByTopic(ctx, cl, topics)
	if err != nil {
		return err
	}
	var failed []error
	for _, t := range topics {
		failed = append(failed, topicError(displayName(t), kerr.ErrorForCode(t.ErrorCode), ""))
		failed = append(failed, console.DescribePartitions(os.Stdout, t, c.extraColumns(ends, t), func(p *partitionInfo) bool {
			return console.HealthOf(p, minISR[displayName(t)], live).Matches(only)
		}))
	}
	return errors.Join(failed...)
}

func displayName(t topicInfo) string {
	if t.Topic == nil {
		return "?"
	}
	return *t.Topic
}

// topicConfigOverrides returns the configs that are set on the topic itself, as key=value.
func topicConfigOverrides(ctx context.Context, cl *kgo.Client, topic string) ([]string, error) {
	resp, err := kadm.NewClient(cl).DescribeTopicConfigs(ctx, topic)
	if err != nil {
		return nil, fmt.Errorf("configs of %s: %w", topic, err)
	}
	own := map[string]string{}
	for _, r := range resp {
		if r.Err != nil {
			return nil, fmt.Errorf("configs of %s: %w", topic, r.Err)
		}
		for _, c := range r.Configs {
			if c.Source == kmsg.ConfigSourceDynamicTopicConfig {
				own[c.Key] = c.MaybeValue()
			}
		}
	}
	return sortedPairs(own), nil
}
