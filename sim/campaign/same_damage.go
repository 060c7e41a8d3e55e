package campaign

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/faults"
	"odradek/sim/world"
)

// sameDamageTargets are the files that all nodes may lose at once without losing a record. Only
// the manifest needs the Operator.
var sameDamageTargets = []faults.Target{
	faults.QuorumState, faults.Votes, faults.Properties, faults.Manifest, faults.Manifest,
	faults.Index, faults.Checkpoint, faults.RecoveryPoint,
}

// drawSameDamage selects the same damage on all nodes in a third of the default runs that have faults,
// one log directory and no other loss of storage. Records are not deleted: they may come back with a lost recovery
// point.
func (k *Params) drawSameDamage(rng *rand.Rand) {
	if k.Campaign != Default || !k.Faults || k.Losses.AllowLoss() || k.Cluster.LogDirs > 1 || rng.IntN(3) > 0 {
		return
	}
	k.SameDamage = true
	k.Workload.Admin.DeleteRecordsEvery, k.Workload.Retention = 0, 0
}

// sameDamagePlan draws one kind of file, and up to three times at which it is damaged on all nodes.
// Voters that lose their votes need each other, and so they start at different times.
func sameDamagePlan(rng *rand.Rand, k Params) (plan faults.Plan) {
	b := faults.Budget{
		Nodes: k.Cluster.Nodes(), Horizon: k.Workload.Length * 3 / 4, MaxDowntime: 500 * time.Millisecond,
		Targets: []faults.Target{world.OneOf(rng, sameDamageTargets...)},
	}
	if len(k.Cluster.Voters()) > 1 && rng.IntN(2) == 0 {
		b.Targets[0] = world.OneOf(rng, faults.QuorumState, faults.Votes)
	}
	for range 1 + rng.IntN(3) {
		f := b.DrawKind(rng, damageKind(rng))
		if f.File.Action == faults.Restore && f.File.Target != faults.QuorumState {
			f.File.Action, f.File.CopiedAt = faults.Delete, 0
		}
		for node := range k.Cluster.Nodes() {
			f.On = node
			if f.File.Target == faults.Votes && f.Kind.HasDelay() {
				f.Delay = time.Millisecond + world.RandomBelow(rng, b.MaxDowntime)
			}
			plan = append(plan, f)
		}
	}
	return plan
}

// isSameDamage reports whether a fault is one of sameDamagePlan, which needs no loss budget.
func (k Params) isSameDamage(f faults.Fault) bool {
	return k.SameDamage && f.Kind.DamagesFiles() && slices.Contains(sameDamageTargets, f.File.Target)
}

// electLongestLogs does what "odradek cluster elect-leaders" does, whenever partitions need it and the
// faults have ended: a broker that fails during the election may have the longest log.
func (o *Operator) electLongestLogs() {
	again := func() { o.w.After(200*time.Millisecond, o.electLongestLogs) }
	im := o.w.NewestImage()
	if im == nil || !o.w.IsHealed() || !o.w.AllUp() {
		again()
		return
	}
	req := kmsg.NewPtrElectLeadersRequest()
	req.Version, req.ElectionType, req.TimeoutMillis = 2, 1, 10_000
	isOffline := func(id int32) bool { return im.Broker(id) == nil || !im.Broker(id).Active() }
	for t := range im.Topics() {
		for _, p := range t.Partitions {
			if p.HasNoEligibleReplica() && !slices.ContainsFunc(p.Replicas, isOffline) {
				req.Topics = append(req.Topics,
					kmsg.ElectLeadersRequestTopic{Topic: t.Name, Partitions: []int32{p.Index}})
			}
		}
	}
	if len(req.Topics) == 0 {
		again()
		return
	}
	o.sendToAny(req, func(kmsg.Response, error) { again() })
}

// isOnAllNodes reports whether a fault of a plan damages the same files on all nodes.
func isOnAllNodes(plan faults.Plan, f faults.Fault, nodes int) bool {
	for f.On = 0; f.On < nodes; f.On++ {
		if !slices.Contains(plan, f) {
			return false
		}
	}
	return f.Kind.DamagesFiles()
}
