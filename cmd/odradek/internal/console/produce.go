package console

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/twmb/franz-go/pkg/kgo"
)

// ProduceAll produces the records that next returns until io.EOF, and returns how many were
// acknowledged. It stops at the first record that fails. If next fails, the records before are
// still produced.
func ProduceAll(ctx context.Context, cl *kgo.Client, next func() (*kgo.Record, error)) (sent int, err error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	done := func(r *kgo.Record, err error) { // called by one goroutine at a time
		if err != nil {
			cancel(fmt.Errorf("produce to %s-%d: %w", r.Topic, r.Partition, err))
			return
		}
		sent++
	}
	var readErr error
	for ctx.Err() == nil && readErr == nil {
		var r *kgo.Record
		r, readErr = next()
		if readErr == nil {
			cl.Produce(ctx, r, done)
		}
	}
	if err := cl.Flush(context.WithoutCancel(ctx)); err != nil {
		return sent, fmt.Errorf("flush: %w", err)
	}
	if ctx.Err() == nil && !errors.Is(readErr, io.EOF) {
		return sent, readErr
	}
	return sent, context.Cause(ctx)
}
