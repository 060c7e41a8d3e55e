package campaign

import (
	"math/rand/v2"
	"slices"
	"time"

	"odradek/faults"
	"odradek/sim/world"
)

// drawCampaignPlan draws the faults of a campaign. Faults that lose storage are delayed during
// the run until the loss budget allows them (see LossBudget).
func drawCampaignPlan(rng *rand.Rand, k Params) faults.Plan {
	switch {
	case k.Campaign.ExceedsGuarantees():
		return exceedingPlan(rng, k)
	case k.Campaign == BitRot:
		return bitRotPlan(rng, k)
	}
	plan := faults.Draw(rng, clusterBudget(k))
	if k.Losses.HealthyNode > 0 {
		plan = slices.DeleteFunc(plan, func(f faults.Fault) bool { return affects(f, k.Losses.HealthyNode-1) })
	}
	switch {
	case k.Campaign == DamageFiles:
		return append(plan, fileDamagePlan(rng, k)...)
	case !k.Campaign.LosesStorage():
		return plan
	}
	for range 1 + rng.IntN(4) {
		some := storageLossPlan(rng, k, k.Workload.Length/8+world.RandomBelow(rng, k.Workload.Length*5/8))
		plan = append(plan, some...)
		if k.Campaign == LoseDisks && rng.IntN(2) == 0 {
			plan = append(plan, delayedMessagesPlan(rng, k, some[0])...)
		}
	}
	return plan
}

// delayedMessagesPlan returns two faults that make a loss of storage harder to survive:
// messages that the node sent before the loss arrive after its restart, and the node loses its
// storage again while it copies its partitions back.
func delayedMessagesPlan(rng *rand.Rand, k Params, f faults.Fault) faults.Plan {
	other := (f.On + 1 + rng.IntN(k.Cluster.Brokers-1)) % k.Cluster.Brokers
	late := faults.Fault{Kind: faults.DelayLink, On: f.On, To: other}
	late.At, late.Until = f.At-200*time.Millisecond, f.At+time.Millisecond
	late.Delay = 300*time.Millisecond + world.RandomBelow(rng, 600*time.Millisecond)
	again := f
	again.At = f.At + f.Delay + world.RandomBelow(rng, time.Second)
	again.Delay = time.Millisecond + world.RandomBelow(rng, 20*time.Millisecond)
	return faults.Plan{late, again}
}

// affects reports whether a fault concerns a node or may concern one of its connections. A
// connection's number does not say to which node it belongs.
func affects(f faults.Fault, node int) bool {
	switch {
	case f.Kind == faults.Partition, f.Kind == faults.Reset:
		return true
	case f.Kind.OnLink() && f.To == node:
		return true
	}
	return f.On == node
}

// storageLossPlan returns faults in which nodes lose their storage at the same time.
func storageLossPlan(rng *rand.Rand, k Params, at time.Duration) (plan faults.Plan) {
	kind := faults.WipeLogs
	switch k.Campaign {
	case TruncateTail:
		kind = faults.Chop
	case LoseVoter:
		kind = faults.Wipe
	}
	most := k.Losses.MaxNodes
	if k.Losses.HealthyNode == 0 {
		most = 1 + rng.IntN(most)
	}
	for _, node := range rng.Perm(k.Cluster.Brokers) {
		if only := k.Losses.OnlyNode; only > 0 {
			node = only - 1
		}
		if node != k.Losses.HealthyNode-1 && node != k.Losses.OutsideISR-1 && len(plan) < most {
			f := faults.Fault{Kind: kind, On: node, At: at}
			if kind.HasDelay() {
				f.Delay = time.Millisecond + world.RandomBelow(rng, 500*time.Millisecond)
			}
			if kind.HasBit() {
				f.Bit = rng.Uint64()
			}
			plan = append(plan, f)
		}
	}
	return plan
}

// exceedingPlan returns a plan in which one node is down during the whole workload and all
// others lose their storage.
func exceedingPlan(rng *rand.Rand, k Params) faults.Plan {
	first := 50*time.Millisecond + world.RandomBelow(rng, 300*time.Millisecond)
	plan := faults.Plan{{Kind: faults.Crash, On: k.Losses.OutsideISR - 1, At: first, Delay: 10 * k.Workload.Length}}
	others := Params{Cluster: k.Cluster}
	others.Losses = LossLimits{MaxNodes: k.Cluster.Brokers, HealthyNode: k.Losses.OutsideISR}
	return append(plan, storageLossPlan(rng, others, k.Workload.Length/2)...)
}

// clusterBudget returns the faults that guarantee T1 covers: no storage is lost, but any other
// fault may happen to any number of nodes.
func clusterBudget(k Params) faults.Budget {
	n := k.Cluster.Nodes()
	return faults.Budget{
		Nodes: n, Conns: 40, DiskOps: 3000, Horizon: k.Workload.Length,
		MaxDowntime: time.Second, MaxDuration: k.Workload.Length / 2,
		Max: map[faults.Kind]int{
			faults.PowerCut:  2 * n,
			faults.Crash:     2 * n,
			faults.Stop:      n,
			faults.Pause:     n,
			faults.EIOSync:   1,
			faults.EIOWrite:  1,
			faults.EIORead:   1,
			faults.FlipIndex: 40,
			faults.DiskFull:  2,
			faults.DiskSlow:  2,
			faults.Clock:     1,
			faults.Drift:     2,
			faults.Reset:     6,
			faults.Partition: 3,
			faults.Block:     3,
			faults.DelayLink: 2,
			faults.ClogLink:  2,
		},
	}
}

// withoutFaultsBefore removes the faults that begin before a time. Some situations arise only in a healthy cluster.
func withoutFaultsBefore(plan faults.Plan, t time.Duration) faults.Plan {
	return slices.DeleteFunc(plan, func(f faults.Fault) bool { return !f.ByOp && f.At < t })
}
