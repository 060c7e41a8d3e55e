package world

import (
	"testing"
	"time"

	"odradek/faults"
	"odradek/node/env"
)

func TestAClockDriftsAndWakeUpsFollowIt(t *testing.T) {
	for _, drift := range []time.Duration{-500 * time.Millisecond, 500 * time.Millisecond} {
		var at, world []time.Duration
		w := NewWorld(1)
		w.AddNode(machinesOf(func(now env.Time, ev env.Event, out *env.Outbox) {
			switch ev.(type) {
			case env.Started, env.Wake:
				at, world = append(at, now.Mono), append(world, w.now)
				out.WakeAt(now.Mono + 10*time.Second)
			}
		}), "/d")
		w.ScheduleFaults(faults.Plan{{Kind: faults.Drift, At: 5 * time.Second, Until: 25 * time.Second, Delay: drift}})
		w.RunFor(100 * time.Second)
		for i := range at[1:] {
			if took := at[i+1] - at[i]; took < 10*time.Second || took > 10*time.Second+time.Millisecond {
				t.Errorf("drift %v: a wake-up took %v", drift, took)
			}
		}
		gained := at[len(at)-1] - world[len(world)-1]
		if (gained - 20*drift).Abs() > time.Millisecond {
			t.Errorf("drift %v: %v gained", drift, gained)
		}
	}
}

func TestSuspendAdvancesAllClocksAndFiresEachTimerOnce(t *testing.T) {
	const gap = 100 * time.Hour
	var wakes []env.Time
	w := NewWorld(1)
	w.AddNode(machinesOf(func(now env.Time, ev env.Event, out *env.Outbox) {
		switch ev.(type) {
		case env.Started, env.Wake:
			wakes = append(wakes, now)
			out.WakeAt(now.Mono + time.Hour)
		}
	}), "/d")
	var clientAt time.Duration
	w.After(3*time.Second, func() { clientAt = w.Now() })
	w.RunFor(time.Second)
	w.Suspend(gap)
	w.RunFor(time.Minute)
	if len(wakes) != 2 || wakes[1].Mono.Round(time.Second) != gap+time.Second {
		t.Fatalf("the node ran at %v", wakes)
	}
	if want := WallStart + (gap + time.Second).Milliseconds(); wakes[1].Wall != want {
		t.Errorf("the wall clock is %d, want %d", wakes[1].Wall, want)
	}
	if clientAt != gap+3*time.Second {
		t.Errorf("the timer of a client fired at %v", clientAt)
	}
}
