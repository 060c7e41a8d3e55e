package compact

import "math"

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
// Timestamps are in ms. They may be Never, or -2 if they are unknown, which is older than all others.
type Backlog struct {
	Known                  bool // false: the log was closed before its topic was compacted
	CleanBytes, DirtyBytes int64
	OldestDirty            int64 // timestamp of the first batch that is not clean
	FirstYoung             int64 // largest timestamp of the first segment that min.compaction.lag.ms protects
	Horizon                int64 // when the next tombstone or marker expires
}

// DirtyRatio returns the dirty share of the bytes that can be compacted.
func (b Backlog) DirtyRatio() float64 {
	return float64(b.DirtyBytes) / float64(max(b.CleanBytes+b.DirtyBytes, 1))
}

// IsDue reports whether a cleaning may have something to do at a time in ms.
func (b Backlog) IsDue(now int64, p *Policy, mayPurge bool) bool {
	return !b.Known || b.isOverdue(now, p) || now-p.MinCompactionLagMs >= b.FirstYoung || b.HasWork(now, p, mayPurge)
}

// HasWork reports whether segments have to be compacted. Expired tombstones wait for half of
// delete.retention.ms more: otherwise each cleaning would cause another one.
func (b Backlog) HasWork(now int64, p *Policy, mayPurge bool) bool {
	return b.DirtyRatio() > p.MinDirtyRatio ||
		(b.DirtyBytes > 0 && b.isOverdue(now, p)) ||
		(mayPurge && b.Horizon <= now-p.DeleteRetentionMs/2)
}

// isOverdue reports whether a dirty record is older than max.compaction.lag.ms.
func (b Backlog) isOverdue(now int64, p *Policy) bool {
	return now-p.MaxCompactionLagMs > b.OldestDirty
}
