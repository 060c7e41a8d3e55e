package storage

import (
	"math"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/storage/segment"
)

// never is a time that is not reached, in ms.
const never = math.MaxInt64

// Backlog says how much a log has to compact, and when. The manifest has it for idle logs. It has
// timestamps instead of due times, because the configuration may change while a log is closed.
//
//	| clean | dirty | too young, not stable, or active |
//
// Timestamps are in ms. They may be never, or segment.TimestampUnknown, which is older than all others.
type Backlog struct {
	Known                  bool // false: the log was closed before its topic was compacted
	CleanBytes, DirtyBytes int64
	OldestDirty            int64 // timestamp of the first batch that is not clean
	FirstYoung             int64 // largest timestamp of the first segment that min.compaction.lag.ms protects
	Horizon                int64 // when the next tombstone or marker expires
}

func (b *Backlog) fields() []*int64 {
	return []*int64{&b.CleanBytes, &b.DirtyBytes, &b.OldestDirty, &b.FirstYoung, &b.Horizon}
}

// DirtyRatio returns the dirty share of the bytes that can be compacted.
func (b Backlog) DirtyRatio() float64 {
	return float64(b.DirtyBytes) / float64(max(b.CleanBytes+b.DirtyBytes, 1))
}

// IsDue reports whether Clean may have something to do at a time in ms.
func (b Backlog) IsDue(now int64, c *Config, mayPurge bool) bool {
	return !b.Known || b.isOverdue(now, c) || now-c.MinCompactionLagMs >= b.FirstYoung || b.hasWork(now, c, mayPurge)
}

// hasWork reports whether segments have to be compacted. Expired tombstones wait for half of
// delete.retention.ms more: otherwise each cleaning would cause another one.
func (b Backlog) hasWork(now int64, c *Config, mayPurge bool) bool {
	return b.DirtyRatio() > c.MinDirtyRatio || b.DirtyBytes > 0 && b.isOverdue(now, c) || mayPurge && b.Horizon <= now-c.DeleteRetentionMs/2
}

// isOverdue reports whether a dirty record is older than max.compaction.lag.ms.
func (b Backlog) isOverdue(now int64, c *Config) bool {
	return now-c.MaxCompactionLagMs > b.OldestDirty
}

// Backlog returns what there is to compact at a time in ms. It does no I/O, and the log may be idle.
func (l *Log) Backlog(now int64) Backlog {
	if l.producers == nil && l.segments.Len() > 0 {
		return l.cleaner.idle
	}
	b, _ := l.cleanable(now)
	return b
}

// cleanable returns the backlog, and the clean and dirty segments.
func (l *Log) cleanable(now int64) (b Backlog, segments []*segment.Segment) {
	b = Backlog{Known: true, OldestDirty: never, FirstYoung: never, Horizon: never}
	firstDirty, limit := l.cleaner.firstDirty, l.LastStable(l.highWatermark)
	if mutant.On("C4") { // C4: records that may yet be aborted or truncated replace earlier ones
		limit = l.end
	}
	if s := l.firstDirtySegment(); s != nil {
		b.OldestDirty = s.OldestTimestamp()
	}
	for s := range l.segments.All() {
		switch lag := l.opts.Config.MinCompactionLagMs; {
		case s.End <= l.segments.Start:
			continue
		case s == l.segments.Active() || s.End > limit:
			return b, segments
		case s.End <= firstDirty:
			b.CleanBytes += s.Size
		case lag > 0 && s.Base >= firstDirty && !mutant.On("J144") && // J144: min.compaction.lag.ms is ignored
			(s.LatestTimestamp() == segment.TimestampUnknown || s.LatestTimestamp() > now-lag):
			b.FirstYoung = s.LatestTimestamp()
			return b, segments
		default:
			b.DirtyBytes += s.Size
		}
		if segments = append(segments, s); s.End >= firstDirty && firstDirty > l.segments.Start {
			b.Horizon = l.cleaner.horizon
		}
	}
	return b, segments
}

// firstDirtySegment returns the first segment with records that are not clean, or nil.
func (l *Log) firstDirtySegment() *segment.Segment {
	if from := max(l.cleaner.firstDirty, l.segments.Start); from < l.end {
		return l.segments.At(from)
	}
	return nil
}

// loadTimestamps reads the timestamps that the backlog depends on.
func (l *Log) loadTimestamps(t *env.Task) error {
	for _, s := range l.segments.Snapshot() {
		if l.opts.Config.MinCompactionLagMs > 0 && s.End > l.cleaner.firstDirty && s.LatestTimestamp() == segment.TimestampUnknown {
			if err := s.LoadIndexes(t); err != nil {
				return err
			}
		}
	}
	s := l.firstDirtySegment()
	if s == nil {
		return nil
	}
	return s.LoadOldestTimestamp(t)
}
