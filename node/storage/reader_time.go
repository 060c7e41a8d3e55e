package storage

import (
	"cmp"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/decompress"
	"odradek/node/storage/segment"
)

// OffsetForTime returns the first record below limit whose timestamp is at or after ts, in ms
// (ListOffsets, KIP-79).
func (r *Reader) OffsetForTime(
	t *env.Task, ts, limit int64,
) (offset, timestamp int64, epoch int32, found bool, err error) {
	list := r.segments
	for s := list.NextReaching(list.Start, ts); s != nil; s = list.NextReaching(max(s.End, list.Start), ts) {
		offset, timestamp, found, err = r.findTime(t, s, ts, limit)
		if s.Removed { // deleted or compacted meanwhile
			return r.OffsetForTime(t, ts, limit)
		}
		if found || err != nil {
			return offset, timestamp, r.state.epochs.EpochAt(offset), found, cmp.Or(err, r.checkRepaired(offset))
		}
	}
	return -1, -1, -1, false, r.checkRepaired(limit)
}

// checkRepaired returns an error if records below an offset wait for their repair. The timestamps of a missing segment
// are unknown, so a search may have skipped the right record. Without other replicas it is lost.
func (r *Reader) checkRepaired(end int64) error {
	if damaged := r.segments.DamagedRanges(); r.opts.Repairable && len(damaged) > 0 && damaged[0].From < end {
		return &segment.DamagedError{Range: damaged[0]}
	}
	return nil
}

// findTime searches one segment for OffsetForTime.
func (r *Reader) findTime(
	t *env.Task, s *segment.Segment, ts, limit int64,
) (offset, timestamp int64, found bool, err error) {
	if err := s.LoadIndexes(t); err != nil || s.MaxTimestamp() < ts {
		return 0, 0, false, err
	}
	next, err := s.TimeSearchStart(t, ts)
	if err != nil {
		return 0, 0, false, err
	}
	next, searchEnd := max(min(next, r.offsets.written), s.Base), min(limit, r.offsets.written, s.End)
	at, err := s.PositionOf(t, next)
	if err != nil {
		return 0, 0, false, err
	}
	first, expected := at, at
	at, err = s.EachCovering(t, at, next, func(b record.Batch, at int64) (bool, error) {
		continues := b.BaseOffset() == next || (at == first && b.BaseOffset() < next && next < b.NextOffset())
		if at == expected && !continues { // no checksum covers the base offset
			return false, s.CorruptAt(at, segment.ErrBatchOffsets)
		}
		next, expected = b.NextOffset(), at+int64(len(b))
		if b.BaseOffset() >= limit {
			return false, nil
		}
		if b.MaxTimestamp() < ts || b.LastOffset() < r.segments.Start {
			return true, nil
		}
		if err := record.Check(b); err != nil {
			return false, s.CorruptAt(at, err)
		}
		err := r.eachTimestamp(t, b, func(x record.TimestampOffset) bool {
			if x.Timestamp >= ts && x.Offset >= r.segments.Start && x.Offset < limit {
				offset, timestamp, found = x.Offset, x.Timestamp, true
			}
			return !found
		})
		return !found && err == nil, err
	})
	if err == nil && !found && next < searchEnd && s.AfterDamage(next) < searchEnd {
		return 0, 0, false, s.CorruptAt(at, record.ErrSize)
	}
	to := s.End
	if found {
		to = offset
	}
	if damage := s.DamageBetween(max(r.segments.Start, s.Base), min(to, limit)); damage != nil && err == nil {
		return 0, 0, false, damage // the record may be in the damaged range
	}
	return offset, timestamp, found, err
}

// MaxTimestamp returns the first record below limit that has the largest timestamp (KIP-734).
func (r *Reader) MaxTimestamp(t *env.Task, limit int64) (offset, timestamp int64, epoch int32, found bool, err error) {
	for {
		start := r.segments.Start
		best, latest, err := r.segmentWithMaxTimestamp(t, limit)
		err = cmp.Or(err, r.checkRepaired(limit))
		if best == nil || err != nil {
			return -1, -1, -1, false, err
		}
		offset, timestamp, found, err = r.findTime(t, best, latest, limit)
		if best.Removed || r.segments.Start != start { // the record may have been deleted meanwhile: search again
			continue
		}
		return offset, timestamp, r.state.epochs.EpochAt(offset), found, err
	}
}

// segmentWithMaxTimestamp returns the first segment that has the largest timestamp, or nil if no
// record has one.
func (r *Reader) segmentWithMaxTimestamp(t *env.Task, limit int64) (best *segment.Segment, latest int64, err error) {
	latest = record.NoTimestamp
	for _, s := range r.segments.Snapshot() {
		if s.End <= r.segments.Start || s.Base >= limit {
			continue
		}
		at, err := r.maxTimestampIn(t, s, limit)
		if s.Removed {
			return r.segmentWithMaxTimestamp(t, limit)
		}
		if err != nil {
			return nil, 0, err
		}
		if at > latest {
			best, latest = s, at
		}
	}
	return best, latest, nil
}

// maxTimestampIn returns the largest timestamp of a segment's records below limit and at or above
// the start of the log.
func (r *Reader) maxTimestampIn(t *env.Task, s *segment.Segment, limit int64) (int64, error) {
	if s.MaxTimestamp() == segment.TimestampUnknown {
		if err := s.LoadIndexes(t); err != nil {
			return 0, err
		}
	}
	if s.End <= limit && s.Base >= r.segments.Start {
		return s.MaxTimestamp(), nil
	}
	latest := int64(record.NoTimestamp)
	end, err := s.PositionOf(t, limit)
	if err != nil {
		return 0, err
	}
	begin, err := s.PositionOf(t, r.segments.Start)
	if err != nil {
		return 0, err
	}
	_, err = s.EachBatch(t, begin, end, func(b record.Batch, _ int64) (bool, error) {
		at, err := r.maxTimestampOf(t, b)
		latest = max(latest, at)
		return true, err
	})
	return latest, err
}

// maxTimestampOf returns the largest timestamp of a batch's records at or above the start of the
// log.
func (r *Reader) maxTimestampOf(t *env.Task, b record.Batch) (int64, error) {
	if b.BaseOffset() >= r.segments.Start && b.Count() > 0 {
		return b.MaxTimestamp(), nil
	}
	latest := int64(record.NoTimestamp)
	err := r.eachTimestamp(t, b, func(x record.TimestampOffset) bool {
		if x.Offset >= r.segments.Start {
			latest = max(latest, x.Timestamp)
		}
		return true
	})
	return latest, err
}

// eachTimestamp calls visit for the records of a batch until it returns false. It may begin again with the first.
func (r *Reader) eachTimestamp(t *env.Task, b record.Batch, visit func(record.TimestampOffset) bool) error {
	pacer := r.opts.Pacer
	if pacer == nil {
		pacer = decompress.NewPacer()
	}
	isAborted := func() bool { return false } // the batch is in memory, whatever happens to the log
	return pacer.Run(t, len(b), isAborted, func(c *record.Compressor) error { return c.EachTimestamp(b, visit) })
}

// NextTimestamp finds the first batch from an offset on and below limit that has records for consumers. It returns
// the offset at which the search ended, and the batch's largest timestamp in ms, or record.NoTimestamp. It reads
// only the headers of batches, at most maxSkippedBatches.
func (r *Reader) NextTimestamp(t *env.Task, from, limit int64) (offset, timestamp int64, err error) {
	for range cmp.Or(t.Out().Knobs.SkippedBatches, maxSkippedBatches) {
		from = max(from, r.segments.Start)
		_, first, err := r.findSlice(t, from, 0, limit, false, allowHoles)
		if err != nil || first == nil {
			return from, record.NoTimestamp, err
		}
		if !first.IsControl() && first.Count() > 0 {
			return from, first.MaxTimestamp(), nil
		}
		from = first.NextOffset()
	}
	return from, record.NoTimestamp, nil
}
