package world

import (
	"slices"
	"time"

	"odradek/node/env"
)

// diskQueue executes the disk operations of one process. Operations on one file are executed
// in the order in which they were added, all others in any order. Each takes some time:
//
//	add -> [After done?] -> [first in its file's queue?] -> [fewer than maxRunning?] -> running -> DiskDone
type diskQueue struct {
	process    *process
	maxRunning int // how many operations run at the same time
	ready      []*diskOp
	files      map[fileKey][]*diskOp
	waiting    map[env.OpID][]*diskOp // operations whose After is the key
	incomplete map[env.OpID]bool      // not done yet
	failed     map[env.OpID]bool
	running    []*diskOp // ordered by their start

	hung      []*hungOp // see disk_hang.go
	stalled   []string  // directories for which the last env.DirStalled was the begin of a stall
	abandoned []string  // directories

	stallNotice time.Duration // from a hang to env.DirStalled; 0: not drawn yet
}

// fileKey identifies an open file of a process.
type fileKey struct {
	machine int
	file    env.FileID
}

// diskOp is a disk operation in a diskQueue.
type diskOp struct {
	mailbox   *mailbox
	op        *env.Disk
	checksum  uint32 // of the data to write, to detect changes
	started   bool
	failsLate bool // see faults.EIOLate
	isHeld    bool // see faults.Stall
}

// newDiskQueue returns a queue with a random number of parallel operations.
func newDiskQueue(p *process) *diskQueue {
	width := []int{1, 2, 4, 16, 64}[p.node.w.Rand.IntN(5)]
	return &diskQueue{
		process:    p,
		maxRunning: width,
		files:      map[fileKey][]*diskOp{},
		waiting:    map[env.OpID][]*diskOp{},
		incomplete: map[env.OpID]bool{},
		failed:     map[env.OpID]bool{},
	}
}

// usesFile reports whether an operation belongs into the queue of a file.
func usesFile(k env.DiskKind) bool {
	switch k {
	case env.Open, env.Close, env.Read, env.Write, env.Sync, env.Truncate, env.Reset:
		return true
	}
	return false
}

func (d *diskOp) key() fileKey { return fileKey{d.mailbox.index, d.op.File} }

// add adds an operation of a machine.
func (l *diskQueue) add(b *mailbox, op *env.Disk) {
	d := &diskOp{mailbox: b, op: op, checksum: checksum(op.Data)}
	l.incomplete[op.Op] = true
	if usesFile(op.Kind) {
		l.files[d.key()] = append(l.files[d.key()], d)
	}
	if op.After != 0 && l.incomplete[op.After] {
		l.waiting[op.After] = append(l.waiting[op.After], d)
		return
	}
	l.start(d)
}

// start makes an operation ready if it does not wait for another one.
func (l *diskQueue) start(d *diskOp) {
	if d.started || (d.op.After != 0 && l.incomplete[d.op.After]) {
		return
	}
	if usesFile(d.op.Kind) && l.files[d.key()][0] != d {
		return
	}
	d.started = true
	l.ready = append(l.ready, d)
	l.startReady()
}

// startReady runs ready operations as long as there are fewer than maxRunning.
func (l *diskQueue) startReady() {
	for l.process.pauses == 0 && len(l.ready) > 0 && (len(l.running) < l.maxRunning || l.process.node.syncTime > 0) {
		d := l.ready[0]
		l.ready = l.ready[1:]
		l.running = append(l.running, d)
		l.process.node.w.After(l.duration(d.op), func() { l.finish(d) })
	}
}

// duration returns a random duration for an operation: usually short, sometimes long.
func (l *diskQueue) duration(op *env.Disk) time.Duration {
	w, slow := l.process.node.w, l.process.node.diskDelay
	switch op.Kind {
	case env.Nop:
		return w.RandomDuration(0, 2*time.Microsecond)
	case env.Sync, env.SyncDir:
		if fixed := l.process.node.syncTime; fixed > 0 {
			return fixed
		}
		if w.Rand.IntN(50) == 0 && !w.NoSlowSyncs {
			return slow + w.RandomDuration(time.Millisecond, 30*time.Millisecond)
		}
		return slow + w.RandomDuration(50*time.Microsecond, 800*time.Microsecond)
	}
	return slow + w.RandomDuration(2*time.Microsecond, 60*time.Microsecond)
}

// descriptorRetryDelay is the time after which an operation without a file descriptor is repeated. node/host does that
// for a minute, so the machines see no error.
const descriptorRetryDelay = 10 * time.Millisecond

// finish is called when the time that an operation takes is over. It injects the faults that are
// planned for this operation, and then completes it, unless a fault has ended the process.
func (l *diskQueue) finish(d *diskOp) {
	if l.process.dead {
		return
	}
	n := l.process.node
	if n.disk.lacksDescriptor(d.op) {
		n.w.After(descriptorRetryDelay, func() { l.finish(d) })
		return
	}
	for i, r := range l.running {
		if r == d {
			l.running = append(l.running[:i], l.running[i+1:]...)
			break
		}
	}
	n.diskOps++
	due := n.faultsAtOp[n.diskOps]
	delete(n.faultsAtOp, n.diskOps)
	for _, fault := range due {
		fault()
		if l.process.dead {
			return
		}
	}
	if len(l.abandoned) == 0 || !slices.Contains(l.abandoned, n.disk.dirOf(d.op)) {
		l.triggerAt(d)
	}
	if l.process.dead || (!d.isHeld && l.hang(d)) {
		return
	}
	if !d.isHeld && !l.holdIfHanging(d) {
		l.report(d, l.carryOut(d))
	}
	l.startReady()
}

// carryOut executes an operation on the disk, or skips it.
func (l *diskQueue) carryOut(d *diskOp) *env.DiskDone {
	if checksum(d.op.Data) != d.checksum {
		l.process.node.w.fail("a machine changed data while it was being written (operation %d)", d.op.Op)
	}
	if d.op.After != 0 && l.failed[d.op.After] {
		return l.process.node.disk.Skip(d.op)
	}
	l.process.node.reportStep(d.op)
	return l.execute(d)
}

// report sends the result of an operation to its machine.
func (l *diskQueue) report(d *diskOp, done *env.DiskDone) {
	delete(l.incomplete, d.op.Op)
	if done.Err != nil {
		l.failed[d.op.Op] = true
	}
	d.mailbox.post(done)
	l.startNext(d)
}

// startNext starts the operations that waited for d.
func (l *diskQueue) startNext(d *diskOp) {
	if usesFile(d.op.Kind) {
		key := d.key()
		rest := l.files[key][1:]
		if len(rest) == 0 {
			delete(l.files, key)
		} else {
			l.files[key] = rest
			l.start(rest[0])
		}
	}
	for _, x := range l.waiting[d.op.Op] {
		l.start(x)
	}
	delete(l.waiting, d.op.Op)
}

// tearWrites leaves a random prefix of each running write, because the process dies.
func (l *diskQueue) tearWrites() {
	for _, d := range l.running {
		if d.op.Kind == env.Write && !slices.Contains(l.abandoned, l.process.node.disk.dirOf(d.op)) {
			l.process.node.disk.tearWrite(d.op)
		}
	}
}
