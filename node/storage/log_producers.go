package storage

import (
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/producers"
	"odradek/node/storage/segment"
)

// setProducers replaces the producer state by one that was derived from the batches at or after an
// offset. So the transactions that ended there are derived again, too.
func (l *Log) setProducers(p *producers.State, from int64) {
	for s := range l.segments.All() {
		if len(l.transactions.AbortedBetween(max(s.Base, from), s.End)) > 0 {
			s.AbortedChanged = true
		}
	}
	l.transactions.Truncate(from)
	l.producers = p
	l.segments.FlagMissingFromState(from)
	l.transactions.FlagInterrupted(p, from, l.DamagedRanges())
	l.collectEnded()
}

// producersAt derives the producer state at an offset, from the latest intact snapshot below it
// and the batches after that. from is the offset of the snapshot.
func (l *Log) producersAt(t *env.Task, end int64) (p *producers.State, from int64, err error) {
	p, from, err = l.snapshots.Latest(t, end, func() int64 { return l.cleaner.Purged })
	if err != nil {
		return nil, 0, err
	}
	return p, from, l.replayProducers(t, p, from, end)
}

// replayProducers applies the intact batches of a range of offsets, including those below the log's
// start. It skips damaged ranges, and marks those that it finds: the caller has to account for them.
func (l *Log) replayProducers(t *env.Task, p *producers.State, from, end int64) error {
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
func (l *Log) replaySegment(t *env.Task, s *segment.Segment, p *producers.State, offsets record.Range) error {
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
func (l *Log) replayIntact(t *env.Task, s *segment.Segment, p *producers.State, offsets record.Range) (next int64, err error) {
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
