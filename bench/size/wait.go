package main

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"
)

const (
	pollInterval  = 50 * time.Millisecond
	parallelCalls = 50
)

// pause waits for a time, unless ctx ends.
func pause(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// poll calls try until it succeeds or ctx ends.
func poll(ctx context.Context, try func() error) error {
	for {
		err := try()
		if err == nil {
			return nil
		}
		if ended := pause(ctx, pollInterval); ended != nil {
			return errors.Join(ended, err)
		}
	}
}

// inParallel calls f for the numbers below count, parallelCalls at a time, and returns one of the errors.
func inParallel(count int, f func(int) error) error {
	errs := make([]error, parallelCalls)
	var workers sync.WaitGroup
	for worker := range parallelCalls {
		workers.Go(func() {
			for i := worker; i < count && errs[worker] == nil; i += parallelCalls {
				errs[worker] = f(i)
			}
		})
	}
	workers.Wait()
	return cmp.Or(errs...)
}
