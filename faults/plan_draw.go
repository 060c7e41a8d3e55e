package faults

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"
)

// Budget limits the faults that Draw draws: at most Max[k] faults of kind k. The zero Budget
// allows none. The caller decides which faults the cluster must survive.
type Budget struct {
	Nodes       int
	Conns       int           // expected number of dialed connections
	DiskOps     uint64        // expected number of disk operations per node
	Horizon     time.Duration // all faults begin before this time
	MaxDowntime time.Duration // longest time for which a fault keeps a node down
	MaxDuration time.Duration // of faults that have an end; 0: a quarter of Horizon
	Max         map[Kind]int
	Targets     []Target // types of files that may be damaged; nil: all
}

// Draw draws a plan. It leaves out each kind of fault half of the time, so that a fault also
// happens without others that would hide its effect ("swarm testing").
func Draw(rng *rand.Rand, b Budget) Plan {
	var p Plan
	for k := range kinds {
		if k >= FileDamage && b.Max[k] <= 0 {
			continue // draw nothing, so that old seeds keep their plans
		}
		use, most := rng.IntN(2) == 0, b.Max[k]
		if !use || most <= 0 {
			continue
		}
		for range 1 + rng.IntN(most) {
			p = append(p, b.DrawKind(rng, k))
		}
	}
	return p
}

// DrawKind draws one fault of a kind, independent of Max.
func (b Budget) DrawKind(rng *rand.Rand, k Kind) Fault {
	f := Fault{Kind: k, On: rng.IntN(max(b.Nodes, 1))}
	if k == Reset {
		f.On = rng.IntN(max(b.Conns, 1))
	}
	if k.OnLink() {
		f.On, f.To = b.link(rng)
	}
	if k == Partition {
		f.On, f.Groups = 0, b.groups(rng)
	}
	if k.CanStartAtOp() && b.DiskOps > 0 && rng.IntN(2) == 0 {
		f.ByOp, f.Op = true, 1+rng.Uint64N(b.DiskOps)
	} else {
		f.At = randomBelow(rng, b.Horizon)
	}
	if k.HasEnd() {
		f.Until = f.At + time.Microsecond + randomBelow(rng, cmp.Or(b.MaxDuration, b.Horizon/4))
	}
	f.Delay = b.delay(rng, k)
	if k.HasBit() {
		f.Bit = rng.Uint64()
	}
	if k.IsLimit() {
		f.Bit = rng.Uint64N(map[Kind]uint64{FileLimit: 8, SpaceLimit: 32 << 10}[k])
	}
	if k.OnDir() {
		f.Bit = rng.Uint64N(6) // each of up to three directories is as likely
	}
	if k == Stall {
		f.Trigger, f.Change = "sync:log", Change(rng.IntN(int(changes)))
	}
	if k.DamagesFiles() {
		f.Bit, f.File = rng.Uint64(), b.damage(rng, f.At)
	}
	return f
}

// link draws a link, usually between two nodes.
func (b Budget) link(rng *rand.Rand) (from, to int) {
	sides := max(b.Nodes, 1)
	if sides == 1 || rng.IntN(4) == 0 {
		sides++ // one more side, for the clients
	}
	from = rng.IntN(sides)
	to = (from + 1 + rng.IntN(sides-1)) % sides
	return b.sideOf(from), b.sideOf(to)
}

// sideOf returns the side with a number; the last one stands for the clients.
func (b Budget) sideOf(i int) int {
	if i == max(b.Nodes, 1) {
		return Clients
	}
	return i
}

// groups draws a partition of the network into two or more groups. Sometimes a side is in no
// group and can reach all others.
func (b Budget) groups(rng *rand.Rand) Groups {
	sides := max(b.Nodes, 1)
	if sides == 1 || rng.IntN(4) == 0 {
		sides++
	}
	for {
		drawn := make([][]int, 2+rng.IntN(sides-1))
		for i := range sides {
			if rng.IntN(8) > 0 {
				at := rng.IntN(len(drawn))
				drawn[at] = append(drawn[at], b.sideOf(i))
			}
		}
		drawn = slices.DeleteFunc(drawn, func(group []int) bool { return len(group) == 0 })
		if len(drawn) > 1 {
			return GroupsOf(drawn)
		}
	}
}

// delay draws the Delay of a fault. Its meaning and range depend on the kind.
func (b Budget) delay(rng *rand.Rand, k Kind) time.Duration {
	switch k {
	case PowerCut, Crash, Stop, Wipe, WipeLogs, CrashDamage, StopDamage, Fence:
		return time.Microsecond + randomBelow(rng, b.MaxDowntime)
	case DiskSlow, EIOLate:
		return time.Microsecond + randomBelow(rng, 200*time.Millisecond)
	case DelayLink:
		return time.Microsecond + randomBelow(rng, 500*time.Millisecond)
	case ClogLink, Lag, LagMetadata:
		return time.Microsecond + randomBelow(rng, 50*time.Millisecond)
	case Drift:
		return randomBelow(rng, 100*time.Millisecond) - 50*time.Millisecond
	case Clock:
		return randomBelow(rng, time.Hour) - 30*time.Minute
	}
	return 0
}

// randomBelow returns a random duration below d in whole microseconds, because these have a
// short text.
func randomBelow(rng *rand.Rand, d time.Duration) time.Duration {
	return time.Duration(rng.Int64N(max(int64(d/time.Microsecond), 1))) * time.Microsecond
}
