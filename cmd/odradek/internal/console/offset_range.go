package console

import (
	"context"
	"fmt"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/admin"
)

// OffsetRange is the range of offsets to consume from a partition.
type OffsetRange struct {
	Start int64 // first offset
	End   int64 // log end when the range was determined; not included
}

// StartPosition selects the first offset to consume: "earliest", "latest", an offset, a number of
// records before the end ("-10"), or a timestamp in ms since 1970 ("@...").
type StartPosition string

// ResolveRanges returns the offsets to consume of each partition, from the start position to the
// current end. With committed, the end is the last stable offset.
func ResolveRanges(
	ctx context.Context, cl *kgo.Client, topic string, partitions []int32, from StartPosition, committed bool,
) (map[int32]OffsetRange, error) {
	list := func(timestamp int64) (map[int32]int64, error) {
		return listOffsets(
			ctx,
			cl,
			admin.OffsetQuery{Timestamp: timestamp, ReadCommitted: committed},
			topic,
			partitions,
		)
	}
	starts, err := list(admin.LogStart)
	if err != nil {
		return nil, err
	}
	ends, err := list(admin.LogEnd)
	if err != nil {
		return nil, err
	}
	at, err := from.resolve(list)
	if err != nil {
		return nil, err
	}
	ranges := map[int32]OffsetRange{}
	for _, p := range partitions {
		ranges[p] = OffsetRange{at(p, starts[p], ends[p]), ends[p]}
	}
	return ranges, nil
}

// offsetLister returns the offset for a timestamp of ListOffsets, by partition.
type offsetLister func(timestamp int64) (map[int32]int64, error)

// listOffsets returns the offsets of some partitions of a topic. It is an error if one is not known.
func listOffsets(
	ctx context.Context, cl *kgo.Client, q admin.OffsetQuery, topic string, partitions []int32,
) (map[int32]int64, error) {
	found, err := q.List(ctx, cl, admin.PartitionsOf(topic, partitions))
	if err != nil {
		return nil, fmt.Errorf("offsets of %s: %w", topic, err)
	}
	offsets := map[int32]int64{}
	for _, p := range partitions {
		o, exists := found.Lookup(topic, p)
		if !exists {
			o.Err = kerr.UnknownTopicOrPartition
		}
		if o.Err != nil {
			return nil, fmt.Errorf("offsets of %s-%d: %w", topic, p, o.Err)
		}
		offsets[p] = o.Offset
	}
	return offsets, nil
}

// resolve returns a function that determines the first offset from a partition's start and end.
func (w StartPosition) resolve(list offsetLister) (func(p int32, start, end int64) int64, error) {
	switch {
	case w == "earliest" || w == "beginning":
		return func(_ int32, start, _ int64) int64 { return start }, nil
	case w == "latest" || w == "end" || w == "":
		return func(_ int32, _, end int64) int64 { return end }, nil
	case w[0] == '@':
		return w.resolveTime(list)
	}
	n, err := strconv.ParseInt(string(w), 10, 64)
	if err != nil {
		return nil, fmt.Errorf("invalid offset %q: must be earliest, latest, a number or @milliseconds", w)
	}
	if n < 0 {
		return func(_ int32, start, end int64) int64 { return max(start, end+n) }, nil
	}
	return func(int32, int64, int64) int64 { return n }, nil
}

// resolveTime is resolve for "@milliseconds". Its function returns the end of a partition without a
// record at or after that time.
func (w StartPosition) resolveTime(list offsetLister) (func(int32, int64, int64) int64, error) {
	ms, err := strconv.ParseInt(string(w[1:]), 10, 64)
	if err != nil {
		return nil, fmt.Errorf("invalid time %q: must be @milliseconds", w)
	}
	found, err := list(ms)
	if err != nil {
		return nil, err
	}
	return func(p int32, _, end int64) int64 {
		if found[p] >= 0 {
			return found[p]
		}
		return end
	}, nil
}
