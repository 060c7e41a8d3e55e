package client

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/java"
)

// advance records that the fetched records are handled.
func (r *Consumer) advance(fetched kgo.Fetches) {
	r.mu.Lock()
	defer r.mu.Unlock()
	fetched.EachPartition(func(p kgo.FetchTopicPartition) {
		if n := len(p.Records); n > 0 {
			r.setPosition(admin.PartitionOf(p.Topic, p.Partition),
				kgo.EpochOffset{Epoch: p.Records[n-1].LeaderEpoch, Offset: p.Records[n-1].Offset + 1})
		}
	})
}

// skipMarkers advances the positions over the transaction markers that were fetched with the last records.
func (r *Consumer) skipMarkers() {
	markers := cluster.TakeLeadingMarkers(r.kafka)
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, m := range markers {
		r.setPosition(admin.PartitionOf(m.Topic, m.Partition),
			kgo.EpochOffset{Epoch: m.LeaderEpoch, Offset: m.Offset + 1})
	}
}

func (r *Consumer) setPosition(p admin.Partition, at kgo.EpochOffset) {
	r.positions[p], r.uncommitted[p] = at, at
}

// startOffsets are the offsets at which newly assigned partitions are read, by topic and index.
type startOffsets = map[string]map[int32]kgo.Offset

// resolveStarts continues at the own position if that is after the committed offset. Unlike Java, franz-go
// forgets its positions when it loses the coordinator, and would repeat or skip records.
func (r *Consumer) resolveStarts(ctx context.Context, starts startOffsets) (startOffsets, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.findFirstPositions(ctx, starts)
	for p, at := range r.positions {
		if start, ok := starts[p.Topic][p.Index]; ok && start.EpochOffset().Offset < at.Offset {
			starts[p.Topic][p.Index] = kgo.NewOffset().At(at.Offset).WithEpoch(at.Epoch)
			if r.autoCommits {
				r.uncommitted[p] = at
			}
		}
	}
	return starts, nil
}

// findFirstPositions looks up "earliest" and "latest", so that they are committed even if no record arrives.
// Otherwise the group would skip what is produced until its next start. franz-go looks up those that fail here.
func (r *Consumer) findFirstPositions(ctx context.Context, starts startOffsets) {
	timestamps := map[string]int64{"earliest": admin.LogStart, "latest": admin.LogEnd}
	timestamp, ok := timestamps[r.config.text("auto.offset.reset", "latest")]
	if !ok || len(starts) == 0 {
		return
	}
	query := admin.OffsetQuery{
		Timestamp: timestamp, ReadCommitted: strings.EqualFold(r.config.text("isolation.level", ""), "read_committed"),
	}
	var partitions []admin.Partition
	for topic, offsets := range starts {
		partitions = append(partitions, admin.PartitionsOf(topic, slices.Collect(maps.Keys(offsets)))...)
	}
	found, _ := query.List(ctx, r.kafka, partitions)
	found.Each(func(o kadm.ListedOffset) {
		p := admin.PartitionOf(o.Topic, o.Partition)
		if _, isKnown := r.positions[p]; !isKnown && o.Err == nil && starts[p.Topic][p.Index].EpochOffset().Offset < 0 {
			r.positions[p] = kgo.EpochOffset{Epoch: -1, Offset: o.Offset}
		}
	})
}

// Commit commits the positions that have changed, and returns them.
func (r *Consumer) Commit() (map[admin.Partition]kgo.EpochOffset, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	positions := maps.Clone(r.uncommitted)
	err := r.commit(positions)
	if err == nil {
		clear(r.uncommitted)
	}
	return positions, err
}

func (r *Consumer) commit(positions map[admin.Partition]kgo.EpochOffset) (result error) {
	byTopic := map[string]map[int32]kgo.EpochOffset{}
	for p, at := range positions {
		if byTopic[p.Topic] == nil {
			byTopic[p.Topic] = map[int32]kgo.EpochOffset{}
		}
		byTopic[p.Topic][p.Index] = at
	}
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	r.kafka.CommitOffsetsSync(ctx, byTopic,
		func(_ *kgo.Client, _ *kmsg.OffsetCommitRequest, resp *kmsg.OffsetCommitResponse, err error) {
			result = err
			if err == nil {
				result = java.Convert(admin.FirstError(resp))
			}
		})
	return result
}

func (r *Consumer) autoCommit() {
	if !r.autoCommits {
		return
	}
	if _, err := r.Commit(); err != nil {
		r.config.Warn(fmt.Sprint("Offsets are not committed, so records may be consumed again: ", err))
	}
}

func (r *Consumer) onAssigned(_ context.Context, _ *kgo.Client, topics map[string][]int32) {
	if r.subscription.OnAssigned != nil {
		r.subscription.OnAssigned(flatten(topics))
	}
}

func (r *Consumer) onRevoked(ctx context.Context, cl *kgo.Client, topics map[string][]int32) {
	r.autoCommit()
	r.onLost(ctx, cl, topics)
}

func (r *Consumer) onLost(_ context.Context, _ *kgo.Client, topics map[string][]int32) {
	r.mu.Lock()
	maps.DeleteFunc(r.uncommitted, func(p admin.Partition, _ kgo.EpochOffset) bool {
		return slices.Contains(topics[p.Topic], p.Index)
	})
	r.mu.Unlock()
	if len(topics) > 0 && r.subscription.OnRevoked != nil {
		r.subscription.OnRevoked(flatten(topics))
	}
}

// flatten returns partitions sorted, and never nil.
func flatten(topics map[string][]int32) []admin.Partition {
	all := []admin.Partition{}
	for _, topic := range slices.Sorted(maps.Keys(topics)) {
		for _, index := range slices.Sorted(slices.Values(topics[topic])) {
			all = append(all, admin.PartitionOf(topic, index))
		}
	}
	return all
}
