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
	if l.producers == nil && l.segments.Len() > 0 {
		return l.idleBacklog
	}
	return l.newCleaner().Backlog(now)
}

// Compacted returns the offset below which compaction may have changed the log, here or on the
// replica from which it was copied. Other replicas may have other batches there.
func (l *Log) Compacted() int64 { return l.cleaner.Compacted }

// PurgeID returns 0 if no expired tombstone or marker was removed at or after an offset. Otherwise
// the records from there on may only be added to records that were read with the same id: others may
// need such a tombstone or marker. The id is random, and changes whenever more are removed.
func (l *Log) PurgeID(offset int64) uint64 { return l.cleaner.PurgeID(offset, l.opts.Rand) }

func (l *Log) newCleaner() compact.Cleaner {
	return compact.Cleaner{
		State:        &l.cleaner,
		Segments:     l.segments,
		Transactions: &l.transactions,
		Points:       l.points,
		SegmentBytes: &l.opts.Config.SegmentBytes,
		Rand:         l.opts.Rand,
		Log:          compactAdapter{l},
	}
}

// compactAdapter implements compact.Log, whose methods are no part of the API of a Log.
type compactAdapter struct{ log *Log }

func (a compactAdapter) Offsets() (lastStable, end int64) {
	return a.log.LastStable(a.log.highWatermark), a.log.end
}

func (a compactAdapter) IsIntact(b record.Batch, offset int64) bool { return a.log.isIntact(b, offset) }

func (a compactAdapter) Producers(t *env.Task) (current, committed *producers.State, err error) {
	l := a.log
	current = l.producers
	committed, _, err = l.producersAt(t, min(l.highWatermark, l.written))
	return current, committed, err
}

func (a compactAdapter) Roll(out *env.Outbox) { a.log.roll(out) }

func (a compactAdapter) Jobs() (isBusy, isRetaining bool) { return a.log.isBusy(), a.log.retaining }

func (a compactAdapter) RunExclusive(t *env.Task, job func(*env.Task) error) error {
	return a.log.runExclusive(t, job)
}

func (a compactAdapter) Checkpoint(t *env.Task, end int64) error {
	l := a.log
	if l.points.Saved.Offset < end {
		return l.checkpoint(t)
	}
	if err := l.syncUpTo(t, l.highWatermark); err != nil {
		return err
	}
	return l.writeRecoveryPoint(t, func(*checkpoint.Point) {})
}

func (a compactAdapter) Cleaned(now env.Time, out *env.Outbox) {
	a.log.checkpointAfterRoll(now, out) // it may have waited for a swap
}

func (a compactAdapter) Swapped(t *env.Task, err error) error {
	l := a.log
	if err != nil {
		return l.stopOnError(t, err)
	}
	if err := l.writeRecoveryPoint(t, func(*checkpoint.Point) {}); err != nil { // it counts the aborted transactions
		return err
	}
	return l.removeOldSegments(t) // their deletion may have waited for the swap
}
