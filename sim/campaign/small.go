package campaign

import (
	"math/rand/v2"
	"time"

	"odradek/node/record"
	"odradek/sim/cluster"
)

// makeSmall reduces a run to what replication needs: few nodes, partitions and records, and short
// timeouts. It has as many faults per node as other runs, and takes a fraction of their time.
func (k *Params) makeSmall(rng *rand.Rand) {
	k.Small, k.Faults = true, true
	k.Workload.RemoveGroups()
	k.Workload.Topics, k.Workload.Partitions = 1, 1+rng.Int32N(2)
	k.Workload.Length = time.Duration(1500+rng.IntN(1500)) * time.Millisecond
	if k.Losses.DamagedFiles { // records are removed only from a process that has run that long
		k.Workload.Length += cluster.ManifestDelay
	}
	k.Workload.Log.Producers, k.Workload.Log.Consumers = k.Workload.Log.Producers[:1], k.Workload.Log.Consumers[:1]
	p := &k.Workload.Log.Producers[0]
	p.Interval, p.Padding, p.IdleTime, p.Codec = p.Interval+20*time.Millisecond, min(p.Padding, 200), 0, record.None
	p.RequestTimeout, p.RetryBackoff = min(p.RequestTimeout, time.Second), min(p.RetryBackoff, 100*time.Millisecond)
	k.Workload.Log.Consumers[0].Interval += 100 * time.Millisecond
	k.Workload.Admin.Interval, k.Workload.Admin.ChangeTopicsEvery = k.Workload.Admin.Interval+150*time.Millisecond, 0
	k.Cluster.Journal.Bytes, k.Cluster.IdleTimeout, k.Workload.SlowReaders = min(k.Cluster.Journal.Bytes, 16<<10), 0, 0
	c := &k.Cluster
	c.MaxFetchWait, c.FetchBackoff = 200*time.Millisecond, 100*time.Millisecond
	if k.Losses.HealthyNode == 0 {
		c.SessionTimeout = min(c.SessionTimeout, 600*time.Millisecond)
		c.MaxReplicaLag = min(c.MaxReplicaLag, time.Second)
	}
	for i := range c.Shards {
		c.Shards[i] = 1
	}
}
