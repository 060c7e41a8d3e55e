package storage

import (
	"errors"
	"fmt"
	"slices"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/diskio"
	"odradek/node/storage/segment"
)

// rebuildProducers derives the producer state at the end of the log.
func (l *Log) rebuildProducers(t *env.Task) error {
	p, from, err := l.producersAt(t, l.end)
	if err == nil {
		l.setProducers(p, from)
	}
	return err
}

// producersAt derives the producer state at an offset, from the latest intact snapshot below it
// and the batches after that. from is the offset of the snapshot.
func (l *Log) producersAt(t *env.Task, end int64) (p *Producers, from int64, err error) {
	if p, from, err = l.latestSnapshot(t, end); err != nil {
		return nil, 0, err
	}
	return p, from, l.replayProducers(t, p, from, end)
}

// latestSnapshot returns the latest intact producer snapshot at or below an offset, or an empty
// state at offset 0. It skips one with open transactions whose markers compaction may have removed.
func (l *Log) latestSnapshot(t *env.Task, end int64) (p *Producers, at int64, err error) {
	for _, at := range slices.Backward(slices.Clone(l.snapshots)) {
		if at > end {
			continue
		}
		b, err := diskio.ReadFile(t, l.segments.Path(segment.FileName(at, snapshotSuffix)))
		if err != nil && !errors.Is(err, env.ErrNotExist) {
			return nil, 0, err
		}
		if p, err := DecodeProducers(b); err == nil && (len(p.open) == 0 || at >= l.cleaner.purged) {
			return p, at, nil
		}
	}
	return NewProducers(), 0, nil
}

// replayProducers applies the intact batches of a range of offsets, including those below the log's
// start. It skips damaged ranges, and marks those that it finds: the caller has to account for them.
func (l *Log) replayProducers(t *env.Task, p *Producers, from, end int64) error {
	for _, s := range l.segments.Snapshot() {
		err := l.replaySegment(t, s, p, record.Range{From: max(from, s.Base), To: min(end, s.End)})
		isTolerated := s.Removed || (segment.IsCorrupt(err) && !l.opts.Repairable)
		if err != nil && !isTolerated {
			return err
		}
	}
	return nil
}

// replaySegment is replayProducers for offsets of one segment. It returns a segment.CorruptError for damage
// whose end is unknown.
func (l *Log) replaySegment(t *env.Task, s *segment.Segment, p *Producers, offsets record.Range) error {
	for offsets.From < offsets.To {
		next, err := l.replayIntact(t, s, p, offsets)
		if next >= offsets.To || (err != nil && !segment.IsCorrupt(err)) {
			return err
		}
		found, err := l.scrubUpTo(t, s, next)
		if err != nil && !errors.Is(err, env.ErrNoSpace) {
			return err
		}
		if len(found) == 0 && s.AfterDamage(next) == next {
			return s.CorruptAt(s.Size, fmt.Errorf("%w: none is intact at offset %d", segment.ErrBatchOffsets, next))
		}
		offsets.From = next
	}
	return nil
}

// replayIntact applies batches up to the first damage that is not marked, and returns the offset
// after them. It verifies checksums: one flipped bit would turn an abort into a commit.
func (l *Log) replayIntact(t *env.Task, s *segment.Segment, p *Producers, offsets record.Range) (next int64, err error) {
	next = s.AfterDamage(offsets.From)
	at, err := s.PositionOf(t, next)
	if err != nil || next >= offsets.To {
		return next, err
	}
	_, err = s.EachBatch(t, at, s.Size, func(b record.Batch, position int64) (bool, error) {
		isAroundFirst := position == at && b.BaseOffset() < next && next <= b.LastOffset()
		if record.Check(b) != nil || (b.BaseOffset() != next && !isAroundFirst) {
			return false, nil
		}
		if !isAroundFirst && b.LastOffset() < offsets.To {
			p.Update(b)
		}
		next = s.AfterDamage(b.NextOffset())
		return next < offsets.To, nil
	})
	return next, err
}
