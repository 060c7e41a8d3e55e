package world

import (
	"errors"
	"maps"
	"slices"

	"odradek/faults"
	"odradek/node/env"
)

// pathOf returns the path of an operation, or that with which its file was opened.
func (d *Disk) pathOf(op *env.Disk) string {
	if h := d.files[op.File]; op.Path == "" && h != nil {
		return h.path
	}
	return op.Path
}

// deviceFailure returns the error of an operation if a fault of kind EIO is pending. Reads, writes and
// syncs check for it themselves, because they may be carried out in part.
func (d *Disk) deviceFailure(op *env.Disk) error {
	if !d.takeFailure(faults.EIO) {
		return nil
	}
	return &env.IOError{Kind: op.Kind, Path: d.pathOf(op), Err: errDevice}
}

// hang lets an operation run longer if a fault of kind EIOLate is pending, and reports whether it does.
// The operation does not fail if the faults have ended by then.
func (l *diskQueue) hang(d *diskOp) bool {
	n := l.process.node
	if n.failsAfter == 0 {
		return false
	}
	l.running = append(l.running, d)
	n.w.afterUnlessHealed(n.failsAfter, func() { d.failsLate = true })
	n.w.After(n.failsAfter, func() { l.finish(d) })
	n.failsAfter = 0
	return true
}

// execute carries out an operation, with the faults that last for one operation.
func (l *diskQueue) execute(d *diskOp) *env.DiskDone {
	disk := l.process.node.disk
	if disk.takeExactly(faults.NoSpace) {
		defer disk.SetFull(disk.full)
		disk.SetFull(true)
	}
	if d.failsLate {
		disk.FailNext(faults.EIO)
	}
	return disk.Do(d.op)
}

// failedSync is a file of which a sync has failed with a device error.
type failedSync struct {
	path    string
	file    *inode
	mailbox *mailbox
	others  []env.OpID // in flight when it failed: a task may wait for all before it looks at one
	isKnown bool       // the machine has got the results of the others, too
}

// noteFailedSync notes an event that reports a failed sync to a machine.
func (b *mailbox) noteFailedSync(ev env.Event) {
	p := b.process
	done, ok := ev.(*env.DiskDone)
	if !ok || done.Kind != env.Sync || !errors.Is(done.Err, errDevice) {
		return
	}
	if h := p.node.disk.files[done.File]; h != nil {
		p.failedSyncs = append(p.failedSyncs, failedSync{
			path: h.path, file: h.node, mailbox: b, others: slices.Sorted(maps.Keys(p.diskQueue.incomplete)),
		})
	}
}

// confirmFailedSyncs sets isKnown of failed syncs. It is called when the machine has handled all its events.
func (b *mailbox) confirmFailedSyncs() {
	p := b.process
	for i := range p.failedSyncs {
		if s := &p.failedSyncs[i]; s.mailbox == b && !s.isKnown {
			s.isKnown = !slices.ContainsFunc(s.others, func(id env.OpID) bool { return p.diskQueue.incomplete[id] })
		}
	}
}

// FailedSyncs returns the paths of the existing files of which the running process knows that a sync
// has failed.
func (n *Node) FailedSyncs() (paths []string) {
	if n.process == nil {
		return nil
	}
	for _, s := range n.process.failedSyncs {
		if s.isKnown && n.disk.tree.find(s.path, false) == s.file {
			paths = append(paths, s.path)
		}
	}
	return paths
}
