package console

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// PartitionConsumer consumes partitions of one topic, without a consumer group, and prints the
// records.
type PartitionConsumer struct {
	Client  *kgo.Client // created with PartitionConsumerOptions
	Topic   string
	Ranges  map[int32]OffsetRange
	Printer Printer

	MaxRecords  int           // number of records to print; 0 for no limit
	StopAtEnd   bool          // stop at the ends of the ranges
	IdleTimeout time.Duration // longest wait for a record; 0 for no limit

	printed   int
	positions map[int32]int64 // next offset to consume, by partition
}

// CorruptError reports a record that is corrupt on the broker or was damaged on the way.
type CorruptError struct {
	Topic     string
	Partition int32
	Offset    int64 // first offset that was not consumed; the corrupt record may be after it in the same batch
	Err       error
}

func (e *CorruptError) Error() string {
	return fmt.Sprintf("%s-%d: corrupt record at offset %d: %v", e.Topic, e.Partition, e.Offset, e.Err)
}

func (e *CorruptError) Unwrap() error { return e.Err }

// ErrIdleTimeout is returned if no record arrived within IdleTimeout.
var ErrIdleTimeout = errors.New("no records received")

// PartitionConsumerOptions returns the client options that a PartitionConsumer needs. It needs
// control records to advance its position, and an error for an offset outside of the log.
func PartitionConsumerOptions() []kgo.Opt {
	return []kgo.Opt{
		kgo.KeepControlRecords(), kgo.ConsumeResetOffset(kgo.NoResetOffset()), kgo.FetchMaxWait(500 * time.Millisecond),
	}
}

// Run prints records to w until a limit is reached or ctx is done, and returns their number.
// After a *CorruptError, nothing beyond the corrupt record was printed of its partition.
func (t *PartitionConsumer) Run(ctx context.Context, w io.Writer) (int, error) {
	t.positions = map[int32]int64{}
	from := map[int32]kgo.Offset{}
	for p, s := range t.Ranges {
		t.positions[p] = s.Start
		from[p] = kgo.NewOffset().At(s.Start)
	}
	t.Client.AddConsumePartitions(map[string]map[int32]kgo.Offset{t.Topic: from})
	out := bufio.NewWriter(w)
	for !t.done() {
		err := t.poll(ctx, out)
		if err = errors.Join(err, out.Flush()); err != nil {
			return t.printed, err
		}
	}
	return t.printed, nil
}

// done reports whether MaxRecords were printed or, with StopAtEnd, all partitions read to their
// ends.
func (t *PartitionConsumer) done() bool {
	if t.MaxRecords > 0 && t.printed >= t.MaxRecords {
		return true
	}
	for p, s := range t.Ranges {
		if !t.StopAtEnd || t.positions[p] < s.End {
			return false
		}
	}
	return true
}

// poll waits for records and prints them. It returns ErrIdleTimeout if there are none for
// IdleTimeout.
func (t *PartitionConsumer) poll(ctx context.Context, w io.Writer) error {
	waitCtx, cancel := ctx, context.CancelFunc(func() {})
	if t.IdleTimeout > 0 {
		waitCtx, cancel = context.WithTimeout(ctx, t.IdleTimeout)
	}
	defer cancel()
	fetched := t.Client.PollFetches(waitCtx)
	if waitCtx.Err() != nil && fetched.NumRecords() == 0 {
		if err := ctx.Err(); err != nil {
			return err
		}
		return t.idleError()
	}
	var failed error
	fetched.EachPartition(func(p kgo.FetchTopicPartition) {
		if failed == nil && p.Topic == t.Topic { // an error of the poll itself has no topic
			failed = t.printPartition(p, w)
		}
	})
	return failed
}

// idleError returns ErrIdleTimeout with the positions of the partitions that have not reached
// their end.
func (t *PartitionConsumer) idleError() error {
	var positions []string
	for _, p := range slices.Sorted(maps.Keys(t.Ranges)) {
		if t.StopAtEnd && t.positions[p] < t.Ranges[p].End {
			positions = append(positions,
				fmt.Sprintf("%s-%d is at offset %d of %d", t.Topic, p, t.positions[p], t.Ranges[p].End))
		}
	}
	return fmt.Errorf("%w for %v: %s", ErrIdleTimeout, t.IdleTimeout, strings.Join(positions, ", "))
}

// printPartition prints fetched records until a limit is reached. Control records only move the
// position.
func (t *PartitionConsumer) printPartition(p kgo.FetchTopicPartition, w io.Writer) error {
	for _, r := range p.Records {
		if t.done() || (t.StopAtEnd && r.Offset >= t.Ranges[r.Partition].End) {
			return nil
		}
		t.positions[r.Partition] = r.Offset + 1
		if r.Attrs.IsControl() {
			continue
		}
		if err := t.Printer.Print(w, r); err != nil {
			return fmt.Errorf("print: %w", err)
		}
		t.printed++
	}
	if p.Err != nil {
		return t.classifyError(p.Partition, p.Err)
	}
	return nil
}

// classifyError returns a *CorruptError for corrupt data, and other errors with the position.
// Corruption that the client detects has no Kafka error code.
func (t *PartitionConsumer) classifyError(p int32, err error) error {
	var refused *kerr.Error
	if errors.As(err, &refused) && !errors.Is(err, kerr.CorruptMessage) {
		return fmt.Errorf("%s-%d at offset %d: %w", t.Topic, p, t.positions[p], err)
	}
	return &CorruptError{t.Topic, p, t.positions[p], err}
}
