package campaign

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"
)

// Campaign selects for which purpose the parameters and the faults of a run are drawn.
type Campaign string

// The campaigns. All describes them.
const (
	Default          Campaign = ""
	Crashes          Campaign = "crashes"
	LoseDisks        Campaign = "lose-disks"
	LoseAllButOne    Campaign = "lose-all-but-one"
	LoseVoter        Campaign = "lose-voter"
	TruncateTail     Campaign = "truncate-tail"
	BitRot           Campaign = "bit-rot"
	DamageFiles      Campaign = "damage-files"
	LoseQuorum       Campaign = "lose-quorum"
	RestoreQuorum    Campaign = "restore-quorum"
	ExceedTwoDisks   Campaign = "exceed-two-disks"
	ExceedOutsideISR Campaign = "exceed-outside-isr"
)

// All lists the campaigns. T1 to T3 are the guarantees of docs/internals/design.md: the faults are all that a guarantee
// allows, and no committed record may be lost. The last two exceed the guarantees. They test the checkers:
// records must be lost.
var All = []struct {
	Campaign    Campaign
	Description string
}{
	{Default, "any cluster, workloads and faults"},
	{Crashes, "crashes, power cuts and network faults; no storage is lost (T1)"},
	{LoseDisks, "min.insync.replicas - 1 nodes lose their log directories (T2)"},
	{LoseAllButOne, "all nodes but one lose their log directories at once (T3)"},
	{LoseVoter, "a node loses its whole disk, with its vote in the quorum"},
	{TruncateTail, "a node loses the synced end of one log"},
	{BitRot, "bits of records flip on one node"},
	{DamageFiles, "files are deleted, truncated, renamed or replaced by old copies"},
	{LoseQuorum, "most or all voters lose their disks; then cluster recover"},
	{RestoreQuorum, "all voters get an old copy of their metadata; then cluster recover"},
	{ExceedTwoDisks, "both in-sync replicas of three lose their disks: must lose records"},
	{ExceedOutsideISR, "only a replica outside the ISR keeps its disk: must lose records"},
}

func (c Campaign) String() string { return cmp.Or(string(c), "default") }

// Parse returns the campaign with a name. The error lists all campaigns.
func Parse(name string) (Campaign, error) {
	for _, x := range All {
		if name == x.Campaign.String() || name == string(x.Campaign) {
			return x.Campaign, nil
		}
	}
	return Default, fmt.Errorf("there is no campaign %q; choose one of these:\n%s", name, Describe())
}

// Describe returns a line for each campaign, with its name and description.
func Describe() string {
	var lines []string
	for _, x := range All {
		lines = append(lines, fmt.Sprintf("  %-19v %s", x.Campaign, x.Description))
	}
	return strings.Join(lines, "\n")
}

// LosesStorage reports whether nodes lose storage in this campaign.
func (c Campaign) LosesStorage() bool { return c != Default && c != Crashes && c != BitRot }

// AllowsMoreFaults reports whether the guarantees hold if faults that lose no storage are added to a run. A run
// with a LossLimits.HealthyNode is an exception in any campaign.
func (c Campaign) AllowsMoreFaults() bool {
	return c != LoseAllButOne && c != BitRot && !c.ExceedsGuarantees()
}

// ExceedsGuarantees reports whether this campaign loses more storage than the guarantees allow.
func (c Campaign) ExceedsGuarantees() bool { return c == ExceedTwoDisks || c == ExceedOutsideISR }

// drawBase draws the cluster and the basic workloads. It draws until the parameters fit the
// campaign, and then changes those that the campaign prescribes.
func (c Campaign) drawBase(rng *rand.Rand) Params {
	if c.losesQuorum() {
		return c.drawQuorumLoss(rng)
	}
	k := drawDefault(rng)
	if c == Default {
		return k
	}
	for !c.fits(k) {
		k = drawDefault(rng)
	}
	k.Campaign = c
	if c.ExceedsGuarantees() {
		k.Workload.RemoveGroups()
		k.Workload.Admin.DeleteRecordsEvery, k.Workload.Retention = 0, 0 // the lost records must be missed
	}
	if c == BitRot {
		k.setBitRot(rng)
	}
	if !c.LosesStorage() {
		return k
	}
	k.Losses = LossLimits{MaxNodes: k.Cluster.Brokers - 1}
	k.Cluster.SeparateMetadataDir = c != LoseVoter
	k.Workload.Admin.KeepMinISR, k.Faults = true, true
	k.Workload.Log.Producers[0].Acks = -1
	k.Workload.Length += 2 * time.Second
	switch c {
	case LoseDisks, TruncateTail, LoseVoter:
		k.Cluster.MinISR = 2 + rng.IntN(int(k.Cluster.Replicas)-1)
		k.Losses.MaxNodes = k.Cluster.MinISR - 1
		if c == LoseDisks && rng.IntN(2) == 0 {
			k.Cluster.SessionTimeout = 300 * time.Millisecond // a restarted node can register again soon
		}
		if c == TruncateTail {
			k.Cluster.CheckpointInterval = 100 * time.Millisecond // recovery points are close to the ends of the logs
		}
		if c == LoseVoter {
			k.Losses.MaxNodes, k.Losses.OnlyNode = 1, 1+rng.IntN(k.Cluster.Brokers)
		}
	case DamageFiles:
		k.setFileDamage(rng)
		k.drawHealthyNode(rng)
		if rng.IntN(6) == 0 {
			k.Ending = EndOnFullDisks
		}
	case LoseAllButOne:
		k.Losses.HealthyNode = 1 + rng.IntN(k.Cluster.Brokers)
		k.Cluster.SessionTimeout, k.Cluster.MaxReplicaLag = max(k.Cluster.SessionTimeout, 2*time.Second), 30*time.Second
	default:
		k.setOutsideISR(rng)
	}
	return k
}

// fits reports whether the campaign is possible with these parameters.
func (c Campaign) fits(k Params) bool {
	all := int(k.Cluster.Replicas) == k.Cluster.Brokers
	switch c {
	case Crashes:
		return k.Cluster.Brokers > 1
	case LoseVoter:
		return k.Cluster.Brokers > 2 && all && k.Cluster.Controllers == 0
	case LoseAllButOne, ExceedOutsideISR:
		return k.Cluster.Brokers > 1 && all
	case ExceedTwoDisks:
		return k.Cluster.Brokers == 3 && all
	}
	return k.Cluster.Replicas > 1
}

// setOutsideISR sets the parameters so that records are committed by all replicas but one,
// which is outside the ISR.
func (k *Params) setOutsideISR(rng *rand.Rand) {
	k.Losses.OutsideISR = 1 + rng.IntN(k.Cluster.Brokers)
	k.Cluster.MinISR = 2
	if k.Campaign == ExceedOutsideISR {
		k.Cluster.MinISR = 1 + rng.IntN(k.Cluster.Brokers-1)
	}
	k.Cluster.SessionTimeout = min(k.Cluster.SessionTimeout, 600*time.Millisecond)
	k.Workload.Admin.ReassignEvery = 0
}
