package quorum_test

import (
	"errors"
	"math/rand/v2"
	"slices"
	"strings"

	"odradek/faults"
	"odradek/node/env"
	simworld "odradek/sim/world"
)

// process carries out the disk operations of one process in a random order: those on one file in
// the order in which they were emitted, others as Disk.After permits.
type process struct {
	rng         *rand.Rand
	disk        *simworld.Disk
	out         *env.Outbox
	tasks       *env.Tasks
	pending     []*env.Disk
	completions []*env.DiskDone   // not delivered yet
	incomplete  map[env.OpID]bool // operations that others may wait for
	failed      map[env.OpID]bool
	lastLogLine string
	truncations int // of the log
	executed    int // operations so far
	failAt      int // number of the operation that fails with a device error; 0: none
}

func newProcess(rng *rand.Rand) *process {
	m := &process{rng: rng, disk: simworld.NewDisk(rng, "d")}
	m.restart()
	return m
}

// restart starts a new process on the same disk.
func (m *process) restart() {
	m.out, m.tasks = env.NewOutbox(0), &env.Tasks{}
	m.pending, m.completions = nil, nil
	m.incomplete, m.failed = map[env.OpID]bool{}, map[env.OpID]bool{}
}

// collect takes over the disk operations that the voter has requested.
func (m *process) collect() {
	for _, e := range m.out.Take() {
		switch e := e.(type) {
		case *env.Disk:
			m.pending = append(m.pending, e)
			m.incomplete[e.Op] = true
		case env.Log:
			m.lastLogLine = e.Text
			if strings.Contains(e.Text, "truncated from") {
				m.truncations++
			}
		}
	}
}

// onFile reports whether operations of this kind concern an open file, not a path.
func onFile(k env.DiskKind) bool {
	switch k {
	case env.Open, env.Close, env.Read, env.Write, env.Sync, env.Truncate, env.Reset:
		return true
	}
	return false
}

// ready returns the indexes of the pending operations that can be carried out now.
func (m *process) ready() (all []int) {
	busy := map[env.FileID]bool{}
	for i, op := range m.pending {
		if first := !onFile(op.Kind) || !busy[op.File]; first && !m.incomplete[op.After] {
			all = append(all, i)
		}
		busy[op.File] = busy[op.File] || onFile(op.Kind)
	}
	return all
}

// runOne carries out one operation, or delivers one completion. It returns false if there is none.
func (m *process) runOne(now env.Time) bool {
	defer m.resume(now)
	m.resume(now)
	m.collect()
	if ready := m.ready(); len(ready) > 0 && (len(m.completions) == 0 || m.rng.IntN(2) == 0) {
		m.execute(ready[m.rng.IntN(len(ready))])
		return true
	}
	if len(m.completions) == 0 {
		return false
	}
	done := m.completions[0]
	m.completions = m.completions[1:]
	done.OnDone.Completed(now, done, m.out)
	return true
}

// resume resumes the tasks whose condition holds.
func (m *process) resume(now env.Time) {
	for m.tasks.Poll(now, m.out) {
	}
}

// execute carries out a pending disk operation, or skips it if the one before it has failed.
func (m *process) execute(i int) {
	op := m.pending[i]
	m.pending = slices.Delete(m.pending, i, i+1)
	var done *env.DiskDone
	if m.failed[op.After] {
		done = m.disk.Skip(op)
	} else {
		done = m.perform(op)
	}
	delete(m.incomplete, op.Op)
	m.failed[op.Op] = done.Err != nil
	m.completions = append(m.completions, done)
}

// perform carries out an operation. It fails if its number is failAt.
func (m *process) perform(op *env.Disk) *env.DiskDone {
	m.executed++
	if m.executed != m.failAt {
		return m.disk.Do(op)
	}
	switch op.Kind {
	case env.Sync, env.SyncDir:
		m.disk.FailNext(faults.EIOSync)
	case env.Write:
		m.disk.FailNext(faults.EIOWrite)
	case env.Read:
		m.disk.FailNext(faults.EIORead)
	case env.Open, env.Rename, env.Remove, env.List:
		return &env.DiskDone{
			Op:     op.Op,
			Kind:   op.Kind,
			File:   op.File,
			OnDone: op.OnDone,
			Err:    &env.IOError{Kind: op.Kind, Path: op.Path, Err: errInjected},
		}
	}
	return m.disk.Do(op)
}

var errInjected = errors.New("injected error")

// stop ends the process. A power cut may lose data that is not durable.
func (m *process) stop(power bool) {
	m.tasks.Discard()
	if power {
		m.disk.PowerCut()
	} else {
		m.disk.Crash()
	}
	m.restart()
}
