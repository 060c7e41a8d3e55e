package adopt

import (
	"errors"
	"fmt"
	"path"
	"slices"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/compact"
	"odradek/node/storage/diskio"
	"odradek/node/storage/loss"
	"odradek/node/storage/manifest"
	"odradek/node/storage/producers"
	"odradek/node/storage/segment"
)

// partitionLog is a log that is not open. Only the first header of each segment is read, and the last few of the log.
type partitionLog struct {
	dir      string
	name     partitionName
	entries  []env.Entry
	segments []segment.Adopted

	point      checkpoint.Point
	firstDirty int64 // see compact.Point
}

// Reasons why a log cannot be converted.
var (
	errIncomplete = errors.New("incomplete")
	errOldFormat  = errors.New("old record format")
)

func endsEarly(end, reached int64) error {
	return fmt.Errorf("%w: it ends at offset %d, and had reached %d", errIncomplete, end, reached)
}

// listLog lists the files of a log. The end of the last segment is not known yet.
func listLog(t *env.Task, dir string, name partitionName) (*partitionLog, error) {
	entries, err := diskio.List(t, dir)
	l := &partitionLog{dir: dir, name: name, entries: entries}
	list := l.newList()
	for s := range list.All() {
		l.segments = append(l.segments, segment.Adopted{Base: s.Base, End: s.End, Size: s.Size})
	}
	return l, err
}

func (l *partitionLog) newList() *segment.List {
	list := segment.NewList(segment.Options{Dir: l.dir})
	list.Load(l.entries)
	list.SetEnds()
	return list
}

// readEnd returns the offset after the last batch. The error wraps errIncomplete if a write or a compaction was
// interrupted.
func (l *partitionLog) readEnd(t *env.Task) (end int64, err error) {
	if slices.ContainsFunc(l.entries, func(e env.Entry) bool { return path.Ext(e.Name) == ".swap" }) {
		return 0, fmt.Errorf("%w compaction", errIncomplete)
	}
	list := l.newList()
	s := list.Active()
	if s == nil {
		return l.point.Start, nil
	}
	end, err = readSegmentEnd(t, s)
	return end, errors.Join(err, list.Close(t))
}

// readSegmentEnd returns the offset after the last batch of a segment.
func readSegmentEnd(t *env.Task, s *segment.Segment) (end int64, err error) {
	indexed, err := s.LastIndexedPosition(t)
	if err != nil {
		return 0, err
	}
	end = s.Base
	at, err := s.EachBatch(t, indexed, s.Size, func(b record.Batch, _ int64) (bool, error) {
		isIntact := record.Check(b) == nil && b.BaseOffset() >= end
		end = b.NextOffset()
		return isIntact, nil
	})
	if err == nil && at != s.Size {
		err = fmt.Errorf("%w at byte %d of segment %d", errIncomplete, at, s.Base)
	}
	return end, err
}

// readFirstHeaders sets the timestamps of the segments. It returns errOldFormat if one begins with an old record.
func (l *partitionLog) readFirstHeaders(t *env.Task) error {
	const atMagic = 16 // in all formats
	timestamp := t.Now().Wall
	for i, s := range slices.Backward(l.segments) {
		head := diskio.Peek(t, path.Join(l.dir, segment.FileName(s.Base, segment.LogSuffix)), 0, record.HeaderSize)
		isWritten := len(head) > atMagic && record.Batch(head).Length() > record.Overhead // see log.preallocate
		if isWritten && head[atMagic] < record.Magic {
			return errOldFormat
		}
		if isWritten && len(head) == record.HeaderSize && record.Batch(head).MaxTimestamp() > 0 {
			timestamp = record.Batch(head).MaxTimestamp()
		}
		l.segments[i].Timestamp = timestamp
	}
	return nil
}

// completePoint turns the offsets from Kafka's files into a recovery point at the end of the log.
func (l *partitionLog) completePoint(t *env.Task) error {
	p := &l.point
	if p.Offset == 0 && hasEntry(l.entries, checkpoint.PointFile) {
		// Kafka was started without the way back. It has exited before it opened the log, and left empty files.
		if err := l.readOwnOffsets(t); err != nil {
			return err
		}
		*p = checkpoint.Point{Start: p.Start, HighWatermark: p.HighWatermark, Offset: p.Offset}
	}
	end, err := l.readEnd(t)
	if err != nil {
		return err
	}
	if end < max(p.Offset, p.Start) {
		return endsEarly(end, max(p.Offset, p.Start))
	}
	if n := len(l.segments); n > 0 {
		l.segments[n-1].End = end
		p.Start, p.Position = max(p.Start, l.segments[0].Base), l.segments[n-1].Size
	}
	p.Offset, p.HighWatermark = end, min(max(p.HighWatermark, p.Start), end)
	if l.firstDirty > end {
		l.firstDirty = 0 // of an earlier topic with this name
	}
	p.LastStable = p.HighWatermark
	if p.HighWatermark < end {
		p.LastStable = p.Start // the markers of any transactions may be among the uncommitted records
	}
	return l.sumAborted(t)
}

// sumAborted sets the checksum of the aborted transactions.
func (l *partitionLog) sumAborted(t *env.Task) error {
	var aborted []producers.EndedTransaction
	for _, s := range l.segments {
		name := segment.FileName(s.Base, segment.AbortedSuffix)
		file, err := diskio.ReadFile(t, path.Join(l.dir, name))
		if err != nil && !errors.Is(err, env.ErrNotExist) {
			return err
		}
		some := producers.DecodeAborted(file, s.Base, s.End)
		if len(producers.EncodeAborted(some)) != len(file) {
			l.point.Aborted = checkpoint.UnknownAborted
			return nil
		}
		aborted = append(aborted, some...)
	}
	var all producers.Transactions
	all.SetAborted(aborted)
	l.point.Aborted = all.AbortedChecksum(l.point.Start, l.point.Offset)
	return nil
}

// writeOwnFiles writes the files with which Odradek opens the log without reading its records.
func (l *partitionLog) writeOwnFiles(t *env.Task, isCompacted bool) error {
	for _, name := range []string{segment.AdoptedFile, segment.AdoptedCopyFile} {
		if err := diskio.WriteAndRename(t, path.Join(l.dir, name), segment.EncodeAdopted(l.segments)); err != nil {
			return err
		}
	}
	cleaned := min(l.firstDirty, l.point.HighWatermark)
	cleaner := compact.NewState(l.dir, &compact.Policy{Compact: isCompacted})
	cleaner.Point = compact.Point{FirstDirty: cleaned, Compacted: cleaned, Purged: cleaned, Horizon: compact.Never}
	if err := cleaner.Save(t); err != nil {
		return err
	}
	w := checkpoint.NewWriter(l.dir)
	w.Next = l.point
	return errors.Join(w.Write(t), w.Close(t))
}

// readOwnOffsets sets the offsets from the files of Odradek.
func (l *partitionLog) readOwnOffsets(t *env.Task) error {
	file, err := diskio.ReadFile(t, path.Join(l.dir, checkpoint.PointFile))
	if err != nil && !errors.Is(err, env.ErrNotExist) {
		return err
	}
	l.point, _, _ = checkpoint.Parse(file)
	cleaner := compact.NewState(l.dir, &compact.Policy{})
	if _, err := cleaner.Load(t); err != nil {
		return err
	}
	l.firstDirty = cleaner.FirstDirty
	return nil
}

// checkOwnFiles is readOwnOffsets. The error wraps errIncomplete unless the log was closed and has all its records.
func (l *partitionLog) checkOwnFiles(t *env.Task, expected manifest.ExpectedLog) error {
	if err := l.readOwnOffsets(t); err != nil {
		return err
	}
	lacksOldest := len(l.segments) > 0 && l.segments[0].Base > max(l.point.Start, expected.Start)
	if lacksOldest || hasEntry(l.entries, segment.DamageFile) || hasEntry(l.entries, loss.FlagFile) {
		return fmt.Errorf("%w: records are damaged or missing", errIncomplete)
	}
	end, err := l.readEnd(t)
	switch {
	case err != nil:
		return err
	case end < expected.End:
		return endsEarly(end, expected.End)
	case end != l.point.Offset:
		return fmt.Errorf("%w: it ends at offset %d, and was saved at %d", errIncomplete, end, l.point.Offset)
	}
	return l.checkClosedSegments(t, expected)
}

// checkClosedSegments checks that each segment reaches the next one; for Kafka a loss would look like a compaction. It
// does not read the segments that the manifest covers if they have its size.
func (l *partitionLog) checkClosedSegments(t *env.Task, expected manifest.ExpectedLog) (err error) {
	bytes := int64(0)
	for _, s := range l.segments {
		if s.Base < expected.SegmentsTo {
			bytes += s.Size
		}
	}
	list := l.newList()
	defer func() { err = errors.Join(err, list.Close(t)) }()
	if _, err := list.LoadAdopted(t, func(name string) bool { return hasEntry(l.entries, name) }); err != nil {
		return err
	}
	for s := range list.All() {
		if list.Next(s) == nil || (s.Base < expected.SegmentsTo && bytes == expected.SegmentBytes) {
			continue
		}
		end, err := readSegmentEnd(t, s)
		if err != nil {
			return err
		}
		if s.AfterLastHole(s.Size, end, s.End) < s.End {
			return fmt.Errorf("%w: offsets %d to %d are missing", errIncomplete, end, s.End-1)
		}
	}
	return nil
}
