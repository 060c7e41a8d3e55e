package campaign

import (
	"math/rand/v2"
	"time"

	"odradek/faults"
	"odradek/sim/world"
)

// A follower usually joins the ISR within a millisecond, so faults at random times miss that. These prolong it:
//
//	the follower is fenced -> it catches up -> the leader's AlterPartition is stalled -> the controller decides
//	                                           meanwhile the follower restarts, or leaders change

// drawSlowJoins draws joins that take long, and a fetch that outlasts its process, in half of the runs. It also fences
// some nodes when their files are damaged, so that they notice the damage outside of the ISR, and delays some
// reports of a loss.
func drawSlowJoins(rng *rand.Rand, k Params) (plan faults.Plan) {
	randomTime := func() time.Duration { return world.RandomBelow(rng, k.Workload.Length*3/4) }
	stall := func(at time.Duration, request string, change faults.Change) {
		f := faults.Fault{Kind: faults.Stall, On: faults.AnyNode, Trigger: world.SendTrigger + request, Change: change}
		f.Until = 300*time.Millisecond + world.RandomBelow(rng, 1200*time.Millisecond)
		plan = append(plan, f.Later(at))
	}
	if k.Losses.DamagedFiles {
		for range 2 {
			plan = append(plan, faults.Fault{
				Kind: faults.Fence, On: faults.AnyNode, At: randomTime(), Trigger: world.DamageTrigger,
				Delay: time.Second,
			})
			stall(randomTime(), "ReplicaLost", faults.NoChange)
		}
	}
	if rng.IntN(2) == 0 {
		return plan
	}
	for _, change := range []faults.Change{faults.ChangeFollower, faults.ChangeFollower, faults.ChangeLeaders} {
		node, at := rng.IntN(k.Cluster.Brokers), randomTime()
		plan = append(plan, faults.Fault{Kind: faults.Fence, On: node, At: at, Delay: 10 * time.Millisecond})
		stall(at, "AlterPartition", change)
	}
	stall(randomTime(), world.ReplicaFetch, faults.ChangeFollower)
	return plan
}

// drawQuickElections fences one broker after the other while all followers lag, in a third of the runs. Several
// leaders then write before any follower has compared its log, so that logs diverge in more than one epoch.
func drawQuickElections(rng *rand.Rand, k Params) (plan faults.Plan) {
	if rng.IntN(3) > 0 {
		return nil
	}
	const elections, interval = 8, 40 * time.Millisecond
	at := world.RandomBelow(rng, k.Workload.Length/2)
	lag := faults.Fault{Kind: faults.Lag, On: faults.AllNodes, Trigger: world.AckTrigger + world.ReplicaFetch}
	lag.Until, lag.Delay = elections*interval, elections*interval
	plan = append(plan, lag.Later(at))
	for i := range elections {
		at += interval
		plan = append(plan, faults.Fault{Kind: faults.Fence, On: i % k.Cluster.Brokers, At: at, Delay: interval / 4})
	}
	return plan
}
