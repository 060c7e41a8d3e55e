package storage

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
)

// maxCheckedBytes bounds what a check of indexes reads of a segment, in bytes. An offset index
// whose last entry is followed by more than this (or four index intervals) lacks entries.
const maxCheckedBytes = 1 << 20

// checkedBytes returns how many bytes after an entry of the offset index a check reads at most.
func (l *Log) checkedBytes(t *env.Task) int64 {
	return max(cmp.Or(t.Out().Knobs.CheckedIndexBytes, maxCheckedBytes), 4*l.opts.Config.IndexInterval)
}

// checkIndexes returns errIndex for indexes that are well formed, but do not belong to the segment
// or lack entries. It reads the batches that the last entries refer to, and those after them:
//
//	| entry .... last entry | no larger timestamp, and not too much data |
//
// So its cost is bounded. The other entries are checked when they are used (timeSearchStart,
// walkToOffset).
func (l *Log) checkIndexes(t *env.Task, s *segment, index *OffsetIndex, times *TimeIndex) error {
	if mutant.On("B14") {
		return nil
	}
	times.Truncate(s.end - s.base) // recovery may have truncated the segment
	last, position := index.last()
	latest, at := times.Last()
	maxPosition, problem := position+l.checkedBytes(t), ""
	err := l.eachHeader(t, s, position, s.size, func(b record.Batch, p int64) bool {
		switch {
		case p == position && p > 0 && !isBatchWithin(b, s.base, s.base+last):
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
	if err != nil && !isCorrupt(err) {
		return err
	}
	if problem == "" && !isCorruptAt(err, position) {
		stamped, err := l.hasTimestamp(t, s, index, latest, at)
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
func (l *Log) hasTimestamp(t *env.Task, s *segment, index *OffsetIndex, timestamp, relative int64) (ok bool, err error) {
	offset := s.base + relative
	if relative < 0 || slices.ContainsFunc(s.damaged, func(d damagedRange) bool { return d.From <= offset && offset < d.To }) {
		return true, nil
	}
	from := index.Lookup(relative)
	err = l.eachHeader(t, s, from, s.size, func(b record.Batch, p int64) bool {
		found := b.LastOffset() >= offset
		ok = p-from > l.checkedBytes(t) || found && b.BaseOffset() <= offset && b.MaxTimestamp() == timestamp
		return !found && !ok
	})
	if isCorrupt(err) {
		return !isCorruptAt(err, from), nil
	}
	return ok, err
}

// timeSearchStart returns the offset from which to search for a record with at least this
// timestamp. If the time index is wrong there, it is rebuilt.
func (l *Log) timeSearchStart(t *env.Task, s *segment, timestamp int64) (int64, error) {
	latest, relative := s.timeIndex.before(timestamp)
	if s.end > l.recoveryPoint.Offset || mutant.On("B14") { // the entry was made by this process and is not on disk yet
		return s.base + max(relative, 0), nil
	}
	ok, err := l.hasTimestamp(t, s, s.offsetIndex, latest, relative)
	if ok || err != nil {
		return s.base + max(relative, 0), err
	}
	l.logRebuild(t, s, fmt.Errorf("%w: the timestamp of an entry differs from that of its batch", errIndex))
	if err := l.rebuildIndexes(t, s); err != nil {
		if isCorrupt(err) {
			err = nil // the whole segment is searched
		}
		return s.base, err
	}
	return s.base + s.timeIndex.Lookup(timestamp), nil
}
