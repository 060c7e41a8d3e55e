package storage

import (
	"math"

	"odradek/node/assert"
	"odradek/node/env"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/segment"
)

// Retention advances the start of a log and deletes the segments before it: on request, or because of retention.ms
// and retention.bytes.
type Retention struct {
	opts        *Options
	segments    *segment.List
	status      *segment.Status
	offsets     *offsets
	jobs        *jobs
	flusher     *flusher
	creator     *creator
	state       *derivedState
	checkpoints *checkpointer
	times       appendTimes

	isRunning bool // a task of Retain is running
}

// AdvanceStart deletes the records before an offset (DeleteRecords, KIP-107). The new start is
// durable before done is called. An offset at or below the start changes nothing.
func (r *Retention) AdvanceStart(now env.Time, to int64, out *env.Outbox, done func(env.Time, error, *env.Outbox)) {
	if to <= r.segments.Start || r.status.StopErr != nil {
		done(now, r.status.StopErr, out)
		return
	}
	r.opts.Tasks.Start(now, out, func(t *env.Task) error { return r.advanceStart(t, to) }, done)
}

// advanceStart moves the start of the log, after running truncations have ended.
func (r *Retention) advanceStart(t *env.Task, to int64) error {
	if err := t.Await(r.jobs.notTruncating); err != nil {
		return err
	}
	r.status.Writers++
	defer func() { r.status.Writers-- }()
	generation := r.status.Generation
	return r.jobs.handleTaskError(t, generation, r.writeStart(t, min(to, r.offsets.end)))
}

// writeStart makes the records below the new start durable, records the start, and deletes old
// segments.
func (r *Retention) writeStart(t *env.Task, to int64) error {
	if r.status.StopErr != nil {
		return r.status.StopErr
	}
	if to > r.segments.Start {
		if err := r.flusher.syncUpTo(t, to); err != nil {
			return err
		}
		advance := func(p *checkpoint.Point) { p.Start = max(p.Start, to) }
		if err := r.checkpoints.writeRecoveryPoint(t, advance); err != nil {
			return err
		}
		r.segments.Start = max(r.segments.Start, to)
		r.state.epochs.TruncateFromStart(r.segments.Start)
		r.opts.Owner.LogAdvanced(t.Now(), t.Out())
		r.rollIfDeleted(t.Out())
	}
	if err := r.state.removeOldSegments(t); err != nil {
		return err
	}
	r.checkpointForRemoval(t.Now(), t.Out())
	return nil
}

// checkpointForRemoval starts a checkpoint if a deleted segment cannot be removed without one. That happens if the
// checkpoint after its roll has failed, or a crash has interrupted it.
func (r *Retention) checkpointForRemoval(now env.Time, out *env.Outbox) {
	if r.segments.RemovalAwaitsCheckpoint() && !r.jobs.isBusy() {
		r.opts.Tasks.Start(now, out, r.checkpoints.run, nil)
	}
}

// rollIfDeleted ends the active segment if it has only deleted records. See Config.DeletesActiveSegment.
func (r *Retention) rollIfDeleted(out *env.Outbox) {
	if !r.opts.Config.DeletesActiveSegment || r.segments.Len() == 0 || r.status.Truncations > 0 {
		return
	}
	if s := r.segments.Active(); s.Size > 0 && s.End <= r.segments.Start && r.status.StopErr == nil {
		r.creator.roll(out)
	}
}

// Retain deletes the oldest segments if they are too old (retention.ms, by their largest timestamp or by appendTimes)
// or the log is too large (retention.bytes). It never deletes records at or above the high watermark. It also repeats
// the checkpoint after a roll, if that has failed and keeps a segment from being deleted.
func (r *Retention) Retain(now env.Time, highWatermark int64, out *env.Outbox) {
	r.checkpointForRemoval(now, out)
	c := r.opts.Config
	isUnlimited := c.RetentionMs < 0 && c.RetentionBytes < 0
	if isUnlimited || r.isRunning || r.status.StopErr != nil || r.status.Truncations > 0 || r.segments.Len() == 0 {
		return
	}
	if !r.IsDue(now) {
		return // the usual case, decided without a task
	}
	r.isRunning = true
	job := func(t *env.Task) error { return r.apply(t, highWatermark) }
	r.opts.Tasks.Start(now, out, job, func(_ env.Time, err error, out *env.Outbox) {
		r.isRunning = false
		if err != nil && r.status.StopErr == nil {
			out.Logf(env.Warn, "%s: retention could not delete old segments and will be tried again: %v",
				r.opts.Dir, err)
		}
	})
}

// IsDue reports whether retention may have something to delete, or a time to note.
func (r *Retention) IsDue(now env.Time) bool {
	if r.segments.Len() == 0 {
		return false
	}
	s := r.segments.First()
	return s.LatestTimestamp() == segment.TimestampUnknown || r.isExpired(s, now) || r.isExcess(s, r.excessBytes()) ||
		r.times.isMissing(now.Wall)
}

// firstTime returns the time by which an idle log decides whether retention is due: that of its first segment, or
// segment.TimestampUnknown if retention has a time to note.
func (r *Retention) firstTime() int64 {
	if r.times.isMissing(math.MaxInt64) {
		return segment.TimestampUnknown
	}
	return r.times.timeOf(r.segments.First())
}

// noteTimes gives an age to records whose timestamps do not tell it.
func (r *Retention) noteTimes(t *env.Task) error {
	isDue := func() bool {
		return r.jobs.checkAppendable() == nil && !t.Now().MayBeBehind && r.times.isMissing(t.Now().Wall)
	}
	if !isDue() {
		return nil
	}
	r.status.Writers++
	defer func() { r.status.Writers-- }()
	generation := r.status.Generation
	err := r.times.load(t)
	if err == nil && isDue() {
		r.rollIfOld(t)
		err = r.times.add(t)
	}
	return r.jobs.handleTaskError(t, generation, err)
}

// rollIfOld ends the active segment after segment.ms if its timestamps cannot. Otherwise a few records a day would keep
// all earlier ones.
func (r *Retention) rollIfOld(t *env.Task) {
	s, now := r.segments.Active(), t.Now()
	first, found := r.times.find(s.Base + 1)
	if found && r.times.isNeededFor(s, now.Wall) && now.Earliest()-first.Time > r.opts.Config.SegmentMs {
		r.creator.roll(t.Out())
	}
}

// apply deletes the records before the result of findEnd.
func (r *Retention) apply(t *env.Task, highWatermark int64) error {
	generation := r.status.Generation
	if err := r.noteTimes(t); err != nil {
		return err
	}
	to, err := r.findEnd(t, highWatermark)
	if err == nil {
		err = t.Await(r.jobs.notTruncating)
	}
	if err != nil || to <= r.segments.Start || generation != r.status.Generation {
		return err // other, newer records may have these offsets now
	}
	r.assertRetainable(to, highWatermark)
	from, c := r.segments.Start, r.opts.Config
	if err := r.advanceStart(t, to); err != nil || c.IsTiered {
		return err
	}
	t.Out().LogLimited(env.Info, "%s: records %d to %d are deleted. Cause: retention.ms=%d, retention.bytes=%d",
		r.opts.Dir, from, to-1, c.RetentionMs, c.RetentionBytes)
	return nil
}

// assertRetainable is called before retention moves the start: it deletes only committed records.
func (r *Retention) assertRetainable(to, highWatermark int64) {
	if to > highWatermark {
		assert.Failf("%s: retention deletes up to %d, above the high watermark %d", r.opts.Dir, to, highWatermark)
	}
}

// findEnd returns the offset before which retention deletes.
func (r *Retention) findEnd(t *env.Task, highWatermark int64) (int64, error) {
	to, excess := r.segments.Start, r.excessBytes()
	for _, s := range r.segments.Snapshot() {
		if s.Removed {
			continue
		}
		if (s.Size == 0 && !s.IsHole()) || s.End > highWatermark {
			break
		}
		if s.LatestTimestamp() == segment.TimestampUnknown {
			if err := s.LoadIndexes(t); err != nil {
				return to, err
			}
		}
		expired := r.isExpired(s, t.Now())
		if !expired && (s == r.segments.Active() || !r.isExcess(s, excess)) {
			break
		}
		excess -= s.Size
		to = s.End
		if s == r.segments.Active() && r.status.Truncations == 0 && r.status.StopErr == nil {
			r.creator.roll(t.Out()) // otherwise its file could not be deleted
		}
	}
	return to, nil
}

// excessBytes returns by how many bytes the log exceeds retention.bytes.
func (r *Retention) excessBytes() int64 { return r.segments.Size() - r.opts.Config.RetentionBytes }

// isExpired reports whether a segment is older than retention.ms.
func (r *Retention) isExpired(s *segment.Segment, now env.Time) bool {
	retention := r.opts.Config.RetentionMs
	latest := r.times.timeOf(s)
	return retention >= 0 && latest >= 0 && now.Earliest()-latest > retention
}

// isExcess reports whether retention.bytes lets the segment be deleted. excess is by how many bytes
// the log exceeds that limit; it must be at least the size of the segment.
func (r *Retention) isExcess(s *segment.Segment, excess int64) bool {
	return r.opts.Config.RetentionBytes >= 0 && excess >= s.Size
}
