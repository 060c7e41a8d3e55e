package env

import (
	"errors"
	"iter"
	"slices"
)

// ErrCancelled is the error of all operations of a cancelled task.
var ErrCancelled = errors.New("task cancelled")

// Task runs a function that does a sequence of disk operations, for instance the recovery of a
// log. The function is a coroutine: each operation suspends it, and the completion resumes it. It
// only runs within Machine.Step, so it needs no lock. While it is suspended, other events may
// change the state of the machine; the function has to check it again.
type Task struct {
	set       *Tasks
	next      func() (yielded, bool) // resumes the coroutine
	stop      func()                 // ends the coroutine
	yield     func(yielded) bool     // suspends the coroutine
	result    *DiskDone              // of the last operation
	now       Time
	out       *Outbox
	err       error                                  // returned by the function
	done      func(now Time, err error, out *Outbox) // called after the function has returned
	cause     *Cause                                 // of the step that has started it
	forks     []*Task                                // that may still run
	cancelled bool
	slot      int // index in Tasks.live

	storeResult *StoreDone // of the last operation on the object store
}

// yielded is the reason why a task is suspended: an operation to emit, or, with park, operations
// that were already emitted.
type yielded struct {
	disk Disk
	park bool
}

// Tasks are the running tasks of a machine.
type Tasks struct {
	live    []*Task
	waiters []waiter // in the order in which they began to wait
	spare   []waiter // empty; its memory is reused by Poll
}

// waiter is a task that waits for a condition.
type waiter struct {
	task      *Task
	condition func() bool
}

// Len returns the number of running tasks.
func (s *Tasks) Len() int { return len(s.live) }

// Start runs a function as a task, up to its first operation. When the function has returned, done
// is called with its error, unless the task was cancelled.
func (s *Tasks) Start(now Time, out *Outbox, run func(*Task) error, done func(Time, error, *Outbox)) *Task {
	t := &Task{set: s, done: done, cause: out.Cause, slot: len(s.live)}
	s.live = append(s.live, t)
	t.next, t.stop = iter.Pull(func(yield func(yielded) bool) {
		t.yield = yield
		t.err = run(t)
	})
	t.resume(now, out)
	return t
}

// Poll resumes the tasks whose condition (see Await) holds now, and reports whether there were
// any. The machine calls it at the end of each step until it returns false.
func (s *Tasks) Poll(now Time, out *Outbox) bool {
	if len(s.waiters) == 0 {
		return false
	}
	all, resumed := s.waiters, false
	s.waiters, s.spare = s.spare, nil
	for _, w := range all {
		t := w.task
		if t.cancelled {
			continue
		}
		t.now, t.out = now, out
		if !w.condition() {
			t.out = nil
			s.waiters = append(s.waiters, w)
			continue
		}
		resumed = true
		t.resume(now, out)
	}
	clear(all)
	s.spare = all[:0]
	return resumed
}

// Discard cancels all tasks.
func (s *Tasks) Discard() {
	for len(s.live) > 0 {
		s.live[len(s.live)-1].Cancel()
	}
}

// Completed resumes the task with the result of its operation.
func (t *Task) Completed(now Time, done *DiskDone, out *Outbox) {
	if t.cancelled {
		return
	}
	t.result = done
	t.resume(now, out)
}

// resume runs the function until its next operation.
func (t *Task) resume(now Time, out *Outbox) { out.For(t.cause, func() { t.advance(now, out) }) }

// advance is resume without the cause.
func (t *Task) advance(now Time, out *Outbox) {
	t.now, t.out = now, out
	s, more := t.next()
	t.out = nil
	if t.cancelled || (more && s.park) {
		return
	}
	if more {
		s.disk.OnDone = t
		out.Disk(s.disk)
		return
	}
	t.unlink()
	if t.done != nil {
		t.done(now, t.err, out)
	}
}

// Cancel ends the task and its forks. Its current operation and all later ones return ErrCancelled.
// done is not called. The function of the task may call it, too.
func (t *Task) Cancel() {
	if t.cancelled {
		return
	}
	t.cancelled = true
	t.unlink()
	for _, fork := range t.forks {
		fork.Cancel()
	}
	if t.out != nil { // the function is running, and so cannot be stopped
		return
	}
	t.out = NewOutbox(0) // effects that the function emits before it returns are dropped
	t.stop()
	t.out = nil
}

// unlink removes the task from the running ones.
func (t *Task) unlink() {
	s := t.set
	if s == nil {
		return
	}
	last := len(s.live) - 1
	s.live[t.slot] = s.live[last]
	s.live[t.slot].slot = t.slot
	s.live[last] = nil
	s.live = s.live[:last]
	t.set = nil
}

// Do carries out one disk operation and returns its result. Only the function of the task may call
// it.
func (t *Task) Do(d Disk) *DiskDone {
	if t.cancelled || !t.yield(yielded{disk: d}) {
		return &DiskDone{Kind: d.Kind, File: d.File, Err: ErrCancelled}
	}
	return t.result
}

// Yield lets the machine handle other events. Long computations call it regularly.
func (t *Task) Yield() error { return t.Do(Disk{Kind: Nop}).Err }

// Await returns when a condition holds. It is checked after each step of the machine. The only
// possible error is ErrCancelled.
func (t *Task) Await(condition func() bool) error {
	if t.cancelled {
		return ErrCancelled
	}
	if condition() {
		return nil
	}
	t.set.waiters = append(t.set.waiters, waiter{t, condition})
	if !t.yield(yielded{park: true}) {
		return ErrCancelled
	}
	return nil
}

// SetCause sets for whom the task works from now on. Only its function may call it.
func (t *Task) SetCause(c *Cause) { t.cause, t.out.Cause = c, c }

// Now returns the time of the current step.
func (t *Task) Now() Time { return t.now }

// Out returns the outbox of the current step. It must not be used after the next operation.
func (t *Task) Out() *Outbox { return t.out }

// DoAll carries out several operations in parallel and returns their results, in the order of ops.
func (t *Task) DoAll(ops []Disk) []*DiskDone {
	g := &opGroup{task: t, pending: len(ops), index: make(map[OpID]int, len(ops)), results: make([]*DiskDone, len(ops))}
	if t.cancelled {
		return cancelledResults(ops)
	}
	for i, d := range ops {
		d.OnDone = g
		g.index[t.out.Disk(d)] = i
	}
	if g.pending > 0 && !t.yield(yielded{park: true}) {
		return cancelledResults(ops)
	}
	return g.results
}

// cancelledResults returns ErrCancelled for all operations, including completed ones.
func cancelledResults(ops []Disk) []*DiskDone {
	results := make([]*DiskDone, len(ops))
	for i, d := range ops {
		results[i] = &DiskDone{Kind: d.Kind, File: d.File, Err: ErrCancelled}
	}
	return results
}

// opGroup resumes its task when all operations of DoAll are complete.
type opGroup struct {
	task    *Task
	pending int
	index   map[OpID]int // position in results by operation
	results []*DiskDone
}

// Completed stores the result of an operation.
func (g *opGroup) Completed(now Time, done *DiskDone, out *Outbox) {
	if g.task.cancelled {
		return
	}
	g.results[g.index[done.Op]] = done
	g.pending--
	if g.pending == 0 {
		g.task.resume(now, out)
	}
}

// Fork starts another task of the same machine, unless this one is cancelled. done is as for Tasks.Start.
func (t *Task) Fork(run func(*Task) error, done func(error)) {
	if t.cancelled {
		return
	}
	fork := t.set.Start(t.now, t.out, run, func(_ Time, err error, _ *Outbox) { done(err) })
	t.forks = append(slices.DeleteFunc(t.forks, func(other *Task) bool { return other.set == nil }), fork)
}
