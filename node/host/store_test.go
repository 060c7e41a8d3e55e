package host

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"odradek/node/env"
)

// blockedStore ignores its context. It responds with the key once the channel is closed.
type blockedStore chan struct{}

func (s blockedStore) Do(_ context.Context, op *env.Store) env.StoreDone {
	<-s
	return env.StoreDone{Data: []byte(op.Key)}
}

// firstStoreResult starts a node that emits one operation for each timeout, and stops it after the first result.
func firstStoreResult(t *testing.T, store ObjectStore, timeouts ...time.Duration) *env.StoreDone {
	t.Helper()
	task := &env.Task{}
	results := make(chan *env.StoreDone, len(timeouts))
	n := startNode(t, Config{Store: store}, lifecycle(func(_ env.Time, ev env.Event, out *env.Outbox) {
		switch ev := ev.(type) {
		case env.Started:
			for _, timeout := range timeouts {
				out.Emit(&env.Store{Kind: env.GetObject, Key: "key", Timeout: timeout, Task: task})
			}
		case *env.StoreDone:
			results <- ev
		}
	}))
	done := <-results
	if done.Task != task {
		t.Error("the result lacks the task of its operation")
	}
	if err := n.stop(); err != nil {
		t.Error(err)
	}
	return done
}

func TestAMachineGetsTheResultOfTheStore(t *testing.T) {
	store := make(blockedStore)
	close(store)
	if done := firstStoreResult(t, store, time.Hour); done.Err != nil || string(done.Data) != "key" {
		t.Errorf("got %+v", done)
	}
}

func TestAHangingStoreDelaysNeitherATimeoutNorTheShutdown(t *testing.T) {
	store := make(blockedStore)
	defer close(store)
	done := firstStoreResult(t, store, time.Hour, time.Millisecond)
	if fmt.Sprint(done.Err) != "the store did not respond within 1ms" {
		t.Errorf("got %+v", done)
	}
}

func TestAnOperationWithoutAStoreFails(t *testing.T) {
	if done := firstStoreResult(t, nil, time.Hour); !errors.Is(done.Err, env.ErrStoreSetup) {
		t.Errorf("got %+v", done)
	}
}
