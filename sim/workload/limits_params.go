package workload

import (
	"cmp"

	"odradek/node/access/limit"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/sim/cluster"
)

// LimitParams are drawn for the limits of a topic prefix, and for the shared limits.
type LimitParams struct {
	Records    int // at which the limit for bytes is reached, with all replicas
	Partitions int // the limit
	Part       int // a tenant may have this many times PartBytes of each shared limit; 0: they have their defaults
}

// PartBytes is the unit of LimitParams.Part.
const PartBytes = 3500

// HasSharedLimits reports whether a tenant reaches the shared limits. If all is allowed that has no ACL, each principal
// is an administrator.
func (k Params) HasSharedLimits() bool {
	return k.Limits.Part > 0 && !k.ACLs.AllowIfNoACL && !k.IsLong()
}

// limitSettings gives tenants a tiny part of each limit. The clients of other workloads are administrators, and keep
// the rest.
func limitSettings(k Params, c cluster.Params) []config.Setting {
	if !k.HasSharedLimits() {
		return nil
	}
	part := int64(k.Limits.Part * PartBytes)
	return append(smallCoordinatorTopics(k, c),
		cluster.Number("odradek.limit.principal.percent", 1),
		cluster.Number(limit.Metadata.String(), 150*part), // 1 % of seven eighths, less what the others have
		cluster.Number(limit.Groups.String(), 64*part),    // a tenant has at least 1/64
		cluster.Number(limit.TransactionalIDs.String(), 64*part),
		cluster.Number(limit.Producers.String(), 64*part/2))
}

func (LimitParams) define() definition {
	return definition{
		help: "a topic prefix with limits for its partitions and bytes, and a tenant at the shared limits",
		conflict: func(c Conditions) string {
			if c.HasLatentDamage {
				return "its checks assume that each replica has its whole size"
			}
			return cmp.Or(onlyWithinGuarantees(c), onlyWithAllMetadata(c))
		},
		draw:     drawLimits,
		settings: limitSettings,
		simplifications: func(Params) []func(*Params) {
			return []func(*Params){func(k *Params) { k.Limits.Part = 0 }}
		},
	}
}

// drawLimits adds limits to a sixth of the runs.
func drawLimits(k *Params, seed uint64, _ Conditions, always bool) {
	rng := env.RandStream(seed, 0, "limits")
	if rng.IntN(6) == 0 || always {
		k.Limits = LimitParams{Records: 10 + rng.IntN(30), Partitions: 2 + rng.IntN(4), Part: 3 + rng.IntN(4)}
	}
}
