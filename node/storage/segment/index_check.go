package segment

import (
	"cmp"
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/record"
)

// maxCheckedBytes bounds what a check of indexes reads of a segment, in bytes. An offset index
// whose last entry is followed by more than this (or four index intervals) lacks entries.
const maxCheckedBytes = 1 << 20

// checkedBytes returns how many bytes after an entry of the offset index a check reads at most.
func (s *Segment) checkedBytes(t *env.Task) int64 {
	return max(cmp.Or(t.Out().Knobs.CheckedIndexBytes, maxCheckedBytes), *s.dir.IndexInterval*4)
}

// checkIndexes returns errIndex for indexes that are well formed, but do not belong to the segment
// or lack entries. It reads the batches that the last entries refer to, and those after them:
//
//	| entry .... last entry | no larger timestamp, and not too much data |
//
// So its cost is bounded. The other entries are checked when they are used (TimeSearchStart,
// walkToOffset).
func (s *Segment) checkIndexes(t *env.Task, index *offsetIndex, times *timeIndex) error {
	times.Truncate(s.End - s.Base) // recovery may have truncated the segment
	last, position := index.last()
	latest, at := times.Last()
	maxPosition, problem := position+s.checkedBytes(t), ""
	err := s.EachHeader(t, position, s.Size, func(b record.Batch, p int64) bool {
		switch {
		case p == position && p > 0 && !isBatchWithin(b, s.Base, s.Base+last):
			problem = "its last entry refers to no batch"
		case p >= maxPosition:
			problem = "entries are missing"
		case b.Count() == 0:
			s.observeTimestamp(b, b.MaxTimestamp())
		case b.MaxTimestamp() > latest:
			problem = "a later timestamp is missing"
		}
		return problem == ""
	})
	if err != nil && !IsCorrupt(err) {
		return err
	}
	if problem == "" && !isCorruptAt(err, position) {
		stamped, err := s.hasTimestamp(t, index, latest, at)
		if stamped || err != nil {
			return err
		}
		problem = "no batch has its largest timestamp"
	}
	return fmt.Errorf("%w: %s", errIndex, problem)
}

// isCorruptAt reports whether err says that no batch begins at the position of an index entry.
func isCorruptAt(err error, position int64) bool {
	var damage *CorruptError
	return position > 0 && errors.As(err, &damage) && damage.Position == position
}

// isBatchWithin reports whether a batch lies between two offsets, both included.
func isBatchWithin(b record.Batch, from, to int64) bool {
	return b.Magic() == record.Magic && b.BaseOffset() >= from && b.LastOffset() <= to
}

// hasTimestamp reports whether the batch at a relative offset has this largest timestamp, as an
// entry of the time index says. It also reports true if that cannot be checked.
func (s *Segment) hasTimestamp(t *env.Task, index *offsetIndex, timestamp, relative int64) (ok bool, err error) {
	offset := s.Base + relative
	if relative < 0 || s.DamageBetween(offset, offset+1) != nil {
		return true, nil
	}
	from := index.Lookup(relative)
	err = s.EachHeader(t, from, s.Size, func(b record.Batch, p int64) bool {
		found := b.LastOffset() >= offset
		ok = p-from > s.checkedBytes(t) || (found && b.BaseOffset() <= offset && b.MaxTimestamp() == timestamp)
		return !found && !ok
	})
	if IsCorrupt(err) {
		return !isCorruptAt(err, from), nil
	}
	return ok, err
}
