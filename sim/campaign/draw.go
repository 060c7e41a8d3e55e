package campaign

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"odradek/faults"
	"odradek/node/env"
	"odradek/sim/workload"
	"odradek/sim/world"
)

// Forced is what a run must have even if its seed does not draw it. What is missing is drawn from separate random
// streams, so that the other draws of the seed stay the same.
type Forced struct {
	Workloads []string // names, see workload.Options
	Journal   bool
	Small     bool // a small cluster and workload; this changes all draws
}

// Check returns an error if the runs of a campaign cannot have what is forced. It names flags of "odradek sim".
func (f Forced) Check(c Campaign) error {
	if f.Small && c != Crashes && c != LoseDisks && c != DamageFiles {
		return fmt.Errorf("--small needs --campaign %v, %v or %v", Crashes, LoseDisks, DamageFiles)
	}
	if name, reason := f.conflict(f.drawBase(c, baseStream(0)).Conditions()); name != "" {
		return fmt.Errorf("--%s has no effect in the campaign %v: %s; remove it, or --campaign", name, c, reason)
	}
	for _, w := range workload.Options() {
		for _, other := range w.Excludes {
			if slices.Contains(f.Workloads, w.Name) && slices.Contains(f.Workloads, other) {
				return fmt.Errorf("a run cannot have both --%s and --%s; remove one of them", w.Name, other)
			}
		}
	}
	return nil
}

// drawBase draws the cluster and the basic workloads until the forced workloads have no conflict with them. It gives
// up if that seems impossible in the campaign.
func (f Forced) drawBase(c Campaign, rng *rand.Rand) (k Params) {
	const attempts = 100
	for range attempts {
		k = c.drawBase(rng)
		if name, _ := f.conflict(k.Conditions()); name == "" {
			break
		}
	}
	return k
}

// conflict returns a forced workload that a run cannot have, and the reason; "" if there is none.
func (f Forced) conflict(c workload.Conditions) (name, reason string) {
	for _, w := range workload.Options() {
		if reason := w.Conflict(c); reason != "" && slices.Contains(f.Workloads, w.Name) {
			return w.Name, reason
		}
	}
	return "", ""
}

// allowsDamage reports whether the forced workloads remain possible if a run gets damaged files.
func (f Forced) allowsDamage(c workload.Conditions) bool {
	c.HasLatentDamage = true
	name, _ := f.conflict(c)
	return name == ""
}

// Draw returns the parameters of a seed. Each optional feature is drawn from a random stream of its own, so that a
// new one changes few seeds.
func (c Campaign) Draw(seed uint64, forced Forced) Params {
	rng := baseStream(seed)
	k := forced.drawBase(c, rng)
	if forced.Small {
		for k.Cluster.Brokers > 3 || k.Cluster.Nodes() > 4 {
			k = c.drawBase(rng)
		}
		k.makeSmall(rng)
	}
	if forced.Journal && k.Cluster.Journal.Bytes == 0 {
		k.Cluster.Journal.Bytes = world.OneOf(env.RandStream(seed, 0, "a journal always"), journalSizes[:]...)
	}
	allowsDamage := forced.allowsDamage(k.Conditions())
	if allowsDamage {
		k.drawFileDamage(env.RandStream(seed, 0, "damaged files"))
	}
	k.drawLogDirs(env.RandStream(seed, 0, "log directories"))
	if slices.Contains(forced.Workloads, "moves") {
		k.Cluster.LogDirs = max(k.Cluster.LogDirs, 2)
	}
	if allowsDamage {
		k.drawSameDamage(env.RandStream(seed, 0, "the same damage"))
	}
	k.drawRareRestore(env.RandStream(seed, 0, "old copies of the metadata"), forced)
	k.Workload.Draw(seed, k.Conditions(), forced.Workloads)
	if k.Workload.IsLong() { // the defaults, with which an idle cluster costs little
		k.Cluster.MaxFetchWait, k.Cluster.IdleTimeout = 500*time.Millisecond, 0
	}
	k.drawKnobs(seed)
	if k.Workload.Tiered.Damages > 0 {
		k.Knobs.AuditPeriod = cmp.Or(k.Knobs.AuditPeriod, time.Second)
	}
	k.fitToDisaster()
	if c == BitRot && k.Workload.HasGroups() { // their clients wait for the repair of a damaged batch
		k.Cluster.ScrubInterval = 100 * time.Millisecond
	}
	if k.Faults && c == Default && !k.Losses.DamagedFiles {
		k.Triggers = env.RandStream(seed, 0, "triggers").IntN(2) == 0
	}
	k.drawRareDisaster(env.RandStream(seed, 0, "loss of the quorum"))
	k.drawVoterUpdates(env.RandStream(seed, 0, "updates of voters"))
	return k
}

// DrawBase returns the parameters of a seed without what has a random stream of its own: damaged files in the
// default campaign, log directories, triggers, and all optional workloads but groups.
func (c Campaign) DrawBase(seed uint64) Params { return c.drawBase(baseStream(seed)) }

// baseStream returns the random numbers for the cluster and the basic workloads. Another name of the stream would
// change all seeds.
func baseStream(seed uint64) *rand.Rand { return env.RandStream(seed, 0, "knobs") }

// DrawPlan returns the faults of a seed.
func (k Params) DrawPlan(seed uint64) faults.Plan {
	plan := k.DrawBasePlan(seed)
	if k.Faults && (k.Campaign == Default || k.Campaign == Crashes) && k.Cluster.Replicas > 1 {
		plan = withPendingWrites(env.RandStream(seed, 0, "pending writes"), k, plan)
	}
	if k.VoterUpdates {
		plan = withTruncatingVoter(env.RandStream(seed, 0, "a truncating voter"), k, plan)
	}
	if k.Losses.DamagedFiles && k.Campaign == Default {
		plan = append(plan, fileDamagePlan(env.RandStream(seed, 0, "damage of files"), k)...)
		plan = append(plan, lateDamagePlan(env.RandStream(seed, 0, "damage that no start finds"), k, plan)...)
	}
	if k.Faults && k.Campaign == Default {
		plan = withWrongClocks(env.RandStream(seed, 0, "wrong clocks"), k, plan)
	}
	if k.Campaign == DamageFiles {
		plan = append(plan, quorumPlan(env.RandStream(seed, 0, "damage of the quorum"), k)...)
	}
	if k.hasLogDirFaults() {
		plan = append(plan, logDirPlan(env.RandStream(seed, 0, "faults of log directories"), k)...)
	}
	if k.SameDamage {
		plan = append(plan, sameDamagePlan(env.RandStream(seed, 0, "damage on all nodes"), k)...)
	}
	if k.Faults && k.Campaign == Default && !k.VoterUpdates {
		plan = append(plan, drawDeposedController(env.RandStream(seed, 0, "a deposed controller"), k)...)
	}
	if k.Triggers {
		plan = append(plan, drawTriggeredFaults(env.RandStream(seed, 0, "faults with triggers"), k)...)
		plan = append(plan, drawCleanerFaults(env.RandStream(seed, 0, "faults of the cleaner"), k)...)
		plan = append(plan, drawMarkerFaults(env.RandStream(seed, 0, "faults at markers"), k)...)
		plan = append(plan, drawDiskFaults(env.RandStream(seed, 0, "faults at any disk operation"), k)...)
	}
	if k.Faults && k.Campaign.AllowsMoreFaults() && k.Losses.HealthyNode == 0 && k.Cluster.Replicas > 1 {
		plan = append(plan, drawSlowJoins(env.RandStream(seed, 0, "slow joins"), k)...)
		plan = append(plan, drawQuickElections(env.RandStream(seed, 0, "quick elections"), k)...)
	}
	if k.Faults && !k.Campaign.ExceedsGuarantees() {
		plan = append(plan, drawAcksAndStalls(env.RandStream(seed, 0, "acknowledgements and stalls"), k)...)
		plan = append(plan, drawShareFaults(env.RandStream(seed, 0, "faults of share groups"), k)...)
	}
	if k.Faults && k.Campaign == Default && k.Losses.HealthyNode == 0 {
		rng := env.RandStream(seed, 0, "interruptions")
		plan = append(plan, cutOffWrongClocks(rng, k, plan)...)
		plan = append(plan, drawInterruptions(rng, k)...)
	}
	if k.Faults && k.Workload.Unclean.IsUsed && k.Conditions().KeepsStorage() {
		plan = append(plan, drawUncleanElections(env.RandStream(seed, 0, "unclean elections"), k)...)
	}
	if k.Campaign == DamageFiles && k.Losses.HealthyNode == 0 {
		plan = withRestoredSegments(env.RandStream(seed, 0, "restored segments"), k, plan)
		plan = withFullDiskDuringRepair(env.RandStream(seed, 0, "a full disk during a repair"), k, plan)
	}
	return plan
}

// DrawBasePlan returns the faults of a seed without those that have a random stream of their own. A single node
// gets only faults that it can survive without replicas: bits flip only in offset indexes, which can be
// rebuilt from the records.
func (k Params) DrawBasePlan(seed uint64) faults.Plan {
	rng := env.RandStream(seed, 0, "faults")
	if !k.Faults {
		return nil
	}
	if k.Campaign != Default && !k.Campaign.losesQuorum() {
		return drawCampaignPlan(rng, k)
	}
	if k.Cluster.Brokers > 1 {
		return faults.Draw(rng, clusterBudget(k))
	}
	return faults.Draw(rng, faults.Budget{
		Nodes: 1, Conns: 12, DiskOps: 3000, Horizon: k.Workload.Length, MaxDowntime: 300 * time.Millisecond,
		Max: map[faults.Kind]int{
			faults.PowerCut:  4,
			faults.Crash:     3,
			faults.Stop:      2,
			faults.EIOSync:   1,
			faults.EIOWrite:  1,
			faults.EIORead:   1,
			faults.FlipIndex: 80,
			faults.DiskFull:  3,
			faults.DiskSlow:  1,
			faults.Clock:     1,
			faults.Reset:     4,
		},
	})
}
