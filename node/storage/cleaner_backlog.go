package storage

import (
	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/storage/compact"
	"odradek/node/storage/segment"
)

// Backlog returns what there is to compact at a time in ms. It does no I/O, and the log may be idle.
func (l *Log) Backlog(now int64) compact.Backlog {
	if l.producers == nil && l.segments.Len() > 0 {
		return l.idleBacklog
	}
	b, _ := l.cleanable(now)
	return b
}

// cleanable returns the backlog, and the clean and dirty segments.
func (l *Log) cleanable(now int64) (b compact.Backlog, segments []*segment.Segment) {
	b = compact.Backlog{Known: true, OldestDirty: compact.Never, FirstYoung: compact.Never, Horizon: compact.Never}
	firstDirty, limit := l.cleaner.FirstDirty, l.LastStable(l.highWatermark)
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
			b.Horizon = l.cleaner.Horizon
		}
	}
	return b, segments
}

// firstDirtySegment returns the first segment with records that are not clean, or nil.
func (l *Log) firstDirtySegment() *segment.Segment {
	if from := max(l.cleaner.FirstDirty, l.segments.Start); from < l.end {
		return l.segments.At(from)
	}
	return nil
}

// loadTimestamps reads the timestamps that the backlog depends on.
func (l *Log) loadTimestamps(t *env.Task) error {
	for _, s := range l.segments.Snapshot() {
		if l.opts.Config.MinCompactionLagMs > 0 && s.End > l.cleaner.FirstDirty && s.LatestTimestamp() == segment.TimestampUnknown {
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
