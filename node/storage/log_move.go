package storage

import (
	"errors"

	"odradek/node/env"
	"odradek/node/storage/recovery"
)

// A log moves to another log directory as a copy of its files:
//
//	Copy.CatchUp, repeatedly -> no more appends -> SyncForMove -> CloseForMove -> Copy.Complete -> Open -> Continue

// IsQuiescent reports whether all records are written and acknowledged, and no job is running.
func (l *Log) IsQuiescent() bool {
	isBusy := l.status.Writers > 0 || l.retention.isRunning || l.jobs.isBusy() || l.status.RebuildingState
	return !isBusy && l.status.StopErr == nil && min(l.offsets.written, l.AckLimit()) == l.offsets.end
}

// SyncForMove makes the segments durable without the journal. It writes a checkpoint, unless the disk is full.
func (l *Log) SyncForMove(t *env.Task) error {
	if err := l.Checkpoint(t); !errors.Is(err, env.ErrNoSpace) || !l.IsQuiescent() {
		return err
	}
	return l.jobs.runExclusive(t, l.flusher.syncSegments)
}

// CanCloseForMove reports whether the log is quiescent, and its segments alone have all records.
func (l *Log) CanCloseForMove() bool { return l.IsQuiescent() && l.offsets.synced == l.offsets.end }

// CloseForMove closes a log for which CanCloseForMove holds. Its records in journals are not replayed any more: it
// may be truncated elsewhere, and come back. Even a log without records has a directory afterwards.
func (l *Log) CloseForMove(t *env.Task) error {
	if err := l.closeForDeletion(t); err != nil || l.creator.dirExists {
		return err
	}
	return recovery.EnsureDir(t, l.opts.Dir, l.opts.TopicID)
}

// Continue takes over what only the memory of the closed log has: the producers whose batches a full disk has removed.
func (l *Log) Continue(closed *Log) {
	if known := closed.state.producers; known != nil && known.HasTruncated() && closed.End() == l.End() {
		l.state.producers = known
	}
}
