package campaign

import (
	"math/rand/v2"
	"time"

	"odradek/sim/world"
)

// DisasterParams describe how the metadata quorum of a run is lost. See Disaster.
type DisasterParams struct {
	Times     int           // how often; 0: never
	At        time.Duration // not before this time of the workload
	Restores  bool          // all voters get an old copy of their metadata directory; otherwise most lose their disks
	CopiedAt  time.Duration // with Restores
	IsCold    bool          // with Restores: the voters restart for the copy, so that both logs get the next term
	RunsAgain bool          // the victims are started before the recovery, with what they have then
}

// losesQuorum reports whether the campaign loses the metadata quorum in every run.
func (c Campaign) losesQuorum() bool { return c == LoseQuorum || c == RestoreQuorum }

// drawQuorumLoss draws the cluster and the basic workloads of a campaign that loses the quorum.
func (c Campaign) drawQuorumLoss(rng *rand.Rand) Params {
	k := drawDefault(rng)
	for !k.canLoseQuorum() {
		k = drawDefault(rng)
	}
	k.Campaign = c
	k.drawDisaster(rng, c == RestoreQuorum)
	return k
}

// canLoseQuorum reports whether records survive if most voters lose their disks.
func (k Params) canLoseQuorum() bool {
	c := k.Cluster
	return c.Brokers > 1 && (c.Controllers > 0 || int(c.Replicas) > (c.Brokers+1)/2)
}

// mayGetDisaster reports whether a run is a default one that has faults, can survive the loss of the quorum, and loses
// no other storage.
func (k Params) mayGetDisaster() bool {
	return k.Campaign == Default && k.Faults && k.canLoseQuorum() && !k.Losses.AllowLoss() && !k.SameDamage &&
		k.Disaster.Times == 0 && !k.Workload.HasRestores()
}

// drawRareRestore gives all voters an old copy of their metadata in some runs that may get a disaster, unless a
// forced workload has a conflict with that. Two logs run side by side only if the voters are not brokers.
func (k *Params) drawRareRestore(rng *rand.Rand, forced Forced) {
	oneIn := 8
	if k.Cluster.Controllers > 0 {
		oneIn = 3
	}
	if rng.IntN(oneIn) > 0 || !k.mayGetDisaster() {
		return
	}
	restored := *k
	restored.drawDisaster(rng, true)
	if name, _ := forced.conflict(restored.Conditions()); name == "" {
		*k = restored
	}
}

// drawRareDisaster lets most voters lose their disks in a sixth of the runs that may get a disaster.
func (k *Params) drawRareDisaster(rng *rand.Rand) {
	if rng.IntN(6) == 0 && k.mayGetDisaster() {
		k.drawDisaster(rng, false)
	}
}

// drawDisaster adds the loss of the quorum to a run.
func (k *Params) drawDisaster(rng *rand.Rand, restores bool) {
	at := k.Workload.Length/4 + world.RandomBelow(rng, k.Workload.Length/2)
	k.Disaster = DisasterParams{Times: 1, At: at, Restores: restores, RunsAgain: rng.IntN(4) > 0}
	k.Workload.Length += 3 * time.Second
	k.Workload.Admin.KeepMinISR = true
	switch {
	case restores:
		k.Disaster.CopiedAt = world.RandomBelow(rng, at)
		k.Cluster.SeparateMetadataDir = true
		if rng.IntN(3) == 0 {
			k.Disaster.CopiedAt = 0 // the copies lack the topics of coordinators
		}
		k.Disaster.IsCold = rng.IntN(3) > 0
	case rng.IntN(4) == 0:
		k.Disaster.Times = 2
		k.Workload.Length += 4 * time.Second
	}
}

// losesMetadata reports whether no copy of the newest metadata survives the disaster.
func (k Params) losesMetadata() bool { return k.Disaster.Restores && k.Cluster.Controllers == 0 }

// fitToDisaster keeps the admin client from changing topics, if the metadata are lost. Leaders, ISRs,
// reassignments, producer ids and the topics of coordinators are lost all the same.
func (k *Params) fitToDisaster() {
	if !k.losesMetadata() {
		return
	}
	k.Workload.Admin.ChangeTopicsEvery, k.Workload.Admin.TopicNameLength = 0, 0
	k.Disaster.RunsAgain = false // a copy of the last second is not noticed (docs/operate/recovery.md)
}
