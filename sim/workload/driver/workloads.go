package driver

import (
	"odradek/sim/workload/acls"
	"odradek/sim/workload/admin"
	"odradek/sim/workload/client"
	"odradek/sim/workload/compaction"
	"odradek/sim/workload/expiry"
	"odradek/sim/workload/fencing"
	"odradek/sim/workload/groupmodel"
	"odradek/sim/workload/groups"
	"odradek/sim/workload/hostile"
	"odradek/sim/workload/limits"
	"odradek/sim/workload/logs"
	"odradek/sim/workload/lookups"
	"odradek/sim/workload/management"
	"odradek/sim/workload/moves"
	"odradek/sim/workload/quotas"
	"odradek/sim/workload/rot"
	"odradek/sim/workload/scaling"
	"odradek/sim/workload/share"
	"odradek/sim/workload/tiered"
	"odradek/sim/workload/txn"
	"odradek/sim/workload/unclean"
	"odradek/sim/workload/upgrade"
)

// workloads are those that others build on. They do nothing in a run that does not have them.
type workloads struct {
	admin *admin.Workload
	log   *logs.Workload
	txns  *txn.Workload
	tiers *tiered.Workload
}

func newWorkloads(e *client.Env) *workloads {
	log := logs.New(e)
	return &workloads{admin: admin.New(e.Admin), log: log, txns: txn.New(e, log), tiers: tiered.New(e)}
}

// phasesOf returns the phases of the clients of a workload, by its name in workload.List. The arguments are all that
// a workload knows of the others.
func (d *Driver) phasesOf(name string) []client.Phases {
	e, w := d.env, d.workloads
	switch name {
	case "admin":
		return []client.Phases{w.admin.Phases()}
	case "log":
		return []client.Phases{w.log.Phases()}
	case "moves":
		return []client.Phases{moves.Phases(e)}
	case "tiered":
		return []client.Phases{w.tiers.Phases()}
	case "long":
		return []client.Phases{{Finish: d.playRounds}}
	case "restores", "adoption":
		return nil // package sim plays them
	case "formats":
		return nil // it changes the records of the other workloads
	case "lookups":
		return []client.Phases{lookups.Phases(e, w.log)}
	case "fencing":
		return []client.Phases{fencing.Phases(e)}
	case "expiry":
		return []client.Phases{expiry.Phases(e)}
	case "groups":
		return []client.Phases{groups.Phases(e, w.log, w.txns, w.admin.ListedEnd), groupmodel.Phases(e)}
	case "transactions":
		return []client.Phases{w.txns.Phases()}
	case "acls":
		return []client.Phases{acls.Phases(e)}
	case "quotas":
		return []client.Phases{quotas.Phases(e, w.log)}
	case "compaction":
		return []client.Phases{compaction.Phases(e)}
	case "share-groups":
		return []client.Phases{share.Phases(e)}
	case "limits":
		return []client.Phases{limits.Phases(e), limits.TenantPhases(e)}
	case "rot":
		return []client.Phases{rot.Phases(e)}
	case "hostile":
		return []client.Phases{hostile.Phases(e)}
	case "upgrade":
		return []client.Phases{upgrade.Phases(e)}
	case "scaling":
		return []client.Phases{scaling.Phases(e)}
	case "management":
		return []client.Phases{management.Phases(e)}
	case "unclean":
		return []client.Phases{unclean.Phases(e)}
	}
	panic("sim: the workload " + name + " has no phases")
}
