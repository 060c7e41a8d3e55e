package quorum

import (
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/storage"
)

// taskRunner runs the disk tasks of a replica, and stops the replica at the first error. A full
// disk is not such an error:
//
//	the log could not write --> it truncates to its durable end --> metadataLog.reappend
//	another task failed     --------------------------------------> taskRunner.retry
//
// This is safe because messages of a Ready are sent only after its data is durable. To the other
// voters, a voter with a full disk looks like one that does not respond.
type taskRunner struct {
	tasks   *env.Tasks
	owner   Owner
	retries []func(env.Time, *env.Outbox) // start the tasks again that failed because the disk was full
	running int                           // tasks
	failed  error                         // the reason why the replica has stopped; nil: it runs
}

func newTaskRunner(o Options) *taskRunner { return &taskRunner{tasks: o.Tasks, owner: o.Owner} }

// start runs a disk task and then calls done. If the disk is full, or the log still removes what a
// full disk did not store, the task waits for retry. Any other error stops the replica.
func (r *taskRunner) start(now env.Time, out *env.Outbox, job func(*env.Task) error, done func(env.Time, *env.Outbox)) {
	r.running++
	r.tasks.Start(now, out, job, func(now env.Time, err error, out *env.Outbox) {
		r.running--
		switch {
		case errors.Is(err, env.ErrNoSpace), errors.Is(err, storage.ErrTruncating):
			r.retries = append(r.retries, func(now env.Time, out *env.Outbox) { r.start(now, out, job, done) })
		case err != nil && !errors.Is(err, env.ErrCancelled):
			r.fail(now, err, out)
		case err == nil && r.failed == nil:
			done(now, out)
		}
	})
}

// retry starts the tasks again that failed because the disk was full. It is called at each tick.
func (r *taskRunner) retry(now env.Time, out *env.Outbox) {
	retries := r.retries
	r.retries = nil
	for _, start := range retries {
		if r.failed == nil {
			start(now, out)
		}
	}
}

// fail stops the replica for good, with an error that wraps ErrFailed.
func (r *taskRunner) fail(now env.Time, err error, out *env.Outbox) {
	r.stop(now, fmt.Errorf("%w: %w", ErrFailed, err), out)
}

// failOnNewerFormat stops the replica because records that it has received need a newer binary.
// err is that of a RecordCheck. The result is the reason why the replica has stopped.
func (r *taskRunner) failOnNewerFormat(now env.Time, err error, out *env.Outbox) error {
	r.stop(now, fmt.Errorf("the metadata log of the cluster has %w", err), out)
	return r.failed
}

// stop reports the first reason to the owner.
func (r *taskRunner) stop(now env.Time, reason error, out *env.Outbox) {
	if r.failed == nil {
		r.failed = reason
		r.owner.Failed(now, reason, out)
	}
}

// close stops the replica without a report to the owner.
func (r *taskRunner) close() {
	if r.failed == nil {
		r.failed = fmt.Errorf("%w: it is closed", ErrFailed)
	}
}

// await waits until no task runs.
func (r *taskRunner) await(t *env.Task) error {
	return t.Await(func() bool { return r.running == 0 })
}
