package console

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/admin"
	"odradek/cmd/odradek/internal/cluster"
)

// ShareConsumer consumes as a member of a share group. It accepts a record after it has written it.
type ShareConsumer struct {
	Printer     Printer
	MaxRecords  int           // number of records to print; 0 for no limit
	IdleTimeout time.Duration // longest wait for a record; 0 for no limit
	Warnings    io.Writer

	acknowledgements cluster.Acknowledgements
}

// Options returns the options for the client of Run. It avoids fetching ahead, because each delivery
// counts towards the limit of a record, even if that is not printed.
func (m *ShareConsumer) Options(group, topic string) []kgo.Opt {
	perFetch := 500
	if m.MaxRecords > 0 {
		perFetch = min(perFetch, m.MaxRecords)
	}
	return []kgo.Opt{
		kgo.ShareGroup(group), kgo.ConsumeTopics(topic), kgo.FetchMaxWait(100 * time.Millisecond),
		kgo.ShareMaxRecords(int32(perFetch)), kgo.ShareMaxRecordsStrict(), m.acknowledgements.Option(),
	}
}

// Run prints records to w until a limit is reached or ctx is done, and returns their number.
func (m *ShareConsumer) Run(ctx context.Context, cl *kgo.Client, w io.Writer) (n int, err error) {
	out := bufio.NewWriter(w)
	for err == nil && (m.MaxRecords == 0 || n < m.MaxRecords) {
		var records []*kgo.Record
		records, err = m.poll(ctx, cl, m.MaxRecords-n)
		if err := m.print(out, records); err != nil {
			return n, fmt.Errorf("print: %w", err)
		}
		n += len(records)
		cl.MarkAcks(kgo.AckAccept)
		if err := m.acknowledgements.Flush(cl); err != nil {
			_, _ = fmt.Fprintln(m.Warnings, "an acknowledgement failed, so records may be delivered again:", err)
		}
	}
	return n, err
}

func (m *ShareConsumer) poll(ctx context.Context, cl *kgo.Client, limit int) ([]*kgo.Record, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, cmp.Or(m.IdleTimeout, math.MaxInt64),
		fmt.Errorf("%w for %v", ErrIdleTimeout, m.IdleTimeout))
	defer cancel()
	fetched := cl.PollRecords(ctx, limit)
	if ctx.Err() == context.DeadlineExceeded && fetched.NumRecords() == 0 {
		return nil, context.Cause(ctx)
	}
	if admin.IsUnreachable(fetched.Err()) { // the client tries again, and other brokers take over
		return fetched.Records(), nil
	}
	return fetched.Records(), fetched.Err()
}

func (m *ShareConsumer) print(out *bufio.Writer, records []*kgo.Record) error {
	for _, r := range records {
		if err := m.Printer.Print(out, r); err != nil {
			return err
		}
	}
	return out.Flush()
}
