package storage

import (
	"cmp"
	"errors"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/segment"
)

// Repairer replaces the damaged ranges of a log, and then derives again what depended on their records.
type Repairer struct {
	opts     *Options
	segments *segment.List
	status   *segment.Status
	offsets  *offsets
	jobs     *jobs
	flusher  *flusher
	creator  *creator
	state    *derivedState
}

// Repair replaces a damaged range by records from another replica. They must be whole batches that
// fill the range, or its beginning if the other replica has no more. Then the rest remains damaged.
// Records before the log start may be left out; empty batches take their place.
// Checksums, offsets and leader epochs are verified. The segment gets a new file (segment.List.Repair).
//
// After a crash either the old or the new file is found. Fetch responses that are being sent still
// read the old one. ErrBusy and env.ErrNoSpace mean that the repair can be tried again,
// ErrRepairMismatch that the records are wrong; any other disk error stops the log. If the range
// is no longer damaged, nothing happens.
func (r *Repairer) Repair(t *env.Task, damaged record.Range, records []byte) error {
	s, d := r.segments.FindDamage(damaged)
	if s == nil {
		return nil
	}
	records, err := r.coverDeleted(d, records)
	if err != nil {
		return err
	}
	end, err := r.verifyRepair(s, d, records)
	if err != nil {
		return err
	}
	return r.runRepair(t, s, func(t *env.Task) error { return r.replaceSegment(t, s, d, records, end) })
}

// coverDeleted returns the records for a damaged range, after empty batches for the deleted ones that they lack.
func (r *Repairer) coverDeleted(d segment.Damage, records []byte) ([]byte, error) {
	if len(records) < record.HeaderSize {
		return records, nil
	}
	deleted := record.Range{From: d.From, To: record.Batch(records).BaseOffset()}
	if deleted.To <= deleted.From || deleted.To > r.segments.Start {
		return records, nil
	}
	empty, err := r.emptyBatches(deleted)
	return append(empty, records...), err
}

// SplitDamage makes two damaged ranges of one, of which the second begins at an offset. Then ReplaceLost can replace
// only that one. Errors are those of Repair.
func (r *Repairer) SplitDamage(t *env.Task, damaged record.Range, at int64) error {
	s, d := r.segments.FindDamage(damaged)
	if s == nil {
		return nil
	}
	return r.runRepair(t, s, func(t *env.Task) error { return r.segments.SplitDamage(t, s, d, at) })
}

// ReplaceLost replaces a damaged range, whose records no replica has any more, by empty batches, so
// that followers can copy the records after it. Consumers skip the offsets. A producer whose batch
// was lost gets no duplicate result for it any more. Only the records before the offset end are
// replaced. Errors are those of Repair.
func (r *Repairer) ReplaceLost(t *env.Task, damaged record.Range, end int64) error {
	lost := record.Range{From: damaged.From, To: end}
	s, d := r.segments.FindDamage(damaged)
	if s == nil {
		return nil
	}
	return r.runRepair(t, s, func(t *env.Task) error {
		r.state.producers.Forget(lost)
		if err := r.state.snapshots.RemoveAfter(t, d.From); err != nil {
			return err
		}
		records, err := r.emptyBatches(lost)
		if err != nil {
			return err
		}
		return r.replaceSegment(t, s, d, records, end)
	})
}

// emptyBatches returns batches without records that cover a range, one for each leader epoch.
func (r *Repairer) emptyBatches(lost record.Range) (records []byte, err error) {
	for from := lost.From; from < lost.To && err == nil; {
		var b record.Batch
		next := r.state.epochs.NextStart(from, lost.To)
		b, err = record.EmptyBatch(from, next-1, r.state.epochs.EpochAt(from))
		records, from = append(records, b...), next
	}
	return records, err
}

// writeBack gives a segment a new file with the bytes of its open one. If the disk is full, the next round of the
// scrub tries again.
func (r *Repairer) writeBack(t *env.Task, s *segment.Segment) error {
	t.Out().Logf(env.Error, "%s was deleted while it was open. The node writes it again. To delete records, use "+
		"retention or DeleteRecords", s.Path(segment.LogSuffix))
	if s == r.segments.Active() && r.jobs.checkAppendable() == nil {
		r.creator.roll(t.Out())
		r.flusher.emitSyncs(t.Out())
	}
	isReady := func() bool {
		return r.status.StopErr != nil || s.Removed || (!r.jobs.isBusy() && r.offsets.durable >= s.End)
	}
	if err := t.Await(func() bool { return !s.Sealed || isReady() }); err != nil || s.Removed {
		return err
	}
	err := r.runRepair(t, s, func(t *env.Task) error {
		nothing := segment.Damage{Range: record.Range{From: s.End, To: s.End}, Position: s.Size, EndPosition: s.Size}
		return r.replaceSegment(t, s, nothing, nil, s.End)
	})
	if errors.Is(err, ErrBusy) || errors.Is(err, env.ErrNoSpace) {
		return nil
	}
	return err
}

// runRepair runs a job that replaces the file of a sealed and durable segment.
func (r *Repairer) runRepair(t *env.Task, s *segment.Segment, job func(*env.Task) error) error {
	if s == r.segments.Active() && r.jobs.checkAppendable() == nil {
		r.creator.roll(t.Out())
	}
	switch {
	case r.status.StopErr != nil:
		return r.status.StopErr
	case r.jobs.isBusy() || !s.Sealed:
		return ErrBusy
	case r.offsets.durable < s.End:
		r.flusher.emitSyncs(t.Out())
		return ErrBusy
	}
	s.Replacing = true
	err := r.jobs.runExclusive(t, job)
	s.Replacing = false
	if err != nil {
		return err
	}
	// The deletion of old segments may have waited for the repair.
	return r.jobs.handleTaskError(t, r.status.Generation, r.state.removeOldSegments(t))
}

// replaceSegment repairs a segment, and then what was derived from its records.
func (r *Repairer) replaceSegment(t *env.Task, s *segment.Segment, d segment.Damage, records []byte, end int64) error {
	if err := r.segments.Repair(t, s, d, records, end); err != nil {
		return err
	}
	var err error
	if r.status.RebuildingState {
		err = r.rebuildState(t)
	}
	if err == nil {
		err = r.segments.SaveDamage(t)
	}
	if err != nil && !errors.Is(err, env.ErrNoSpace) {
		return err
	}
	return cmp.Or(r.state.resolveUncertain(t), err)
}

// rebuildState derives epochs and producers from the records again, now that none is missing.
// Nothing is appended meanwhile.
func (r *Repairer) rebuildState(t *env.Task) error {
	r.status.Truncations++
	r.opts.noteChange()
	defer func() { r.flusher.endTruncation(t.Now(), t.Out()) }()
	canBegin := func() bool {
		return r.status.StopErr != nil || (r.status.Truncations == 1 && r.flusher.isAllWritten())
	}
	for r.status.RebuildingState {
		if err := t.Await(canBegin); err != nil {
			return err
		}
		if r.status.StopErr != nil {
			return r.status.StopErr
		}
		if err := r.state.rebuild(t); err != nil {
			return err
		}
	}
	return nil
}
