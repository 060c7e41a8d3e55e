package storage

import (
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/storage/diskio"
	"odradek/node/storage/segment"
)

// jobs decides which work may run on a log, and what an error of that work means for the log.
//
//	checkpoint, repair, swap of a cleaning:  one at a time (runExclusive), not during a truncation
//	truncation:                              waits for all other writers, and refuses appends
//
// A failure or truncation begins a new generation. Work of an earlier one proves nothing.
type jobs struct {
	opts     *Options
	segments *segment.List
	status   *segment.Status

	fail func(env.Time, error, *env.Outbox) // handles a disk error of the current generation
}

// checkAppendable is Log.CheckAppendable.
func (j *jobs) checkAppendable() error {
	switch {
	case j.status.StopErr != nil:
		return fmt.Errorf("%w: %w", ErrStopped, j.status.StopErr)
	case j.status.Truncations > 0:
		return ErrTruncating
	}
	return nil
}

// isBusy reports whether a checkpoint has to wait for another job, a truncation or the creation of
// a segment.
func (j *jobs) isBusy() bool {
	return j.status.Exclusive || j.status.Truncations > 0 || j.segments.IsCreating()
}

// notTruncating reports whether no truncation is running, or the log has stopped.
func (j *jobs) notTruncating() bool { return j.status.Truncations == 0 || j.status.StopErr != nil }

// runExclusive runs a job that must not run together with a checkpoint or a job of its kind.
func (j *jobs) runExclusive(t *env.Task, job func(*env.Task) error) error {
	j.status.Exclusive = true
	j.status.Writers++
	generation := j.status.Generation
	err := j.handleTaskError(t, generation, job(t))
	j.opts.noteChange()
	j.status.Exclusive = false
	j.status.Writers--
	return err
}

// handleTaskError stops the log if a task that began in a generation has failed on the disk, and
// returns the task's error. A full disk does not stop the log, because the task can be repeated.
// Neither does an error of a task whose log was truncated or closed meanwhile.
func (j *jobs) handleTaskError(t *env.Task, generation int, err error) error {
	if err != nil && !errors.Is(err, env.ErrNoSpace) && generation == j.status.Generation {
		j.fail(t.Now(), err, t.Out())
	}
	return err
}

// checkStaleSync handles the result of a sync that began before the log was truncated. Its success
// proves nothing, but a device error stops the log: the page cache takes the lost records for clean,
// so that no later sync stores them.
func (j *jobs) checkStaleSync(now env.Time, s *segment.Segment, err error, out *env.Outbox) {
	if diskio.IsDeviceError(err) && !s.Removed {
		j.fail(now, err, out)
	}
}

// stop refuses all further writes, and notifies the owner.
func (j *jobs) stop(now env.Time, err error, out *env.Outbox) {
	if j.status.StopErr == nil {
		j.status.StopErr = fmt.Errorf("%s: %w", j.opts.Dir, err)
		j.opts.Owner.LogFailed(now, j.status.StopErr, out)
	}
}

// stopOnError stops the log if truncation failed on disk: its contents are then unknown.
func (j *jobs) stopOnError(t *env.Task, err error) error {
	if err != nil && !errors.Is(err, env.ErrCancelled) {
		j.stop(t.Now(), err, t.Out())
	}
	return err
}

var errClosed = errors.New("log is closed")

// refuseWork stops the log for new work. Running operations become stale.
func (j *jobs) refuseWork() {
	j.opts.noteChange()
	j.status.Generation++
	if j.status.StopErr == nil {
		j.status.StopErr = errClosed
	}
}
