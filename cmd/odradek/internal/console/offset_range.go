package console

import (
	"context"
	"fmt"
	"strconv"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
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
	adm := kadm.NewClient(cl)
	starts, err := adm.ListStartOffsets(ctx, topic)
	if err != nil {
		return nil, fmt.Errorf("offsets of %s: %w", topic, err)
	}
	list := adm.ListEndOffsets
	if committed {
		list = adm.ListCommittedOffsets
	}
	ends, err := list(ctx, topic)
	if err != nil {
		return nil, fmt.Errorf("offsets of %s: %w", topic, err)
	}
	at, err := from.resolve(ctx, adm, topic)
	if err != nil {
		return nil, err
	}
	ranges := map[int32]OffsetRange{}
	for _, p := range partitions {
		start, end := starts[topic][p], ends[topic][p]
		if err := firstError(start.Err, end.Err); err != nil {
			return nil, fmt.Errorf("offsets of %s-%d: %w", topic, p, err)
		}
		ranges[p] = OffsetRange{at(p, start.Offset, end.Offset), end.Offset}
	}
	return ranges, nil
}

func firstError(errs ...error) error {
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}

// resolve returns a function that determines the first offset from a partition's start and end.
func (w StartPosition) resolve(
	ctx context.Context, adm *kadm.Client, topic string,
) (func(p int32, start, end int64) int64, error) {
	switch {
	case w == "earliest" || w == "beginning":
		return func(_ int32, start, _ int64) int64 { return start }, nil
	case w == "latest" || w == "end" || w == "":
		return func(_ int32, _, end int64) int64 { return end }, nil
	case w[0] == '@':
		return w.resolveTime(ctx, adm, topic)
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
func (w StartPosition) resolveTime(
	ctx context.Context, adm *kadm.Client, topic string,
) (func(int32, int64, int64) int64, error) {
	ms, err := strconv.ParseInt(string(w[1:]), 10, 64)
	if err != nil {
		return nil, fmt.Errorf("invalid time %q: must be @milliseconds", w)
	}
	found, err := adm.ListOffsetsAfterMilli(ctx, ms, topic)
	if err != nil {
		return nil, fmt.Errorf("offsets of %s at %d: %w", topic, ms, err)
	}
	return func(p int32, _, end int64) int64 {
		if o, ok := found[topic][p]; ok && o.Err == nil && o.Offset >= 0 {
			return o.Offset
		}
		return end
	}, nil
}
