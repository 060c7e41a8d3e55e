package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"odradek/checker"
	"odradek/faults"
	"odradek/node/meta"
)

// drawFileDamage damages files in a quarter of the swarm's runs that have faults and replicas
// but no groups. Groups are excluded because their offsets topic has min.insync.replicas=1.
func (k *Params) drawFileDamage(rng *rand.Rand) {
	if k.Campaign != "" || !k.Faults || k.Cluster.Replicas < 2 || len(k.Groups) > 0 || rng.IntN(4) > 0 {
		return
	}
	k.Admin.KeepMinISR, k.Admin.DeleteRecordsEvery, k.Retention = true, 0, 0
	k.Producers[0].Acks = -1
	k.setFileDamage(rng)
}

// setFileDamage sets the parameters for damaged files, with the loss budget of T2.
func (k *Params) setFileDamage(rng *rand.Rand) {
	k.Cluster.MinISR = 2 + rng.IntN(int(k.Cluster.Replicas)-1)
	k.Cluster.SessionTimeout = min(k.Cluster.SessionTimeout, 2*time.Second) // a restarted node can register again soon
	k.Cluster.ScrubInterval = 500 * time.Millisecond                        // only a scrub detects damage under a running process
	k.Journal = Journal{Bytes: 1 << 20, BatchBytes: 1 << 16}                // only the journal shows that records of the last second are missing
	k.Losses = LossLimits{MaxNodes: k.Cluster.MinISR - 1, SeparateMetadataDir: true, DamagedFiles: true}
	if rng.IntN(4) == 0 {
		k.Admin.TopicNameLength, k.Admin.ChangeTopicsEvery = 215+rng.IntN(35), 2
	}
}

// drawHealthyNode selects the loss budget of T3 instead of T2 in a third of the runs in which
// every node has a replica of every partition.
func (k *Params) drawHealthyNode(rng *rand.Rand) {
	if int(k.Cluster.Replicas) == k.Nodes && rng.IntN(3) == 0 {
		k.Losses.MaxNodes, k.Losses.HealthyNode = k.Nodes-1, 1+rng.IntN(k.Nodes)
		k.Cluster.SessionTimeout, k.Cluster.MaxReplicaLag = 2*time.Second, 30*time.Second
	}
}

// fileDamagePlan draws which files are damaged, how and when. Damage that can lose records is
// delayed during the run until the loss budget allows it.
func fileDamagePlan(rng *rand.Rand, k Params) (plan faults.Plan) {
	b := faults.Budget{Nodes: k.Nodes, Horizon: k.Length * 3 / 4, MaxDowntime: 500 * time.Millisecond, Targets: faults.PartitionFiles}
	for range 1 + rng.IntN(6) {
		first := drawDamage(rng, b)
		nodes := 1
		if k.Losses.HealthyNode > 0 {
			nodes = k.Losses.MaxNodes
		}
		for _, node := range rng.Perm(k.Nodes) {
			if node == k.Losses.HealthyNode-1 || nodes == 0 {
				continue
			}
			f := first
			f.On, f.Bit = node, rng.Uint64()
			if f.File.Target == faults.Properties && (f.File.Action == faults.Truncate || f.File.Action == faults.Empty) {
				f.File.Action = faults.Delete // a node refuses to start with a damaged meta.properties until an operator deletes it
			}
			plan = append(plan, f)
			nodes--
		}
	}
	return plan
}

// drawDamage draws a damage of files. One in four removes records under a running process, which has to set the
// partition aside. Among all kinds, actions and targets that would be rare.
func drawDamage(rng *rand.Rand, b faults.Budget) faults.Fault {
	if rng.IntN(4) > 0 {
		return b.DrawKind(rng, damageKind(rng))
	}
	f := b.DrawKind(rng, faults.FileDamage)
	f.File = faults.Damage{Action: oneOf(rng, faults.Delete, faults.Empty), Target: oneOf(rng, faults.Segment, faults.Segments, faults.PartitionDir)}
	return f
}

// mayStopNode reports whether a fault may take a log directory offline, and so stop its node. Damage to the files
// of a partition must not.
func mayStopNode(f faults.Fault) bool {
	if f.Kind.DamagesFiles() {
		return !f.File.Target.IsOfPartition()
	}
	return slices.Contains([]faults.Kind{faults.EIOSync, faults.EIOWrite, faults.EIORead, faults.EIO, faults.EIOLate}, f.Kind)
}

// damageKind returns a random kind of file damage.
func damageKind(rng *rand.Rand) faults.Kind {
	return []faults.Kind{faults.FileDamage, faults.CrashDamage, faults.CrashDamage, faults.StopDamage}[rng.IntN(4)]
}

// deleteDivergedReplica does what the log line of a replica advises that keeps records which its leader lacks. It does
// so only after files were restored under the running node, which can bring back truncated records (see "Limits" in
// docs/design.md), and only if the replica is in neither ISR nor ELR.
func (r *run) deleteDivergedReplica(n *Node, line string) {
	isRestore := func(f faults.Fault) bool {
		return f.On == n.index && f.Kind == faults.FileDamage && f.File.Action == faults.Restore
	}
	if !strings.Contains(line, "delete the directory of this replica") || !slices.ContainsFunc(r.plan, isRestore) {
		return
	}
	dir, _, _ := strings.Cut(line, ":")
	r.w.After(5*time.Second, func() {
		if im := r.newestImage(); im != nil {
			r.lossBudget.eachPartition(im, func(topic string, p *meta.Partition) {
				if dir == fmt.Sprintf("%s/%s-%d", DataDir, topic, p.Index) && !slices.Contains(slices.Concat(p.ISR, p.ELR), int32(n.index)+1) {
					n.Kill()
					n.disk.tree.remove(dir)
					n.disk.syncTree()
					n.Start()
				}
			})
		}
	})
}

// damagesOpenFiles reports whether a plan can damage files that a running process has open.
func damagesOpenFiles(p faults.Plan) bool {
	return slices.ContainsFunc(p, func(f faults.Fault) bool { return f.Kind == faults.FileDamage })
}

// onlyCorruptReads reports whether all anomalies are explained by consumers that read corrupt
// records. This is allowed if a file was changed while a process had it open: consumers detect
// the damage by the checksum.
func onlyCorruptReads(r *checker.Result) bool {
	return !slices.ContainsFunc(r.Counts, func(n checker.AnomalyCount) bool { return n.Name != "corrupt-read" && n.Name != "unseen" })
}
