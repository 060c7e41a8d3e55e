package segment

import (
	"container/list"
	"encoding/binary"
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/record"
)

var be = binary.BigEndian

// Summary is what is known about a segment without any of its files being open. Timestamps are in ms.
type Summary struct {
	Base           int64
	End            int64 // offset after the last record
	Size           int64 // bytes handed to the disk
	Sealed         bool  // no more appends
	HasAbortedFile bool  // there is a file with AbortedSuffix

	maxTimestamp       record.TimestampOffset // its offset is relative to Base
	firstTimestamp     int64                  // largest timestamp of the first batch, or -1
	emptyTimestamp     int64                  // of a late batch without records, or 0: the age if there are no others
	maxTimestampKnown  bool                   // maxTimestamp is valid although the indexes are not loaded
	firstTimestampRead bool                   // firstTimestamp is valid even if it is -1
	isSizeUnchecked    bool                   // Size is from the SummaryFile, and was not compared with the file
}

// Segment is one .log file with its indexes. The file is opened, and the indexes are loaded, when they are first
// needed. The caller writes and syncs the batches, and records here how far that has come.
//
// Invariant: its offsets ascend.
//
//	Base ........ Synced ........ Written ........ End
//	      on disk      | page cache     | handed to the disk
type Segment struct {
	Summary
	dir     *directory
	adopted *Adopted // nil: the segment has no holes

	File           env.FileID // 0: not open
	Written        int64      // below: in the page cache
	Synced         int64      // below: on disk
	SyncingEnd     int64      // offset below which the sync in flight covers the writes
	Syncing        bool
	CreationFailed bool
	PendingCreates int // unfinished operations that create the file; until they end nothing in it is durable

	offsetIndex        *offsetIndex // nil: not loaded
	timeIndex          *timeIndex
	bytesSinceEntry    int64 // bytes since the last index entry
	savedOffsetEntries int   // entries of offsetIndex that are on disk
	savedTimeEntries   int
	cacheEntry         *list.Element
	isSavingRebuilt    bool // a task writes rebuilt indexes to their files

	Damaged        []Damage // ascending
	Replacements   int      // how often a repair or the cleaner replaced its file
	Truncations    int      // how often its file was truncated
	Replacing      bool     // a repair or the cleaner is replacing its file
	Removed        bool     // the segment was deleted or truncated away
	AbortedChanged bool     // the file of aborted transactions lacks some, or has some that were truncated
}

// newSegment returns a segment whose indexes are not loaded.
func newSegment(dir *directory, base int64) *Segment {
	summary := Summary{Base: base, maxTimestamp: record.NoTimestampOffset(), firstTimestamp: record.NoTimestamp}
	return &Segment{Summary: summary, dir: dir}
}

// newEmptySegment returns a segment to which batches can be applied.
func newEmptySegment(dir *directory, base int64, file env.FileID) *Segment {
	s := newSegment(dir, base)
	s.File, s.End, s.Written, s.Synced = file, base, base, base
	s.resetIndexes()
	return s
}

// resetIndexes gives the segment empty indexes.
func (s *Segment) resetIndexes() {
	s.offsetIndex, s.timeIndex = &offsetIndex{}, &timeIndex{}
	s.savedOffsetEntries, s.savedTimeEntries = 0, 0
}

// ApplyBatch updates the size, the timestamps and the indexes for the next batch. latest is its largest timestamp.
func (s *Segment) ApplyBatch(b record.Batch, latest record.TimestampOffset) {
	if s.firstTimestamp == record.NoTimestamp {
		s.firstTimestamp = latest.Timestamp
	}
	s.observeTimestamp(b, latest.Timestamp)
	if s.offsetIndex != nil {
		s.indexBatch(b, int64(len(b)))
	}
	s.Size += int64(len(b))
	s.End = b.NextOffset()
}

// indexBatch adds index entries for the batch at the position Size, if they are due. size is that of the whole
// batch, of which b may be the header.
func (s *Segment) indexBatch(b record.Batch, size int64) {
	if s.bytesSinceEntry > *s.dir.IndexInterval && FitsInt32(b.LastOffset()-s.Base, 0) { // a hole may be longer
		s.offsetIndex.Append(b.LastOffset()-s.Base, s.Size) // as in Kafka, the key is the last offset
		s.indexMaxTimestamp()
		s.bytesSinceEntry = 0
	}
	s.bytesSinceEntry += size
}

// indexMaxTimestamp makes the largest timestamp the last entry of the time index.
func (s *Segment) indexMaxTimestamp() {
	s.timeIndex.Append(s.maxTimestamp.Timestamp, s.maxTimestamp.Offset)
}

// HasFullIndex reports whether one more entry would make an index larger than maxBytes.
func (s *Segment) HasFullIndex(maxBytes int64) bool {
	return s.offsetIndex.Len() >= int(maxBytes/offsetEntrySize) || s.timeIndex.Len() >= int(maxBytes/timeEntrySize)
}

// durableEnd returns the offset below which everything in the segment survives a power cut.
func (s *Segment) durableEnd() int64 {
	if s.PendingCreates > 0 {
		return s.Base
	}
	return s.Synced
}

// seal ends the segment: no batch is appended any more, and the largest timestamp becomes the last
// entry of the time index.
func (s *Segment) seal() {
	s.Sealed = true
	s.indexMaxTimestamp()
}

// Finish seals a segment whose files the caller writes and syncs as a whole. It returns the contents of the index
// files, which the caller must not change.
func (s *Segment) Finish() (offsets, times []byte) {
	s.seal()
	s.Written, s.Synced = s.End, s.End
	s.savedOffsetEntries, s.savedTimeEntries = s.offsetIndex.Len(), s.timeIndex.Len()
	return s.offsetIndex.Bytes(0), s.timeIndex.Bytes(0)
}

// Sync syncs the open file. The caller advances Synced.
func (s *Segment) Sync(t *env.Task) error {
	if done := t.Do(env.Disk{Kind: env.Sync, File: s.File}); done.Err != nil {
		return fmt.Errorf("sync segment %d: %w", s.Base, done.Err)
	}
	return nil
}

// ErrRemoved is returned if a segment was deleted or truncated, or the log closed, during
// an operation.
var ErrRemoved = errors.New("segment was deleted or its log closed")

// Open makes sure that a segment's file is open.
func (s *Segment) Open(t *env.Task) error {
	switch {
	case s.Removed || s.dir.Closed:
		return ErrRemoved
	case s.File != 0:
		return nil
	}
	file := t.Out().NewFile()
	done := t.Do(env.Disk{Kind: env.Open, File: file, Path: s.Path(LogSuffix)})
	if done.Err != nil && s.Removed {
		return ErrRemoved
	}
	if done.Err != nil {
		return fmt.Errorf("open segment %d: %w", s.Base, done.Err)
	}
	if s.File != 0 || s.Removed || s.dir.Closed { // another task has opened or removed it
		t.Do(env.Disk{Kind: env.Close, File: file})
		return s.Open(t)
	}
	if err := s.checkSize(done.Size); err != nil {
		t.Do(env.Disk{Kind: env.Close, File: file})
		return err
	}
	s.File = file
	return nil
}

// Read reads a part of a segment's file.
func (s *Segment) Read(t *env.Task, at, size int64) ([]byte, error) {
	return s.readInto(t, nil, at, size)
}

// readInto is Read with a buffer that it overwrites if it is large enough.
func (s *Segment) readInto(t *env.Task, buffer []byte, at, size int64) ([]byte, error) {
	if err := s.Open(t); err != nil {
		return nil, err
	}
	done := t.Do(env.Disk{Kind: env.Read, File: s.File, Off: at, Len: int(size), Data: buffer[:0]})
	if done.Err != nil && s.Removed {
		return nil, ErrRemoved
	}
	if done.Err != nil {
		return nil, fmt.Errorf("read segment %d at byte %d: %w", s.Base, at, done.Err)
	}
	return done.Data, nil
}
