package storage

import (
	"odradek/node/env"
	"odradek/node/storage/checkpoint"
)

// The partition computes the high watermark. The log saves it in each recovery point, limited to what
// is synced here. If a log ends below its saved high watermark after a restart, storage was lost.

// HighWatermark returns the high watermark as last set or, after Open, as last saved. The saved
// one may be too low. 0 means unknown.
func (l *Log) HighWatermark() int64 { return l.highWatermark }

// SetHighWatermark sets the value that the next recovery point saves.
func (l *Log) SetHighWatermark(offset int64) {
	l.highWatermark = offset
	l.transactions.ForgetDecided(l.highWatermark, l.synced)
}

// HighWatermarkUnsaved reports whether SaveHighWatermark or Checkpoint would save a higher value
// than is on disk.
func (l *Log) HighWatermarkUnsaved() bool {
	return l.dirExists && min(l.highWatermark, l.durable) > l.points.Saved.HighWatermark
}

// SaveHighWatermark saves the high watermark alone, by one small write and a sync. Its errors are
// those of Checkpoint.
func (l *Log) SaveHighWatermark(t *env.Task) error {
	switch {
	case l.status.StopErr != nil:
		return l.status.StopErr
	case l.isBusy() || l.StateIncomplete():
		return ErrBusy
	case !l.HighWatermarkUnsaved():
		return nil
	}
	return l.runExclusive(t, func(t *env.Task) error {
		if err := l.syncUpTo(t, l.highWatermark); err != nil {
			return err
		}
		return l.writeRecoveryPoint(t, func(*checkpoint.Point) {})
	})
}
