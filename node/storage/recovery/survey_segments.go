package recovery

import (
	"slices"
	"strings"

	"odradek/node/record"
	"odradek/node/storage/epochs"
	"odradek/node/storage/segment"
)

// The survey of the segments below the recovery point. Another program may have deleted or emptied them,
// or restored older copies:
//
//	recorded start ... [missing] ... first segment | segment | [emptied] | segment ... recovery point

// start finds out whether the oldest segments are missing. Only retention and DeleteRecords advance the
// start, and both record it before they delete a file. So the recovery point says where the log starts,
// not the first file.
func (s *survey) start() ([]finding, error) {
	first, p := s.Segments.First(), s.Point
	hadRecords := !s.HasPoint || p.Offset > p.Start
	isMissing := hadRecords && first != nil && first.Base > p.Start
	return []finding{{subject: logStart, evidence: when(isMissing, oldestMissing) | s.withReplicas()}}, nil
}

// revivedSegments finds a segment at the recovery point although the one before it continues the log. A
// process may end after it has deleted a segment, and before that is durable. The next one appends to the
// segment before it. A power cut then revives the deleted file, which would hide the records 10 to 14:
//
//	segment 0:  records 0 to 9 | recovery point | records 10 to 14
//	segment 10: revived
func (s *survey) revivedSegments() ([]finding, error) {
	before := s.segmentBeyondPoint()
	if before == nil {
		return nil, nil
	}
	b, err := before.ReadIntactBatch(s.t, s.Point.Position, before.Size)
	isRevived := b != nil && b.BaseOffset() == s.Point.Offset
	return []finding{{subject: file, evidence: when(isRevived, revived), segment: before}}, err
}

// segmentBeyondPoint returns the segment that has bytes after the recovery point although another one
// begins at the point, or nil. Compaction causes that, too.
func (s *survey) segmentBeyondPoint() *segment.Segment {
	p := s.Point
	before := s.Segments.Before(p.Offset)
	if before == nil || p.Position == 0 || before.Size <= p.Position {
		return nil
	}
	if s.Segments.At(p.Offset) == before {
		return nil
	}
	return before
}

// isClosed reports whether a segment is sealed and lies below the recovery point. The scan reads the others.
func (s *survey) isClosed(x *segment.Segment) bool { return x.Sealed && x.End <= s.Point.Offset }

// missingRecords returns the finding that a closed segment lacks records.
func missingRecords(x *segment.Segment, d segment.Damage) finding {
	return finding{subject: sealedSegment, evidence: recordsMissing, segment: x, damage: d}
}

// knownDamage finds empty files, and the ranges that an earlier process found damaged and that still are.
func (s *survey) knownDamage() (found []finding, _ error) {
	for x := range s.Segments.All() {
		if from := x.AfterLastHole(0, x.Base, x.End); s.isClosed(x) && x.Size == 0 && from < x.End {
			found = append(found, missingRecords(x, segment.Damage{Range: record.Range{From: from, To: x.End}}))
		}
	}
	if !s.files[segment.DamageFile] {
		return found, nil
	}
	content, err := s.read(segment.DamageFile)
	if err != nil {
		return nil, err
	}
	for line := range strings.Lines(string(content)) {
		base, d, err := segment.ParseDamage(line)
		if err != nil {
			return append(found, finding{subject: file, evidence: unreadable | hint, name: segment.DamageFile}), nil
		}
		if !s.Segments.Has(base) {
			continue
		}
		s.SyncedBelow = max(s.SyncedBelow, d.To) // the scan must not take the range for a torn write
		x := s.Segments.At(base)
		if !s.fits(x, d) {
			continue
		}
		isIntact, err := s.isIntact(x, d)
		if err != nil {
			return nil, err
		}
		if !isIntact {
			found = append(found, missingRecords(x, d))
		}
	}
	return found, nil
}

// fits reports whether a range lies in a segment, below the recovery point.
func (s *survey) fits(x *segment.Segment, d segment.Damage) bool {
	hasBytes := 0 <= d.Position && d.Position <= d.EndPosition && d.EndPosition <= x.Size
	hasOffsets := x.Base <= d.From && d.From < d.To && (!x.Sealed || d.To <= x.End)
	return hasBytes && hasOffsets && d.To <= s.Point.Offset
}

// isIntact reports whether intact batches cover a range that was damaged.
func (s *survey) isIntact(x *segment.Segment, d segment.Damage) (bool, error) {
	offset := d.From
	_, err := x.EachBatch(s.t, d.Position, x.Size, func(b record.Batch, _ int64) (bool, error) {
		if offset >= d.To || record.Check(b) != nil || b.BaseOffset() != offset {
			return false, nil
		}
		offset = b.NextOffset()
		return true, nil
	})
	return offset == d.To, err
}

// uncheckedSegments returns the closed segments that the manifest does not cover, or all if those that it
// covers have another size than it says. The last one that it covers is among them if the next one is missing.
func (s *survey) uncheckedSegments() []*segment.Segment {
	listed, from, bytes := s.Expected, s.Expected.SegmentsTo, int64(0)
	for x := range s.Segments.All() {
		if x.Base < listed.SegmentsTo {
			bytes += x.Size
		}
	}
	if first := s.Segments.First(); first != nil && first.Base == listed.SegmentsFrom && bytes != listed.SegmentBytes {
		from = 0
	}
	return slices.DeleteFunc(s.Segments.Snapshot(), func(x *segment.Segment) bool {
		return x.End <= from || x.Size == 0 || !s.isClosed(x)
	})
}

// segmentEnd finds out whether a closed segment ends where the next one begins. One that overlaps it is a
// copy from before a truncation.
func (s *survey) segmentEnd(x *segment.Segment) ([]finding, error) {
	position, end, err := s.lastBatchEnd(x, x.End)
	hasExtra := end == x.End && position < x.Size
	return []finding{{
		subject: sealedSegment,
		evidence: when(end < x.End, recordsMissing) | when(hasExtra, extraBytes) | when(len(x.Damaged) > 0,
			knownDamage),
		segment:  x,
		position: position,
		damage:   segment.Damage{Range: record.Range{From: end, To: x.End}, Position: position, EndPosition: x.Size},
	}}, err
}

// lastBatchEnd returns the position and the offset after the last batch of a segment that should end at the
// offset limit.
func (s *survey) lastBatchEnd(x *segment.Segment, limit int64) (position, end int64, err error) {
	from, err := x.LastIndexedPosition(s.t)
	if err != nil {
		return 0, 0, err
	}
	position, end, err = s.followHeaders(x, from, limit)
	if err == nil && end == x.Base && from > 0 { // the index is wrong
		position, end, err = s.followHeaders(x, 0, limit)
	}
	return position, x.AfterLastHole(position, end, limit), err
}

// followHeaders is lastBatchEnd for the batches from a position on.
func (s *survey) followHeaders(x *segment.Segment, from, limit int64) (position, end int64, err error) {
	position, end = from, x.Base
	err = x.EachHeader(s.t, from, x.Size, func(b record.Batch, at int64) bool {
		size, _ := record.PeekSize(b)
		if b.BaseOffset() < end || b.NextOffset() > limit || at+int64(size) > x.Size || s.contradictsEpochs(b) {
			return false
		}
		position, end = at+int64(size), b.NextOffset()
		return true
	})
	return position, end, ignoreCorrupt(err)
}

// contradictsEpochs reports whether a batch has another leader epoch than their file says, and another
// replica may have the right one. Its segment may be a copy from before a truncation.
func (s *survey) contradictsEpochs(b record.Batch) bool {
	known := s.Epochs.EpochAt(b.BaseOffset())
	isKnown := known != epochs.None && b.BaseOffset() >= s.Segments.Start && b.PartitionLeaderEpoch() != epochs.None
	return isKnown && b.PartitionLeaderEpoch() != known && s.Repairable
}

// deriveEpochs reads the leader epochs from the headers below the recovery point. The scan adds the others.
func (s *survey) deriveEpochs() error {
	p := s.Point
	for x := range s.Segments.All() {
		if x.Base >= p.Offset {
			break
		}
		to := x.Size
		if x == s.Segments.At(p.Offset) && p.Position > 0 {
			to = min(to, p.Position)
		}
		err := x.EachHeader(s.t, 0, to, func(b record.Batch, _ int64) bool {
			s.Epochs.Assign(b.PartitionLeaderEpoch(), b.BaseOffset())
			return true
		})
		if ignoreCorrupt(err) != nil {
			return err
		}
	}
	s.Segments.FlagMissingFromState(0)
	return nil
}

// compaction derives the state of compaction from the headers below the recovery point, if it has no intact
// file. The scan has added the others.
func (s *survey) compaction() (found []finding, _ error) {
	if !s.Cleaner.MustBeDerived() {
		return nil, nil
	}
	for x := range s.Segments.All() {
		if x.Base >= s.Point.Offset {
			break
		}
		found = []finding{{subject: file, evidence: missing}}
		err := x.EachHeader(s.t, 0, x.Size, func(b record.Batch, _ int64) bool {
			s.Cleaner.Observe(b)
			return true
		})
		if segment.IsCorrupt(err) { // the rest of the segment is unknown
			s.Cleaner.ObserveUnreadable(x.End, s.HighWatermark)
		} else if err != nil {
			return nil, err
		}
	}
	return found, nil
}

// activeSegment reads what appends need of the last segment. It also notes which segments have aborted
// transactions.
func (s *survey) activeSegment() ([]finding, error) {
	for _, e := range s.entries {
		if base, ok := segment.ParseFileName(e.Name, segment.AbortedSuffix); ok && s.Segments.Has(base) {
			s.Segments.At(base).HasAbortedFile = true
		}
	}
	active := s.Segments.Active()
	if active == nil {
		return nil, nil
	}
	if err := active.LoadIndexes(s.t); err != nil {
		return nil, err
	}
	return nil, ignoreCorrupt(active.ReadFirstTimestamp(s.t)) // a read or the scrub finds the damaged range
}

// ignoreCorrupt returns nil if an error only means that records are damaged.
func ignoreCorrupt(err error) error {
	if segment.IsCorrupt(err) {
		return nil
	}
	return err
}
