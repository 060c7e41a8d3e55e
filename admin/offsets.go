package admin

import (
	"cmp"
	"context"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Timestamps of ListOffsets that stand for the ends of a log.
const (
	LogEnd   = -1
	LogStart = -2
)

// ListOffsets returns the offset for a timestamp in each of the partitions; -1 if no record is that new. Unlike kadm it
// needs no other partitions, and does not wait for those without a leader. They get an error, and the others their
// offset. Partitions that do not exist are left out.
func ListOffsets(ctx context.Context, cl *kgo.Client, timestamp int64, of []Partition) (kadm.ListedOffsets, error) {
	return OffsetQuery{Timestamp: timestamp}.List(ctx, cl, of)
}

// OffsetQuery selects an offset in a log.
type OffsetQuery struct {
	Timestamp     int64
	ReadCommitted bool // the log ends at its last stable offset
}

// List is ListOffsets for a query. It waits for the successor of a leader that has just stopped.
func (q OffsetQuery) List(ctx context.Context, cl *kgo.Client, of []Partition) (all kadm.ListedOffsets, _ error) {
	err := whileUnreachable(ctx, func() (err error) {
		all, err = q.listOnce(ctx, cl, of)
		return err
	})
	return all, err
}

func (q OffsetQuery) listOnce(ctx context.Context, cl *kgo.Client, of []Partition) (kadm.ListedOffsets, error) {
	found, err := kadm.NewClient(cl).ListTopicsWithInternal(ctx, TopicsOf(of)...)
	if err != nil {
		return nil, err
	}
	all, req := kadm.ListedOffsets{}, kmsg.NewPtrListOffsetsRequest()
	if q.ReadCommitted {
		req.IsolationLevel = 1
	}
	for name, indexes := range ByTopic(of) {
		all[name] = map[int32]kadm.ListedOffset{}
		requested := kmsg.ListOffsetsRequestTopic{Topic: name}
		for _, index := range indexes {
			p, exists := found[name].Partitions[index]
			if !exists {
				continue
			}
			all[name][index] = kadm.ListedOffset{
				Topic: name, Partition: index, Offset: -1, Err: kerr.LeaderNotAvailable,
			}
			if p.Leader >= 0 {
				requested.Partitions = append(requested.Partitions, kmsg.ListOffsetsRequestTopicPartition{
					Partition: index, CurrentLeaderEpoch: -1, Timestamp: q.Timestamp,
				})
			}
		}
		req.Topics = append(req.Topics, requested)
	}
	for _, shard := range cl.RequestSharded(ctx, req) {
		if err = cmp.Or(err, shard.Err); shard.Err == nil {
			addOffsets(all, shard.Resp.(*kmsg.ListOffsetsResponse))
		}
	}
	return all, err
}

func addOffsets(all kadm.ListedOffsets, resp *kmsg.ListOffsetsResponse) {
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			if o, ok := all.Lookup(t.Topic, p.Partition); ok {
				o.Offset, o.Err = p.Offset, kerr.ErrorForCode(p.ErrorCode)
				all[t.Topic][p.Partition] = o
			}
		}
	}
}
