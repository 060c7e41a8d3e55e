package campaign

import (
	"math/rand/v2"
	"slices"
	"time"

	"odradek/checker"
	"odradek/faults"
	"odradek/sim/cluster"
	"odradek/sim/world"
)

// drawFileDamage damages files in a quarter of the default runs that have faults and replicas.
func (k *Params) drawFileDamage(rng *rand.Rand) {
	if k.Campaign != Default || !k.Faults || k.Cluster.Replicas < 2 || rng.IntN(4) > 0 {
		return
	}
	k.Workload.Admin.KeepMinISR = true
	k.Workload.Log.Producers[0].Acks = -1
	k.Workload.Length += 2 * time.Second // records are removed only from a process that has run for a second
	k.setFileDamage(rng)
}

// setFileDamage sets the parameters for damaged files, with the loss budget of T2.
func (k *Params) setFileDamage(rng *rand.Rand) {
	k.Cluster.MinISR = 2 + rng.IntN(int(k.Cluster.Replicas)-1)
	k.Cluster.SessionTimeout = min(k.Cluster.SessionTimeout, 2*time.Second) // a restarted node can register again soon
	// only a scrub detects damage under a running process
	k.Cluster.ScrubInterval = 500 * time.Millisecond
	// only the journal shows that records of the last second are missing
	k.Cluster.Journal = cluster.Journal{Bytes: 1 << 20, BatchBytes: 1 << 16}
	k.Losses = LossLimits{MaxNodes: k.Cluster.MinISR - 1, DamagedFiles: true}
	k.Cluster.SeparateMetadataDir = true
	if rng.IntN(4) == 0 {
		k.Workload.Admin.TopicNameLength, k.Workload.Admin.ChangeTopicsEvery = 215+rng.IntN(35), 2
	}
}

// drawHealthyNode selects the loss budget of T3 instead of T2 in a third of the runs in which
// every node has a replica of every partition.
func (k *Params) drawHealthyNode(rng *rand.Rand) {
	if int(k.Cluster.Replicas) == k.Cluster.Brokers && rng.IntN(3) == 0 {
		k.Losses.MaxNodes, k.Losses.HealthyNode = k.Cluster.Brokers-1, 1+rng.IntN(k.Cluster.Brokers)
		k.Cluster.SessionTimeout, k.Cluster.MaxReplicaLag = 2*time.Second, 30*time.Second
	}
}

// fileDamagePlan draws which files are damaged, how and when. Damage that can lose records is
// delayed during the run until the loss budget allows it.
func fileDamagePlan(rng *rand.Rand, k Params) (plan faults.Plan) {
	b := faults.Budget{
		Nodes:       k.Cluster.Brokers,
		Horizon:     k.Workload.Length * 3 / 4,
		MaxDowntime: 500 * time.Millisecond,
		Targets:     faults.PartitionFiles,
	}
	for range 1 + rng.IntN(6) {
		first := drawDamage(rng, b)
		nodes := 1
		if k.Losses.HealthyNode > 0 {
			nodes = k.Losses.MaxNodes
		}
		for _, node := range rng.Perm(k.Cluster.Brokers) {
			if node == k.Losses.HealthyNode-1 || nodes == 0 {
				continue
			}
			f := first
			f.On, f.Bit = node, rng.Uint64()
			if f.File.Target == faults.Properties &&
				(f.File.Action == faults.Truncate || f.File.Action == faults.Empty) {
				// a node refuses to start with a damaged meta.properties until an operator deletes it
				f.File.Action = faults.Delete
			}
			plan = append(plan, f)
			nodes--
		}
	}
	return append(plan, lostReplicasPlan(rng, k, b)...)
}

// lostReplicasPlan deletes partitions of one node, or empties a log directory, so that most runs lose some records.
func lostReplicasPlan(rng *rand.Rand, k Params, b faults.Budget) (plan faults.Plan) {
	if k.Losses.HealthyNode > 0 {
		return nil
	}
	node := rng.IntN(k.Cluster.Brokers)
	for _, kind := range []faults.Kind{faults.FileDamage, faults.FileDamage, faults.CrashDamage} {
		f := b.DrawKind(rng, kind)
		f.On, f.File = node, faults.Damage{Action: faults.Delete, Target: faults.PartitionDir}
		if kind == faults.CrashDamage && rng.IntN(2) == 0 {
			f.File = faults.Damage{Action: faults.Empty, Target: faults.LogDir}
		}
		plan = append(plan, f)
	}
	return plan
}

// lateDamagePlan removes files under a running process at the end of the workload, so that no later fault restarts it.
// It takes the node of the plan's last damage, which the loss budget probably allows.
func lateDamagePlan(rng *rand.Rand, k Params, plan faults.Plan) faults.Plan {
	return faults.Plan{{
		Kind: faults.FileDamage, On: plan[len(plan)-1].On, At: k.Workload.Length - time.Millisecond, Bit: rng.Uint64(),
		File: faults.Damage{
			Action: world.OneOf(rng, faults.Delete, faults.Rename),
			Target: world.OneOf(rng, faults.Segment, faults.Segments, faults.LogDir),
		},
	}}
}

// withRestoredSegments begins a quarter of the runs with old copies that replace segments under a running process,
// which then opens the logs again. Only a process that has run for a while loses records, and so the faults of the plan
// are left out until then. Runs with retention have none: the process would not see the segments that it has deleted.
func withRestoredSegments(rng *rand.Rand, k Params, plan faults.Plan) faults.Plan {
	if k.Workload.Retention > 0 || rng.IntN(4) > 0 {
		return plan
	}
	const segments, at = 8, cluster.ManifestDelay
	plan = withoutFaultsBefore(plan, at+time.Second)
	f := faults.Fault{Kind: faults.FileDamage, On: rng.IntN(k.Cluster.Brokers), At: at}
	f.File = faults.Damage{Action: faults.Restore, Target: faults.Segment, CopiedAt: world.RandomBelow(rng, at)}
	for number := range uint64(segments) {
		f.Bit = number
		plan = append(plan, f)
	}
	return plan
}

// drawDamage draws a damage of files. One in four removes records under a running process, which has to set the
// partition aside, and one in four during a restart. Among all kinds, actions and targets that would be rare.
func drawDamage(rng *rand.Rand, b faults.Budget) faults.Fault {
	if rng.IntN(2) == 0 {
		return b.DrawKind(rng, damageKind(rng))
	}
	f := b.DrawKind(rng, world.OneOf(rng, faults.FileDamage, faults.CrashDamage))
	f.File = faults.Damage{
		Action: world.OneOf(rng, faults.Delete, faults.Empty),
		Target: world.OneOf(rng, faults.Segment, faults.Segments, faults.PartitionDir),
	}
	return f
}

// damageKind returns a random kind of file damage.
func damageKind(rng *rand.Rand) faults.Kind {
	return []faults.Kind{faults.FileDamage, faults.CrashDamage, faults.CrashDamage, faults.StopDamage}[rng.IntN(4)]
}

// damagesOpenFiles reports whether a plan can damage files that a running process has open.
func damagesOpenFiles(p faults.Plan) bool {
	return slices.ContainsFunc(p, func(f faults.Fault) bool { return f.Kind == faults.FileDamage })
}

// onlyCorruptReads reports whether all anomalies are explained by consumers that read corrupt
// records. This is allowed if a file was changed while a process had it open: consumers detect
// the damage by the checksum.
func onlyCorruptReads(r *checker.Result) bool {
	return !slices.ContainsFunc(r.Counts, func(n checker.AnomalyCount) bool {
		return n.Name != "corrupt-read" && n.Name != "unseen"
	})
}

// withFullDiskDuringRepair lets several faults meet on one node, in a third of the runs with three replicas. Its
// segments are cut, and until they are repaired its disk is full again and again, so that it derives its state from
// damaged records. Meanwhile one follower lags, and another one leaves and joins the ISR. That needs a process that has
// run for a while, and so the faults of the plan are left out until then.
func withFullDiskDuringRepair(rng *rand.Rand, k Params, plan faults.Plan) faults.Plan {
	if k.Cluster.Replicas < 3 || rng.IntN(3) > 0 {
		return plan
	}
	const segments, rounds, interval = 6, 10, 150 * time.Millisecond
	nodes, at := rng.Perm(k.Cluster.Brokers), cluster.ManifestDelay+world.RandomBelow(rng, 500*time.Millisecond)
	plan = withoutFaultsBefore(plan, at+rounds*interval)
	for range segments {
		cut := faults.Damage{Action: faults.Truncate, Target: faults.Segment}
		plan = append(plan, faults.Fault{Kind: faults.FileDamage, On: nodes[0], At: at, File: cut, Bit: rng.Uint64()})
	}
	lag := faults.Fault{Kind: faults.Lag, On: nodes[1], Until: rounds * interval, Delay: interval}
	plan = append(plan, lag.Later(at))
	for i := range rounds {
		at += interval
		plan = append(plan, faults.Fault{Kind: faults.DiskFull, On: nodes[0], Until: interval / 3}.Later(at))
		if i > 0 && i%3 == 0 {
			plan = append(plan, faults.Fault{Kind: faults.Fence, On: nodes[2], At: at, Delay: interval / 10})
		}
	}
	return plan
}
