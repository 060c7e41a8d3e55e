package maelstrom

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
)

// fetchMaxBytes is the approximate maximum size of one fetch response.
const fetchMaxBytes = 1 << 20

// fetch returns committed records of a topic from an offset on, as many as fit into one response.
// It returns none if the topic does not exist.
func (t *topicClient) fetch(ctx context.Context, topic string, from int64) (records []record.Record, err error) {
	err = retry(ctx, func(ctx context.Context) (bool, error) {
		addr, err := t.leader(ctx, topic)
		if errors.Is(err, errNoTopic) {
			return true, nil
		}
		if err == nil {
			records, err = t.fetchFrom(ctx, addr, topic, from)
		}
		if err != nil {
			t.forgetLeader(topic)
		}
		return err == nil, err
	})
	return records, err
}

// fetchFrom returns records of a topic from an offset on, from the broker at addr.
// An offset outside the log has no records.
func (t *topicClient) fetchFrom(ctx context.Context, addr, topic string, from int64) ([]record.Record, error) {
	req := kmsg.NewPtrFetchRequest()
	req.Version, req.ReplicaID, req.MaxBytes, req.SessionEpoch = 12, -1, fetchMaxBytes, -1
	req.IsolationLevel = 1 // read_committed
	part := kmsg.NewFetchRequestTopicPartition()
	part.FetchOffset, part.PartitionMaxBytes, part.CurrentLeaderEpoch = from, fetchMaxBytes, -1
	one := kmsg.NewFetchRequestTopic()
	one.Topic, one.Partitions = topic, append(one.Partitions, part)
	req.Topics = append(req.Topics, one)
	got, err := t.call(ctx, addr, req)
	if err != nil {
		return nil, err
	}
	resp := got.(*kmsg.FetchResponse)
	if resp.ErrorCode != 0 {
		return nil, kerr.ErrorForCode(resp.ErrorCode)
	}
	if len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1 {
		return nil, fmt.Errorf("the response does not match the request")
	}
	x := resp.Topics[0].Partitions[0]
	switch x.ErrorCode {
	case 0:
		records, next, err := decodeRecords(&x, from)
		if err != nil || next <= from || next >= x.LastStableOffset || len(x.RecordBatches) >= fetchMaxBytes/2 {
			return records, err
		}
		more, err := t.fetchFrom(ctx, addr, topic, next) // a response ends with its segment
		return append(records, more...), err
	case kerr.OffsetOutOfRange.Code:
		return nil, nil
	}
	return nil, kerr.ErrorForCode(x.ErrorCode)
}

// decodeRecords returns the records at or above an offset, without markers and aborted transactions. An
// incomplete last batch is ignored. next is the offset after the batches.
func decodeRecords(x *kmsg.FetchResponseTopicPartition, from int64) (records []record.Record, next int64, err error) {
	opts := kgo.ProcessFetchPartitionOpts{Offset: from, IsolationLevel: kgo.ReadCommitted()}
	p, next := kgo.ProcessFetchPartition(opts, x, kgo.DefaultDecompressor(), nil)
	for _, r := range p.Records {
		records = append(records, record.Record{Offset: r.Offset, Key: r.Key, Value: r.Value})
	}
	return records, next, p.Err
}
