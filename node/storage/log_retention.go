package storage

import (
	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/segment"
)

// AdvanceStart deletes the records before an offset (DeleteRecords, KIP-107). The new start is
// durable before done is called. An offset at or below the start changes nothing.
func (l *Log) AdvanceStart(now env.Time, to int64, out *env.Outbox, done func(env.Time, error, *env.Outbox)) {
	if to <= l.segments.Start {
		done(now, l.status.StopErr, out)
		return
	}
	if l.status.StopErr != nil {
		done(now, l.status.StopErr, out)
		return
	}
	l.opts.Tasks.Start(now, out, func(t *env.Task) error { return l.advanceStart(t, to) }, done)
}

// advanceStart moves the start of the log, after running truncations have ended.
func (l *Log) advanceStart(t *env.Task, to int64) error {
	if err := t.Await(l.notTruncating); err != nil {
		return err
	}
	l.status.Writers++
	defer func() { l.status.Writers-- }()
	generation := l.status.Generation
	return l.handleTaskError(t, generation, l.writeStart(t, min(to, l.end)))
}

// writeStart makes the records below the new start durable, records the start, and deletes old
// segments.
func (l *Log) writeStart(t *env.Task, to int64) error {
	if l.status.StopErr != nil {
		return l.status.StopErr
	}
	if to > l.segments.Start {
		if err := l.syncUpTo(t, to); err != nil {
			return err
		}
		if err := l.writeRecoveryPoint(t, func(p *checkpoint.Point) { p.Start = max(p.Start, to) }); err != nil {
			return err
		}
		l.segments.Start = max(l.segments.Start, to)
		l.epochs.TruncateFromStart(l.segments.Start)
		if mutant.On("D5") { // KAFKA-7190: producers are forgotten with their records
			l.producers.DropBefore(l.segments.Start)
		}
		l.opts.Owner.LogAdvanced(t.Now(), t.Out())
	}
	return l.removeOldSegments(t)
}

// removeOldSegments deletes the segments that end at or before the log's start. It keeps the
// active segment, one that is being replaced, and those past the recovery point: their producers
// are in no snapshot yet.
func (l *Log) removeOldSegments(t *env.Task) error {
	if err := l.segments.RemoveOld(t); err != nil {
		return err
	}
	l.transactions.ForgetBefore(l.segments.Start)
	return nil
}

// Retain deletes the oldest segments if they are too old (retention.ms, by their largest
// timestamp) or the log is too large (retention.bytes). It never deletes records at or above the
// high watermark, nor, by age, segments without a timestamp. It also repeats the checkpoint after a roll, if
// that has failed and keeps a segment from being deleted.
func (l *Log) Retain(now env.Time, highWatermark int64, out *env.Outbox) {
	if l.segments.RemovalAwaitsCheckpoint() && !l.isBusy() {
		l.opts.Tasks.Start(now, out, l.Checkpoint, nil)
	}
	c := l.opts.Config
	if l.retaining || l.status.StopErr != nil || l.status.Truncations > 0 || l.segments.Active() == nil || c.RetentionMs < 0 && c.RetentionBytes < 0 {
		return
	}
	if !l.RetentionDue(now) && !mutant.On("B25") {
		return // the usual case, decided without a task
	}
	l.retaining = true
	l.opts.Tasks.Start(now, out, func(t *env.Task) error { return l.applyRetention(t, highWatermark) }, func(_ env.Time, err error, out *env.Outbox) {
		l.retaining = false
		if err != nil && l.status.StopErr == nil {
			out.Logf(env.Warn, "%s: retention could not delete old segments and will be tried again: %v", l.opts.Dir, err)
		}
	})
}

// RetentionDue reports whether retention may have something to delete.
func (l *Log) RetentionDue(now env.Time) bool {
	if l.segments.Len() == 0 {
		return false
	}
	s := l.segments.First()
	return s.LatestTimestamp() == segment.TimestampUnknown || l.isExpired(s, now) || l.isExcess(s, l.excessBytes())
}

// applyRetention deletes the records before retentionEnd.
func (l *Log) applyRetention(t *env.Task, highWatermark int64) error {
	generation := l.status.Generation
	to, err := l.retentionEnd(t, highWatermark)
	if err == nil {
		err = t.Await(l.notTruncating)
	}
	if err != nil || to <= l.segments.Start || generation != l.status.Generation {
		return err // other, newer records may have these offsets now
	}
	l.assertRetainable(to, highWatermark)
	return l.advanceStart(t, to)
}

// notTruncating reports whether no truncation is running, or the log has stopped.
func (l *Log) notTruncating() bool { return l.status.Truncations == 0 || l.status.StopErr != nil }

// retentionEnd returns the offset before which retention deletes.
func (l *Log) retentionEnd(t *env.Task, highWatermark int64) (int64, error) {
	to, excess := l.segments.Start, l.excessBytes()
	for _, s := range l.segments.Snapshot() {
		if s.Removed {
			continue
		}
		if s.Size == 0 && mutant.On("B25") { // KAFKA-6388: an empty segment is rolled, onto its own base
			l.roll(t.Out())
		}
		if s.Size == 0 || s.End > highWatermark && !mutant.On("B20") { // B20 (KAFKA-5634): the high watermark is ignored
			break
		}
		if s.LatestTimestamp() == segment.TimestampUnknown {
			if err := s.LoadIndexes(t); err != nil {
				return to, err
			}
		}
		expired := l.isExpired(s, t.Now())
		if !expired && (s == l.segments.Active() || !l.isExcess(s, excess)) {
			break
		}
		if !mutant.On("I6") { // I6: all closed segments are deleted once the log is too large
			excess -= s.Size
		}
		to = s.End
		if s == l.segments.Active() && l.status.Truncations == 0 && l.status.StopErr == nil {
			l.roll(t.Out()) // otherwise its file could not be deleted
		}
	}
	return to, nil
}

// excessBytes returns by how many bytes the log exceeds retention.bytes.
func (l *Log) excessBytes() int64 { return l.Size() - l.opts.Config.RetentionBytes }

// isExpired reports whether a segment is older than retention.ms.
func (l *Log) isExpired(s *segment.Segment, now env.Time) bool {
	retention := l.opts.Config.RetentionMs
	if mutant.On("I7") { // I7: the first record decides, not the youngest one
		return retention >= 0 && s.FirstTimestamp() >= 0 && now.Earliest()-s.FirstTimestamp() > retention
	}
	latest := s.LatestTimestamp()
	return retention >= 0 && latest >= 0 && now.Earliest()-latest > retention
}

// isExcess reports whether retention.bytes lets the segment be deleted. excess is by how many bytes
// the log exceeds that limit; it must be at least the size of the segment.
func (l *Log) isExcess(s *segment.Segment, excess int64) bool {
	return l.opts.Config.RetentionBytes >= 0 && excess >= s.Size
}
