package campaign

import (
	"math/rand/v2"
	"slices"
	"time"

	"odradek/faults"
	"odradek/sim/world"
)

// withWrongClocks makes the clocks of a minority wrong by days, in a third of the runs with three or more nodes. They
// replace the other jumps of the plan, so that a majority stays right.
func withWrongClocks(rng *rand.Rand, k Params, plan faults.Plan) faults.Plan {
	const day = 24 * time.Hour
	nodes, length := k.Cluster.Nodes(), k.Workload.Length
	if nodes < 3 || rng.IntN(3) > 0 {
		return plan
	}
	plan = slices.DeleteFunc(plan, func(f faults.Fault) bool { return f.Kind == faults.Clock })
	shift := world.OneOf(rng, 8*day, 30*day, -8*day, -30*day) // more than the default retention; two clocks may agree
	for _, node := range rng.Perm(nodes)[:1+rng.IntN((nodes-1)/2)] {
		at := world.RandomBelow(rng, length/2)
		plan = append(plan, faults.Fault{Kind: faults.Clock, On: node, At: at, Delay: shift})
		if rng.IntN(2) == 0 { // the next process has never seen the right time
			plan = append(plan, faults.Fault{Kind: faults.Crash, On: node, At: at, Delay: 20 * time.Millisecond})
		}
		if rng.IntN(2) == 0 {
			end := at + world.RandomBelow(rng, length/2)
			plan = append(plan, faults.Fault{Kind: faults.Clock, On: node, At: end, Delay: -shift})
		}
	}
	return plan
}
