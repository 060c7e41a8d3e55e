package storage_test

import (
	"errors"
	"math/rand/v2"
	"slices"

	"odradek/node/env"
	simworld "odradek/sim/world"
)

// world carries out the disk operations of a log in a random order drawn from a seed. Operations
// on one file keep their order, and After is respected.
//
//	out -> pending --execute--> completions --deliverCompletion--> Completed -> out
type world struct {
	rng             *rand.Rand
	order           *rand.Rand // of operations and completions: one more of them changes no test data
	disk            *simworld.Disk
	out             *env.Outbox
	tasks           *env.Tasks
	now             env.Time
	pending         []*env.Disk
	completions     []*env.DiskDone
	unfinished      map[env.OpID]bool
	failed          map[env.OpID]bool
	openFiles       map[env.FileID]string
	onOperation     func(*env.Disk)                // called for each operation; may be nil
	failWith        func(*env.Disk) error          // returns an error to fail an operation; may be nil
	onResult        func(*env.Disk, *env.DiskDone) // may change the result of an operation; may be nil
	deviceErrorSeen bool                           // a device error occurred since the log was opened
	synced          []string                       // the synced files, in order
	logged          []string                       // log messages
}

func newWorld(seed uint64) *world {
	rng := rand.New(rand.NewPCG(seed, 1))
	w := &world{
		rng: rng, order: rand.New(rand.NewPCG(seed, 3)),
		disk: simworld.NewDisk(rand.New(rand.NewPCG(seed, 2)), "d"), now: env.Time{Wall: 1_700_000_000_000},
	}
	w.startProcess()
	return w
}

// startProcess resets everything that a process has in memory.
func (w *world) startProcess() {
	w.out, w.tasks = env.NewOutbox(0), &env.Tasks{}
	w.out.Knobs.SummaryInterval = 2
	w.pending, w.completions = nil, nil
	w.unfinished, w.failed, w.openFiles = map[env.OpID]bool{}, map[env.OpID]bool{}, map[env.FileID]string{}
}

// collectOutput takes over the disk operations and log messages of the last step.
func (w *world) collectOutput() {
	for _, e := range w.out.Take() {
		switch e := e.(type) {
		case *env.Disk:
			w.pending = append(w.pending, e)
			w.unfinished[e.Op] = true
		case env.Log:
			w.logged = append(w.logged, e.Text)
		}
	}
}

// withholdSyncDirs removes the pending syncs of directories, and returns them.
func (w *world) withholdSyncDirs() (late []*env.Disk) {
	w.collectOutput()
	w.pending = slices.DeleteFunc(w.pending, func(op *env.Disk) bool {
		if op.Kind == env.SyncDir {
			late = append(late, op)
		}
		return op.Kind == env.SyncDir
	})
	return late
}

// onFile reports whether operations of this kind concern an open file, not a path.
func onFile(k env.DiskKind) bool {
	switch k {
	case env.Open, env.Close, env.Read, env.Write, env.Sync, env.Truncate, env.Reset:
		return true
	}
	return false
}

// ready returns the indexes of the operations that may be carried out now.
func (w *world) ready() (all []int) {
	busy := map[env.FileID]bool{}
	for i, op := range w.pending {
		if first := !onFile(op.Kind) || !busy[op.File]; first && !w.unfinished[op.After] {
			all = append(all, i)
		}
		busy[op.File] = busy[op.File] || onFile(op.Kind)
	}
	return all
}

// execute carries out one operation. Its completion is delivered later.
func (w *world) execute() bool {
	w.collectOutput()
	ready := w.ready()
	if len(ready) == 0 {
		return false
	}
	i := ready[w.order.IntN(len(ready))]
	op := w.pending[i]
	w.pending = slices.Delete(w.pending, i, i+1)
	done := w.perform(op)
	delete(w.unfinished, op.Op)
	w.failed[op.Op] = done.Err != nil
	w.completions = append(w.completions, done)
	return true
}

func (w *world) perform(op *env.Disk) *env.DiskDone {
	if w.failed[op.After] {
		return w.disk.Skip(op)
	}
	if w.onOperation != nil {
		w.onOperation(op)
	}
	if w.failWith != nil {
		if err := w.failWith(op); err != nil {
			w.deviceErrorSeen = true
			return &env.DiskDone{Op: op.Op, Kind: op.Kind, File: op.File, OnDone: op.OnDone, Err: err}
		}
	}
	done := w.disk.Do(op)
	if w.onResult != nil {
		w.onResult(op, done)
	}
	var device *env.IOError
	switch {
	case errors.As(done.Err, &device):
		w.deviceErrorSeen = true
	case op.Kind == env.Open && done.Err == nil:
		w.openFiles[op.File] = op.Path
	case op.Kind == env.Sync:
		w.synced = append(w.synced, w.openFiles[op.File])
	case op.Kind == env.Close:
		delete(w.openFiles, op.File)
	}
	return done
}

func (w *world) deliverCompletion() bool {
	if len(w.completions) == 0 {
		return false
	}
	done := w.completions[0]
	w.completions = w.completions[1:]
	done.OnDone.Completed(w.now, done, w.out)
	w.collectOutput()
	return true
}

// runOne runs one task step, operation or completion. It reports false if there is none.
func (w *world) runOne() bool {
	if w.tasks.Poll(w.now, w.out) {
		return true
	}
	if w.order.IntN(2) == 0 {
		return w.deliverCompletion() || w.execute()
	}
	return w.execute() || w.deliverCompletion()
}

func (w *world) runUntilIdle() {
	for w.runOne() {
	}
}

var errDied = errors.New("the process died first")

// run runs a job to its end, together with everything else in flight, in random order. It returns
// errDied if crash, which is called before each operation, reports true.
func (w *world) run(job func(*env.Task) error, crash func() bool) error {
	ended, failure := false, error(nil)
	w.tasks.Start(w.now, w.out, job, func(_ env.Time, err error, _ *env.Outbox) { ended, failure = true, err })
	for !ended {
		if crash != nil && crash() {
			return errDied
		}
		if !w.runOne() {
			panic("a task waits for nothing")
		}
	}
	return failure
}

// crash ends the process. The page cache survives, and perhaps a part of a write that was in
// flight.
func (w *world) crash() {
	w.writePartially()
	w.disk.Crash()
	w.endProcess()
}

// powerCut ends the process and keeps what is durable, and some of the rest.
func (w *world) powerCut() {
	w.writePartially()
	w.disk.PowerCut()
	w.endProcess()
}

// endProcess ends all tasks. Their operations that are not carried out yet are lost.
func (w *world) endProcess() {
	w.tasks.Discard()
	w.startProcess()
}

// writePartially carries out a part of a pending write, as a power cut may.
func (w *world) writePartially() {
	w.collectOutput()
	for _, i := range w.ready() {
		if op := *w.pending[i]; op.Kind == env.Write && w.order.IntN(2) == 0 && !w.failed[op.After] {
			op.Data = op.Data[:w.order.IntN(len(op.Data)+1)]
			w.disk.Do(&op)
			return
		}
	}
}
