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

// withPendingWrites begins a fifth of the runs with elections of followers whose writes are pending. The leader is
// fenced when it has sent records, and one follower's write of them is stalled. Then the disk is full, or the node
// loses power, while the other followers have the records and hear late from their new leader. That needs a complete
// ISR, and so the faults of the plan are left out during this time.
func withPendingWrites(rng *rand.Rand, k Params, plan faults.Plan) faults.Plan {
	if rng.IntN(5) > 0 {
		return plan
	}
	const rounds, stall = 2, 200 * time.Millisecond
	start := stall/2 + world.RandomBelow(rng, stall/2)
	end := start + rounds*2*stall
	plan = withoutFaultsBefore(plan, end)
	for at := start; at < end; at += 2 * stall {
		for _, f := range drawPendingWrite(rng, k.Cluster.Brokers, stall) {
			plan = append(plan, f.Later(at))
		}
	}
	return plan
}

// drawPendingWrite draws one election of withPendingWrites, at time 0. It takes twice as long as the stall.
func drawPendingWrite(rng *rand.Rand, brokers int, stall time.Duration) faults.Plan {
	node := rng.IntN(brokers)
	failure := faults.Fault{Kind: faults.DiskFull, On: node, At: stall * 9 / 10, Until: stall * 7 / 5}
	if rng.IntN(4) == 0 {
		failure = faults.Fault{Kind: faults.PowerCut, On: node, At: failure.At, Delay: stall / 10}
	}
	plan := faults.Plan{
		{Kind: faults.Fence, On: faults.AnyNode, Trigger: world.AckTrigger + world.ReplicaFetch, Delay: stall / 20},
		{Kind: faults.Stall, On: node, Trigger: "write:log", Until: stall},
		failure,
	}
	for other := range brokers {
		if other != node {
			lag := faults.Fault{Kind: faults.Lag, On: other, At: failure.At, Until: stall * 3 / 2, Delay: stall}
			plan = append(plan, lag)
		}
	}
	return plan
}
