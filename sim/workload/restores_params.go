package workload

import (
	"time"

	"odradek/node/env"
	"odradek/sim/world"
)

// RestoreParams destroy all nodes and clients during the workload and its faults. The cluster is restored from its
// object store, and new clients continue. Each cluster with its clients is a generation.
type RestoreParams struct {
	After []time.Duration // for how long each generation but the last works, at least
}

func (RestoreParams) define() definition {
	return definition{
		help: "restores of the whole cluster from its object store, during the workload",
		conflict: func(c Conditions) string {
			if !c.KeepsStorage() || c.ExceedsGuarantees {
				return "it replaces the disks, so other losses of storage would be unnoticed"
			}
			return ""
		},
		// Their models do not know which of their changes the checkpoint has.
		excludes: []string{"long", "lookups", "fencing", "expiry", "acls", "quotas", "limits", "hostile", "management"},
		draw:     drawRestores,
		reductions: []Reduction{func(k *Params, i int) bool {
			if i > 0 || len(k.Restores.After) < 2 {
				return false
			}
			k.Restores.After = k.Restores.After[:len(k.Restores.After)-1]
			return true
		}},
	}
}

func drawRestores(k *Params, seed uint64, c Conditions, always bool) {
	rng := env.RandStream(seed, 0, "restores")
	if rng.IntN(16) > 0 && !always {
		return
	}
	drawTiered(k, seed, c, true)
	k.Admin.Throttles = false // a restored throttle would stay
	for range 1 + rng.IntN(3) {
		k.Restores.After = append(k.Restores.After, k.Length/8+world.RandomBelow(rng, k.Length*3/4))
	}
}

// HasRestores reports whether the cluster is restored during the workload.
func (k Params) HasRestores() bool { return len(k.Restores.After) > 0 && k.IsTiered() }

// AfterRestore returns the parameters of the next generation. It lacks the clients whose checks need to know all
// earlier writes to their topics. These topics are still restored and read.
func (k Params) AfterRestore() Params {
	k.Compaction, k.ShareGroups, k.Admin.ChangeTopicsEvery = CompactionParams{}, ShareParams{}, 0
	k.Adoption = AdoptionParams{}
	k.Groups.Groups = append([]GroupParams(nil), k.Groups.Groups...)
	for i := range k.Groups.Groups {
		k.Groups.Groups[i].Transactions = nil
	}
	return k
}
