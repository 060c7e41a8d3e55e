package segment

import (
	"cmp"
	"errors"
	"slices"

	"odradek/node/assert"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/diskio"
)

// Load fills an empty list with the segments in a listing of the directory. Their ends are unknown until SetEnds.
func (l *List) Load(entries []env.Entry) {
	for _, e := range entries {
		if base, ok := ParseFileName(e.Name, LogSuffix); ok {
			s := newSegment(&l.dir, base)
			s.Size = e.Size
			l.segments = append(l.segments, s)
		}
	}
	slices.SortFunc(l.segments, func(a, b *Segment) int { return cmp.Compare(a.Base, b.Base) })
}

// InsertFirst adds a segment with an empty file before all others.
func (l *List) InsertFirst(base int64) {
	l.segments = slices.Insert(l.segments, 0, newSegment(&l.dir, base))
}

// SetEnds seals all loaded segments but the last, and lets each end at the base of the next one.
func (l *List) SetEnds() {
	for i := 1; i < len(l.segments); i++ {
		s := l.segments[i-1]
		s.Sealed, s.End = true, l.segments[i].Base
	}
}

// AddSummary adds a segment of which only the offsets, the size and the largest timestamp in ms are known. The
// timestamp may be TimestampUnknown.
func (l *List) AddSummary(base, end, size, latest int64) {
	summary := Summary{Base: base, End: end, Size: size, maxTimestampKnown: latest != TimestampUnknown}
	summary.maxTimestamp.Timestamp = latest
	l.segments = append(l.segments, &Segment{Summary: summary, dir: &l.dir})
}

// NewSegment returns an empty segment that is not in the list, for Replace.
func (l *List) NewSegment(base int64, file env.FileID) *Segment {
	return newEmptySegment(&l.dir, base, file)
}

// Add seals the active segment, and adds an empty one at the end of the log. The caller creates its file.
func (l *List) Add(base int64, file env.FileID) *Segment {
	if s := l.Active(); s != nil && !s.Sealed {
		s.seal()
	}
	l.segments = append(l.segments, l.NewSegment(base, file))
	l.assertContiguous(base)
	return l.Active()
}

// ApplyBatch is Segment.ApplyBatch, and remembers the position of the batch for RecentFrom.
func (l *List) ApplyBatch(s *Segment, b record.Batch, latest record.TimestampOffset, knobs *env.Knobs) {
	position := BatchPosition{s, b.BaseOffset(), b.LastOffset(), s.Size, int64(len(b))}
	l.recent.add(position, cmp.Or(knobs.RecentBatches, maxRecentBatches))
	s.ApplyBatch(b, latest)
}

// Replace puts a compacted segment in the place of a group with the same offsets. Running reads of the group begin
// again. The caller replaces the files. logEnd is the offset of the log's next record.
func (l *List) Replace(group []*Segment, s *Segment, logEnd int64) {
	first, last := group[0], group[len(group)-1]
	if s.Base != first.Base || s.End != last.End || last == l.Active() {
		assert.Failf("%s: the compacted segment [%d, %d) replaces [%d, %d), and the log ends at %d",
			l.dir.Dir, s.Base, s.End, first.Base, last.End, logEnd)
	}
	for _, old := range group {
		old.Removed = true
		old.Replacements++
		l.dir.Cache.remove(old)
	}
	i := slices.Index(l.segments, first)
	l.segments = slices.Concat(l.segments[:i], []*Segment{s}, l.segments[i+len(group):])
	l.assertContiguous(logEnd)
	l.recent.dropBefore(s.End)
	s.TouchIndexes()
}

// RemoveLast removes the active segment and its files.
func (l *List) RemoveLast(t *env.Task) error {
	s := l.Active()
	l.segments = l.segments[:len(l.segments)-1]
	return s.remove(t)
}

// OldEnd returns where the segments end that are before Start, or 0 if there are none. The active segment does not
// count, nor do those past the recovery point: their producers are in no snapshot yet.
func (l *List) OldEnd() int64 {
	if s := l.Before(min(l.Start, l.dir.Point.Offset) + 1); s != nil && s != l.First() {
		return s.Base
	}
	return 0
}

// RemoveOld deletes the segments before a result of OldEnd. It stops at one that is being replaced.
func (l *List) RemoveOld(t *env.Task, end int64) error {
	for len(l.segments) > 1 && l.segments[1].Base <= end && !l.First().Replacing {
		s := l.First()
		l.assertDeletable(s)
		l.segments = l.segments[1:]
		l.recent.dropBefore(s.End)
		if err := s.remove(t); err != nil {
			return err
		}
	}
	return nil
}

// RemovalAwaitsCheckpoint reports whether the oldest segment ends at or before Start, but past the recovery point.
func (l *List) RemovalAwaitsCheckpoint() bool {
	second := l.index(1)
	return second != nil && second.Base <= l.Start && second.Base > l.dir.Point.Offset
}

// Close closes the files of all segments for good. No task may be writing to them.
func (l *List) Close(t *env.Task) (err error) {
	l.dir.Closed = true
	if l.dir.hasWrongSummary {
		err = diskio.Remove(t, l.dir.Dir, SummaryFile)
	}
	errs := []error{err}
	for _, s := range l.segments {
		l.dir.Cache.remove(s)
		if s.File == 0 {
			continue
		}
		if done := t.Do(env.Disk{Kind: env.Close, File: s.File}); !errors.Is(done.Err, env.ErrNoFile) {
			errs = append(errs, done.Err)
		}
	}
	return errors.Join(errs...)
}

// assertContiguous is called when the list has changed: the segments cover the log without a gap.
func (l *List) assertContiguous(logEnd int64) {
	if !assert.Expensive {
		return
	}
	for i, s := range l.segments {
		end := logEnd
		if next := l.index(i + 1); next != nil {
			end = next.Base
		}
		if s.Removed || s.Base > s.End || s.End != end {
			assert.Failf("%s: segment %d ends at %d instead of %d, or is removed (%t)",
				l.dir.Dir, s.Base, s.End, end, s.Removed)
		}
	}
}

// assertDeletable is called before the oldest segment is deleted: it has no record that can be read.
func (l *List) assertDeletable(s *Segment) {
	if s.End > l.Start || s == l.Active() {
		assert.Failf("%s: segment %d with end %d is deleted, and the log has [%d, %d)",
			l.dir.Dir, s.Base, s.End, l.Start, l.Active().End)
	}
}
