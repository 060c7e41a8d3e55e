package storage

import (
	"odradek/node/env"
	"odradek/node/probe"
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
	switch {
	case l.state.producers != nil || l.segments.Len() == 0:
		return l.newCleaner().Backlog(now)
	case l.idleBacklog != nil:
		return *l.idleBacklog
	}
	return compact.Backlog{} // unknown
}

// Compacted returns the offset below which compaction may have changed the log, here or on the
// replica from which it was copied. Other replicas may have other batches there.
func (l *Log) Compacted() int64 { return l.state.cleaner.Compacted }

// PurgeID returns 0 if no expired tombstone or marker was removed at or after an offset. Otherwise
// the records from there on may only be added to records that were read with the same id: others may
// need such a tombstone or marker. The id is random, and changes whenever more are removed.
func (l *Log) PurgeID(offset int64) uint64 { return l.state.cleaner.PurgeID(offset, l.opts.Rand) }

// newCleaner connects a cleaner to the parts of the log.
func (l *Log) newCleaner() compact.Cleaner {
	return compact.Cleaner{
		State:        &l.state.cleaner,
		Segments:     l.segments,
		Transactions: &l.state.transactions,
		Points:       l.checkpoints.points,
		SegmentBytes: &l.opts.Config.SegmentBytes,
		Rand:         l.opts.Rand,
		Log: &compactAdapter{
			offsets: &l.offsets, jobs: &l.jobs, creator: &l.creator, state: &l.state,
			checkpoints: &l.checkpoints, scrubber: l.scrubber, retention: &l.retention,
		},
	}
}

// compactAdapter implements compact.Log with the parts of a log.
type compactAdapter struct {
	offsets     *offsets
	jobs        *jobs
	creator     *creator
	state       *derivedState
	checkpoints *checkpointer
	scrubber    *Scrubber
	retention   *Retention
}

func (a *compactAdapter) Offsets() (lastStable, end int64) {
	return a.state.lastStable(a.offsets.highWatermark), a.offsets.end
}

func (a *compactAdapter) IsIntact(b record.Batch, offset int64) bool {
	return a.scrubber.isIntact(b, offset)
}

func (a *compactAdapter) Producers(t *env.Task) (current, committed *producers.State, err error) {
	current = a.state.producers
	committed, _, err = a.state.producersAt(t, min(a.offsets.highWatermark, a.offsets.written))
	return current, committed, err
}

func (a *compactAdapter) Roll(out *env.Outbox) { a.creator.roll(out) }

func (a *compactAdapter) Jobs() (isBusy, isRetaining bool) {
	return a.jobs.isBusy(), a.retention.isRunning
}

func (a *compactAdapter) RunExclusive(t *env.Task, job func(*env.Task) error) error {
	return a.jobs.runExclusive(t, job)
}

func (a *compactAdapter) Checkpoint(t *env.Task, end int64) error {
	if a.checkpoints.points.Saved.Offset < end {
		return a.checkpoints.save(t)
	}
	return a.checkpoints.writeHighWatermark(t)
}

func (a *compactAdapter) Cleaned(now env.Time, out *env.Outbox) {
	a.checkpoints.startAfterRoll(now, out) // it may have waited for a swap
}

func (a *compactAdapter) Swapped(t *env.Task, err error) error {
	probe.When(err != nil, "storage: the cleaner fails while it replaces segments")
	if err != nil {
		return a.jobs.stopOnError(t, err)
	}
	// The recovery point has a checksum of the aborted transactions.
	if err := a.checkpoints.writeRecoveryPoint(t, func(*checkpoint.Point) {}); err != nil {
		return err
	}
	return a.state.removeOldSegments(t) // their deletion may have waited for the swap
}
