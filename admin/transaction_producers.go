package admin

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Producer is the state of a producer on one partition.
type Producer struct {
	Partition
	kmsg.DescribeProducersResponseTopicPartitionActiveProducer
}

// DescribeProducers returns the producers of partitions, sorted by partition and producer id.
func DescribeProducers(ctx context.Context, from kmsg.Requestor, partitions ...Partition) (all []Producer, _ error) {
	if len(partitions) == 0 {
		return nil, nil
	}
	req := kmsg.NewPtrDescribeProducersRequest()
	for topic, indexes := range ByTopic(partitions) {
		req.Topics = append(req.Topics, kmsg.DescribeProducersRequestTopic{Topic: topic, Partitions: indexes})
	}
	var resp *kmsg.DescribeProducersResponse
	err := whileUnreachable(ctx, func() (err error) {
		resp, err = req.RequestWith(ctx, from)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("describe producers: %w", err)
	}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
				return nil, fmt.Errorf("producers of %s-%d: %w", t.Topic, p.Partition, err)
			}
			for _, state := range p.ActiveProducers {
				all = append(all, Producer{PartitionOf(t.Topic, p.Partition), state})
			}
		}
	}
	slices.SortFunc(all, func(a, b Producer) int {
		return cmp.Or(a.Compare(b.Partition), cmp.Compare(a.ProducerID, b.ProducerID))
	})
	return all, nil
}

// StartedAt returns the producer whose open transaction begins at an offset, or nil.
func StartedAt(all []Producer, offset int64) *Producer {
	i := slices.IndexFunc(all, func(p Producer) bool { return p.CurrentTxnStartOffset == offset })
	if i >= 0 && offset >= 0 {
		return &all[i]
	}
	return nil
}

// AbortTransaction writes the marker that aborts a producer's transaction on its partition.
func AbortTransaction(ctx context.Context, adm *kadm.Client, p *Producer) error {
	resp, err := adm.WriteTxnMarkers(ctx, kadm.TxnMarkers{
		ProducerID: p.ProducerID, ProducerEpoch: int16(p.ProducerEpoch), Topics: kadm.TopicsSet{p.Topic: {p.Index: {}}},
		CoordinatorEpoch: max(p.CoordinatorEpoch, 0), // -1: no transaction of the producer has ended before
	})
	return cmp.Or(err, resp[p.ProducerID].Topics[p.Topic].Partitions[p.Index].Err)
}
