package storage

import (
	"errors"
	"slices"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/compact"
	"odradek/node/storage/diskio"
	"odradek/node/storage/epochs"
	"odradek/node/storage/producers"
	"odradek/node/storage/segment"
)

// derivedState is what a log derives from its batches. Each batch updates it, a checkpoint saves it, and after a
// truncation or repair it is derived again from the latest snapshot and the batches after that.
type derivedState struct {
	opts     *Options
	segments *segment.List
	status   *segment.Status
	offsets  *offsets
	scrubber *Scrubber // finds the extent of damage that a replay meets

	epochs       epochs.Cache
	producers    *producers.State       // nil: the log is idle, see NewIdleLog
	transactions producers.Transactions // that have ended
	snapshots    producers.Snapshots
	cleaner      compact.State

	isSavingStart bool // a task runs saveProducersOfOld
}

// load derives the producers at the end of a recovered log, and the transactions that have ended. It reports false
// if aborted transactions may be missing in their files, so that rebuildAborted has to follow.
func (d *derivedState) load(t *env.Task, point *checkpoint.Point, hasPoint bool) (isComplete bool, err error) {
	if err := d.readAborted(t); err != nil {
		return false, err
	}
	p, from, err := d.producersAt(t, d.offsets.end)
	if err != nil {
		return false, err
	}
	// After a crash the snapshot may be newer than the recovery point. Markers in between are not counted.
	hasUncounted := from > point.Offset && (d.producers.HasEnded() || (d.segments.StateIncomplete() && p.HasEnded()))
	d.setProducers(p, from)
	if p.HasEnded() || point.LastStable < point.HighWatermark { // the producer of that transaction may have expired
		d.transactions.Resume(from, point.LastStable)
	}
	if from == 0 {
		return true, nil // all batches were read
	}
	isCounted := !hasUncounted && (hasPoint || !p.HasEnded())
	return isCounted && d.transactions.AbortedChecksum(point.Start, point.Offset) == point.Aborted, nil
}

// apply updates the state for a batch that was just added to a segment.
func (d *derivedState) apply(b record.Batch) {
	d.epochs.Assign(b.PartitionLeaderEpoch(), b.BaseOffset())
	d.producers.Update(b)
	d.cleaner.Observe(b)
	if d.producers.HasUncollected() {
		d.collectEnded()
	}
}

// truncate derives the state at the new end of a truncated log.
func (d *derivedState) truncate(t *env.Task, end int64, keepsEpoch bool) error {
	latest := d.epochs.Latest()
	d.epochs.TruncateFromEnd(end)
	if keepsEpoch {
		d.epochs.Assign(latest, end)
	}
	d.cleaner.Truncate(end)
	p, from, err := d.producersAt(t, end)
	if err != nil {
		return err
	}
	d.setProducers(p, from)
	return d.resolveUncertain(t)
}

// rebuild derives epochs and producers. It discards the result if the log changed
// meanwhile.
func (d *derivedState) rebuild(t *env.Task) error {
	generation := d.status.Generation
	rebuilt := d.epochs.Clone()
	rebuilt.TruncateFromEnd(d.segments.StateCompleteBelow)
	for _, s := range d.segments.Snapshot() {
		if s.End <= d.segments.StateCompleteBelow {
			continue
		}
		err := s.EachHeader(t, 0, s.Size, func(b record.Batch, _ int64) bool {
			if b.BaseOffset() >= d.segments.StateCompleteBelow {
				rebuilt.Assign(b.PartitionLeaderEpoch(), b.BaseOffset())
			}
			return true
		})
		if err != nil && !segment.IsCorrupt(err) {
			return err
		}
	}
	p, from, err := d.producersAt(t, d.offsets.end)
	if err == nil && generation == d.status.Generation {
		d.epochs, d.status.RebuildingState = *rebuilt, false
		d.setProducers(p, from)
	}
	return err
}

// setProducers replaces the producer state by one that was derived from the batches at or after an
// offset. So the transactions that ended there are derived again, too.
func (d *derivedState) setProducers(p *producers.State, from int64) {
	for s := range d.segments.All() {
		if len(d.transactions.AbortedBetween(max(s.Base, from), s.End)) > 0 {
			s.AbortedChanged = true
		}
	}
	d.transactions.Truncate(from)
	d.producers = p
	d.segments.FlagMissingFromState(from)
	d.transactions.FlagInterrupted(p, from, d.segments.DamagedRanges())
	d.collectEnded()
}

// saveProducersAt writes a producer snapshot at the new end of the log. All other snapshots may be
// above it, and records below it may be deleted before the next checkpoint.
func (d *derivedState) saveProducersAt(t *env.Task, end int64) error {
	known, from, err := d.producersAt(t, end)
	if err != nil {
		return err
	}
	isReplayed := func(damage record.Range) bool { return from < damage.To && damage.From < end }
	if d.opts.Repairable && slices.ContainsFunc(d.segments.DamagedRanges(), isReplayed) {
		return nil // a snapshot would lack the damaged batches even after their repair
	}
	known.AddUnknown(d.producers.Before(end))
	return d.writeSnapshot(t, end, known)
}

// writeSnapshot writes a producer snapshot for an offset below which all records are durable or
// deleted.
func (d *derivedState) writeSnapshot(t *env.Task, start int64, known *producers.State) error {
	if known.IsEmpty() {
		return nil
	}
	if err := d.snapshots.Write(t, start, known.Encode(nil)); err != nil {
		return err
	}
	return diskio.SyncDir(t, d.opts.Dir)
}

// producersAtStart returns the producers of the deleted records, for a truncation that removes all others.
func (d *derivedState) producersAtStart(t *env.Task, start int64) (*producers.State, error) {
	known := d.producers.Before(start) // lacks those whose remembered batches are all truncated
	saved, from, err := d.producersAt(t, start)
	if first := d.segments.First(); err == nil && (first == nil || from >= first.Base) {
		known.AddUnknown(saved)
	}
	return known, err
}

// committedEnd returns an offset below which no truncation removes records.
func (d *derivedState) committedEnd() int64 { return max(d.offsets.highWatermark, d.segments.Start) }

// saveProducersOfOld writes a snapshot at the end of segments that are about to be removed, if a truncation could
// remove all later snapshots. Nothing would then show the producers of these segments.
func (d *derivedState) saveProducersOfOld(t *env.Task, end int64) error {
	if err := t.Await(func() bool { return !d.isSavingStart }); err != nil {
		return err
	}
	if d.producers.IsEmpty() || d.snapshots.LatestOffset(d.committedEnd()) >= end || d.segments.First().Base >= end {
		return nil
	}
	d.isSavingStart = true
	defer func() { d.isSavingStart = false }()
	if err := d.saveProducersAt(t, end); !errors.Is(err, env.ErrNoSpace) { // a full disk needs the removal more
		return err
	}
	return nil
}

// removeOldSegments deletes the segments before segment.List.OldEnd.
func (d *derivedState) removeOldSegments(t *env.Task) error {
	end := d.segments.OldEnd()
	if err := d.saveProducersOfOld(t, end); err != nil {
		return err
	}
	if err := d.segments.RemoveOld(t, end); err != nil {
		return err
	}
	d.transactions.ForgetBefore(d.segments.Start)
	d.opts.noteChange()
	return nil
}
