package campaign

import (
	"math/rand/v2"
	"strings"
	"time"

	"odradek/faults"
	"odradek/sim/world"
)

// triggerOperations are the operations that nodes carry out on each type of file.
var triggerOperations = []struct{ file, operations string }{
	{"metadata-log", "open read write sync truncate remove"},
	{"log", "open read sync truncate remove"},
	{"index", "open write sync rename remove"},
	{"timeindex", "open write sync rename remove"},
	{"snapshot", "open read write sync rename remove"},
	{"leader-epoch-checkpoint", "open write sync rename"},
	{"recovery-point", "open read write sync"},
	{"segment-summaries", "open read write sync rename remove"},
	{"odradek-manifest", "open read write sync rename"},
	{"odradek-journal", "open read write sync remove"},
	{"checkpoint", "open read write sync rename remove"},
	{"quorum-state", "open write sync rename"},
	{"directory", "syncdir mkdir list"},
}

// drawDiskOperation returns one of triggerOperations as a trigger.
func drawDiskOperation(rng *rand.Rand) string {
	x := world.OneOf(rng, triggerOperations...)
	return world.OneOf(rng, strings.Fields(x.operations)...) + ":" + x.file
}

// drawTriggeredFaults draws faults with triggers, and limits of the disks.
func drawTriggeredFaults(rng *rand.Rand, k Params) (plan faults.Plan) {
	b := faults.Budget{Nodes: k.Cluster.Nodes(), Horizon: k.Workload.Length, MaxDowntime: 300 * time.Millisecond}
	add := func(trigger string, kinds ...faults.Kind) {
		f := b.DrawKind(rng, kinds[rng.IntN(len(kinds))])
		f.Trigger = trigger
		plan = append(plan, f)
	}
	for range 1 + rng.IntN(6) {
		add(drawDiskOperation(rng), faults.EIO, faults.EIOLate, faults.NoSpace, faults.PowerCut)
	}
	if k.Workload.SegmentBytes <= 4<<10 {
		for range 1 + rng.IntN(3) { // a full disk truncates a log while one of its syncs hangs
			node, at := rng.IntN(k.Cluster.Brokers), world.RandomBelow(rng, k.Workload.Length*3/4)
			plan = append(plan, faults.Fault{
				Kind: faults.EIOLate, On: node, At: at, Trigger: "sync:log", Delay: 150 * time.Millisecond,
			},
				faults.Fault{Kind: faults.NoSpace, On: node, At: at, Trigger: world.RollTrigger})
		}
	}
	if rng.IntN(3) == 0 {
		add("", faults.FileLimit, faults.SpaceLimit)
	}
	for node := range k.Cluster.Brokers {
		plan = append(plan, faults.Fault{
			Kind:    faults.Crash,
			On:      node,
			Trigger: world.RevokeTrigger,
			At:      world.RandomBelow(rng, k.Workload.Length/4),
			Delay:   20 * time.Millisecond,
		})
	}
	return plan
}

// drawAcksAndStalls draws faults after acknowledgements in half of the runs, and stalls in half of them.
func drawAcksAndStalls(rng *rand.Rand, k Params) (plan faults.Plan) {
	if rng.IntN(2) == 0 {
		plan = drawAckFaults(rng, k)
	}
	if rng.IntN(2) == 0 {
		plan = append(plan, drawStalls(rng, k)...)
	}
	return plan
}

// drawCleanerFaults draws faults that wait for the steps of a compaction.
func drawCleanerFaults(rng *rand.Rand, k Params) (plan faults.Plan) {
	b := faults.Budget{Nodes: k.Cluster.Brokers, Horizon: k.Workload.Length, MaxDowntime: 300 * time.Millisecond}
	for range 2 * len(k.Workload.Compaction.Writers) {
		kind := world.OneOf(rng, faults.EIO, faults.NoSpace, faults.Crash, faults.PowerCut, faults.PowerCut)
		f := b.DrawKind(rng, kind)
		f.Trigger = world.OneOf(rng, "write:cleaned", "sync:cleaned", "rename:cleaned", "remove:log", "rename:swap",
			"write:cleaner-checkpoint", "rename:cleaner-checkpoint")
		plan = append(plan, f)
	}
	return plan
}

// drawMarkerFaults draws faults that wait for a transaction marker.
func drawMarkerFaults(rng *rand.Rand, k Params) (plan faults.Plan) {
	b := faults.Budget{Nodes: k.Cluster.Brokers, Horizon: k.Workload.Length, MaxDowntime: 300 * time.Millisecond}
	for range len(k.Workload.Transactions.Producers) {
		f := b.DrawKind(rng, world.OneOf(rng, faults.NoSpace, faults.NoSpace, faults.PowerCut))
		f.Trigger = world.MarkerTrigger
		plan = append(plan, f)
	}
	return plan
}
