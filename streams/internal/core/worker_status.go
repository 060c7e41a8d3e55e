package core

import "slices"

// TaskStatus is a snapshot of a task on one instance.
type TaskStatus struct {
	Topic     string // the first of its inputs
	Partition int32
	Phase     Phase
	Restored  int64 // changelog offsets that the local state contains
	Remaining int64 // changelog offsets that it lacks
	Lag       int64 // input offsets that are known and not committed, while it is running
	Counts          // since the instance last joined the group as a new member
}

// Status is a snapshot of a worker, which other goroutines may read.
type Status struct {
	Plan   *Plan
	Tasks  []TaskStatus // by TaskID
	Local  map[TaskID]LocalTask
	Owners map[TaskID]string
}

// Status returns a snapshot.
func (w *Worker) Status() *Status {
	status := &Status{Plan: w.Plan, Local: map[TaskID]LocalTask{}, Owners: w.assignment.Owners}
	for id, t := range w.tasks {
		status.Tasks = append(status.Tasks,
			TaskStatus{t.inputs[0].partition.Topic, t.spec.Partition, t.phase, t.position(), t.remaining(), t.lag(), t.Counts})
		if local := (LocalTask{t.phase.IsActive(), t.isCaughtUp(), t.position()}); local != (LocalTask{}) {
			status.Local[TaskID(id)] = local
		}
	}
	return status
}

func (t *Task) lag() (n int64) {
	for _, in := range t.inputs {
		if t.phase == Running {
			n += max(in.end, in.fetched) - in.committed
		}
	}
	return n
}

// OnlyRestores reports whether the worker has active tasks, and the next step only restores them.
func (w *Worker) OnlyRestores() bool {
	active := w.tasksWhere(func(t *Task) bool { return t.phase.IsActive() })
	return len(active) > 0 && !slices.ContainsFunc(active, func(t *Task) bool { return t.phase != Restoring || t.remaining() == 0 })
}
