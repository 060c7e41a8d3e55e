package core

import "time"

// TaskStatus is a snapshot of a task on one instance.
type TaskStatus struct {
	Topic     string // the first of its inputs
	Partition int32
	Phase     Phase
	Restored  int64     // changelog offsets that the local state contains
	Remaining int64     // changelog offsets that it lacks
	Lag       int64     // input offsets that are known and not committed, while it is running
	Unfilled  int64     // those of them that are read again, to fill new tables
	Watermark time.Time // the event time that all its inputs have reached; zero if it is unknown
	Buffered  int       // bytes of records that are fetched and not processed
	Counts              // since the instance last joined the group as a new member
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
		status.Tasks = append(status.Tasks, t.status())
		if local := (LocalTask{t.phase.IsActive(), t.isCaughtUp(), t.position()}); local != (LocalTask{}) {
			status.Local[TaskID(id)] = local
		}
	}
	return status
}

func (t *Task) status() TaskStatus {
	s := TaskStatus{
		Topic: t.inputs[0].partition.Topic, Partition: t.spec.Partition, Phase: t.phase,
		Restored: t.position(), Remaining: t.remaining(), Counts: t.Counts,
	}
	if t.phase != Running {
		return s
	}
	for _, in := range t.inputs {
		s.Lag += max(in.end, in.fetched) - in.committed
		s.Unfilled += in.unfilled(in.committed)
		s.Buffered += in.bytes
	}
	if ms := t.now.watermark(); ms > 0 {
		s.Watermark = time.UnixMilli(ms).UTC()
	}
	return s
}
