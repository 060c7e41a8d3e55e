package rehearsal

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"path"
	"runtime/debug"

	"odradek/faults"
	"odradek/node/env"
	"odradek/node/storage/epochs"
	"odradek/sim/world"
)

// process runs tasks on a disk. It carries out their operations in the order in which they were emitted.
type process struct {
	disk   *world.Disk
	tasks  env.Tasks
	out    *env.Outbox
	now    env.Time
	failed map[env.OpID]bool

	operations  int64 // so far
	checkpoints int   // counted by the file with the leader epochs

	fault      faults.Kind
	untilFault int  // operations; 0: there is none
	hadFault   bool // in this process
}

// Results of a task that has not returned.
var (
	errEnded = errors.New("the process has ended")
	errStuck = errors.New("a task waits for ever")
)

// restart ends the process by a crash or a power cut, and begins the next one.
func (p *process) restart(how faults.Kind, knobs env.Knobs) {
	p.tasks.Discard()
	if how == faults.PowerCut {
		p.disk.PowerCut()
	} else {
		p.disk.Crash()
	}
	p.tasks, p.out, p.failed, p.untilFault, p.hadFault = env.Tasks{}, env.NewOutbox(0), map[env.OpID]bool{}, 0, false
	p.out.Knobs = knobs
}

// planFault lets one of the next operations fail, or the process end before it.
func (p *process) planFault(rng *rand.Rand) {
	p.fault = world.OneOf(rng, faults.Crash, faults.Crash, faults.EIO, faults.NoSpace)
	p.untilFault = 1 + rng.IntN(16<<rng.IntN(4))
}

// run runs a task, and all work that it starts.
func (p *process) run(task func(*env.Task) error) error {
	result := errStuck
	withStack := func(t *env.Task) error {
		defer func() { // a panic leaves a task without its stack
			if value := recover(); value != nil {
				panic(fmt.Sprintf("%v\n%s", value, debug.Stack()))
			}
		}()
		return task(t)
	}
	p.tasks.Start(p.now, p.out, withStack, func(_ env.Time, err error, _ *env.Outbox) { result = err })
	var queue []*env.Disk
	for ; ; queue = queue[1:] {
		for p.tasks.Poll(p.now, p.out) { // until no task can go on
		}
		for _, e := range p.out.Take() {
			if op, ok := e.(*env.Disk); ok {
				queue = append(queue, op)
			}
		}
		if len(queue) == 0 {
			return result
		}
		if !p.carryOut(queue[0]) {
			return errEnded
		}
	}
}

// carryOut carries out an operation and reports its result. It returns false if the process ends instead.
func (p *process) carryOut(op *env.Disk) bool {
	p.operations++
	if op.Kind == env.Rename && path.Base(op.To) == epochs.File {
		p.checkpoints++
	}
	p.untilFault--
	if p.untilFault == 0 {
		p.hadFault = true
		switch p.fault {
		case faults.EIO:
			p.disk.FailNext(faults.EIO)
		case faults.NoSpace:
			p.disk.SetFull(true)
		default:
			return false
		}
	}
	var done *env.DiskDone
	if p.failed[op.After] {
		done = p.disk.Skip(op)
	} else {
		done = p.disk.Do(op)
	}
	if done.Err != nil {
		p.failed[op.Op] = true
	}
	if done.OnDone != nil {
		done.OnDone.Completed(p.now, done, p.out)
	}
	return true
}

// endFault cancels the planned fault, or its effect on later operations.
func (p *process) endFault() {
	p.untilFault = 0
	p.disk.Heal()
}
