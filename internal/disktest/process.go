package disktest

import (
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"odradek/node/env"
	"odradek/sim/world"
)

// Dir is the directory that exists on a new disk.
const Dir = "d"

// Process is a disk, and the memory of the process that uses it.
type Process struct {
	Disk  *world.Disk
	Rand  *rand.Rand
	Now   env.Time
	Out   *env.Outbox
	Tasks *env.Tasks
}

// New returns a process with an empty disk.
func New() *Process {
	random := rand.New(rand.NewPCG(1, 1))
	return &Process{Disk: world.NewDisk(random, Dir), Rand: random, Out: env.NewOutbox(0), Tasks: &env.Tasks{}}
}

// RunUntilIdle carries out disk operations and runs tasks until nothing is left to do.
func (p *Process) RunUntilIdle() {
	for isBusy := true; isBusy; {
		isBusy = p.Tasks.Poll(p.Now, p.Out)
		for _, effect := range slices.Clone(p.Out.Take()) {
			if op, ok := effect.(*env.Disk); ok {
				isBusy = true
				done := p.Disk.Do(op)
				done.OnDone.Completed(p.Now, done, p.Out)
			}
		}
	}
}

// Run runs a job, and fails the test unless it ends without an error.
func (p *Process) Run(t testing.TB, job func(*env.Task) error) {
	t.Helper()
	result := errors.New("the job has not ended")
	p.Tasks.Start(p.Now, p.Out, job, func(_ env.Time, err error, _ *env.Outbox) { result = err })
	p.RunUntilIdle()
	if result != nil {
		t.Fatal(result)
	}
}

// PowerCut loses some of what is not durable, and begins a new process.
func (p *Process) PowerCut() {
	p.Disk.PowerCut()
	p.Tasks.Discard()
	p.Out, p.Tasks = env.NewOutbox(0), &env.Tasks{}
}
