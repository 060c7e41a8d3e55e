package workload

import (
	"strconv"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/wire"
	"odradek/sim/cluster"
)

// ACLParams are drawn for the ACLs of a run.
type ACLParams struct {
	Interval     time.Duration // between a grant and its revocation, at most; 0: there are no grants
	Rounds       int           // with random ACLs, about
	AllowIfNoACL bool          // allow.everyone.if.no.acl.found
	LogAllowed   bool          // odradek.acl.log.allowed
}

// SuperUser is in super.users, beside the principal of the nodes.
const SuperUser = "User:acl"

func (ACLParams) define() definition {
	return definition{
		help:     "ACLs that are granted, probed through every API, and revoked",
		conflict: onlyWithAllMetadata,
		draw:     drawACLs,
		settings: func(k Params, c cluster.Params) []config.Setting {
			return append(aclSettings(k, c), smallCoordinatorTopics(k, c)...)
		},
		simplifications: func(Params) []func(*Params) {
			return []func(*Params){
				func(k *Params) { k.ACLs.Interval = 0 },
				func(k *Params) { k.ACLs.LogAllowed = false },
			}
		},
	}
}

// drawACLs adds ACLs to a fifth of the runs. Grants and the hostile client rely on being denied by default.
func drawACLs(k *Params, seed uint64, _ Conditions, always bool) {
	rng := env.RandStream(seed, 0, "ACLs")
	if rng.IntN(5) != 0 && !always {
		return
	}
	k.ACLs = ACLParams{Interval: time.Duration(100+rng.IntN(500)) * time.Millisecond, Rounds: 3 + rng.IntN(7)}
	k.ACLs.LogAllowed = rng.IntN(8) == 0
	if rng.IntN(4) == 0 && k.Hostile.Interval == 0 {
		k.ACLs.Interval, k.ACLs.AllowIfNoACL = 0, true
	}
}

func aclSettings(k Params, _ cluster.Params) []config.Setting {
	return []config.Setting{
		{Key: "authorizer.class.name", Value: config.StandardAuthorizer},
		{Key: "super.users", Value: wire.Anonymous + ";" + SuperUser},
		{Key: "allow.everyone.if.no.acl.found", Value: strconv.FormatBool(k.ACLs.AllowIfNoACL)},
		{Key: "odradek.acl.log.allowed", Value: strconv.FormatBool(k.ACLs.LogAllowed)},
	}
}

// smallCoordinatorTopics returns settings for the internal topics that only probes cause to be created.
func smallCoordinatorTopics(k Params, c cluster.Params) (all []config.Setting) {
	add := func(prefix string) {
		all = append(all, cluster.Number(prefix+".num.partitions", 1))
		all = append(all, cluster.Number(prefix+".replication.factor", int64(c.Replicas)))
	}
	if !k.HasGroups() {
		add("offsets.topic")
	}
	if !k.HasTransactions() {
		add("transaction.state.log")
	}
	return all
}
