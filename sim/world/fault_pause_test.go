package world

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"odradek/faults"
	"odradek/node/env"
)

func TestPausedNodesCatchUp(t *testing.T) {
	w, nodes, b := talkingNodes(t, 1)
	w.ScheduleFaults(slices.Concat(
		faultFor(w, 2*time.Second, faults.Fault{Kind: faults.Pause, On: 0}),
		faultFor(w, time.Second, faults.Fault{Kind: faults.Pause, On: 1}),
	))
	w.RunFor(time.Microsecond)
	steps := w.Steps()
	if !isSilent(w, b, 900*time.Millisecond) || w.Steps() != steps {
		t.Fatalf("%d steps were made", w.Steps()-steps)
	}
	w.RunFor(500 * time.Millisecond)
	if w.Steps() == steps || len(nodes[0].process.mailboxes[1].events) == 0 {
		t.Fatal("the second one does not go on, or what it sends is not kept")
	}
	if !echoesContinue(w, b, time.Second) || b.ended > 0 {
		t.Fatalf("%+v", *b)
	}
}

func TestPausedDisksFinishOperationsInFlight(t *testing.T) {
	w := NewWorld(1)
	n := w.AddNode(machinesOf(func(_ env.Time, ev env.Event, out *env.Outbox) {
		if _, ok := ev.(env.Started); ok {
			for range 5000 {
				out.Disk(env.Disk{Kind: env.SyncDir, Path: "/d"})
			}
		}
	}), "/d")
	w.RunFor(2 * time.Millisecond)
	w.ScheduleFaults(faultFor(w, time.Second, faults.Fault{Kind: faults.Pause}))
	w.RunFor(100 * time.Millisecond)
	ops := n.diskOps
	w.RunFor(100 * time.Millisecond)
	if n.diskOps != ops {
		t.Error("a frozen process began an operation")
	}
	w.RunFor(time.Second)
	if n.diskOps == ops {
		t.Error("it does not go on")
	}
}

func TestAWipedNodeStartsWithAnEmptyDisk(t *testing.T) {
	w, n := singleNodeWorld(1, machinesOf(func(now env.Time, ev env.Event, out *env.Outbox) {
		if _, ok := ev.(env.Started); ok {
			out.Disk(env.Disk{Kind: env.Open, File: out.NewFile(), Path: "/d/file", Flags: env.Create})
			out.Disk(env.Disk{Kind: env.SyncDir, Path: "/d"})
		}
		echo(now, ev, out)
	}))
	written := n.Disk().Summary()
	n.newMachines = machinesOf(echo)
	w.ScheduleFaults(faults.Plan{{Kind: faults.Wipe, At: w.now, Delay: time.Millisecond}})
	w.RunFor(time.Second)
	if n.Disk().Summary() == written ||
		n.Disk().Summary() != NewDisk(rand.New(rand.NewPCG(1, 1)), "/d").Summary() || !n.Up() {
		t.Fatalf("%q", n.Disk().Summary())
	}
}
