package compact

import (
	"math"

	"odradek/node/env"
	"odradek/node/storage/segment"
)

// Policy is the part of a topic's configuration that concerns compaction.
type Policy struct {
	Compact            bool    // cleanup.policy contains compact
	MinDirtyRatio      float64 // min.cleanable.dirty.ratio
	MinCompactionLagMs int64   // min.compaction.lag.ms
	MaxCompactionLagMs int64   // max.compaction.lag.ms
	DeleteRetentionMs  int64   // delete.retention.ms
}

// Never is a time that is not reached, in ms.
const Never = math.MaxInt64

// Backlog says how much a log has to compact, and when. The manifest has it for idle logs. It has
// timestamps instead of due times, because the configuration may change while a log is closed.
//
//	| clean | dirty | too young, not stable, or active |
//
// Timestamps are in ms. They may be Never, or segment.TimestampUnknown, which is older than all others.
type Backlog struct {
	Known                  bool // false: the log was closed before its topic was compacted
	CleanBytes, DirtyBytes int64
	OldestDirty            int64 // timestamp of the first batch that is not clean
	FirstYoung             int64 // largest timestamp of the first segment that min.compaction.lag.ms protects
	Horizon                int64 // when the next tombstone or marker expires
}

// DirtyRatio returns the dirty fraction of the bytes that can be compacted.
func (b Backlog) DirtyRatio() float64 {
	return float64(b.DirtyBytes) / float64(max(b.CleanBytes+b.DirtyBytes, 1))
}

// IsDue reports whether a cleaning may have something to do at a time in ms.
func (b Backlog) IsDue(now int64, p *Policy, mayPurge bool) bool {
	return !b.Known || b.isOverdue(now, p) || now-p.MinCompactionLagMs >= b.FirstYoung || b.hasWork(now, p, mayPurge)
}

// hasWork reports whether segments have to be compacted. Expired tombstones wait for half of
// delete.retention.ms more: otherwise each cleaning would cause another one.
func (b Backlog) hasWork(now int64, p *Policy, mayPurge bool) bool {
	return b.DirtyRatio() > p.MinDirtyRatio ||
		(b.DirtyBytes > 0 && b.isOverdue(now, p)) ||
		(mayPurge && b.Horizon <= now-p.DeleteRetentionMs/2)
}

// isOverdue reports whether a dirty record is older than max.compaction.lag.ms.
func (b Backlog) isOverdue(now int64, p *Policy) bool {
	return now-p.MaxCompactionLagMs > b.OldestDirty
}

// Backlog returns what there is to compact at a time in ms. It does no I/O.
func (x Cleaner) Backlog(now int64) Backlog {
	b, _ := x.cleanable(now)
	return b
}

// cleanable returns the backlog, and the clean and dirty segments.
func (x Cleaner) cleanable(now int64) (b Backlog, segments []*segment.Segment) {
	b = Backlog{Known: true, OldestDirty: Never, FirstYoung: Never, Horizon: Never}
	firstDirty, start := x.State.FirstDirty, x.Segments.Start
	limit, _ := x.Log.Offsets()
	if s := x.firstDirtySegment(); s != nil {
		b.OldestDirty = s.OldestTimestamp()
	}
	for s := range x.Segments.All() {
		switch {
		case s.End <= start:
			continue
		case s == x.Segments.Active() || s.End > limit:
			return b, segments
		case s.End <= firstDirty:
			b.CleanBytes += s.Size
		case s.Base >= firstDirty && x.State.policy.isTooYoung(s, now):
			b.FirstYoung = s.LatestTimestamp()
			return b, segments
		default:
			b.DirtyBytes += s.Size
		}
		segments = append(segments, s)
		if s.End >= firstDirty && firstDirty > start {
			b.Horizon = x.State.Horizon
		}
	}
	return b, segments
}

// isTooYoung reports whether min.compaction.lag.ms may protect a segment at a time in ms.
func (p *Policy) isTooYoung(s *segment.Segment, now int64) bool {
	if p.MinCompactionLagMs <= 0 {
		return false
	}
	latest := s.LatestTimestamp()
	return latest == segment.TimestampUnknown || latest > now-p.MinCompactionLagMs
}

// firstDirtySegment returns the first segment with records that are not clean, or nil.
func (x Cleaner) firstDirtySegment() *segment.Segment {
	_, end := x.Log.Offsets()
	if from := max(x.State.FirstDirty, x.Segments.Start); from < end {
		return x.Segments.At(from)
	}
	return nil
}

// loadTimestamps reads the timestamps that the backlog depends on.
func (x Cleaner) loadTimestamps(t *env.Task) error {
	for _, s := range x.Segments.Snapshot() {
		isNeeded := x.State.policy.MinCompactionLagMs > 0 && s.End > x.State.FirstDirty
		if isNeeded && s.LatestTimestamp() == segment.TimestampUnknown {
			if err := s.LoadIndexes(t); err != nil {
				return err
			}
		}
	}
	if s := x.firstDirtySegment(); s != nil {
		return s.LoadOldestTimestamp(t)
	}
	return nil
}
