package transactions

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/console"
)

// Producer is the state of a producer on one partition.
type Producer struct {
	client.Partition
	kmsg.DescribeProducersResponseTopicPartitionActiveProducer
}

// Producers returns the producers of partitions, sorted by partition and producer id.
func Producers(ctx context.Context, from kmsg.Requestor, partitions ...client.Partition) (all []Producer, _ error) {
	if len(partitions) == 0 {
		return nil, nil
	}
	req := kmsg.NewPtrDescribeProducersRequest()
	for topic, indexes := range client.ByTopic(partitions) {
		req.Topics = append(req.Topics, kmsg.DescribeProducersRequestTopic{Topic: topic, Partitions: indexes})
	}
	resp, err := req.RequestWith(ctx, from)
	if err != nil {
		return nil, fmt.Errorf("describe producers: %w", err)
	}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
				return nil, fmt.Errorf("producers of %s-%d: %w", t.Topic, p.Partition, err)
			}
			for _, state := range p.ActiveProducers {
				all = append(all, Producer{client.PartitionOf(t.Topic, p.Partition), state})
			}
		}
	}
	slices.SortFunc(all, func(a, b Producer) int {
		return cmp.Or(a.Compare(b.Partition), cmp.Compare(a.ProducerID, b.ProducerID))
	})
	return all, nil
}

// ProducerTable returns a row for each producer.
func ProducerTable(all []Producer) [][]string {
	table := [][]string{{"ProducerId", "ProducerEpoch", "LatestCoordinatorEpoch", "LastSequence", "LastTimestamp", "CurrentTransactionStartOffset"}}
	for _, p := range all {
		var start any = "None"
		if p.CurrentTxnStartOffset >= 0 {
			start = p.CurrentTxnStartOffset
		}
		table = append(table, console.Row(p.ProducerID, p.ProducerEpoch, p.CoordinatorEpoch, p.LastSequence, p.LastTimestamp, start))
	}
	return table
}

// StartedAt returns the producer whose open transaction begins at an offset, or nil.
func StartedAt(all []Producer, offset int64) *Producer {
	if i := slices.IndexFunc(all, func(p Producer) bool { return p.CurrentTxnStartOffset == offset }); i >= 0 && offset >= 0 {
		return &all[i]
	}
	return nil
}

// Abort writes the marker that aborts a producer's transaction on its partition.
func Abort(ctx context.Context, adm *kadm.Client, p *Producer) error {
	resp, err := adm.WriteTxnMarkers(ctx, kadm.TxnMarkers{
		ProducerID: p.ProducerID, ProducerEpoch: int16(p.ProducerEpoch), Topics: kadm.TopicsSet{p.Topic: {p.Index: {}}},
		CoordinatorEpoch: max(p.CoordinatorEpoch, 0), // -1: no transaction of the producer has ended before
	})
	return cmp.Or(err, resp[p.ProducerID].Topics[p.Topic].Partitions[p.Index].Err)
}
