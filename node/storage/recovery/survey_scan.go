package recovery

import (
	"odradek/node/record"
	"odradek/node/storage/epochs"
	"odradek/node/storage/segment"
)

// scanStart finds the segment of the recovery point.
func (s *survey) scanStart() ([]finding, error) {
	if !s.hasEpochs {
		if err := s.deriveEpochs(); err != nil {
			return nil, err
		}
	}
	p, first := s.Point, s.Segments.First()
	f := finding{subject: scanStart, segment: s.Segments.Before(p.Offset + 1)}
	switch {
	case first == nil:
		f.evidence = noSegment
	case f.segment == nil:
		f.evidence = segmentsLater | when(s.HasPoint && first.Base > p.Start, gapBeforeFirst)
	case f.segment.Base < p.Offset:
		f.position = p.Position
		f.evidence = when(p.Position == 0, noPosition) | when(f.segment == first && p.Offset <= p.Start, pointAtStart)
	}
	f.evidence |= when(p.Offset > p.Start, recordsBelow)
	if !f.evidence.has(noPosition) || f.evidence.has(pointAtStart) {
		return []finding{f}, nil
	}
	// If the point is an older one, the cleaner may have joined its segment with the one before.
	if next := s.Segments.Next(f.segment); next != nil {
		_, end, err := s.lastBatchEnd(f.segment, next.Base)
		if err != nil || end == next.Base {
			f.evidence |= nextContinues
			return []finding{f}, err
		}
	}
	// The segment that began at the point is missing. It was empty, but records before it may be missing with it.
	_, end, err := s.lastBatchEnd(f.segment, p.Offset)
	f.evidence |= when(f.segment.AfterDamage(end) < p.Offset, recordsMissing)
	return []finding{f}, err
}

// pointSegment finds out whether the segment that is scanned reaches the position where the scan begins. It
// loads the indexes below.
func (s *survey) pointSegment() ([]finding, error) {
	x, position := s.scan.segment, s.scan.position
	if position > s.scan.fileSize {
		return []finding{{subject: pointSegment, evidence: misplaced | s.withReplicas()}}, nil
	}
	isIntact, err := x.LoadIndexesBelow(s.t, position, s.End)
	if err != nil || position == 0 {
		return nil, err
	}
	last, err := x.PositionOf(s.t, s.End-1)
	fits := last == position && x.AfterLastHole(position, x.Base, s.End) == s.End
	if err == nil {
		err = x.EachHeader(s.t, last, position, func(b record.Batch, at int64) bool {
			size, _ := record.PeekSize(b)
			fits = b.NextOffset() == s.End && at+int64(size) == position && !s.contradictsEpochs(b)
			return false
		})
	}
	e := when(!fits, misplaced) | when(!isIntact, headersDamaged) | s.withReplicas()
	return []finding{{subject: pointSegment, evidence: e}}, ignoreCorrupt(err)
}

// atEnd returns the facts that decide whether a repair can replace records at the current end.
func (s *survey) atEnd() evidence {
	syncedEnd := max(s.Point.Offset, s.HighWatermark, s.Expected.End, s.SyncedBelow)
	return when(s.End < syncedEnd, synced) | s.withReplicas()
}

// epochOrder finds the batches whose leader epoch is not between those of their neighbours. No CRC covers
// the epoch, and epochs never descend in a log, so such an epoch was damaged on disk. This reads all
// headers, so it is skipped if no repair could follow.
//
//	epochs:  3 3 [7] 3 4    5 5 [1] 5
func (s *survey) epochOrder() ([]finding, error) {
	s.wrongEpochs = nil
	if !s.atEnd().has(synced | repairable) {
		return nil, nil
	}
	s.wrongEpochs = map[int64]bool{}
	var descents []epochDescent
	before := s.Epochs.Latest()
	epoch, position := int32(epochs.None), int64(-1) // of the batch whose successor is read next
	err := s.scan.segment.EachHeader(s.t, s.scan.position, s.scan.fileSize, func(b record.Batch, at int64) bool {
		next := b.PartitionLeaderEpoch()
		switch {
		case position < 0:
		case epoch < before:
			s.wrongEpochs[position] = true
		case epoch > next && next >= before:
			descents = append(descents, epochDescent{position, at})
		default:
			before = epoch
		}
		epoch, position = next, at
		return true
	})
	if err := ignoreCorrupt(err); err != nil {
		return nil, err
	}
	return nil, s.confirmDescents(descents)
}

// epochDescent is the positions of a batch and of its successor, which has a lower leader epoch.
type epochDescent struct{ batch, successor int64 }

// confirmDescents takes the epoch of a batch for wrong if its successor is intact. The header of a write that a power
// cut has torn can have any epoch, and says nothing about the synced batch before it.
func (s *survey) confirmDescents(descents []epochDescent) error {
	x := s.scan.segment
	for _, d := range descents {
		_, err := x.EachBatch(s.t, d.successor, s.scan.fileSize, func(b record.Batch, _ int64) (bool, error) {
			s.wrongEpochs[d.batch] = record.Check(b) == nil
			return false, nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// batches passes a finding about each further batch of the scanned segment to visit, until one is not kept.
// It returns the finding about what follows the last batch that was kept.
func (s *survey) batches(visit func(finding) (isKept bool, err error)) ([]finding, error) {
	x := s.scan.segment
	_, err := x.EachBatch(s.t, x.Size, s.scan.fileSize, func(b record.Batch, at int64) (bool, error) {
		isIntact := record.Check(b) == nil
		e := when(isIntact, intact) |
			when(isIntact && x.Continues(b, s.End), continues) |
			when(s.wrongEpochs[at], wrongEpoch) |
			s.atEnd()
		return visit(finding{subject: batch, evidence: e, data: b, segment: x, position: at})
	})
	if err != nil {
		return nil, err
	}
	return s.rest()
}

// rest finds out what follows the last batch that was kept. It searches for intact batches only if a repair
// could fill the hole before them.
func (s *survey) rest() ([]finding, error) {
	x, size := s.scan.segment, s.scan.fileSize
	next := s.Segments.Next(x)
	f := finding{subject: interruption, segment: x, position: x.Size}
	f.evidence = when(x.Size == size, fileEnds) | when(next != nil && next.Base == s.End, nextContinues) | s.atEnd()
	limit := s.End + size - x.Size // a record takes at least one byte, so offsets are below
	if next != nil {
		limit = next.Base
	}
	if f.evidence.has(fileEnds) || !f.evidence.has(synced|repairable) || limit <= s.End {
		return []finding{f}, nil
	}
	position, base, found, err := x.FindIntactBatch(s.t, x.Size, size, s.End, limit)
	if !found {
		position, base = size, limit
	}
	f.evidence |= when(found || next != nil, recordsFollow)
	f.damage = segment.Damage{Range: record.Range{From: s.End, To: base}, Position: x.Size, EndPosition: position}
	return []finding{f}, err
}

// gap returns a finding if the next segment of the scan does not begin at the end of the log, and otherwise
// nil.
func (s *survey) gap() []finding {
	next, x := s.scan.segment, s.scan.previous
	if s.scan.position > 0 || next.Base == s.End {
		return nil
	}
	f := finding{subject: interruption, evidence: s.atEnd()}
	if x != nil && next.Base > s.End {
		f.evidence |= recordsFollow
		f.segment = x
		f.damage = segment.Damage{
			Range: record.Range{From: s.End, To: next.Base}, Position: x.Size, EndPosition: x.Size,
		}
	}
	return []finding{f}
}
