package world

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"odradek/faults"
)

// faultFor returns a plan in which a fault lasts from now for a duration.
func faultFor(w *World, d time.Duration, f faults.Fault) faults.Plan {
	f.At, f.Until = w.now, w.now+d
	return faults.Plan{f}
}

func TestABlockInEitherDirectionStallsAndTheConnectionGoesOnOrIsResetAtBothEnds(t *testing.T) {
	for _, blocked := range []faults.Fault{
		{Kind: faults.Block, On: 0, To: 1}, {Kind: faults.Block, On: 1, To: 0}, {Kind: faults.Partition, Groups: "0|1"},
	} {
		resets, survivals := 0, 0
		for seed := range uint64(10) {
			w, _, b := talkingNodes(t, seed)
			w.ScheduleFaults(faultFor(w, 5*time.Second, blocked))
			if !isSilent(w, b, 4*time.Second) || b.ended > 0 {
				t.Fatalf("%v, seed %d: it did not stall: %+v", blocked, seed, *b)
			}
			if !echoesContinue(w, b, 5*time.Second) {
				t.Fatalf("%v, seed %d: it does not go on: %+v", blocked, seed, *b)
			}
			w.RunFor(2 * time.Second)
			if b.ended > 0 {
				resets++
			} else {
				survivals++
			}
		}
		if resets == 0 || survivals == 0 {
			t.Errorf("%v: %d connections reset, %d not", blocked, resets, survivals)
		}
	}
}

func TestAPartitionLeavesThoseInOneGroupAndThoseInNoneAlone(t *testing.T) {
	w := NewWorld(1)
	addEchoPeer(t, w, "")
	_, same := addEchoPeer(t, w, "node0:9092")
	_, other := addEchoPeer(t, w, "node0:9092")
	_, bridge := addEchoPeer(t, w, "node0:9092")
	_, far := addEchoPeer(t, w, "node2:9092")
	w.RunFor(time.Second)
	client := dial(w, w.nodes[0])
	w.ScheduleFaults(faultFor(w, 3*time.Second, faults.Fault{Kind: faults.Partition, Groups: "0,1,clients|2"}))
	w.RunFor(100 * time.Millisecond)
	client.Send(prefixed("eightbyt"))
	if !echoesContinue(w, same, time.Second) || !echoesContinue(w, bridge, time.Second) ||
		!echoesContinue(w, far, time.Second) || len(client.got) != 1 {
		t.Error("the partition reaches too far")
	}
	if !isSilent(w, other, time.Second) {
		t.Error("there is no partition")
	}
}

func TestBlockedDialsTimeOutOrSucceedAfterTheBlock(t *testing.T) {
	for _, lasts := range []time.Duration{2 * time.Second, time.Hour} {
		w := NewWorld(1)
		addEchoPeer(t, w, "")
		w.ScheduleFaults(faultFor(w, lasts, faults.Fault{Kind: faults.Block, On: 0, To: 1}))
		_, b := addEchoPeer(t, w, "node0:9092")
		w.RunFor(9 * time.Second)
		if lasts == time.Hour {
			if b.ended > 0 {
				t.Fatalf("the dial ended too early: %+v", *b)
			}
			w.RunFor(2 * time.Second)
			if b.refused != 1 || b.dialed != 0 {
				t.Fatalf("the dial did not end: %+v", *b)
			}
		} else if b.dialed != 1 || b.ended > 0 || b.echoes == 0 {
			t.Fatalf("%+v", *b)
		}
	}
}

func TestClientsSufferFromTheNetworkToo(t *testing.T) {
	w, n := singleNodeWorld(1, machinesOf(echo))
	before := dial(w, n)
	w.ScheduleFaults(faultFor(w, 5*time.Second, faults.Fault{Kind: faults.Block, On: faults.Clients, To: 0}))
	w.RunFor(time.Millisecond)
	before.Send(prefixed("eightbyt"))
	during := dial(w, n)
	during.Send(prefixed("eightbyt"))
	w.RunFor(4 * time.Second)
	if len(before.got)+len(during.got) > 0 || before.closed || during.closed {
		t.Fatal("there is no block")
	}
	w.RunFor(20 * time.Second)
	if (len(before.got) != 1 && !before.closed) || !during.closed || during.WasAccepted() {
		t.Fatal(before.got, before.closed, during.closed)
	}
}

func TestADelayedLinkIsSlowAndACloggedOneNarrow(t *testing.T) {
	rate := func(f faults.Fault) int {
		w, _, b := talkingNodes(t, 3)
		was := b.echoes
		w.ScheduleFaults(faultFor(w, time.Hour, f))
		w.RunFor(time.Second)
		return b.echoes - was
	}
	free := rate(faults.Fault{Kind: faults.Clock})
	slow := rate(faults.Fault{Kind: faults.DelayLink, On: 1, To: 0, Delay: 50 * time.Millisecond})
	narrow := rate(faults.Fault{Kind: faults.ClogLink, On: 0, To: 1, Delay: 10 * time.Millisecond})
	if slow > free/5 || slow < 80 || narrow > free/5 || narrow < 50 {
		t.Errorf("%d answers, %d with delay, %d clogged", free, slow, narrow)
	}
}

func TestMessagesKeepTheirOrderAfterABlock(t *testing.T) {
	waited := false
	for seed := range uint64(20) {
		w, n := singleNodeWorld(seed, machinesOf(echo))
		p := dial(w, n)
		w.ScheduleFaults(faultFor(w, time.Second, faults.Fault{Kind: faults.Block, On: faults.Clients, To: 0}))
		var want []string
		for i := range 300 {
			want = append(want, fmt.Sprintf("%08d", i))
			p.Send(prefixed(want[i]))
			w.RunFor(10 * time.Millisecond)
			waited = waited || (w.now > 2*time.Second && len(p.got) == 0 && !p.closed)
		}
		w.RunFor(time.Second)
		if !p.closed && !slices.Equal(p.got, want) {
			t.Fatalf("seed %d: %v", seed, p.got)
		}
	}
	if !waited {
		t.Error("nothing was sent between the block and the going on")
	}
}
