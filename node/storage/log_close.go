package storage

import (
	"errors"

	"odradek/node/env"
)

// Close checkpoints the log, so that the next start has nothing to recover, and closes its files.
func (l *Log) Close(t *env.Task) error {
	return errors.Join(l.checkpoints.runWhenPossible(t), l.closeFiles(t))
}

// CloseWithoutSaving closes the files without a checkpoint, for a node that has no time left to
// stop. The next start recovers the log.
func (l *Log) CloseWithoutSaving(t *env.Task) error { return l.closeFiles(t) }

// closeFiles refuses new work, waits for running tasks and closes the files. It waits because
// another log may soon use the directory.
func (l *Log) closeFiles(t *env.Task) error {
	l.jobs.refuseWork()
	if err := t.Await(func() bool { return l.status.Writers == 0 }); err != nil {
		return err
	}
	l.status.Closed = true
	l.segments.ForgetRecent()
	return errors.Join(l.checkpoints.points.Close(t), l.segments.Close(t))
}
