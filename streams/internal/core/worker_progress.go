package core

// progress is what a task publishes in the topic APP-progress, in the transaction of its records.
// Every worker reads that topic. A value that is out of date only causes waiting.
type progress struct {
	position   Position // zero unless the task sends watermarks
	newest     int64    // the latest time that it has read from input topics
	due        int64    // its first timer, if event time follows the wall clock; otherwise 0
	hasInput   bool     // it has read from an input topic
	hasBacklog bool     // it has paused an input topic
}

// progressKey identifies a task also in other versions of the application.
func (t *Task) progressKey() string { return t.inputs[0].partition.String() }

// refreshProgress must be called between turns.
func (t *Task) refreshProgress() {
	if !t.spec.Stage.IsOrdered {
		return
	}
	p := progress{newest: t.newest()}
	for _, in := range t.inputs {
		if !in.source.IsInternal() {
			p.hasInput, p.hasBacklog = p.hasInput || in.fetched > 0, p.hasBacklog || in.paused
		}
	}
	for _, r := range t.routes {
		if r.lane > 0 {
			p.position = t.now
		}
	}
	if next := t.nextTimer(); t.worker.Plan.FollowsWallClock && next.timer != nil {
		p.due = next.at.Time
	}
	t.progress = p
}

func (t *Task) newest() (newest int64) {
	for _, in := range t.inputs {
		newest = max(newest, in.newest)
	}
	return newest
}

func (w *Worker) progressOf(id TaskID) progress {
	if t := w.tasks[id]; t.phase == Running {
		return t.progress
	}
	return w.tasks[id].fetchedProgress
}

// publishProgress adds the watermarks and the progress to the outputs, if they have changed.
func (t *Task) publishProgress() {
	p := t.progress
	if p == t.published {
		return
	}
	if p.position != t.published.position {
		t.sendWatermarks()
	}
	value := appendNumbers(p.position.appendTo(nil, 0), p.newest, p.due, toNumber(p.hasInput), toNumber(p.hasBacklog))
	record := Record{Key: []byte(t.progressKey()), Value: value, Time: t.Host().Now().UnixMilli()}
	t.outputs = append(t.outputs, Output{t.worker.Plan.ProgressPartition(), record})
	t.published = p
}

func toNumber(b bool) int64 {
	if b {
		return 1
	}
	return 0
}

func (w *Worker) takeProgress(b Batch) {
	for _, record := range b.Records {
		r := numberReader{rest: record.Value}
		p := progress{
			position: r.position(0), newest: r.number(), due: r.number(), hasInput: r.number() == 1,
			hasBacklog: r.number() == 1,
		}
		if t := w.byProgressKey[string(record.Key)]; t != nil && !r.failed {
			t.fetchedProgress = p
		}
	}
}

// consumeProgress starts to read the progress of the tasks of other instances.
func (w *Worker) consumeProgress() error {
	p := w.Plan.ProgressPartition()
	if _, ok := w.consumers[p]; ok || len(w.clocks) == 0 {
		return nil
	}
	starts, _, err := w.Client.Bounds([]Partition{p})
	if err == nil {
		w.consume(p, starts[p], nil, w.takeProgress)
	}
	return err
}
