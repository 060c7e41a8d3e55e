package console

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/admin"
	"odradek/cmd/odradek/internal/cluster"
)

// GroupConsumer consumes as a member of a consumer group and prints the records. Offsets of
// printed records are committed periodically and at the end.
type GroupConsumer struct {
	Client      *kgo.Client // created with GroupConsumerOptions
	Printer     Printer
	MaxRecords  int           // number of records to print; 0 for no limit
	IdleTimeout time.Duration // longest wait for a record; 0 for no limit
}

// GroupConsumerOptions returns the client options that a GroupConsumer needs. earliest selects
// the start if the group has no committed offset.
func GroupConsumerOptions(group, topic string, earliest bool) []kgo.Opt {
	reset := kgo.NewOffset().AtEnd()
	if earliest {
		reset = kgo.NewOffset().AtStart()
	}
	return []kgo.Opt{
		kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic), kgo.ConsumeResetOffset(reset), kgo.AutoCommitMarks(),
		kgo.BlockRebalanceOnPoll(), kgo.KeepControlRecords(), kgo.FetchMaxWait(500 * time.Millisecond),
	}
}

// Run prints records to w until a limit is reached or ctx is done, and returns their number.
func (m *GroupConsumer) Run(ctx context.Context, w io.Writer) (n int, err error) {
	out := bufio.NewWriter(w)
	for m.MaxRecords == 0 || n < m.MaxRecords {
		taken, err := m.poll(ctx, out, n)
		n += taken
		if err = errors.Join(err, out.Flush()); err != nil {
			return n, errors.Join(err, m.commitAndLeave())
		}
	}
	m.Client.MarkCommitRecords(cluster.TakeLeadingMarkers(m.Client)...)
	m.Client.AllowRebalance()
	return n, m.commitAndLeave()
}

func (m *GroupConsumer) poll(ctx context.Context, w io.Writer, before int) (n int, err error) {
	waitCtx, cancel := ctx, context.CancelFunc(func() {})
	if m.IdleTimeout > 0 {
		waitCtx, cancel = context.WithTimeout(ctx, m.IdleTimeout)
	}
	defer cancel()
	maximum := 0
	if m.MaxRecords > 0 {
		maximum = m.MaxRecords - before
	}
	fetched := m.Client.PollRecords(waitCtx, maximum)
	defer m.Client.AllowRebalance()
	if waitCtx.Err() != nil && fetched.NumRecords() == 0 {
		if err := ctx.Err(); err != nil {
			return 0, err
		}
		return 0, fmt.Errorf("%w for %v", ErrIdleTimeout, m.IdleTimeout)
	}
	for _, r := range fetched.Records() {
		if r.Attrs.IsControl() {
			m.Client.MarkCommitRecords(r)
			continue
		}
		if err := m.Printer.Print(w, r); err != nil {
			return n, fmt.Errorf("print: %w", err)
		}
		m.Client.MarkCommitRecords(r)
		n++
	}
	for _, e := range fetched.Errors() {
		if !admin.IsUnreachable(e.Err) { // the client tries again, and other brokers take over
			err = errors.Join(err, fmt.Errorf("%s-%d: %w", e.Topic, e.Partition, e.Err))
		}
	}
	return n, err
}

// leaveTimeout bounds the final commit and leaving the group.
const leaveTimeout = 5 * time.Second

// commitAndLeave commits the offsets of the printed records and leaves the group.
func (m *GroupConsumer) commitAndLeave() error {
	ctx, cancel := context.WithTimeout(context.Background(), leaveTimeout)
	defer cancel()
	err := m.Client.CommitMarkedOffsets(ctx)
	if left := m.Client.LeaveGroupContext(ctx); err == nil {
		err = left
	}
	return err
}
