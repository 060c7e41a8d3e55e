package bench

import (
	"context"
	"errors"
	"sync"
)

// parallel runs do concurrently for 0 to n-1. The first error cancels the context of all.
func parallel(ctx context.Context, n int, do func(ctx context.Context, i int) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	failed := make([]error, n)
	var all sync.WaitGroup
	for i := range n {
		all.Go(func() {
			failed[i] = do(ctx, i)
			if failed[i] != nil {
				cancel()
			}
		})
	}
	all.Wait()
	return errors.Join(failed...)
}
