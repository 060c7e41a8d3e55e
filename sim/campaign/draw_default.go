package campaign

import (
	"math/rand/v2"
	"time"

	"odradek/sim/cluster"
	"odradek/sim/workload"
	"odradek/sim/world"
)

// drawDefault draws the cluster and the basic workloads of the default campaign. A quarter of the runs have no
// faults.
func drawDefault(rng *rand.Rand) Params {
	var k Params
	c, w := &k.Cluster, &k.Workload
	*c = cluster.Params{Brokers: 1, Shards: []int{1 + rng.IntN(3)}, Replicas: 1, MinISR: 1}
	w.Topics = 1 + rng.IntN(2)
	w.Partitions = 1 + rng.Int32N(4)
	w.SegmentBytes = world.OneOf[int64](rng, 1<<10, 4<<10, 16<<10, 1<<20)
	w.IndexInterval = world.OneOf[int64](rng, 64, 512, 4096)
	w.Length = time.Duration(500+rng.IntN(2500)) * time.Millisecond
	k.Faults = rng.IntN(4) != 0
	k.Ending = world.OneOf(rng, EndByPowerCut, EndByPowerCut, EndByCrash, EndByStop, "")
	w.SlowReaders = world.OneOf(rng, 0, 2, 4)
	w.Log = workload.DrawLog(rng)
	if rng.IntN(4) == 0 {
		w.Retention = time.Duration(100+rng.IntN(1000)) * time.Millisecond
	}
	w.Admin = workload.DrawAdmin(rng)
	drawCluster(rng, &k)
	c.SnapshotBytes = world.OneOf[int64](rng, 0, 0, 400, 3000)
	w.Admin.DeleteAll = rng.IntN(3) == 0
	drawLayout(rng, &k)
	w.DrawGroups(rng)
	c.Journal = drawJournal(rng)
	c.OpenAtStart = world.OneOf[int64](rng, 0, 0, 1, 2)
	c.IdleTimeout = world.OneOf(rng, 0, time.Millisecond, 20*time.Millisecond, 300*time.Millisecond)
	return k
}

// drawCluster draws the settings of a cluster. Half of the runs have only one node.
func drawCluster(rng *rand.Rand, k *Params) {
	if rng.IntN(2) == 0 {
		return
	}
	nodes := []int{2, 3, 3, 3, 4, 5}[rng.IntN(6)]
	c := cluster.Params{
		Brokers:          nodes,
		Replicas:         int16(nodes),
		SessionTimeout:   world.OneOf(rng, 300*time.Millisecond, 600*time.Millisecond, 2*time.Second, 9*time.Second),
		MaxReplicaLag:    world.OneOf(rng, 500*time.Millisecond, time.Second, 30*time.Second),
		MaxFetchWait:     world.OneOf(rng, 10*time.Millisecond, 50*time.Millisecond, 500*time.Millisecond),
		FetchBackoff:     world.OneOf(rng, 50*time.Millisecond, time.Second),
		PreferredLeaders: rng.IntN(3) == 0,
	}
	for range nodes {
		c.Shards = append(c.Shards, 1+rng.IntN(3))
	}
	if rng.IntN(3) == 0 {
		c.Replicas = 1 + int16(rng.IntN(nodes))
	}
	c.MinISR = 1 + rng.IntN(int(c.Replicas))
	k.Cluster = c
	k.Workload.Admin.ReassignEvery = []int{0, 1, 2, 4}[rng.IntN(4)]
	k.Workload.Admin.Throttles = k.Workload.Admin.ReassignEvery == 2
	k.Workload.Length *= 2
}

// drawLayout adds up to two brokers and, in a third of the runs with several nodes, nodes that
// are only controllers.
func drawLayout(rng *rand.Rand, k *Params) {
	if k.Cluster.Brokers == 1 {
		return
	}
	if rng.IntN(12) == 0 {
		k.Cluster.Brokers += 1 + rng.IntN(2)
		for len(k.Cluster.Shards) < k.Cluster.Brokers {
			k.Cluster.Shards = append(k.Cluster.Shards, 1+rng.IntN(3))
		}
	}
	if rng.IntN(3) == 0 {
		k.Cluster.Controllers = min([]int{1, 2, 3, 3}[rng.IntN(4)], MaxNodes-k.Cluster.Brokers)
	}
}

// MaxNodes is the largest number of nodes in a run.
const MaxNodes = 7

// journalSizes are the sizes from which a run's journal size is drawn. The largest is enough
// for a whole run.
var journalSizes = [4]int64{4 << 10, 16 << 10, 64 << 10, 8 << 20}

// drawJournal draws the journal settings. A third of the runs have no journals.
func drawJournal(rng *rand.Rand) cluster.Journal {
	return cluster.Journal{
		Bytes:      append(make([]int64, 2), journalSizes[:]...)[rng.IntN(6)],
		BatchBytes: []int64{300, 1000, 2000, 64 << 10}[rng.IntN(4)],
	}
}
