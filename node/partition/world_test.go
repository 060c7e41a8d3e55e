package partition_test

import (
	"math/rand/v2"

	"odradek/node/env"
	"odradek/node/partition"
	"odradek/node/storage"
	simworld "odradek/sim/world"
)

// world is a replica with its log, on a disk that does one operation at a time.
type world struct {
	disk    *simworld.Disk
	out     *env.Outbox
	tasks   env.Tasks
	pending []*env.Disk
	failed  map[env.OpID]bool
	p       *partition.Partition
	now     env.Time
}

func newWorld(seed uint64) *world {
	w := &world{
		disk:   simworld.NewDisk(rand.New(rand.NewPCG(seed, 0)), "d"),
		out:    env.NewOutbox(0),
		failed: map[env.OpID]bool{},
		p:      partition.New(1),
	}
	w.p.SetOwner(partition.SilentOwner{}, 0)
	return w
}

// logOwner passes the events of a log on to its replica once the log is attached, as package replicas does.
type logOwner struct{ *partition.Partition }

func (o logOwner) LogAdvanced(now env.Time, out *env.Outbox) {
	if o.Log() != nil {
		o.Partition.LogAdvanced(now, out)
	}
}

func (o logOwner) LogFailed(now env.Time, err error, out *env.Outbox) {
	if o.Log() != nil {
		o.Partition.LogFailed(now, err, out)
	}
}

// open opens the log and attaches it to the replica.
func (w *world) open(config *storage.Config) { w.openWith(storage.Options{Config: config}) }

// openWith is open with more options.
func (w *world) openWith(o storage.Options) {
	o.Dir, o.Owner, o.Tasks = "d/t-0", logOwner{w.p}, &w.tasks
	w.tasks.Start(env.Time{}, w.out, func(t *env.Task) error {
		l, _, err := storage.Open(t, o)
		if err != nil {
			return err
		}
		w.p.Attach(t.Now(), l)
		return nil
	}, nil)
	w.runDisk()
}

// step carries out one disk operation. It returns false if there is none.
func (w *world) step() bool {
	if w.tasks.Poll(w.now, w.out) {
		return true
	}
	for _, e := range w.out.Take() {
		if d, ok := e.(*env.Disk); ok {
			w.pending = append(w.pending, d)
		}
	}
	if len(w.pending) == 0 {
		return false
	}
	op := w.pending[0]
	w.pending = w.pending[1:]
	var done *env.DiskDone
	if w.failed[op.After] {
		done = w.disk.Skip(op)
	} else {
		done = w.disk.Do(op)
	}
	w.failed[op.Op] = done.Err != nil
	done.OnDone.Completed(w.now, done, w.out)
	return true
}

// runDisk carries out all disk operations.
func (w *world) runDisk() {
	for w.step() {
	}
}
