package main

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// topicsPerRequest keeps requests small. A wait repeats only one of them, so it costs the nodes little.
const topicsPerRequest = 10

// createTopicsRequest returns a request for topics with three replicas.
func createTopicsRequest(topics []string, partitions int32) *kmsg.CreateTopicsRequest {
	req := kmsg.NewPtrCreateTopicsRequest()
	for _, name := range topics {
		t := kmsg.NewCreateTopicsRequestTopic()
		t.Topic, t.NumPartitions, t.ReplicationFactor = name, partitions, replicas
		req.Topics = append(req.Topics, t)
	}
	return req
}

// createTopicsError returns the first error of a response.
func createTopicsError(resp *kmsg.CreateTopicsResponse) error {
	for _, t := range resp.Topics {
		// an earlier attempt may have created the topic
		if err := kerr.ErrorForCode(t.ErrorCode); err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
			return fmt.Errorf("create topic %s: %w", t.Topic, err)
		}
	}
	return nil
}

// createTopics creates topics, and waits until their leaders respond.
func (c *cluster) createTopics(ctx context.Context, topics []string, partitions int32) error {
	for some := range slices.Chunk(topics, topicsPerRequest) {
		err := poll(ctx, func() error {
			resp, err := createTopicsRequest(some, partitions).RequestWith(ctx, c.client)
			if err != nil {
				return err
			}
			return createTopicsError(resp)
		})
		if err != nil {
			return err
		}
	}
	return c.awaitTopics(ctx, topics, c.checkLeaders)
}

// topicCheck returns an error unless some topics are in the state that is waited for.
type topicCheck func(context.Context, []kmsg.MetadataResponseTopic) error

// awaitTopics waits until each topic has passed a check.
func (c *cluster) awaitTopics(ctx context.Context, topics []string, check topicCheck) error {
	for some := range slices.Chunk(topics, topicsPerRequest) {
		req := kmsg.NewPtrMetadataRequest()
		for _, name := range some {
			req.Topics = append(req.Topics, kmsg.MetadataRequestTopic{Topic: &name})
		}
		err := poll(ctx, func() error {
			resp, err := req.RequestWith(ctx, c.client)
			if err != nil {
				return err
			}
			for _, t := range resp.Topics {
				if err := kerr.ErrorForCode(t.ErrorCode); err != nil {
					return err
				}
			}
			return check(ctx, resp.Topics)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// checkInSync is a topicCheck for full ISRs.
func checkInSync(_ context.Context, topics []kmsg.MetadataResponseTopic) error {
	for _, t := range topics {
		for _, p := range t.Partitions {
			if len(p.ISR) < replicas {
				return fmt.Errorf("%s-%d has the ISR %v", *t.Topic, p.Partition, p.ISR)
			}
		}
	}
	return nil
}

// checkLeaders is a topicCheck for running leaders that report the end of each partition. A new leader does so only
// when its followers have fetched all that may be committed.
func (c *cluster) checkLeaders(ctx context.Context, topics []kmsg.MetadataResponseTopic) error {
	var requests []*kmsg.ListOffsetsRequest
	for range c.Nodes {
		requests = append(requests, kmsg.NewPtrListOffsetsRequest())
	}
	for _, t := range topics {
		for _, p := range t.Partitions {
			if p.Leader < 1 || !c.Nodes[p.Leader-1].IsRunning() {
				return fmt.Errorf("%s-%d has the leader %d", *t.Topic, p.Partition, p.Leader)
			}
			addLatestOffset(requests[p.Leader-1], *t.Topic, p.Partition)
		}
	}
	for i, req := range requests {
		if len(req.Topics) == 0 {
			continue
		}
		resp, err := req.RequestWith(ctx, c.client.Broker(i+1))
		if err != nil {
			return err
		}
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
					return fmt.Errorf("%s-%d: %w", t.Topic, p.Partition, err)
				}
			}
		}
	}
	return nil
}

// addLatestOffset adds a partition to a request.
func addLatestOffset(req *kmsg.ListOffsetsRequest, topic string, partition int32) {
	if n := len(req.Topics); n == 0 || req.Topics[n-1].Topic != topic {
		req.Topics = append(req.Topics, kmsg.ListOffsetsRequestTopic{Topic: topic})
	}
	p := kmsg.NewListOffsetsRequestTopicPartition()
	p.Partition, p.Timestamp = partition, -1
	t := &req.Topics[len(req.Topics)-1]
	t.Partitions = append(t.Partitions, p)
}
