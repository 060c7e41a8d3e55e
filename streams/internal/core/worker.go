package core

import (
	"context"
	"log/slog"
	"slices"
	"time"
)

const (
	pollInterval        = 100 * time.Millisecond // the longest wait for records, and between two polls
	maintenanceInterval = 5 * time.Second
	cleanupDelay        = 10 * time.Minute // until the state of an unassigned task is deleted
)

// Config is what a Worker needs. All fields are required.
type Config struct {
	Plan           *Plan
	Client         Client
	Disk           Disk
	Host           Host
	Context        context.Context // only passed to the functions of the application
	Log            *slog.Logger
	ExactlyOnce    bool // the client uses transactions
	CommitInterval time.Duration
	IdleTimeout    time.Duration // that of the Topology, except in tests; may be changed between steps
	CacheBytes     int
}

// Worker runs the tasks of one instance. It must be discarded after any error.
type Worker struct {
	Config
	tasks          []*Task  // all of the plan, by TaskID
	sinkPartitions []int32  // by Sink.Index
	sinkLimits     []Limits // by Sink.Index
	assignment     Assignment
	consumers      map[Partition]*consumer
	clocks         []*sharedClock
	byProgressKey  map[string]*Task

	lastPoll, lastCommit, lastMaintenance time.Time
}

// consumer takes the batches of a partition.
type consumer struct {
	task      *Task // nil for the progress topic
	take      func(Batch)
	next      int64
	lastBatch time.Time
}

// NewWorker returns a worker without assigned tasks. It deletes local state from before a reset.
func NewWorker(c Config) (*Worker, error) {
	w := &Worker{
		Config: c, consumers: map[Partition]*consumer{}, byProgressKey: map[string]*Task{},
		lastMaintenance: c.Host.Now(),
	}
	for _, sink := range c.Plan.Sinks {
		w.sinkPartitions = append(w.sinkPartitions, c.Plan.Partitions[sink.Topic])
		w.sinkLimits = append(w.sinkLimits, c.Plan.Limits[sink.Topic])
	}
	for _, tasks := range c.Plan.relatedTasks() {
		w.clocks = append(w.clocks, &sharedClock{tasks: tasks, newest: -1})
	}
	ranks := c.Plan.ranks()
	for id, spec := range c.Plan.Tasks {
		t := &Task{
			worker: w, spec: spec, phase: Unassigned, since: c.Host.Now(), byStore: make([]*State, len(c.Plan.Stores)),
		}
		for i, p := range spec.Inputs() {
			t.inputs = append(t.inputs,
				&input{source: spec.Stage.Sources[i], partition: p, rank: ranks[spec.Stage.Sources[i]]})
		}
		for _, store := range spec.Stage.Stores {
			if err := t.openState(store); err != nil {
				return nil, err
			}
		}
		t.findRoutes(TaskID(id))
		w.tasks, w.byProgressKey[t.progressKey()] = append(w.tasks, t), t
	}
	return w, nil
}

func (t *Task) openState(store *StoreSpec) (err error) {
	s := &State{
		task: t, changelog: Partition{store.Changelog, t.spec.Partition}, limits: t.worker.Plan.Limits[store.Changelog],
	}
	s.disk = t.worker.Disk.Store(s.changelog)
	t.states, t.byStore[store.Index] = append(t.states, s), s
	s.checkpoint, err = s.disk.Checkpoint()
	if err != nil {
		return s.diskError(err)
	}
	if s.checkpoint.Position > 0 && s.checkpoint.TopicID != t.worker.Plan.TopicIDs[store.Changelog] {
		return s.clearDisk()
	}
	return nil
}

// Assign commits, and changes the worker's tasks. After it, those that it gave up may run elsewhere.
func (w *Worker) Assign(a Assignment) error {
	if err := w.Commit(); err != nil {
		return err
	}
	w.assignment = a
	for i, t := range w.tasks {
		switch id := TaskID(i); {
		case slices.Contains(a.Active, id):
			if !t.phase.IsActive() {
				t.setPhase(Waiting)
			}
		case slices.Contains(a.Standby, id) || slices.Contains(a.WarmUp, id):
			if t.phase != Standby {
				t.stop(t.consumeChangelogs(Standby))
			}
		case t.phase != Unassigned:
			t.setPhase(Unassigned)
		}
		if t.err != nil {
			return t.err
		}
	}
	return w.consumeProgress()
}

// Step does a bounded amount of work. If there is none, it waits for at most 100 ms.
func (w *Worker) Step() error {
	for _, part := range []func() error{w.maintain, w.poll, w.advanceIdleInputs, w.process, w.commitIfDue} {
		if err := part(); err != nil {
			return err
		}
	}
	return nil
}

func (w *Worker) since(t time.Time) time.Duration { return w.Host.Now().Sub(t) }

func (w *Worker) consume(p Partition, offset int64, t *Task, take func(Batch)) {
	w.consumers[p] = &consumer{t, take, offset, w.Host.Now()}
	w.Client.Consume(p, offset)
}

func (w *Worker) stopConsuming(p Partition) {
	if _, ok := w.consumers[p]; ok {
		delete(w.consumers, p)
		w.Client.StopConsuming(p)
	}
}

// poll fetches when all records are processed, or when a slow task keeps the others waiting.
func (w *Worker) poll() error {
	wait := min(pollInterval, w.CommitInterval-w.since(w.lastCommit))
	if len(w.readyTasks()) > 0 {
		wait = 0
		if w.since(w.lastPoll) < min(pollInterval, w.CommitInterval) {
			return nil
		}
	}
	for _, t := range w.tasks {
		if err := t.prepareToPoll(); err != nil {
			return err
		}
	}
	batches, err := w.Client.Poll(max(wait, 0))
	if err != nil {
		return err
	}
	w.lastPoll = w.Host.Now()
	if err := w.deliver(batches); err != nil {
		return err
	}
	batches, err = w.skipGaps()
	if err != nil {
		return err
	}
	return w.deliver(batches)
}

func (t *Task) prepareToPoll() error {
	if t.phase == Waiting {
		if err := t.startRestoring(); err != nil {
			return err
		}
	}
	if t.phase == Restoring && t.remaining() == 0 {
		return t.startRunning()
	}
	for _, in := range t.inputs {
		in.setPaused(t.worker.Client, t.phase == Running && t.hasEnough(in))
	}
	return nil
}

func (w *Worker) deliver(batches []Batch) error {
	var tasks []*Task
	byTask := map[*Task][]Batch{}
	for _, b := range batches {
		c := w.consumers[b.From]
		if c == nil {
			continue
		}
		if b.Next > 0 {
			c.next, c.lastBatch = b.Next, w.Host.Now()
		}
		if c.task == nil {
			c.take(b)
			continue
		}
		if byTask[c.task] == nil {
			tasks = append(tasks, c.task)
		}
		byTask[c.task] = append(byTask[c.task], b)
	}
	return w.inParallel(tasks, func(t *Task) {
		for _, b := range byTask[t] {
			w.consumers[b.From].take(b)
		}
	})
}

// inParallel calls do for each task, and returns the error of the first one that has stopped.
func (w *Worker) inParallel(tasks []*Task, do func(*Task)) error {
	w.Host.Parallel(len(tasks), func(i int) { do(tasks[i]) })
	for _, t := range tasks {
		if t.err != nil {
			return t.err
		}
	}
	return nil
}

func (w *Worker) tasksWhere(match func(*Task) bool) []*Task {
	return slices.DeleteFunc(slices.Clone(w.tasks), func(t *Task) bool { return !match(t) })
}

func (w *Worker) runningTasks() []*Task {
	return w.tasksWhere(func(t *Task) bool { return t.phase == Running })
}

// refresh advances the running tasks to their next steps.
func (w *Worker) refresh() {
	running := w.runningTasks()
	for _, t := range running {
		t.nextStep()
		t.refreshProgress()
	}
	for _, t := range running {
		t.align()
	}
}

func (w *Worker) readyTasks() []*Task {
	w.refresh()
	return w.tasksWhere((*Task).isReady)
}

func (w *Worker) process() error {
	return w.inParallel(w.readyTasks(), func(t *Task) {
		t.process()
		if t.err == nil {
			t.stop(t.produce())
		}
	})
}

func (t *Task) produce() error {
	if len(t.outputs) == 0 {
		return nil
	}
	err := t.worker.Client.Produce(t.outputs)
	clear(t.outputs)
	t.outputs = t.outputs[:0]
	return err
}
