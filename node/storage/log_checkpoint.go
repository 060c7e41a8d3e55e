package storage

import "odradek/node/env"

// Checkpoint syncs all records appended so far, writes indexes, epochs and the producer snapshot,
// and then advances the recovery point. A full disk is returned as env.ErrNoSpace, ErrBusy means
// that it has to be tried later, and any other disk error stops the log.
func (l *Log) Checkpoint(t *env.Task) error { return l.checkpoints.run(t) }

// BytesToRecover returns how many bytes a recovery would read: those past the recovery point.
func (l *Log) BytesToRecover() int64 { return l.segments.BytesToRecover() }

// The partition computes the high watermark. The log saves it in each recovery point, limited to what
// is synced here. If a log ends below its saved high watermark after a restart, storage was lost.

// HighWatermark returns the high watermark as last set or, after Open, as last saved. The saved
// one may be too low. 0 means unknown.
func (l *Log) HighWatermark() int64 { return l.offsets.highWatermark }

// SetHighWatermark sets the value that the next recovery point saves.
func (l *Log) SetHighWatermark(offset int64) {
	l.offsets.highWatermark = offset
	l.state.transactions.ForgetDecided(l.offsets.highWatermark, l.offsets.synced)
}

// HighWatermarkUnsaved reports whether SaveHighWatermark or Checkpoint would save a higher value
// than is on disk.
func (l *Log) HighWatermarkUnsaved() bool { return l.checkpoints.isHighWatermarkUnsaved() }

// SaveHighWatermark saves the high watermark alone, by one small write and a sync. Its errors are
// those of Checkpoint.
func (l *Log) SaveHighWatermark(t *env.Task) error { return l.checkpoints.saveHighWatermark(t) }

// AwaitCheckpoint is Checkpoint for a caller that waits while the log is busy. It does nothing if all records are
// saved by then, or if the state of the log is incomplete.
func (l *Log) AwaitCheckpoint(t *env.Task) error { return l.checkpoints.runWhenPossible(t) }

// SegmentsToRecover returns how many segments begin after the recovery point. A recovery would sync each of
// them, and write its indexes.
func (l *Log) SegmentsToRecover() int { return l.segments.SegmentsToRecover() }
