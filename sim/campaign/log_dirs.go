package campaign

import (
	"math/rand/v2"
	"time"

	"odradek/faults"
	"odradek/sim/workload"
	"odradek/sim/world"
)

// drawLogDirs gives the brokers two or three log directories in half of the runs. It adds the check of progress to
// half of the default runs with faults.
func (k *Params) drawLogDirs(rng *rand.Rand) {
	if k.Small {
		return
	}
	k.Cluster.LogDirs = world.OneOf(rng, 0, 0, 2, 3)
	if k.Campaign == Default && k.Faults && rng.IntN(2) == 0 {
		k.Outage = workload.Outage{
			Dir: 1 + rng.IntN(max(k.Cluster.LogDirs, 1)), Node: rng.IntN(k.Cluster.Brokers),
			IsFull: rng.IntN(2) == 0, Restarts: rng.IntN(3) == 0,
		}
		k.Outage.Hangs = !k.Outage.IsFull && rng.IntN(2) == 0
	}
	if k.Cluster.LogDirs > 1 {
		k.Cluster.LogDirTimeout = world.OneOf[time.Duration](rng, 1, 10, 100, 4000) * time.Millisecond
	}
}

// logDirsConflict returns why the brokers of a run cannot have several log directories, or "".
func logDirsConflict(k Params) string {
	if k.SameDamage {
		return "the same damage on all nodes is simulated only with one log directory"
	}
	return ""
}

// hasLogDirFaults reports whether single log directories may fail, hang and fill up.
func (k Params) hasLogDirFaults() bool {
	return k.Faults && k.Cluster.LogDirs > 1 && k.Campaign.AllowsMoreFaults() && k.Losses.HealthyNode == 0
}

// logDirPlan draws faults of single log directories. They fail or hang, in half of the cases with a restart of the
// node, and fill up. In a run with a loss budget they are also replaced by empty ones.
func logDirPlan(rng *rand.Rand, k Params) faults.Plan {
	b := faults.Budget{
		Nodes: k.Cluster.Brokers, Horizon: k.Workload.Length, MaxDuration: k.Workload.Length / 2,
		MaxDowntime: 500 * time.Millisecond,
		Max:         map[faults.Kind]int{faults.DirFail: 2, faults.DirFull: 2, faults.DirHang: 2},
	}
	plan := faults.Draw(rng, b)
	for _, f := range plan {
		if f.Kind != faults.DirFull && rng.IntN(2) == 0 {
			restart := b.DrawKind(rng, world.OneOf(rng, faults.Crash, faults.PowerCut, faults.Stop))
			restart.On, restart.At = f.On, f.At+world.RandomBelow(rng, f.Until-f.At)
			plan = append(plan, restart)
		}
	}
	if k.Losses.DamagedFiles {
		replacement := b.DrawKind(rng, world.OneOf(rng, faults.CrashDamage, faults.StopDamage))
		replacement.File = faults.Damage{Action: faults.Empty, Target: faults.LogDir}
		plan = append(plan, replacement)
	}
	return plan
}
