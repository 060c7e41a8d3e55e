package core

// Timer is work of an operator that is due at a time. The times are kept in a store.
type Timer struct {
	Operator    *Operator
	Store       *StoreSpec
	IsWallClock bool
	// Next returns the first watermark or wall-clock time at which there is work, or Never.
	Next func(*Task) int64
	// Fire does some of the work that is due at a time that Next has returned.
	Fire func(t *Task, due int64)
}

// step is what a task does next: it takes the first record of a lane, or fires a timer.
type step struct {
	at    Position
	lane  *lane
	timer *Timer
}

// canRun is false if the step is the bound of an empty lane: an earlier record may come.
func (s step) canRun() bool { return s.timer != nil || (s.lane != nil && len(s.lane.queue) > 0) }

// nextStep returns the step with the lowest position, and advances the task to it.
func (t *Task) nextStep() step {
	next := t.nextTimer()
	for _, in := range t.inputs {
		for _, l := range in.lanes {
			if len(l.queue) == 0 && !l.blocks {
				continue
			}
			// Old records of partitions that were idle share their position with the bounds of all idle ones.
			at := l.first()
			if at.isBefore(next.at) || (at.Rank == lastRank && at == next.at && !next.canRun()) {
				next = step{at: at, lane: l}
			}
		}
	}
	if next.at.Time != Never {
		t.now.advance(next.at)
	}
	return next
}

// nextTimer returns the first timer of event time. Of those with equal times, it is that of the
// operator that was added first, because that may send results to the others.
func (t *Task) nextTimer() step {
	next := step{at: Position{Time: Never}}
	for _, timer := range t.spec.Stage.Timers {
		if timer.IsWallClock {
			continue
		}
		if due := timer.Next(t); due < next.at.Time {
			at := Position{Time: due, Rank: firstTimerRank + t.spec.Stage.depth, Partition: t.spec.Partition}
			next = step{at: at, timer: timer}
		}
	}
	return next
}

// dueWallTimer returns a timer of the wall clock that is due, and its time.
func (t *Task) dueWallTimer() (*Timer, int64) {
	for _, timer := range t.spec.Stage.Timers {
		if !timer.IsWallClock {
			continue
		}
		if due := timer.Next(t); due <= t.Host().Now().UnixMilli() {
			return timer, due
		}
	}
	return nil, 0
}

// isReady reports whether process has work.
func (t *Task) isReady() bool {
	if t.phase != Running {
		return false
	}
	next := t.nextStep()
	timer, _ := t.dueWallTimer()
	return timer != nil || (next.canRun() && !t.isFarAhead())
}

// process runs steps for one turn.
func (t *Task) process() {
	defer t.stopOnPanic()
	t.turnStart, t.hasWorked = t.Host().Now(), true
	if timer, due := t.dueWallTimer(); timer != nil {
		t.fire(timer, due, t.now)
	}
	for !t.isFarAhead() && t.err == nil {
		next := t.nextStep()
		if !next.canRun() {
			break
		}
		t.run(next)
		if len(t.outputs) >= turnOutputs || t.Host().Now().Sub(t.turnStart) > turnTime {
			break
		}
	}
	t.finishDeferred()
	t.Origin = Origin{}
}

func (t *Task) run(s step) {
	if len(t.deferred) > 0 && (s.timer != nil || s.lane.input.partition.Topic != t.Origin.Topic) {
		t.finishDeferred()
		t.fireTimersBefore(s.at)
		if s.timer != nil {
			return // the deferred work may have changed it
		}
	}
	if s.timer != nil {
		t.fire(s.timer, s.at.Time, t.now)
		return
	}
	t.Origin = Origin{Topic: s.lane.input.partition.Topic, Record: s.lane.take(), At: t.now}
	t.Counts.Processed++
	if in := s.lane.input; in.unfilled(t.Origin.Record.Offset) > 0 {
		t.filling = in.fill
	}
	for _, reader := range s.lane.input.source.Readers {
		if !t.Skips(reader.Operator) {
			t.Operator = reader.Operator
			reader.Read(t, t.Origin.Record)
		}
	}
	t.filling = nil
}

func (t *Task) fire(timer *Timer, due int64, at Position) {
	t.Operator, t.Origin = timer.Operator, Origin{Topic: timer.Store.Changelog, At: at}
	timer.Fire(t, due)
}

// Watermark returns the event time that all inputs of the task have reached, in milliseconds. It is
// that of the record or timer that is being processed.
func (t *Task) Watermark() int64 { return t.Origin.At.watermark() }

// Work is records that an operator holds back to process them together.
type Work interface{ Finish(*Task) }

type deferredWork struct {
	operator *Operator
	work     Work
}

// Deferred returns the work of the running operator, which it creates if there is none. The work
// is finished before a timer or a record of another topic is processed, and before the turn ends.
func (t *Task) Deferred(create func() Work) Work {
	for _, d := range t.deferred {
		if d.operator == t.Operator {
			return d.work
		}
	}
	work := create()
	t.deferred = append(t.deferred, deferredWork{t.Operator, work})
	return work
}

// Resume continues with a record that was held back. First it fires the timers that earlier records
// of the same Work have set.
func (t *Task) Resume(o Origin) {
	op := t.Operator
	t.fireTimersBefore(o.At)
	t.Operator, t.Origin = op, o
}

func (t *Task) fireTimersBefore(end Position) {
	for s := t.nextTimer(); s.at.isBefore(end) && t.err == nil; s = t.nextTimer() {
		if len(t.deferred) > 0 {
			t.finishDeferred()
		} else {
			t.fire(s.timer, s.at.Time, s.at)
		}
	}
}

func (t *Task) finishDeferred() {
	for len(t.deferred) > 0 && t.err == nil {
		d := t.deferred[0]
		t.deferred, t.Operator = t.deferred[1:], d.operator
		d.work.Finish(t)
	}
}
