package storage

import (
	"cmp"
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
)

// scanWindow is how many bytes of a segment are read at a time. Scans of headers begin with
// firstWindow, because an index leads close to the header that is searched, and double it each time.
const (
	scanWindow  = 256 << 10
	firstWindow = 8 << 10
)

// CorruptError is returned for bytes of a segment that are not a valid batch.
type CorruptError struct {
	Segment  int64
	Position int64
	Err      error
}

func (e *CorruptError) Error() string {
	return fmt.Sprintf("segment %d at byte %d: %v", e.Segment, e.Position, e.Err)
}
func (e *CorruptError) Unwrap() error { return e.Err }

// errSegmentRemoved is returned if a segment was deleted or truncated, or the log closed, during
// an operation.
var errSegmentRemoved = errors.New("segment was deleted or its log closed")

// openFile makes sure that a segment's file is open.
func (l *Log) openFile(t *env.Task, s *segment) error {
	switch {
	case s.removed || l.closed:
		return errSegmentRemoved
	case s.file != 0:
		return nil
	}
	file := t.Out().NewFile()
	done := t.Do(env.Disk{Kind: env.Open, File: file, Path: l.path(fileName(s.base, logSuffix))})
	if done.Err != nil && s.removed {
		return errSegmentRemoved
	}
	if done.Err != nil {
		return fmt.Errorf("open segment %d: %w", s.base, done.Err)
	}
	if s.file != 0 || s.removed || l.closed { // another task has opened or removed it
		t.Do(env.Disk{Kind: env.Close, File: file})
		return l.openFile(t, s)
	}
	s.file = file
	return nil
}

// readBytes reads a part of a segment's file.
func (l *Log) readBytes(t *env.Task, s *segment, at, size int64) ([]byte, error) {
	return l.readInto(nil, t, s, at, size)
}

// readInto is readBytes with a buffer that it overwrites if it is large enough.
func (l *Log) readInto(buffer []byte, t *env.Task, s *segment, at, size int64) ([]byte, error) {
	if err := l.openFile(t, s); err != nil {
		return nil, err
	}
	done := t.Do(env.Disk{Kind: env.Read, File: s.file, Off: at, Len: int(size), Data: buffer[:0]})
	if done.Err != nil && s.removed {
		return nil, errSegmentRemoved
	}
	if done.Err != nil {
		return nil, fmt.Errorf("read segment %d at byte %d: %w", s.base, at, done.Err)
	}
	return done.Data, nil
}

// scanBytes returns how many bytes a scan reads at a time.
func scanBytes(t *env.Task) int64 { return cmp.Or(t.Out().Knobs.ScanBytes, scanWindow) }

// eachHeader calls visit with the header of each batch between two positions, until it returns
// false. Only the header's bytes of the Batch are valid. It skips damaged ranges.
func (l *Log) eachHeader(t *env.Task, s *segment, at, to int64, visit func(b record.Batch, at int64) bool) error {
	var window []byte
	first, readSize := at, min(firstWindow, scanBytes(t)) // position of the window, size of the next one
	for {
		if at = s.skipDamage(at); at >= to {
			return nil
		}
		if have := first + int64(len(window)) - at; have < record.HeaderSize {
			data, err := l.readBytes(t, s, at, min(readSize, to-at))
			if err != nil {
				return err
			}
			window, first, readSize = data, at, min(2*readSize, scanBytes(t))
		}
		head := record.Batch(window[at-first:])
		if len(head) < record.HeaderSize {
			return &CorruptError{s.base, at, record.ErrTruncated}
		}
		size, err := record.PeekSize(head)
		if err != nil {
			return &CorruptError{s.base, at, err}
		}
		if !visit(head[:record.HeaderSize], at) {
			return nil
		}
		at += int64(size)
	}
}

// eachBatch calls visit with each whole batch between two positions, until it returns false. It
// stops without an error at bytes that cannot be a whole batch, and returns the position where it
// stopped. It skips damaged ranges. A batch is valid only until visit returns.
func (l *Log) eachBatch(t *env.Task, s *segment, at, to int64, visit func(b record.Batch, at int64) (bool, error)) (int64, error) {
	var buffer, window []byte // window is the part of buffer from at on
	for at < to {
		if next := s.skipDamage(at); next != at {
			at, window = next, nil
			continue
		}
		size := int64(record.HeaderSize)
		if len(window) >= record.Overhead {
			n, err := record.PeekSize(window)
			if err != nil {
				return at, nil
			}
			size = int64(n)
		}
		if size > to-at {
			return at, nil
		}
		if int64(len(window)) >= size {
			more, err := visit(record.Batch(window[:size:size]), at)
			if err != nil || !more {
				return at, err
			}
			at, window = at+size, window[size:]
			continue
		}
		data, err := l.readInto(buffer, t, s, at, min(max(scanBytes(t), size), to-at))
		if err != nil || int64(len(data)) < size {
			return at, err
		}
		buffer, window = data, data
	}
	return at, nil
}

// positionOf returns the position of the first batch that ends at or after an offset.
func (l *Log) positionOf(t *env.Task, s *segment, offset int64) (int64, error) {
	if offset <= s.base {
		return 0, nil
	}
	if offset >= s.end {
		return s.size, nil
	}
	if err := l.loadIndexes(t, s); err != nil {
		return 0, err
	}
	position, valid, err := l.walkToOffset(t, s, offset, s.offsetIndex.Lookup(offset-1-s.base)) // the batch at the offset itself may not be written yet, so look up the one before
	if valid || err != nil {
		return position, err
	}
	from := int64(0)
	if s.end <= l.recoveryPoint.Offset { // the segment's indexes do not change any more
		l.logRebuild(t, s, errIndex)
		if err := l.rebuildIndexes(t, s); err != nil {
			return 0, err
		}
		from = s.offsetIndex.Lookup(offset - 1 - s.base)
	}
	position, _, err = l.walkToOffset(t, s, offset, from)
	return position, err
}

// walkToOffset finds an offset by reading headers from the position of an earlier batch. It
// reports false if no batch begins at that position: the index that named it is damaged although
// it is well formed.
func (l *Log) walkToOffset(t *env.Task, s *segment, offset, from int64) (position int64, valid bool, err error) {
	position, valid = s.size, true
	checkFirst := from > 0 && !mutant.On("B14") // KAFKA-2012: the index is trusted
	err = l.eachHeader(t, s, from, s.size, func(b record.Batch, at int64) bool {
		if checkFirst && at == from {
			if valid = b.Magic() == record.Magic && b.BaseOffset() >= s.base && b.LastOffset() < offset; !valid {
				return false
			}
		}
		if b.LastOffset() >= offset {
			position = at
			return false
		}
		size, _ := record.PeekSize(b)
		position = at + int64(size)
		return b.NextOffset() < offset
	})
	if err == nil && position > s.size { // no checksum covers the length
		err = &CorruptError{s.base, position, record.ErrSize}
	}
	var damage *CorruptError
	if checkFirst && errors.As(err, &damage) && damage.Position == from {
		return 0, false, nil
	}
	return position, valid, err
}
