package core

import (
	"errors"
	"slices"
	"time"
)

// Phase is what an instance does with a task.
type Phase string

// An active task is Waiting, then Restoring, then Running.
const (
	Unassigned Phase = "unassigned"
	Standby    Phase = "standby"   // copies the changelogs
	Waiting    Phase = "waiting"   // for the last transaction of the previous owner
	Restoring  Phase = "restoring" // reads the changelogs to their end
	Running    Phase = "running"
)

// IsActive reports whether the instance owns the task.
func (p Phase) IsActive() bool { return p != Unassigned && p != Standby }

// TombstoneRetention is delete.retention.ms of changelogs. An older local copy cannot be brought
// up to date: it may have keys whose deletion is no longer in the changelog.
const TombstoneRetention = 24 * time.Hour

// setPhase ends the present phase. The task must have nothing to commit.
func (t *Task) setPhase(phase Phase) {
	w := t.worker
	for _, in := range t.inputs {
		in.setPaused(w.Client, false)
		w.stopConsuming(in.partition)
		if t.phase == Running {
			t.resume(in, Commit{})
		}
	}
	for _, s := range t.states {
		w.stopConsuming(s.changelog)
		s.forget()
	}
	t.phase, t.since = phase, w.Host.Now()
}

// startRestoring leaves the phase Waiting if the offsets are stable. Only then are the ends of the
// changelogs read, so that they include all changes that belong to the offsets.
func (t *Task) startRestoring() error {
	w := t.worker
	committed, err := w.Client.Committed(t.spec.Inputs())
	if errors.Is(err, ErrUnstable) {
		return nil
	} else if err != nil {
		return err
	}
	if _, err := w.Plan.CheckUpgrade(committed); err != nil {
		return err // another version has committed since the check at the start
	}
	t.now, t.progress, t.published = Position{Time: Never}, progress{}, progress{}
	t.alignment = alignment{peers: t.alignment.peers}
	for _, in := range t.inputs {
		// The positions differ if an earlier version had the inputs in several tasks. None may become late.
		at := t.takeOver(in, committed[in.partition])
		if at.isBefore(t.now) {
			t.now = at
		}
	}
	return t.consumeChangelogs(Restoring)
}

// consumeChangelogs enters the phase Restoring or Standby. A restore ends at the high watermark.
// The last stable offset is not enough: an open transaction of a fenced instance can hold it
// below committed changes.
func (t *Task) consumeChangelogs(phase Phase) error {
	t.setPhase(phase)
	for _, s := range t.states {
		starts, ends, err := t.worker.Client.Bounds([]Partition{s.changelog})
		if err != nil {
			return err
		}
		s.end = ends[s.changelog]
		if err := s.checkContinuity(starts[s.changelog]); err != nil {
			return err
		}
		if phase == Standby || s.checkpoint.Position < s.end {
			t.worker.consume(s.changelog, s.checkpoint.Position, t, s.restore)
		}
	}
	if t.remaining() > 0 {
		t.logProgress()
	}
	return nil
}

// checkContinuity ensures that the changelog has all changes that the disk lacks.
func (s *State) checkContinuity(start int64) error {
	w, position := s.task.worker, s.checkpoint.Position
	isBehind := position > 0 && position+1 < s.end // by more than a transaction marker
	if position > s.end || (isBehind && s.age() > TombstoneRetention) {
		w.Log.Warn("local state is too old for its changelog, or ahead of it: restoring all of it",
			"changelog", s.changelog)
		if err := s.clearDisk(); err != nil {
			return err
		}
	}
	if s.checkpoint.Position < start {
		return w.Plan.Incompatible("records at the start of " + s.changelog.String() +
			" were deleted, so its store cannot be restored")
	}
	return nil
}

func (s *State) age() time.Duration {
	return s.task.Host().Now().Sub(time.UnixMilli(s.checkpoint.Saved))
}

func (s *State) restore(b Batch) {
	if s.task.phase == Standby {
		s.end = b.End
	}
	if s.task.err == nil && b.Next > 0 {
		changes := make([]Change, len(b.Records))
		for i := range b.Records {
			changes[i] = Change{string(b.Records[i].Key), b.Records[i].Value}
		}
		s.task.stop(s.apply(changes, b.Next))
	}
}

// remaining returns the number of changelog offsets that are not applied yet.
func (t *Task) remaining() (n int64) {
	for _, s := range t.states {
		n += max(0, s.end-s.checkpoint.Position)
	}
	return n
}

// position returns the number of changelog offsets that are applied.
func (t *Task) position() (n int64) {
	for _, s := range t.states {
		n += s.checkpoint.Position
	}
	return n
}

func (t *Task) logProgress() {
	t.worker.Log.Info("task is "+string(t.phase), "task", t.inputs[0].partition, "restored", t.position(),
		"remaining", t.remaining())
}

func (t *Task) startRunning() error {
	w := t.worker
	starts, ends, err := w.Client.Bounds(t.spec.Inputs())
	if err != nil {
		return err
	}
	t.setPhase(Running)
	t.inspectStates()
	for _, in := range t.inputs {
		t.moveIntoLog(in, starts[in.partition], ends[in.partition])
		if in.fill != nil {
			t.announceFill(in)
		}
		in.fetched, in.end, in.lastBatch = in.committed, ends[in.partition], w.Host.Now()
		w.consume(in.partition, in.committed, t, func(b Batch) { t.enqueue(in, b) })
	}
	t.refreshProgress()
	t.logProgress()
	return t.err
}

// moveIntoLog continues at the start of a log that does not have the next offset of an input.
func (t *Task) moveIntoLog(in *input, start, end int64) {
	f, committed := in.fill, in.committed+in.unfilled(in.committed)
	isLost := committed < start || committed > end
	if isLost && committed > 0 {
		t.worker.Log.Warn("the committed offset is not in the log: continuing at its start", "partition", in.partition,
			"offset", committed, "start", start)
	}
	if isLost || in.committed < start {
		t.resume(in, Commit{Offset: start})
	}
	if !isLost {
		in.fill = f
	}
}

// inspectStates notes which stores are empty, and warns of state without offsets.
func (t *Task) inspectStates() {
	hasOffsets := slices.ContainsFunc(t.inputs, func(in *input) bool { return in.committed > 0 || in.fill != nil })
	for _, s := range t.states {
		s.complete = true
		s.check(s.disk.Scan(nil, nil, func(_, _ []byte) bool {
			s.complete = false
			return false
		}))
		if !s.complete && !hasOffsets {
			t.worker.Log.Warn("a store has state, but its input is read from the start: "+
				"if the offsets expired or were deleted, reset the application",
				"changelog", s.changelog)
		}
	}
}
