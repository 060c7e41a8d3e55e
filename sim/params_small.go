package sim

import (
	"math/rand/v2"
	"time"

	"odradek/node/record"
)

// makeSmall reduces a run to what replication needs: few nodes, partitions and records, and short
// timeouts. It has as many faults per node as other runs, and takes a fraction of their time.
func (k *Params) makeSmall(rng *rand.Rand) {
	k.Small, k.Faults = true, true
	k.Topics, k.Partitions, k.Length = 1, 1+rng.Int32N(2), time.Duration(1500+rng.IntN(1500))*time.Millisecond
	k.Producers, k.Consumers = k.Producers[:1], k.Consumers[:1]
	p := &k.Producers[0]
	p.Interval, p.Padding, p.IdleTime, p.Codec = p.Interval+20*time.Millisecond, min(p.Padding, 200), 0, record.None
	p.RequestTimeout, p.RetryBackoff = min(p.RequestTimeout, time.Second), min(p.RetryBackoff, 100*time.Millisecond)
	k.Consumers[0].Interval += 100 * time.Millisecond
	k.Admin.Interval, k.Admin.ChangeTopicsEvery = k.Admin.Interval+150*time.Millisecond, 0
	k.Journal.Bytes, k.IdleTimeout, k.SlowReaders = min(k.Journal.Bytes, 16<<10), 0, 0
	c := &k.Cluster
	c.MaxFetchWait, c.FetchBackoff = 200*time.Millisecond, 100*time.Millisecond
	if k.Losses.HealthyNode == 0 {
		c.SessionTimeout, c.MaxReplicaLag = min(c.SessionTimeout, 600*time.Millisecond), min(c.MaxReplicaLag, time.Second)
	}
	for i := range c.Shards {
		c.Shards[i] = 1
	}
}

// drawSmall draws the parameters of a small run of a campaign, with at most three brokers and four nodes.
func drawSmall(rng *rand.Rand, c Campaign) Params {
	for {
		if k := DrawCampaign(rng, c); k.Nodes <= 3 && k.totalNodes() <= 4 {
			k.makeSmall(rng)
			return k
		}
	}
}
