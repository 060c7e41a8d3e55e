package storage

import (
	"math"

	"odradek/node/env"
	"odradek/node/storage/epochs"
)

// IdleLog describes a log that is neither appended to nor read. Such a log need not be open:
//
//	open --checkpoint, close--> IdleLog (in memory and in the manifest) --NewIdleLog--> a Log without files
//	 ^                                                                                       |
//	 '------------------------ Open, before anything else is done with it -------------------'
//
// All of its records are committed: the high watermark is its end.
type IdleLog struct {
	TopicID           env.UUID // zero: nothing was ever appended; there may be no directory
	Start, End        int64
	FirstBase         int64 // base offset of the oldest segment
	Size              int64 // of all segments, in bytes
	FirstSize         int64 // of the oldest segment, in bytes
	FirstMaxTimestamp int64 // largest timestamp of that segment, in ms, or timestampUnknown
	Epochs            *epochs.Cache
	Backlog           Backlog // of a compacted log; the owner sets it
}

// timestampUnknown says that the indexes with the largest timestamp are not loaded.
const timestampUnknown = -2

// Idle returns the description with which the log may be closed. It reports false if the log is
// not fully checkpointed, or has work to do.
func (l *Log) Idle() (IdleLog, bool) {
	r := IdleLog{TopicID: l.opts.TopicID, Start: l.start, End: l.end, Size: l.Size(), FirstMaxTimestamp: timestampUnknown, Epochs: l.epochs.CopyBelow(l.end)}
	if !l.dirExists {
		r.TopicID = env.UUID{}
	}
	if len(l.segments) > 0 {
		s := l.segments[0]
		r.FirstBase, r.FirstSize, r.FirstMaxTimestamp = s.base, s.size, s.latestTimestamp()
	}
	busy := l.writers > 0 || l.retaining || l.isBusy()
	checkpointed := !l.dirExists || l.end == l.recoveryPoint.Offset && l.end == l.synced && l.written == l.end && l.start >= l.nextPoint.Start
	epochsFit := len(r.Epochs.Entries()) <= math.MaxUint16 // into a manifest entry
	return r, epochsFit && checkpointed && !busy && !l.hasDamage && !l.rebuildingState && (l.stopErr == nil || l.closed) && !l.producers.hasTruncated() && len(l.producers.open) == 0
}

// NewIdleLog returns a log without open files. It reports its offsets, epochs and size, and
// whether retention or compaction is due; it must be opened for everything else.
func NewIdleLog(r IdleLog, c *Config) *Log {
	l := &Log{
		opts: Options{TopicID: r.TopicID, Config: c}, dirExists: !r.TopicID.IsZero(), recovered: true,
		start: r.Start, end: r.End, written: r.End, durable: r.End, synced: r.End, highWatermark: r.End, epochs: r.Epochs.CopyBelow(r.End),
	}
	l.cleaner.idle = r.Backlog
	if r.Size > 0 {
		s := &segment{base: r.Start, end: r.End, size: r.FirstSize, maxTimestampKnown: r.FirstMaxTimestamp != timestampUnknown}
		s.maxTimestamp.Timestamp = r.FirstMaxTimestamp
		l.segments = append(l.segments, s)
	}
	if r.Size > r.FirstSize {
		l.segments = append(l.segments, &segment{base: r.End, end: r.End, size: r.Size - r.FirstSize})
	}
	return l
}

// HasSegmentBytes reports whether the segments in a directory have this total size, as the log had
// when it was closed. It reads only the directory; the scrubber checks the contents.
func HasSegmentBytes(t *env.Task, dir string, bytes int64) bool {
	list := t.Do(env.Disk{Kind: env.List, Path: dir})
	size := int64(0)
	for _, e := range list.Entries {
		if _, is := parseBaseOffset(e.Name, logSuffix); is {
			size += e.Size
		}
	}
	return list.Err == nil && size == bytes
}
