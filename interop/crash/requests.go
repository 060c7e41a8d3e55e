package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// leaderOf returns the leader and the id of a topic.
func (c *cluster) leaderOf(ctx context.Context, topic string) (_ *kgo.Broker, id [16]byte, _ error) {
	described, err := c.describe(ctx, topic)
	if err != nil {
		return nil, id, err
	}
	leader := described.Partitions[0].Leader
	if leader < 1 || int(leader) > len(c.nodes) {
		return nil, id, errors.New("the partition has no leader")
	}
	// The metadata may still have the addresses of the recording.
	return c.client.SeedBrokers()[leader-1], described.TopicID, nil
}

// read returns the start and the committed records of a topic.
func read(ctx context.Context, broker *kgo.Broker, topic string, id [16]byte) (int64, []*kgo.Record, error) {
	const earliest = -2
	var records []*kgo.Record
	start, err := offsetAt(ctx, broker, topic, earliest)
	for offset := start; err == nil; {
		wanted := kmsg.NewFetchRequestTopicPartition()
		wanted.FetchOffset, wanted.PartitionMaxBytes = offset, 1<<20
		fetch := kmsg.NewPtrFetchRequest()
		fetch.IsolationLevel, fetch.MaxWaitMillis = 1, 0
		fetch.Topics = []kmsg.FetchRequestTopic{
			{Topic: topic, TopicID: id, Partitions: []kmsg.FetchRequestTopicPartition{wanted}},
		}
		fetched, err := fetch.RequestWith(ctx, broker)
		if err != nil || len(fetched.Topics) != 1 || len(fetched.Topics[0].Partitions) != 1 {
			return 0, nil, cmp.Or(err, errors.New("a fetch has not returned the partition"))
		}
		options := kgo.ProcessFetchPartitionOpts{Topic: topic, Offset: offset, IsolationLevel: kgo.ReadCommitted()}
		got, next := kgo.ProcessFetchPartition(
			options,
			&fetched.Topics[0].Partitions[0],
			kgo.DefaultDecompressor(),
			nil,
		)
		records, offset = append(records, got.Records...), next
		if err := cmp.Or(got.Err, ctx.Err()); err != nil || offset >= got.LastStableOffset {
			return start, records, err
		}
	}
	return 0, nil, err
}

func offsetAt(ctx context.Context, broker *kgo.Broker, topic string, timestamp int64) (int64, error) {
	wanted := kmsg.NewListOffsetsRequestTopicPartition()
	wanted.Timestamp = timestamp
	list := kmsg.NewPtrListOffsetsRequest()
	list.Topics = []kmsg.ListOffsetsRequestTopic{
		{Topic: topic, Partitions: []kmsg.ListOffsetsRequestTopicPartition{wanted}},
	}
	listed, err := list.RequestWith(ctx, broker)
	if err != nil || len(listed.Topics) != 1 || len(listed.Topics[0].Partitions) != 1 {
		return 0, cmp.Or(err, errors.New("ListOffsets has not returned the partition"))
	}
	p := listed.Topics[0].Partitions[0]
	return p.Offset, kerr.ErrorForCode(p.ErrorCode)
}

// describe returns a topic with one partition, as node 1 sees it.
func (c *cluster) describe(ctx context.Context, topic string) (*kmsg.MetadataResponseTopic, error) {
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = []kmsg.MetadataRequestTopic{{Topic: &topic}}
	response, err := request.RequestWith(ctx, c.client.SeedBrokers()[0])
	if err != nil || len(response.Topics) != 1 || len(response.Topics[0].Partitions) != 1 {
		return nil, cmp.Or(err, errors.New("the topic does not exist"))
	}
	return &response.Topics[0], nil
}

// checkTimestamps returns an error if the time index makes a consumer skip a record.
func checkTimestamps(ctx context.Context, leader *kgo.Broker, records []*kgo.Record) error {
	for _, r := range records {
		offset, err := offsetAt(ctx, leader, r.Topic, r.Timestamp.UnixMilli())
		if err != nil {
			return err
		}
		if offset < 0 || offset > r.Offset {
			return fmt.Errorf("the timestamp of the record at offset %d leads to offset %d", r.Offset, offset)
		}
	}
	return nil
}

// checkProducers returns an error if the leader has forgotten the last record, and so would store a retry again.
func checkProducers(ctx context.Context, leader *kgo.Broker, records []*kgo.Record) error {
	if len(records) == 0 || records[len(records)-1].ProducerID < 0 {
		return nil
	}
	last := records[len(records)-1]
	request := kmsg.NewPtrDescribeProducersRequest()
	request.Topics = []kmsg.DescribeProducersRequestTopic{{Topic: last.Topic, Partitions: []int32{0}}}
	response, err := request.RequestWith(ctx, leader)
	if err != nil || len(response.Topics) != 1 || len(response.Topics[0].Partitions) != 1 {
		return cmp.Or(err, errors.New("DescribeProducers has not returned the partition"))
	}
	producers := response.Topics[0].Partitions[0].ActiveProducers
	if !slices.ContainsFunc(producers, func(p kmsg.DescribeProducersResponseTopicPartitionActiveProducer) bool {
		return p.ProducerID == last.ProducerID && p.LastTimestamp >= last.Timestamp.UnixMilli()
	}) {
		return fmt.Errorf("the state of the producers lacks the record at offset %d: %+v", last.Offset, producers)
	}
	return nil
}
