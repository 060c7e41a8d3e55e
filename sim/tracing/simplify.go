package tracing

import (
	"slices"

	"odradek/faults"
	"odradek/sim/campaign"
	"odradek/sim/workload"
)

// SimplifyParams removes from a run what the specification does not contain: deletion of
// records, reassignment, and changes of min.insync.replicas.
func SimplifyParams(k campaign.Params) campaign.Params {
	k.Workload.Retention = 0
	k.Workload.Admin = workload.AdminParams{Interval: k.Workload.Admin.Interval, KeepMinISR: true}
	return k
}

// SimplifyPlan removes faults that the specification does not contain: disk errors, full disks
// and flipped bits.
func SimplifyPlan(p faults.Plan) faults.Plan {
	unknown := []faults.Kind{
		faults.EIOSync, faults.EIOWrite, faults.EIORead, faults.DiskFull, faults.Flip, faults.FlipIndex,
		faults.FlipRecord,
	}
	kept := slices.DeleteFunc(slices.Clone(p), func(f faults.Fault) bool { return slices.Contains(unknown, f.Kind) })
	return append(faults.Plan{}, kept...)
}
