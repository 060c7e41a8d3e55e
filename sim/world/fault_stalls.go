package world

import (
	"cmp"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"odradek/faults"
	"odradek/node/env"
)

// A stall delays one asynchronous operation while the cluster changes, so that its result is stale when it arrives:
//
//	trigger --> the operation waits, and all that must follow it ------------------> it continues
//	        `-> the node's partitions get new leaders, a follower restarts, or a topic is created again

// Changer changes a cluster by requests, which a World does not send.
type Changer interface {
	// Fence lets the controller fence a broker for a time, as if its session had expired.
	Fence(*Node, time.Duration)
	// FollowerOutsideISR returns a node that is missing in the ISR of a partition that this one leads, or nil.
	FollowerOutsideISR(leader *Node) *Node
	// ElectPreferred elects the preferred leaders of all partitions.
	ElectPreferred()
	// CanRecreate reports whether a topic may be deleted and created again.
	CanRecreate(topic string) bool
	// Recreate deletes a topic and creates it again; "": any topic for which that is allowed.
	Recreate(topic string)
	// CanDeleteRecords reports whether the records of a topic may be deleted.
	CanDeleteRecords(topic string) bool
	// DeleteRecords deletes the committed records of a topic; "": of any topic for which that is allowed.
	DeleteRecords(topic string)
}

// operation is what can be stalled at an event. At most one of disk, pipe, machines and store is set.
type operation struct {
	disk     *diskOp
	topic    string // of the disk operation
	pipe     *pipe
	machines *machinePair
	store    *time.Duration // gets the length of the stall
}

// fits reports whether a fault can happen at the operation.
func (op operation) fits(f faults.Fault) bool {
	switch {
	case f.Kind != faults.Stall:
		return true
	case f.Change == faults.ChangeTopic && op.disk != nil:
		changer := op.disk.mailbox.process.node.w.Changer
		return changer != nil && changer.CanRecreate(op.topic)
	case f.Change == faults.ChangeRecords && op.disk != nil:
		changer := op.disk.mailbox.process.node.w.Changer
		return changer != nil && changer.CanDeleteRecords(op.topic)
	case f.Change == faults.ChangeDirectory:
		return op.disk != nil && op.topic != ""
	}
	return op != operation{}
}

// maxFenceTime is how long a broker is fenced during a stall, at most.
const maxFenceTime = 50 * time.Millisecond

// stall delays an operation of the node until the end of the fault, and starts the change.
func (n *Node) stall(f faults.Fault, op operation) {
	w, length := n.w, f.Until-f.At
	switch {
	case op.disk != nil:
		w.afterStall(length, n.process.diskQueue.hold(op.disk))
	case op.machines != nil:
		w.afterStall(length, n.process.holdMessages(*op.machines))
	case op.store != nil:
		*op.store = length
	default:
		w.afterStall(length, op.pipe.hold())
		if op.pipe.to != faults.Clients && f.Change != faults.ChangeFollower && w.Rand.IntN(2) == 0 {
			n = w.nodes[op.pipe.to] // a request and a response may be stale because of either side
		}
	}
	switch {
	case f.Change == faults.ChangeController:
		w.isolate(n, length*3/4)
	case f.Change == faults.ChangeDirectory:
		n.failDirOf(op.disk, length/2)
	case w.Changer == nil:
	case f.Change == faults.ChangeRecords:
		w.Changer.DeleteRecords(op.topic)
	case f.Change == faults.ChangeTopic:
		w.Changer.Recreate(op.topic)
	case f.Change == faults.ChangeFollower:
		follower := cmp.Or(w.Changer.FollowerOutsideISR(n), n)
		w.afterUnlessHealed(0, follower.Restart)
	case f.Change == faults.ChangeLeaders:
		w.Changer.Fence(n, min(length/4, maxFenceTime))
		if w.Rand.IntN(2) == 0 { // the node may lead again, in a later epoch
			w.afterUnlessHealed(length*2/3, w.Changer.ElectPreferred)
		}
	}
}

// failDirOf lets the log directory of an operation fail for a time.
func (n *Node) failDirOf(d *diskOp, length time.Duration) {
	file := n.disk.pathOf(d.op)
	for i, dir := range n.disk.logDirs {
		if strings.HasPrefix(file, dir+"/") {
			now := n.w.now
			n.injectFault(faults.Fault{Kind: faults.DirFail, On: n.index, Bit: uint64(i), At: now, Until: now + length})
		}
	}
}

// isolate blocks the links between a node and all others for a time.
func (w *World) isolate(n *Node, d time.Duration) {
	for _, other := range w.nodes {
		if other != n {
			w.afterUnlessHealed(d, w.startNetworkFault(faults.Fault{Kind: faults.Block, On: n.index, To: other.index}))
			w.afterUnlessHealed(d, w.startNetworkFault(faults.Fault{Kind: faults.Block, On: other.index, To: n.index}))
		}
	}
}

// afterStall calls release once: after d, or in Heal.
func (w *World) afterStall(d time.Duration, release func()) {
	w.stalls = append(w.stalls, &release)
	w.afterUnlessHealed(d, func() {
		w.stalls = slices.DeleteFunc(w.stalls, func(other *func()) bool { return other == &release })
		release()
	})
}

// endStalls lets all stalled operations continue.
func (w *World) endStalls() {
	for _, release := range w.stalls {
		(*release)()
	}
	w.stalls = nil
}

// hold delays an operation, or only the report of its result, until release is called. It occupies no worker.
func (l *diskQueue) hold(d *diskOp) (release func()) {
	d.isHeld = true
	var done *env.DiskDone
	if l.process.node.w.Rand.IntN(2) == 0 {
		done = l.carryOut(d)
	}
	return func() {
		if l.process.dead {
			return
		}
		if done == nil {
			done = l.carryOut(d)
		}
		l.report(d, done)
	}
}

// hold delays the data that arrives from now on until release is called.
func (l *pipe) hold() (release func()) {
	l.holds++
	return func() {
		l.holds--
		pieces := l.held
		l.held = nil
		for _, piece := range pieces {
			l.arrive(piece)
		}
	}
}

// machinePair is the sender and the receiver of a message.
type machinePair struct{ from, to int }

// holdMessages delays the messages that a machine sends another one from now on until release is called.
func (p *process) holdMessages(pair machinePair) (release func()) {
	p.heldMessages[pair] = nil
	return func() {
		bodies := p.heldMessages[pair]
		delete(p.heldMessages, pair)
		for _, body := range bodies {
			p.deliverMessage(pair, body)
		}
	}
}

// messageType is the type of the body of a message. Triggers count them, so that no name in the code of a node
// decides what a seed does.
type messageType = reflect.Type

// triggerAtMessage injects a fault that waits for a message.
func (n *Node) triggerAtMessage(pair machinePair, body any) {
	for _, f := range n.w.armed {
		if !strings.HasPrefix(f.Trigger, MessageTrigger) || !f.waitsAt(n) ||
			slices.Contains(f.messageTypes, reflect.TypeOf(body)) {
			continue
		}
		f.messageTypes = append(f.messageTypes, reflect.TypeOf(body))
		if f.waitsFor(n, MessageTrigger, strconv.Itoa(len(f.messageTypes))) {
			n.fire(f, operation{machines: &machinePair{pair.from, pair.to}})
			return
		}
	}
}
