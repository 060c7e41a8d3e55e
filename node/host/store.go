package host

import (
	"context"
	"fmt"

	"odradek/node/env"
)

// ObjectStore carries out the effect env.Store.
type ObjectStore interface {
	// Do carries out one operation, and should return when ctx is done. It is called from many goroutines, and
	// ignores the Task and the Timeout of op.
	Do(ctx context.Context, op *env.Store) env.StoreDone
}

// store starts an operation on the object store. The machine gets exactly one StoreDone, unless the node stops.
func (r *runner) store(op *env.Store) {
	r.host.dialers.Go(func() {
		done := callStore(r.host.dialContext, r.host.cfg.Store, op)
		done.Task = op.Task
		r.mailbox.put(&done)
	})
}

// callStore returns at the latest when op.Timeout has passed or ctx is done. It then abandons the call of Do,
// because a system call on a network file system may never return.
func callStore(ctx context.Context, store ObjectStore, op *env.Store) env.StoreDone {
	if store == nil {
		return env.StoreDone{Err: fmt.Errorf("%w: none is configured on this node", env.ErrStoreSetup)}
	}
	ctx, cancel := context.WithTimeout(ctx, op.Timeout)
	defer cancel()
	result := make(chan env.StoreDone, 1)
	go func() { result <- store.Do(ctx, op) }()
	select {
	case done := <-result:
		return done
	case <-ctx.Done():
		return env.StoreDone{Err: fmt.Errorf("the store did not respond within %v", op.Timeout)}
	}
}
