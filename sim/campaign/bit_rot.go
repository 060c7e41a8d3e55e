package campaign

import (
	"math/rand/v2"
	"slices"
	"time"

	"odradek/checker"
	"odradek/faults"
	"odradek/sim/world"
)

// setBitRot sets the parameters for bit rot. Consumers read only at the end of the run, because a
// damaged record may be served until it is detected. It is detected by scrubs, by recovery
// after a power cut, or by the final read, depending on the seed.
func (k *Params) setBitRot(rng *rand.Rand) {
	k.Faults, k.Workload.Log.Consumers = true, nil
	k.Cluster.ScrubInterval = 100 * time.Millisecond
	k.Cluster.CheckpointInterval = 100 * time.Millisecond
	k.Cluster.MaxReplicaLag = 30 * time.Second
	k.Workload.Length = max(k.Workload.Length, 3*time.Second)
	switch rng.IntN(3) {
	case 0:
		k.Cluster.ScrubInterval, k.Workload.SegmentBytes, k.Ending = 0, 1<<20, EndByPowerCut
	case 1:
		k.Cluster.ScrubInterval, k.Ending = 0, ""
	}
}

// bitRotPlan returns a plan in which bits of records flip on one node. Another replica in sync
// has every record intact. In addition disks are slow at times, connections are reset, and the
// node crashes and loses power after it has recorded the damaged part as synced.
func bitRotPlan(rng *rand.Rand, k Params) (plan faults.Plan) {
	node := rng.IntN(k.Cluster.Brokers)
	for range 1 + rng.IntN(4) {
		plan = append(plan, faults.Fault{
			Kind: faults.FlipRecord, On: node, At: world.RandomBelow(rng, k.Workload.Length/2), Bit: rng.Uint64(),
		})
	}
	if k.Cluster.ScrubInterval == 0 { // nothing repairs the records before the power cut at the end
		return plan
	}
	for range 3 {
		at := world.RandomBelow(rng, k.Workload.Length)
		plan = append(plan, faults.Fault{
			Kind:  faults.DiskSlow,
			On:    rng.IntN(k.Cluster.Brokers),
			At:    at,
			Until: at + 500*time.Millisecond,
			Delay: 20 * time.Millisecond,
		})
		plan = append(plan, faults.Fault{Kind: faults.Reset, On: rng.IntN(30), At: at})
	}
	for _, kind := range []faults.Kind{faults.Crash, faults.PowerCut} { // repaired records must survive both
		at := k.Workload.Length/2 + 500*time.Millisecond + world.RandomBelow(rng, k.Workload.Length/2)
		plan = append(plan, faults.Fault{Kind: kind, On: node, At: at, Delay: world.RandomBelow(rng, time.Second)})
		if k.Cluster.MinISR > 1 && k.Cluster.Replicas > 2 {
			other := (node + 1) % k.Cluster.Brokers
			plan = append(plan, faults.Fault{
				Kind:  faults.PowerCut,
				On:    other,
				At:    at + 100*time.Millisecond,
				Delay: world.RandomBelow(rng, time.Second),
			})
		}
	}
	return plan
}

// onlyBitRotReads reports whether all anomalies are explained by consumers that read damaged
// records before a scrub found them. Consumers detect such a record by its checksum. The
// checksum does not cover the base offset of a batch: if that is damaged, the records appear
// beyond the high watermark and are missing at their own offsets.
func onlyBitRotReads(r *checker.Result) bool {
	beyond := slices.ContainsFunc(r.Counts, func(n checker.AnomalyCount) bool {
		return n.Name == "past-high-watermark"
	})
	rot := beyond
	for _, n := range r.Counts {
		rot = rot || n.Name == "corrupt-read"
		moved := beyond && slices.Contains([]string{"past-high-watermark", "poll-skip", "lost-write"}, n.Name)
		if n.Name != "corrupt-read" && n.Name != "unseen" && !moved { // unseen: consumers did not see the record either
			return false
		}
	}
	return rot
}

// AllowsMovedRecords reports whether a flipped base offset explains all anomalies. Without scrubs the final read may be
// the first one of that batch. Its records then appear at the offsets of others, and are missing at their own.
func (k Params) AllowsMovedRecords(r *checker.Result) bool {
	explained := []string{
		"inconsistent-offsets", "lost-write", "unseen", "porcupine-illegal", "past-high-watermark", "corrupt-read",
		"poll-skip", "int-poll-skip", "nonmonotonic-poll", "int-nonmonotonic-poll", "duplicate",
	}
	isOther := func(n checker.AnomalyCount) bool { return !slices.Contains(explained, n.Name) }
	return k.Campaign == BitRot && k.Cluster.ScrubInterval == 0 && !slices.ContainsFunc(r.Counts, isOther)
}
