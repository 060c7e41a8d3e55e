package recovery

import (
	"odradek/node/env"
	"odradek/node/machine"
)

// Job is the only machine of a process that runs one task and then stops with its error.
type Job struct {
	machine.Machine
	task func(*env.Task) error
}

// NewJob returns the machine for a task.
func NewJob(task func(*env.Task) error) *Job { return &Job{task: task} }

// Step handles one event.
func (j *Job) Step(now env.Time, ev env.Event, out *env.Outbox) { j.Run(j, now, ev, out) }

// Event starts the task when the process starts.
func (j *Job) Event(ev env.Event) {
	if _, isStart := ev.(env.Started); isStart {
		j.Start(j.task, func(err error) { j.Out.Emit(env.Stopped{Err: err}) })
	}
}
