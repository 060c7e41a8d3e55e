package campaign

import (
	"math/rand/v2"
	"time"

	"odradek/faults"
	"odradek/sim/world"
)

// drawUncleanElections returns faults in which the first two brokers, which have the unclean.FaultsTopic, lead in turn
// without each other's records:
//
//	one      lags, is fenced .............. is elected, commits other records
//	other    commits alone ......  is fenced, or fails ..................  truncates
func drawUncleanElections(rng *rand.Rand, k Params) faults.Plan {
	return drawUncleanElectionsFrom(rng, k.Workload.Length/8+world.RandomBelow(rng, k.Workload.Length/4))
}

// drawUncleanElectionsFrom is drawUncleanElections with the time of the first fault.
func drawUncleanElectionsFrom(rng *rand.Rand, at time.Duration) (plan faults.Plan) {
	const ms = time.Millisecond
	one := rng.IntN(2)
	for range 1 + rng.IntN(4) {
		alone, down := 50*ms+world.RandomBelow(rng, 400*ms), 100*ms+world.RandomBelow(rng, 400*ms)
		plan = append(plan,
			faults.Fault{Kind: faults.Lag, On: one, At: at, Until: at + alone, Delay: time.Second},
			faults.Fault{Kind: faults.Fence, On: one, At: at, Delay: alone},
			faults.Fault{Kind: faults.Fence, On: 1 - one, At: at + alone - 10*ms, Delay: down})
		if rng.IntN(2) == 0 {
			kind := world.OneOf(rng, faults.Crash, faults.PowerCut)
			plan = append(plan, faults.Fault{Kind: kind, On: 1 - one, At: at + alone, Delay: down})
		}
		at, one = at+alone+world.RandomBelow(rng, 3*down), 1-one
	}
	return plan
}
