package world

import (
	"encoding/binary"
	"time"

	"odradek/node/env"
)

// funcMachine is a machine whose Step is a function.
type funcMachine struct {
	step      func(now env.Time, ev env.Event, out *env.Outbox)
	discarded int
}

func (m *funcMachine) Step(now env.Time, ev env.Event, out *env.Outbox) { m.step(now, ev, out) }
func (m *funcMachine) Discard()                                         { m.discarded++ }

// machinesOf returns a factory for machines with these Step functions.
func machinesOf(steps ...func(env.Time, env.Event, *env.Outbox)) MachineFactory {
	return func(Boot) []env.Machine {
		var machines []env.Machine
		for _, s := range steps {
			machines = append(machines, &funcMachine{step: s})
		}
		return machines
	}
}

// singleNodeWorld returns a world with one node that has started.
func singleNodeWorld(seed uint64, make MachineFactory) (*World, *Node) {
	w := NewWorld(seed)
	n := w.AddNode(make, "/d")
	w.RunFor(time.Second)
	return w, n
}

// completionFunc is a function that is called with the result of a disk operation.
type completionFunc func(done *env.DiskDone, out *env.Outbox)

func (f completionFunc) Completed(_ env.Time, done *env.DiskDone, out *env.Outbox) { f(done, out) }

// dispatchCompletion calls the tag of a disk result, as package machine does.
func dispatchCompletion(now env.Time, ev env.Event, out *env.Outbox) {
	if done, ok := ev.(*env.DiskDone); ok && done.OnDone != nil {
		done.OnDone.Completed(now, done, out)
	}
}

// prefixed returns a body with its length prefix.
func prefixed(body string) []byte {
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(body))), body...)
}

// echo accepts clients and returns each frame to its sender.
func echo(_ env.Time, ev env.Event, out *env.Outbox) {
	switch ev := ev.(type) {
	case env.Started:
		out.Emit(env.Ready{})
	case *env.Request:
		whole := prefixed(string(ev.Frame))
		half := len(whole) / 2
		out.Emit(&env.Reply{Conn: ev.Conn, Parts: []env.Part{{Bytes: whole[:half]}, {Bytes: whole[half:]}}})
	}
}
