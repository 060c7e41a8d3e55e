package segment

import (
	"cmp"
	"errors"
	"iter"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/diskio"
)

// Sizes of the reads of Peek. The larger one is used for a batch that exceeds the smaller one.
const (
	peekBytes    = 1 << 20
	maxPeekBytes = 64 << 20
)

// Peek iterates over the batches of a log that is not open, from an offset on or somewhat before it. It
// changes no file. It does not check the batches, and skips the rest of a segment that it cannot read.
func Peek(t *env.Task, dir string, from int64) iter.Seq[record.Batch] {
	return func(yield func(record.Batch) bool) {
		l := NewList(Options{Dir: dir})
		l.Load(t.Do(env.Disk{Kind: env.List, Path: dir}).Entries)
		for s := range l.All() {
			if next := l.Next(s); next != nil && next.Base <= from {
				continue
			}
			if !peekSegment(t, s.Path(LogSuffix), s.peekPosition(t, from), yield) {
				return
			}
		}
	}
}

// peekPosition returns the position of a batch at or before an offset, according to the index of a segment.
func (s *Segment) peekPosition(t *env.Task, offset int64) (position int64) {
	if offset <= s.Base {
		return 0
	}
	index, _ := diskio.ReadFile(t, s.Path(IndexSuffix))
	for ; len(index) >= offsetEntrySize && s.Base+int64(be.Uint32(index)) <= offset; index = index[offsetEntrySize:] {
		position = max(position, int64(be.Uint32(index[4:])))
	}
	return position
}

// peekSegment yields the batches of a segment from a position on. It returns false if the iteration was stopped.
func peekSegment(t *env.Task, file string, position int64, yield func(record.Batch) bool) bool {
	for size := cmp.Or(t.Out().Knobs.PeekBytes, peekBytes); ; {
		chunk, start := diskio.Peek(t, file, position, size), position
		for b, err := range record.Batches(chunk) {
			if errors.Is(err, record.ErrTruncated) {
				break
			}
			if err != nil {
				return true
			}
			if !yield(b) {
				return false
			}
			position += int64(len(b))
		}
		if len(chunk) < size || (position == start && size == maxPeekBytes) {
			return true
		}
		if position == start {
			size = maxPeekBytes
		}
	}
}
