package machine_test

import (
	"errors"
	"testing"
	"time"

	"odradek/node/env"
	"odradek/node/machine"
)

func TestNothingOfAScopeRunsAfterItsEnd(t *testing.T) {
	c, out := newCounter(1), env.NewOutbox(1)
	c.Out = out
	scope, isReleased := c.NewScope(), false
	fail := func(error) { t.Error("a task of the scope has continued") }
	wait := func(task *env.Task) error {
		if err := task.Await(func() bool { return isReleased }); err == nil {
			fail(nil)
		}
		return nil
	}
	scope.Start(func(task *env.Task) error {
		task.Fork(wait, fail)
		return wait(task)
	}, fail)
	var result error
	c.Start(func(task *env.Task) error { return scope.Do(task, wait) }, func(err error) { result = err })
	periods := 0
	scope.Every(time.Second, func() { periods++ })
	c.Step(env.Time{Mono: time.Second}, env.Drained{}, out)

	scope.End()
	scope.Start(wait, fail)
	isReleased = true
	c.Step(env.Time{Mono: time.Minute}, env.Drained{}, out)
	if periods != 1 || c.Tasks.Len() != 0 || !errors.Is(result, machine.ErrScopeEnded) {
		t.Errorf("%d periods, %d tasks, and Do has returned %v", periods, c.Tasks.Len(), result)
	}
}

func TestATaskMayEndItsOwnScope(t *testing.T) {
	c := newCounter(1)
	c.Out = env.NewOutbox(1)
	scope := c.NewScope()
	var next error
	scope.Start(func(task *env.Task) error {
		scope.End()
		next = task.Yield()
		return nil
	}, func(error) { t.Error("done was called") })
	if !errors.Is(next, env.ErrCancelled) || c.Tasks.Len() != 0 {
		t.Errorf("its next operation has returned %v, and %d tasks run", next, c.Tasks.Len())
	}
}
