package main

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// limitRun fills the metadata of a cluster. The replicas are on stand-ins, so the real nodes need memory only for the
// metadata.
type limitRun struct {
	run
	stopFirst context.CancelFunc // ends the first stand-in
	created   int                // topics
	limit     metadataLimit
}

// measureMetadataLimit creates topics until the controller refuses one, and checks that the cluster continues to work.
func (o *options) measureMetadataLimit(ctx context.Context) (limit *metadataLimit, err error) {
	err = o.withCluster(ctx, "odradek", func(ctx context.Context, c *cluster) error {
		if err := c.createTopics(ctx, []string{busyTopic}, 1); err != nil {
			return err
		}
		r := limitRun{run: run{cluster: c, topics: []string{busyTopic}}}
		if err := r.startStandIns(ctx); err != nil {
			return err
		}
		limit = &r.limit
		return r.fillAndCheck(ctx)
	})
	return limit, err
}

func (r *limitRun) startStandIns(ctx context.Context) error {
	described, err := kadm.NewClient(r.cluster.client).BrokerMetadata(ctx)
	if err != nil {
		return err
	}
	first, stop := context.WithCancel(ctx)
	r.stopFirst = stop
	err = startStandIn(first, r.cluster, described.Cluster, 0)
	for i := 1; i < standInCount && err == nil; i++ {
		err = startStandIn(ctx, r.cluster, described.Cluster, i)
	}
	return err
}

func (r *limitRun) fillAndCheck(ctx context.Context) error {
	if err := r.phase("fill", &r.limit.Fill, func() error { return r.fill(ctx) }); err != nil {
		return err
	}
	r.limit.Partitions = r.created * partitionsPerTopic
	if err := r.phase("failover", &r.limit.Failover, func() error { return r.failStandIn(ctx) }); err != nil {
		return err
	}
	restart := func() error { return r.restart(ctx, r.cluster.Nodes[1]) }
	if err := r.phase("restart", &r.limit.Restart, restart); err != nil {
		return err
	}
	if err := r.produce(ctx, 0); err != nil {
		return err
	}
	err := poll(ctx, func() error {
		_, err := kadm.NewClient(r.cluster.client).DeleteTopic(ctx, topicName(0))
		return err
	})
	if err != nil {
		return fmt.Errorf("a deletion at the limit: %w", err)
	}
	if refusal, err := r.create(ctx, 1); err != nil || refusal != "" {
		return errors.Join(err, fmt.Errorf("no room after a deletion: %s", refusal))
	}
	return nil
}

// fill creates many topics at a time, and then single ones, until one is refused.
func (r *limitRun) fill(ctx context.Context) (err error) {
	for _, count := range []int{50, 1} {
		r.limit.Refusal = ""
		for r.limit.Refusal == "" && err == nil {
			r.limit.Refusal, err = r.create(ctx, count)
		}
	}
	return err
}

// create creates the next topics. refusal is the message of POLICY_VIOLATION, or "".
func (r *limitRun) create(ctx context.Context, count int) (refusal string, _ error) {
	req := kmsg.NewPtrCreateTopicsRequest()
	for number := r.created; number < r.created+count; number++ {
		req.Topics = append(req.Topics, topicOnStandIns(number))
	}
	err := poll(ctx, func() error {
		resp, err := req.RequestWith(ctx, r.cluster.client)
		if err != nil {
			return err
		}
		if t := resp.Topics[0]; t.ErrorCode == kerr.PolicyViolation.Code && t.ErrorMessage != nil {
			refusal = *t.ErrorMessage
			return nil
		}
		return createTopicsError(resp)
	})
	if refusal == "" {
		r.created += count
	}
	return refusal, err
}

// topicOnStandIns returns a topic whose replicas are spread over the stand-ins.
func topicOnStandIns(number int) kmsg.CreateTopicsRequestTopic {
	t := kmsg.CreateTopicsRequestTopic{Topic: topicName(number), NumPartitions: -1, ReplicationFactor: -1}
	for index := range int32(partitionsPerTopic) {
		a := kmsg.CreateTopicsRequestTopicReplicaAssignment{Partition: index}
		for replica := range int32(replicas) {
			a.Replicas = append(a.Replicas, firstStandIn+(index+replica)%standInCount)
		}
		t.ReplicaAssignment = append(t.ReplicaAssignment, a)
	}
	return t
}

// failStandIn ends one stand-in, and waits until only that one is fenced.
func (r *limitRun) failStandIn(ctx context.Context) error {
	r.stopFirst()
	return poll(ctx, func() error {
		resp, err := kmsg.NewPtrDescribeClusterRequest().RequestWith(ctx, r.cluster.client)
		if err != nil {
			return err
		}
		hasFailed := func(b kmsg.DescribeClusterResponseBroker) bool { return b.NodeID == firstStandIn }
		if slices.ContainsFunc(resp.Brokers, hasFailed) || len(resp.Brokers) != replicas+standInCount-1 {
			return fmt.Errorf("%d brokers are in service", len(resp.Brokers))
		}
		return nil
	})
}
