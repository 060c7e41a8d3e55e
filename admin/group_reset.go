package admin

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// ResetSpec selects the new offset; exactly one field is set.
type ResetSpec struct {
	Earliest, Latest, Current bool
	Offset                    *int64
	Shift                     *int64
	Since                     *time.Time // the first record that is not older
}

// PartitionReset is the new offset of one partition.
type PartitionReset struct {
	Topic     string
	Partition int32
	Offset    int64
	IsPastEnd bool // no record is as new as ResetSpec.Since
}

// PlanReset returns the new offsets, sorted by partition. Offsets outside of a log are moved to
// its start or end, as in Kafka's tool.
func PlanReset(
	ctx context.Context, cl *kgo.Client, s ResetSpec, set kadm.TopicsSet, committed kadm.OffsetResponses,
) ([]PartitionReset, error) {
	var partitions []Partition
	set.Each(func(topic string, index int32) { partitions = append(partitions, Partition{topic, index}) })
	starts, ends, err := logBounds(ctx, cl, partitions)
	if err != nil {
		return nil, err
	}
	var since kadm.ListedOffsets
	if s.Since != nil {
		since, err = ListOffsets(ctx, cl, s.Since.UnixMilli(), partitions)
		if err != nil {
			return nil, fmt.Errorf("offsets by time: %w", err)
		}
	}
	var all []PartitionReset
	var failed error
	set.Each(func(topic string, index int32) {
		low, okLow := starts.Lookup(topic, index)
		high, okHigh := ends.Lookup(topic, index)
		if !okLow || !okHigh || low.Err != nil || high.Err != nil {
			failed = fmt.Errorf("%s-%d: the partition does not exist or has no leader", topic, index)
			return
		}
		previous, _ := committed.Lookup(topic, index)
		at, _ := since.Lookup(topic, index)
		if at.Err != nil { // the end of the log would skip records
			failed = fmt.Errorf("%s-%d: offset by time: %w", topic, index, at.Err)
		}
		isPastEnd := at.Offset < 0
		if isPastEnd {
			at.Offset = high.Offset
		}
		next, err := s.newOffset(low.Offset, high.Offset, previous, at.Offset)
		if err != nil {
			failed = fmt.Errorf("%s-%d: %w", topic, index, err)
		}
		all = append(all, PartitionReset{topic, index, next, isPastEnd})
	})
	slices.SortFunc(all, func(a, b PartitionReset) int {
		return Partition{a.Topic, a.Partition}.Compare(Partition{b.Topic, b.Partition})
	})
	return all, failed
}

// logBounds returns the start and the end of the log of each partition.
func logBounds(ctx context.Context, cl *kgo.Client, of []Partition) (starts, ends kadm.ListedOffsets, err error) {
	starts, err = ListOffsets(ctx, cl, LogStart, of)
	if err == nil {
		ends, err = ListOffsets(ctx, cl, LogEnd, of)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("log ends: %w", err)
	}
	return starts, ends, nil
}

// newOffset returns the new offset for a log from low to high. since is the offset that belongs
// to the time Since.
func (s ResetSpec) newOffset(low, high int64, previous kadm.OffsetResponse, since int64) (int64, error) {
	committed := previous.Topic != "" && previous.At >= 0
	switch {
	case s.Earliest:
		return low, nil
	case s.Latest:
		return high, nil
	case s.Offset != nil:
		return min(max(*s.Offset, low), high), nil
	case s.Since != nil:
		return since, nil
	case s.Shift != nil && !committed:
		return 0, fmt.Errorf("the group has no committed offset to shift")
	case s.Shift != nil:
		return min(max(previous.At+*s.Shift, low), high), nil
	case committed:
		return previous.At, nil
	}
	return high, nil // like Kafka's --to-current without a committed offset
}

// OffsetsToCommit converts a plan to the offsets to commit.
func OffsetsToCommit(plan []PartitionReset) kadm.Offsets {
	all := kadm.Offsets{}
	for _, r := range plan {
		all.AddOffset(r.Topic, r.Partition, r.Offset, -1)
	}
	return all
}
