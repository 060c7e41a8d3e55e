package storage

import (
	"errors"

	"odradek/node/env"
	"odradek/node/storage/diskio"
)

// Close checkpoints the log, so that the next start has nothing to recover, and closes its files.
func (l *Log) Close(t *env.Task) error {
	return errors.Join(l.checkpoints.runWhenPossible(t), l.closeFiles(t))
}

// CloseWithoutSaving closes the files without a checkpoint, for a node that has no time left to
// stop. The next start recovers the log.
func (l *Log) CloseWithoutSaving(t *env.Task) error { return l.closeFiles(t) }

// Abandon closes a log whose files are missing or damaged, without a checkpoint. It first syncs the open segments,
// because the journal is going to give up their records. It returns only an error of the device.
func (l *Log) Abandon(t *env.Task) error {
	l.jobs.refuseWork()
	var failure error
	for _, s := range l.segments.Snapshot() {
		if s.File == 0 || s.Removed || s.Synced >= s.End {
			continue
		}
		if err := s.Sync(t); diskio.IsDeviceError(err) {
			failure = err
		}
	}
	_ = l.closeFiles(t) // the log has failed already
	return failure
}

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
