package world

import (
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"odradek/faults"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/record"
)

// A fault at a random time almost always hits the most frequent work: an append and its sync. A fault
// with a trigger waits for a rare event of its node instead. The triggers are:
//
//	rename:snapshot       before a disk operation on a type of file, see fileType
//	read:coordinator-log  the same for a segment of __consumer_offsets or __transaction_state
//	disk:3                before a disk operation of the third type that occurs from now on; those of a start differ
//	yield                 a long job lets other events be handled
//	roll                  a segment is created or written while another one of its log is being synced
//	revoke                the node, as coordinator, requests a group member to give up partitions
//	marker                a transaction marker is written to a segment
//	damage                another fault has damaged files of the node
//	request:EndTxn        a request has arrived, see readRequest
//	ack:EndTxn            the response to it was sent, and has no error
//	send:AlterPartition   a request was sent to another node; in replication some are acknowledgements
//	message:3             a machine sends another one a message of the third type that occurs from now on
//	store:put             before a request to the object store; store:head is one that writes the head
const (
	RollTrigger   = "roll"
	RevokeTrigger = "revoke"
	MarkerTrigger = "marker"
	YieldTrigger  = "yield"
	DamageTrigger = "damage"

	RequestTrigger = "request:"
	AckTrigger     = "ack:"
	SendTrigger    = "send:"
	MessageTrigger = "message:"
	StoreTrigger   = "store:"
	DiskTrigger    = "disk:"
)

// armedFault is a fault that waits for its trigger.
type armedFault struct {
	faults.Fault
	messageTypes []messageType              // that have occurred since it was armed
	diskTypes    map[diskOperationType]bool // likewise
}

// waitsAt reports whether events of a node can trigger the fault. A follower lags when its leader has the event.
func (f *armedFault) waitsAt(n *Node) bool { return f.On == n.index || f.On < 0 || f.Kind.IsLag() }

// waitsFor reports whether an event of a node triggers the fault. The name of the event is given in two parts.
func (f *armedFault) waitsFor(n *Node, prefix, rest string) bool {
	after, ok := strings.CutPrefix(f.Trigger, prefix)
	return ok && after == rest && f.waitsAt(n)
}

// Trigger injects the first fault that waits for an event, and reports whether there was one.
func (n *Node) Trigger(event string) bool { return n.trigger(event, "", operation{}) }

// trigger is Trigger for an event of an operation.
func (n *Node) trigger(prefix, rest string, op operation) bool {
	for _, f := range n.w.armed {
		if f.waitsFor(n, prefix, rest) && op.fits(f.Fault) {
			n.fire(f, op)
			return true
		}
	}
	return false
}

// fire injects a fault whose event has happened at the node.
func (n *Node) fire(armed *armedFault, op operation) {
	w, f := n.w, armed.Fault
	w.armed = slices.DeleteFunc(w.armed, func(other *armedFault) bool { return other == armed })
	if f.Kind.HasEnd() {
		f = f.Later(w.now - f.At)
	}
	if f.Kind == faults.Stall {
		f.On = n.index
		w.recordFault(f)
		n.stall(f, op)
		return
	}
	for _, victim := range w.nodes {
		if f.On == victim.index || f.On == faults.AllNodes || (f.On == faults.AnyNode && victim == n) {
			own := f
			own.On = victim.index
			w.injectWhenAllowed(own, func() { victim.injectFault(own) })
		}
	}
}

// fileType returns the type of a file: its extension, or else its name without a number. A temporary
// file has the type of the file that it replaces.
func fileType(file string) string {
	if strings.HasSuffix(file, ".log") && strings.Contains(file, "/__cluster_metadata-") {
		return "metadata-log"
	}
	name := strings.TrimSuffix(path.Base(file), ".tmp")
	return strings.TrimRight(name[strings.LastIndexByte(name, '.')+1:], "-0123456789")
}

// topicOf returns the topic of a path in the directory of a partition, or of this directory; "" for most others.
func topicOf(file string) string {
	_, below, _ := strings.Cut(strings.TrimPrefix(file, "/"), "/")
	dir, _, _ := strings.Cut(below, "/")
	return dir[:max(strings.LastIndexByte(dir, '-'), 0)]
}

// triggerAt injects a fault that waits for a disk operation, before the operation is carried out.
func (l *diskQueue) triggerAt(d *diskOp) {
	n, op := l.process.node, d.op
	if len(n.w.armed) == 0 {
		return
	}
	name := n.disk.pathOf(op)
	file := n.disk.typeOfTarget(op)
	x := operation{disk: d, topic: topicOf(name)}
	if n.triggerAtNewType(diskOperationType{op.Kind, file, l.process.ready}, x) {
		return
	}
	isRoll := (op.Kind == env.Write || op.Flags&env.Create != 0) && file == "log" &&
		l.isSyncingSegment(path.Dir(op.Path))
	isMarker := op.Kind == env.Write && file == "log" && len(op.Data) >= record.HeaderSize &&
		record.Batch(op.Data).IsControl()
	switch {
	case op.Kind == env.Nop:
		n.trigger(YieldTrigger, "", x)
	case isRoll && n.trigger(RollTrigger, "", x):
	case isMarker && n.trigger(MarkerTrigger, "", x):
	case file == "log" && meta.HasCoordinators(x.topic) && n.trigger(op.Kind.String(), ":coordinator-log", x):
	default:
		n.trigger(op.Kind.String()+":", file, x)
	}
}

// triggerAtStore injects a fault that waits for a request to the store. It returns for how long that is stalled.
func (n *Node) triggerAtStore(op *env.Store) (stall time.Duration) {
	if len(n.w.armed) == 0 {
		return 0
	}
	x := operation{store: &stall}
	if op.Kind != env.PutObject || strings.Contains(op.Key, "/") || !n.trigger(StoreTrigger, "head", x) {
		n.trigger(StoreTrigger, op.Kind.String(), x)
	}
	return stall
}

// diskOperationType is what a DiskTrigger counts.
type diskOperationType struct {
	kind    env.DiskKind
	file    string
	isReady bool // the process
}

// triggerAtNewType injects a fault that waits for a type of operation, and reports whether there was one.
func (n *Node) triggerAtNewType(t diskOperationType, op operation) bool {
	if t.kind == env.Nop || t.kind == env.Close || t.kind == env.Reset { // they cannot fail
		return false
	}
	for _, f := range n.w.armed {
		if !strings.HasPrefix(f.Trigger, DiskTrigger) || !f.waitsAt(n) || f.diskTypes[t] {
			continue
		}
		if f.diskTypes == nil {
			f.diskTypes = map[diskOperationType]bool{}
		}
		f.diskTypes[t] = true
		if f.waitsFor(n, DiskTrigger, strconv.Itoa(len(f.diskTypes))) {
			n.fire(f, op)
			return true
		}
	}
	return false
}

// isSyncingSegment reports whether a segment in a directory is being synced.
func (l *diskQueue) isSyncingSegment(dir string) bool {
	return slices.ContainsFunc(l.running, func(d *diskOp) bool {
		file := l.process.node.disk.pathOf(d.op)
		return d.op.Kind == env.Sync && path.Dir(file) == dir && fileType(file) == "log"
	})
}
