package world

import (
	"slices"
	"time"

	"odradek/node/env"
)

// While a log directory hangs (faults.DirHang), its syncs and half of its other operations do not return. The others
// are served from the page cache. As in node/host, the node gets env.DirStalled, and may abandon the directory:
//
//	operation hangs --> the fault ends: it completes
//	       '----------> env.AbandonDir: it fails, but is still carried out when the fault or the process ends

// hungOp is an operation in a directory that hangs.
type hungOp struct {
	*diskOp
	dir         string
	done        *env.DiskDone // nil: it hangs before it is carried out
	isAbandoned bool
	late        env.Disk // the operation as it was when it was abandoned
}

// maxStallNotice is the longest time until a node notices a stall: host.Config.StallTimeout. Most processes
// notice it earlier, so that a short run gets that far.
const maxStallNotice = 3 * time.Second

// holdIfHanging reports whether an operation does not complete now, because its directory hangs or is abandoned.
func (l *diskQueue) holdIfHanging(d *diskOp) bool {
	n := l.process.node
	if len(n.disk.dirFaults)+len(l.abandoned) == 0 {
		return false
	}
	dir := n.disk.dirOf(d.op)
	if slices.Contains(l.abandoned, dir) {
		l.reportAbandoned(d)
		return true
	}
	isSync := d.op.Kind == env.Sync || d.op.Kind == env.SyncDir
	if !n.disk.isHanging(dir) || (!isSync && n.w.Rand.IntN(2) == 0) {
		return false
	}
	h := &hungOp{diskOp: d, dir: dir}
	if d.op.Kind != env.Close && n.w.Rand.IntN(2) == 0 {
		h.done = l.carryOut(d)
	}
	l.hung = append(l.hung, h)
	if l.stallNotice == 0 {
		l.stallNotice = OneOf(n.w.Rand, time.Millisecond, 50*time.Millisecond, maxStallNotice)
	}
	n.w.After(l.stallNotice, func() {
		if !h.isAbandoned && slices.Contains(l.hung, h) && !slices.Contains(l.stalled, dir) {
			l.stalled = append(l.stalled, dir)
			l.process.mailboxes[0].post(env.DirStalled{Dir: dir, Stalled: true})
		}
	})
	return true
}

// reportAbandoned completes an operation without the disk.
func (l *diskQueue) reportAbandoned(d *diskOp) {
	done := env.Abandoned(d.op, l.process.node.disk.pathOf(d.op))
	l.report(d, &done)
}

// abandon carries out env.AbandonDir.
func (l *diskQueue) abandon(dir string) {
	l.abandoned = append(l.abandoned, dir)
	l.stalled = slices.DeleteFunc(l.stalled, func(other string) bool { return other == dir })
	for _, h := range l.hung {
		if h.dir == dir && !h.isAbandoned {
			h.isAbandoned, h.late = true, *h.op
			h.checksum = checksum(borrowedBytes(h.op))
			l.reportAbandoned(h.diskOp)
		}
	}
}

// borrowedBytes returns the memory of a machine that an operation reads or writes.
func borrowedBytes(op *env.Disk) []byte {
	if op.Kind == env.Read {
		return op.Data[:min(op.Len, cap(op.Data))]
	}
	return op.Data
}

// hasLateOps reports whether an abandoned operation has not returned.
func (l *diskQueue) hasLateOps() bool {
	return slices.ContainsFunc(l.hung, func(h *hungOp) bool { return h.isAbandoned })
}

// carryOutLate carries out an abandoned operation, whose result no machine gets.
func (l *diskQueue) carryOutLate(h *hungOp) {
	if checksum(borrowedBytes(&h.late)) != h.checksum {
		l.process.node.w.fail("a machine reused the memory of the abandoned %v %d", h.late.Kind, h.late.Op)
	}
	if h.done == nil && !l.failed[h.late.After] {
		l.process.node.disk.Do(&h.late)
	}
}

// endHangs lets the operations return whose directories no longer hang.
func (n *Node) endHangs() {
	if n.process == nil {
		return
	}
	l := n.process.diskQueue
	all := l.hung
	l.hung = nil
	for _, h := range all {
		switch {
		case n.disk.isHanging(h.dir):
			l.hung = append(l.hung, h)
		case h.isAbandoned:
			l.carryOutLate(h)
		case h.done != nil:
			l.report(h.diskOp, h.done)
		default:
			l.report(h.diskOp, l.carryOut(h.diskOp))
		}
	}
	l.stalled = slices.DeleteFunc(l.stalled, func(dir string) bool {
		if n.disk.isHanging(dir) {
			return false
		}
		n.process.mailboxes[0].post(env.DirStalled{Dir: dir})
		return true
	})
}

// endLateOps carries out the abandoned operations of a process that ends. The next one gets the lock of their
// directory only after them.
func (l *diskQueue) endLateOps() {
	for _, h := range l.hung {
		if h.isAbandoned {
			l.carryOutLate(h)
		}
	}
	l.hung = nil
}

// IsStalled reports whether the process was notified that a directory is stalled, and still waits for it.
func (n *Node) IsStalled(dir string) bool {
	return n.process != nil && slices.Contains(n.process.diskQueue.stalled, dir)
}
