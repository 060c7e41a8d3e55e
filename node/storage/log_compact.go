package storage

import (
	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/compact"
	"odradek/node/storage/producers"
)

// Clean compacts the log if that is due; see compact.Cleaner.Clean.
func (l *Log) Clean(t *env.Task, o compact.Options) (compact.Stats, error) {
	return l.newCleaner().Clean(t, o)
}

// Backlog returns what there is to compact at a time in ms. It does no I/O, and the log may be idle.
func (l *Log) Backlog(now int64) compact.Backlog {
	if l.state.producers == nil && l.segments.Len() > 0 {
		return l.idleBacklog
	}
	return l.newCleaner().Backlog(now)
}

// Compacted returns the offset below which compaction may have changed the log, here or on the
// replica from which it was copied. Other replicas may have other batches there.
func (l *Log) Compacted() int64 { return l.state.cleaner.Compacted }

// PurgeID returns 0 if no expired tombstone or marker was removed at or after an offset. Otherwise
// the records from there on may only be added to records that were read with the same id: others may
// need such a tombstone or marker. The id is random, and changes whenever more are removed.
func (l *Log) PurgeID(offset int64) uint64 { return l.state.cleaner.PurgeID(offset, l.opts.Rand) }

func (l *Log) newCleaner() compact.Cleaner {
	return compact.Cleaner{
		State:        &l.state.cleaner,
		Segments:     l.segments,
		Transactions: &l.state.transactions,
		Points:       l.checkpoints.points,
		SegmentBytes: &l.opts.Config.SegmentBytes,
		Rand:         l.opts.Rand,
		Log:          compactAdapter{l},
	}
}

// compactAdapter implements compact.Log, whose methods are no part of the API of a Log.
type compactAdapter struct{ log *Log }

func (a compactAdapter) Offsets() (lastStable, end int64) {
	return a.log.LastStable(a.log.offsets.highWatermark), a.log.offsets.end
}

func (a compactAdapter) IsIntact(b record.Batch, offset int64) bool {
	return a.log.scrubber.isIntact(b, offset)
}

func (a compactAdapter) Producers(t *env.Task) (current, committed *producers.State, err error) {
	l := a.log
	current = l.state.producers
	committed, _, err = l.state.producersAt(t, min(l.offsets.highWatermark, l.offsets.written))
	return current, committed, err
}

func (a compactAdapter) Roll(out *env.Outbox) { a.log.creator.roll(out) }

func (a compactAdapter) Jobs() (isBusy, isRetaining bool) {
	return a.log.jobs.isBusy(), a.log.retention.isRunning
}

func (a compactAdapter) RunExclusive(t *env.Task, job func(*env.Task) error) error {
	return a.log.jobs.runExclusive(t, job)
}

func (a compactAdapter) Checkpoint(t *env.Task, end int64) error {
	l := a.log
	if l.checkpoints.points.Saved.Offset < end {
		return l.checkpoints.save(t)
	}
	return l.checkpoints.writeHighWatermark(t)
}

func (a compactAdapter) Cleaned(now env.Time, out *env.Outbox) {
	a.log.checkpoints.startAfterRoll(now, out) // it may have waited for a swap
}

func (a compactAdapter) Swapped(t *env.Task, err error) error {
	l := a.log
	if err != nil {
		return l.jobs.stopOnError(t, err)
	}
	// The recovery point has a checksum of the aborted transactions.
	if err := l.checkpoints.writeRecoveryPoint(t, func(*checkpoint.Point) {}); err != nil {
		return err
	}
	return l.state.removeOldSegments(t) // their deletion may have waited for the swap
}
