package storage

import (
	"errors"
	"fmt"
	"slices"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/diskio"
)

// loadIndexes makes sure that a segment's indexes are in memory. They are read from their files
// or, if these are missing or damaged, rebuilt from the records.
func (l *Log) loadIndexes(t *env.Task, s *segment) error {
	if s.offsetIndex == nil {
		if err := l.readOrRebuildIndexes(t, s); err != nil {
			return err
		}
	}
	if !s.removed {
		l.opts.IndexCache.touch(l, s)
	}
	return nil
}

// readOrRebuildIndexes reads and checks the index files of a segment, and rebuilds them if they
// are missing or damaged.
func (l *Log) readOrRebuildIndexes(t *env.Task, s *segment) error {
	index, times, err := l.readIndexes(t, s)
	readable := err == nil
	if readable {
		err = l.checkIndexes(t, s, index, times)
	}
	if errors.Is(err, errIndex) || errors.Is(err, env.ErrNotExist) {
		l.logRebuild(t, s, err)
		if err = l.rebuildIndexes(t, s); !readable || !isCorrupt(err) {
			return err
		}
		err = nil // the records are damaged too; the index still helps to find others
	}
	if err == nil {
		s.setIndexes(index, times)
	}
	return err
}

// logRebuild logs the first index of the log that is missing or damaged. It is silent during
// recovery, where a crash is the usual reason.
func (l *Log) logRebuild(t *env.Task, s *segment, cause error) {
	if l.recovered && !l.rebuildLogged && !s.removed {
		l.rebuildLogged = true
		t.Out().Logf(env.Warn, "%s: index files of segment %d are missing or damaged (%v): rebuilding them from the records. Further rebuilds for this partition are not logged", l.opts.Dir, s.base, cause)
	}
}

// setIndexes stores indexes that were read from files.
func (s *segment) setIndexes(index *OffsetIndex, times *TimeIndex) {
	if s.offsetIndex != nil {
		return // another task has loaded them
	}
	s.offsetIndex, s.timeIndex = index, times
	s.savedOffsetEntries, s.savedTimeEntries = index.Len(), times.Len()
	if at, relative := times.Last(); at > s.maxTimestamp.Timestamp {
		s.maxTimestamp = record.TimestampOffset{Timestamp: at, Offset: relative}
	}
}

func (l *Log) readIndexes(t *env.Task, s *segment) (*OffsetIndex, *TimeIndex, error) {
	b, err := diskio.ReadFile(t, l.path(fileName(s.base, indexSuffix)))
	if err != nil {
		return nil, nil, err
	}
	index, err := ParseOffsetIndex(b, s.size)
	if err != nil {
		return nil, nil, err
	}
	if b, err = diskio.ReadFile(t, l.path(fileName(s.base, timeSuffix))); err != nil {
		return nil, nil, err
	}
	times, err := ParseTimeIndex(b)
	return index, times, err
}

// rebuildIndexes derives the indexes of a segment from its batch headers, and saves them.
func (l *Log) rebuildIndexes(t *env.Task, s *segment) error {
	rebuilt := newSegment(s.base, s.file)
	err := l.eachHeader(t, s, 0, s.size, func(b record.Batch, at int64) bool {
		size, _ := record.PeekSize(b)
		rebuilt.size = at
		rebuilt.applyHeader(b, int64(size), l.opts.Config.IndexInterval)
		return true
	})
	if err != nil {
		return fmt.Errorf("rebuild the index of segment %d: %w", s.base, err)
	}
	rebuilt.timeIndex.Append(rebuilt.maxTimestamp.Timestamp, rebuilt.maxTimestamp.Offset)
	s.offsetIndex, s.timeIndex, s.maxTimestamp = rebuilt.offsetIndex, rebuilt.timeIndex, rebuilt.maxTimestamp
	s.emptyTimestamp = rebuilt.emptyTimestamp
	s.savedOffsetEntries, s.savedTimeEntries = s.offsetIndex.Len(), s.timeIndex.Len()
	return l.saveRebuiltIndexes(t, s, slices.Clone(rebuilt.offsetIndex.Bytes(0)), slices.Clone(rebuilt.timeIndex.Bytes(0)))
}

// saveRebuiltIndexes writes rebuilt indexes to their files. On a full disk the next start has to
// rebuild them again.
func (l *Log) saveRebuiltIndexes(t *env.Task, s *segment, index, times []byte) error {
	if l.stopErr != nil || s.removed { // a cleaned segment may have its name now
		return nil
	}
	l.writers++
	defer func() { l.writers-- }()
	err := l.saveIndex(t, fileName(s.base, indexSuffix), index, 0)
	if err == nil {
		err = l.saveIndex(t, fileName(s.base, timeSuffix), times, 0)
	}
	if errors.Is(err, env.ErrNoSpace) {
		return nil
	}
	return err
}

// applyHeader updates the largest timestamp and the indexes for a batch of which only the header
// was read. size is that of the whole batch; an index entry follows after interval bytes.
func (s *segment) applyHeader(b record.Batch, size, interval int64) {
	s.observeTimestamp(b, b.MaxTimestamp())
	if s.bytesSinceEntry > interval {
		s.offsetIndex.Append(b.LastOffset()-s.base, s.size)
		s.timeIndex.Append(s.maxTimestamp.Timestamp, s.maxTimestamp.Offset)
		s.bytesSinceEntry = 0
	}
	s.bytesSinceEntry += size
}
