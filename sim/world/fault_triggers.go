package world

import (
	"path"
	"slices"
	"strings"

	"odradek/faults"
	"odradek/node/env"
	"odradek/node/record"
)

// A fault at a random time almost always hits the most frequent work: an append and its sync. A fault
// with a trigger waits for a rare event of its node instead. The triggers are:
//
//	rename:snapshot   a disk operation on a type of file, see fileType
//	roll              a segment is created or written while another one of its log is being synced
//	revoke            the node, as coordinator, requests a group member to give up partitions
//	marker            a transaction marker is written to a segment
const (
	RollTrigger   = "roll"
	RevokeTrigger = "revoke"
	MarkerTrigger = "marker"
)

// fileType returns the type of a file: its extension, or else its name without a number. A temporary
// file has the type of the file that it replaces.
func fileType(file string) string {
	if strings.HasSuffix(file, ".log") && strings.Contains(file, "/__cluster_metadata-") {
		return "metadata-log"
	}
	name := strings.TrimSuffix(path.Base(file), ".tmp")
	return strings.TrimRight(name[strings.LastIndexByte(name, '.')+1:], "-0123456789")
}

// Trigger injects the first fault that waits for an event, and reports whether there was one.
func (n *Node) Trigger(event string) bool {
	i := slices.IndexFunc(n.armed, func(f faults.Fault) bool { return f.Trigger == event })
	if i < 0 {
		return false
	}
	f := n.armed[i]
	n.armed = slices.Delete(n.armed, i, i+1)
	n.w.injectWhenAllowed(f, func() { n.injectFault(f) })
	return true
}

// triggerAt injects a fault that waits for an operation, before the operation is carried out.
func (l *diskQueue) triggerAt(op *env.Disk) {
	n := l.process.node
	if len(n.armed) == 0 {
		return
	}
	file := fileType(n.disk.pathOf(op))
	if op.Kind == env.SyncDir || op.Kind == env.Mkdir || op.Kind == env.List {
		file = "directory"
	}
	isRoll := (op.Kind == env.Write || op.Flags&env.Create != 0) && file == "log" && l.isSyncingSegment(path.Dir(op.Path))
	isMarker := op.Kind == env.Write && file == "log" && len(op.Data) >= record.HeaderSize && record.Batch(op.Data).IsControl()
	if !(isRoll && n.Trigger(RollTrigger)) && !(isMarker && n.Trigger(MarkerTrigger)) {
		n.Trigger(op.Kind.String() + ":" + file)
	}
}

// isSyncingSegment reports whether a segment in a directory is being synced.
func (l *diskQueue) isSyncingSegment(dir string) bool {
	return slices.ContainsFunc(l.running, func(d *diskOp) bool {
		file := l.process.node.disk.pathOf(d.op)
		return d.op.Kind == env.Sync && path.Dir(file) == dir && fileType(file) == "log"
	})
}
