package segment

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/diskio"
)

// LoadIndexes makes sure that a segment's indexes are in memory. They are read from their files
// or, if these are missing or damaged, rebuilt from the records.
func (s *Segment) LoadIndexes(t *env.Task) error {
	if s.offsetIndex == nil {
		if err := s.readOrRebuildIndexes(t); err != nil {
			return err
		}
	}
	s.TouchIndexes()
	return nil
}

// readOrRebuildIndexes reads and checks the index files of a segment, and rebuilds them if they
// are missing or damaged.
func (s *Segment) readOrRebuildIndexes(t *env.Task) error {
	index, times, err := s.readIndexes(t)
	readable := err == nil
	if readable {
		err = s.checkIndexes(t, index, times)
	}
	if errors.Is(err, errIndex) || errors.Is(err, env.ErrNotExist) {
		s.logRebuild(t, err)
		err = s.rebuildIndexes(t)
		if !readable || !IsCorrupt(err) {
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
func (s *Segment) logRebuild(t *env.Task, cause error) {
	if s.dir.Recovered && !s.dir.rebuildLogged && !s.Removed {
		s.dir.rebuildLogged = true
		t.Out().Logf(env.Warn, "%s: index files of segment %d are missing or damaged (%v): rebuilding them from the "+
			"records. Further rebuilds for this partition are not logged", s.dir.Dir, s.Base, cause)
	}
}

// setIndexes stores indexes that were read from files.
func (s *Segment) setIndexes(index *offsetIndex, times *timeIndex) {
	if s.offsetIndex != nil {
		return // another task has loaded them
	}
	s.offsetIndex, s.timeIndex = index, times
	s.savedOffsetEntries, s.savedTimeEntries = index.Len(), times.Len()
	if at, relative := times.Last(); at > s.maxTimestamp.Timestamp {
		s.maxTimestamp = record.TimestampOffset{Timestamp: at, Offset: relative}
	}
}

func (s *Segment) readIndexes(t *env.Task) (*offsetIndex, *timeIndex, error) {
	b, err := diskio.ReadFile(t, s.Path(IndexSuffix))
	if err != nil {
		return nil, nil, err
	}
	index, err := parseOffsetIndex(b, s.Size)
	if err != nil {
		return nil, nil, err
	}
	b, err = diskio.ReadFile(t, s.Path(TimeSuffix))
	if err != nil {
		return nil, nil, err
	}
	times, err := parseTimeIndex(b)
	return index, times, err
}

// rebuildIndexes derives the indexes of a segment from its batch headers, and saves them.
func (s *Segment) rebuildIndexes(t *env.Task) error {
	rebuilt := newEmptySegment(s.dir, s.Base, s.File)
	err := s.EachHeader(t, 0, s.Size, func(b record.Batch, at int64) bool {
		size, _ := record.PeekSize(b)
		rebuilt.Size = at
		rebuilt.observeTimestamp(b, b.MaxTimestamp())
		rebuilt.indexBatch(b, int64(size))
		return true
	})
	if err != nil {
		return fmt.Errorf("rebuild the index of segment %d: %w", s.Base, err)
	}
	rebuilt.indexMaxTimestamp()
	s.offsetIndex, s.timeIndex, s.maxTimestamp = rebuilt.offsetIndex, rebuilt.timeIndex, rebuilt.maxTimestamp
	s.emptyTimestamp = rebuilt.emptyTimestamp
	s.savedOffsetEntries, s.savedTimeEntries = s.offsetIndex.Len(), s.timeIndex.Len()
	return s.saveRebuiltIndexes(t, slices.Clone(rebuilt.offsetIndex.Bytes(0)), slices.Clone(rebuilt.timeIndex.Bytes(0)))
}

// LoadIndexesBelow loads the index entries below a position, where a batch with this offset begins. All of them
// count as unsaved, because after a failed sync the page cache may differ from the disk. It reports false if the
// records below the position are damaged; the indexes are then empty.
func (s *Segment) LoadIndexesBelow(t *env.Task, position, offset int64) (isIntact bool, err error) {
	if position == 0 {
		s.resetIndexes()
		return true, nil
	}
	if err := s.LoadIndexes(t); err != nil && !IsCorrupt(err) {
		return false, err
	}
	isIntact = s.offsetIndex != nil
	if !isIntact {
		s.resetIndexes()
	}
	s.offsetIndex.Truncate(position)
	s.timeIndex.Truncate(offset - s.Base)
	s.savedOffsetEntries, s.savedTimeEntries = 0, 0
	s.maxTimestamp.Timestamp, s.maxTimestamp.Offset = s.timeIndex.Last()
	return isIntact, nil
}

// LastIndexedPosition returns the position of the last batch in the offset index that the segment
// still has, or 0.
func (s *Segment) LastIndexedPosition(t *env.Task) (int64, error) {
	b, err := diskio.ReadFile(t, s.Path(IndexSuffix))
	if errors.Is(err, env.ErrNotExist) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	index, err := parseOffsetIndex(b, math.MaxInt32)
	if err != nil {
		return 0, nil
	}
	index.Truncate(s.Size)
	_, position := index.last()
	return position, nil
}
