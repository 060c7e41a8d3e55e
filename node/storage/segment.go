package storage

import (
	"container/list"
	"fmt"
	"path"

	"odradek/node/env"
	"odradek/node/record"
)

// segment is one .log file with its indexes. Its offsets ascend:
//
//	base ........ synced ........ written ........ end
//	      on disk      | page cache     | handed to the disk
type segment struct {
	base    int64
	end     int64 // offset after the last record
	size    int64 // bytes handed to the disk
	file    env.FileID
	written int64 // below: in the page cache
	synced  int64 // below: on disk

	pendingCreates int  // unfinished operations that create the file; until they end nothing in it is durable
	creationFailed bool // one of them has failed
	removed        bool // the segment was deleted or truncated away
	syncing        bool
	syncingEnd     int64                  // offset below which the sync in flight covers the writes
	maxTimestamp   record.TimestampOffset // its offset is relative to base
	firstTimestamp int64                  // largest timestamp of the first batch, in ms, or -1
	emptyTimestamp int64                  // of a late batch without records, in ms, or 0: the age of a segment that has no others

	offsetIndex        *OffsetIndex // nil: not loaded
	timeIndex          *TimeIndex
	bytesSinceEntry    int64 // bytes since the last index entry
	savedOffsetEntries int   // entries of offsetIndex that are on disk
	savedTimeEntries   int
	sealed             bool // no more appends
	maxTimestampKnown  bool // maxTimestamp is valid although the indexes are not loaded
	firstTimestampRead bool // firstTimestamp is valid even if it is -1
	cacheEntry         *list.Element

	hasAbortedFile bool // there is a .txnindex file
	abortedChanged bool // the file lacks aborted transactions, or has some that were truncated

	damaged      []damagedRange // ascending
	replacements int            // how often a repair or the cleaner replaced its file
	replacing    bool           // a repair or the cleaner is replacing its file
}

func newSegment(base int64, file env.FileID) *segment {
	return &segment{
		base: base, end: base, written: base, synced: base, file: file,
		maxTimestamp: record.NoTimestampOffset(), firstTimestamp: record.NoTimestamp, offsetIndex: &OffsetIndex{}, timeIndex: &TimeIndex{},
	}
}

// fileName returns the name of a segment's file: its base offset in 20 digits, and a suffix.
func fileName(base int64, suffix string) string { return fmt.Sprintf("%020d%s", base, suffix) }

const (
	logSuffix      = ".log"
	indexSuffix    = ".index"
	timeSuffix     = ".timeindex"
	snapshotSuffix = ".snapshot"
)

// segmentSuffixes are those of the files that a segment may have.
var segmentSuffixes = []string{logSuffix, indexSuffix, timeSuffix, abortedSuffix}

// suffixes returns those of the segment's files, logSuffix first.
func (s *segment) suffixes() []string {
	if s.hasAbortedFile {
		return segmentSuffixes
	}
	return segmentSuffixes[:len(segmentSuffixes)-1]
}

func (l *Log) path(file string) string { return path.Join(l.opts.Dir, file) }

// durableEnd returns the offset below which everything in the segment survives a power cut.
func (s *segment) durableEnd() int64 {
	if s.pendingCreates > 0 {
		return s.base
	}
	return s.synced
}

// applyBatch updates the size, the largest timestamp and the indexes for the next batch. An index
// entry follows after interval bytes.
func (s *segment) applyBatch(b record.Batch, latest record.TimestampOffset, interval int64) {
	if s.firstTimestamp == record.NoTimestamp {
		s.firstTimestamp = latest.Timestamp
	}
	s.observeTimestamp(b, latest.Timestamp)
	if s.offsetIndex != nil {
		if s.bytesSinceEntry > interval {
			s.offsetIndex.Append(b.LastOffset()-s.base, s.size) // as in Kafka, the key is the last offset
			s.timeIndex.Append(s.maxTimestamp.Timestamp, s.maxTimestamp.Offset)
			s.bytesSinceEntry = 0
		}
		s.bytesSinceEntry += int64(len(b))
	}
	s.size += int64(len(b))
	s.end = b.NextOffset()
}

// observeTimestamp notes the largest timestamp of a batch. That of an empty batch stays out of the
// time index, whose entries refer to records.
func (s *segment) observeTimestamp(b record.Batch, timestamp int64) {
	switch {
	case b.Count() == 0:
		s.emptyTimestamp = max(s.emptyTimestamp, timestamp)
	case timestamp > record.NoTimestamp:
		s.maxTimestamp.Observe(timestamp, b.LastOffset()-s.base) // as in Kafka, the offset of the batch's last record
	}
}

// seal ends the segment: no batch is appended any more, and the largest timestamp becomes the last
// entry of the time index.
func (s *segment) seal() {
	s.sealed = true
	s.timeIndex.Append(s.maxTimestamp.Timestamp, s.maxTimestamp.Offset)
}
