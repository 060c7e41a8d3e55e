package kafka

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/streams/internal/core"
)

// Requests sends requests about offsets, without retries. The simulation uses it, too.
type Requests struct {
	Context context.Context
	To      kmsg.Requestor
	Plan    *core.Plan
}

// ByTopic groups partitions by their topic, in order.
func ByTopic(partitions iter.Seq[core.Partition]) iter.Seq2[string, []core.Partition] {
	groups := map[string][]core.Partition{}
	byIndex := func(a, b core.Partition) int { return cmp.Compare(a.Index, b.Index) }
	for _, p := range slices.SortedFunc(partitions, byIndex) {
		groups[p.Topic] = append(groups[p.Topic], p)
	}
	return func(yield func(string, []core.Partition) bool) {
		for _, topic := range slices.Sorted(maps.Keys(groups)) {
			if !yield(topic, groups[topic]) {
				return
			}
		}
	}
}

// Committed returns the stable offsets of the group, or core.ErrUnstable.
func (r Requests) Committed(partitions []core.Partition) (core.Commits, error) {
	commits := core.Commits{}
	for _, p := range partitions {
		c, err := r.committed(p)
		if errors.Is(err, kerr.UnstableOffsetCommit) {
			return nil, core.ErrUnstable
		} else if err != nil {
			return nil, err
		}
		if c.Offset >= 0 {
			commits[p] = c
		}
	}
	return commits, nil
}

var errIncomplete = errors.New("the response lacks a partition")

func (r Requests) committed(p core.Partition) (c core.Commit, err error) {
	req := kmsg.OffsetFetchRequest{RequireStable: true, Groups: []kmsg.OffsetFetchRequestGroup{{
		Group: r.Plan.Name, MemberEpoch: -1,
		Topics: []kmsg.OffsetFetchRequestGroupTopic{
			{Topic: p.Topic, TopicID: r.Plan.TopicIDs[p.Topic], Partitions: []int32{p.Index}},
		},
	}}}
	resp, err := req.RequestWith(r.Context, r.To)
	if err != nil || len(resp.Groups) != 1 {
		return c, cmp.Or(err, errIncomplete)
	}
	g := resp.Groups[0]
	if g.ErrorCode != 0 || len(g.Topics) != 1 || len(g.Topics[0].Partitions) != 1 {
		return c, cmp.Or(kerr.ErrorForCode(g.ErrorCode), errIncomplete)
	}
	found := g.Topics[0].Partitions[0]
	c.Offset = found.Offset
	if found.Metadata != nil {
		c.Metadata = *found.Metadata
	}
	return c, kerr.ErrorForCode(found.ErrorCode)
}

// Timestamps of ListOffsets.
const earliest, latest = -2, -1

// Ends returns high watermarks.
func (r Requests) Ends(partitions []core.Partition) (core.Offsets, error) {
	return r.listOffsets(partitions, latest)
}

// Bounds returns log start offsets and high watermarks.
func (r Requests) Bounds(partitions []core.Partition) (starts, ends core.Offsets, err error) {
	starts, err = r.listOffsets(partitions, earliest)
	if err == nil {
		ends, err = r.listOffsets(partitions, latest)
	}
	return starts, ends, err
}

func (r Requests) listOffsets(partitions []core.Partition, timestamp int64) (core.Offsets, error) {
	req := kmsg.NewPtrListOffsetsRequest()
	for topic, group := range ByTopic(slices.Values(partitions)) {
		t := kmsg.ListOffsetsRequestTopic{Topic: topic}
		for _, p := range group {
			t.Partitions = append(t.Partitions,
				kmsg.ListOffsetsRequestTopicPartition{Partition: p.Index, CurrentLeaderEpoch: -1, Timestamp: timestamp})
		}
		req.Topics = append(req.Topics, t)
	}
	resp, err := req.RequestWith(r.Context, r.To)
	if err != nil {
		return nil, err
	}
	offsets := core.Offsets{}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			offsets[core.Partition{Topic: t.Topic, Index: p.Partition}] = p.Offset
			err = cmp.Or(err, kerr.ErrorForCode(p.ErrorCode))
		}
	}
	if len(offsets) < len(partitions) {
		err = cmp.Or(err, errIncomplete)
	}
	return offsets, err
}

// DeleteRecords deletes the records before the offsets.
func (r Requests) DeleteRecords(offsets core.Offsets) error {
	req := kmsg.NewPtrDeleteRecordsRequest()
	for topic, group := range ByTopic(maps.Keys(offsets)) {
		t := kmsg.DeleteRecordsRequestTopic{Topic: topic}
		for _, p := range group {
			t.Partitions = append(t.Partitions,
				kmsg.DeleteRecordsRequestTopicPartition{Partition: p.Index, Offset: offsets[p]})
		}
		req.Topics = append(req.Topics, t)
	}
	resp, err := req.RequestWith(r.Context, r.To)
	for i := 0; err == nil && i < len(resp.Topics); i++ {
		for _, p := range resp.Topics[i].Partitions {
			err = cmp.Or(err, kerr.ErrorForCode(p.ErrorCode))
		}
	}
	return err
}

// NextOffset returns the end of the batches at an offset if they have no records or markers, and
// otherwise that offset. r.To must lead the partition.
func (r Requests) NextOffset(p core.Partition, offset int64) (int64, error) {
	wanted := kmsg.NewFetchRequestTopicPartition()
	wanted.Partition, wanted.FetchOffset, wanted.PartitionMaxBytes = p.Index, offset, 16<<10
	req := kmsg.NewPtrFetchRequest()
	req.IsolationLevel = 1
	req.Topics = []kmsg.FetchRequestTopic{{
		Topic: p.Topic, TopicID: r.Plan.TopicIDs[p.Topic], Partitions: []kmsg.FetchRequestTopicPartition{wanted},
	}}
	resp, err := req.RequestWith(r.Context, r.To)
	if err != nil || len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1 {
		return offset, err
	}
	fetched, next := kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{
		KeepControlRecords: true, Offset: offset, IsolationLevel: kgo.ReadCommitted(), Topic: p.Topic,
		Partition: p.Index,
	}, &resp.Topics[0].Partitions[0], kgo.DefaultDecompressor(), nil)
	if fetched.Err != nil || len(fetched.Records) > 0 {
		return offset, fetched.Err
	}
	return next, nil
}
