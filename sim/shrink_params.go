package sim

import (
	"time"

	"odradek/node/record"
)

// simplifyParams sets as many parameters as possible to simple values. It reports whether it
// changed any.
func (s *shrinker) simplifyParams() bool {
	all := s.smallest.Params.simplifications()
	return s.removeChunks(func() int { return len(all) }, func(from, to int) bool {
		k := s.smallest.Params.clone()
		for _, set := range all[from:to] {
			set(&k)
		}
		return k.String() != s.smallest.Params.String() && s.try(k, s.smallest.Plan)
	})
}

// simplifications returns a function for each parameter that sets it to a simple value.
func (k Params) simplifications() []func(*Params) {
	all := []func(*Params){
		func(k *Params) { k.withoutGroups() },
		func(k *Params) {
			k.Transactions = txnParams{}
			for i := range k.Groups {
				k.Groups[i].Transactions = nil
			}
		},
		func(k *Params) { k.ACLs = aclParams{} },
		func(k *Params) { k.Quotas = quotaParams{} },
		func(k *Params) { k.Compaction = compactionParams{} },
		func(k *Params) { k.SlowReaders = 0 },
		func(k *Params) { k.SnapshotBytes = 0 },
		func(k *Params) { k.Journal = Journal{} },
		func(k *Params) { k.OpenAtStart = 0 },
		func(k *Params) { k.Retention = 0 },
		func(k *Params) { k.Expiry.Offsets = 0 },
		func(k *Params) { k.Expiry.Producers = 0 },
		func(k *Params) { k.Expiry.LogBytes = 0 },
		func(k *Params) { k.DeleteAll = false },
		func(k *Params) { k.Ending = "" },
		func(k *Params) { k.SegmentBytes, k.IndexInterval = 1<<20, 4096 },
		func(k *Params) { k.Admin.DeleteRecordsEvery = 0 },
		func(k *Params) { k.Admin.ChangeTopicsEvery = 0 },
		func(k *Params) { k.Admin.ReassignEvery = 0 },
		func(k *Params) { k.Admin.Interval = 0 },
		func(k *Params) { k.Cluster.PreferredLeaders = false },
		func(k *Params) { k.Cluster.ScrubInterval = 0 },
	}
	if k.Losses == (LossLimits{}) {
		all = append(all, clusterSimplifications...)
	}
	for i := range k.Producers {
		for _, set := range producerSimplifications {
			all = append(all, func(k *Params) { set(&k.Producers[i]) })
		}
	}
	for i := range k.Consumers {
		for _, set := range consumerSimplifications {
			all = append(all, func(k *Params) { set(&k.Consumers[i]) })
		}
	}
	for i := range k.Transactions.Producers {
		for _, set := range txnProducerSimplifications {
			all = append(all, func(k *Params) { set(&k.Transactions.Producers[i]) })
		}
	}
	return all
}

var txnProducerSimplifications = []func(*txnProducerParams){
	func(k *txnProducerParams) { k.V1 = false },
	func(k *txnProducerParams) { k.Processes = 1 },
	func(k *txnProducerParams) { k.Batches, k.Records, k.Padding = 1, 1, 0 },
	func(k *txnProducerParams) { k.AbortEvery = 0 },
	func(k *txnProducerParams) { k.CrashEvery = 0 },
	func(k *txnProducerParams) { k.StallEvery = 0 },
}

var clusterSimplifications = []func(*Params){
	func(k *Params) { k.Shards = 1 },
	func(k *Params) {
		for i := range k.Cluster.Shards {
			k.Cluster.Shards[i] = 1
		}
	},
	func(k *Params) { k.Cluster.Replicas, k.Admin.Replicas = int16(k.Nodes), int16(k.Nodes) },
	func(k *Params) { k.Cluster.MinISR = 1 },
	func(k *Params) { k.Cluster.CheckpointInterval = 0 },
	func(k *Params) {
		if c := &k.Cluster; k.Nodes > 1 {
			c.SessionTimeout, c.MaxReplicaLag, c.MaxFetchWait, c.FetchBackoff = 2*time.Second, time.Second, 50*time.Millisecond, 50*time.Millisecond
		}
	},
}

var producerSimplifications = []func(*producerParams){
	func(k *producerParams) { k.Version = 12 },
	func(k *producerParams) { k.Idempotent, k.Retries = false, false },
	func(k *producerParams) { k.Acks = -1 },
	func(k *producerParams) { k.InFlight = 1 },
	func(k *producerParams) { k.Records = 1 },
	func(k *producerParams) { k.Padding = 0 },
	func(k *producerParams) { k.Codec = record.None },
	func(k *producerParams) { k.FirstSequence = 0 },
	func(k *producerParams) { k.IdleTime = 0 },
	func(k *producerParams) { k.SetsOffsets = false },
	func(k *producerParams) { k.Interval = 10 * time.Millisecond },
	func(k *producerParams) {
		k.DeliveryTimeout, k.RequestTimeout, k.RetryBackoff = 3*time.Second, time.Second, 100*time.Millisecond
	},
}

var consumerSimplifications = []func(*consumerParams){
	func(k *consumerParams) { k.Version, k.FetchSessions = 12, false },
	func(k *consumerParams) { k.MaxBytes, k.MaxPartitionBytes = 1<<20, 1<<20 },
	func(k *consumerParams) { k.SeekEvery = 0 },
	func(k *consumerParams) { k.MaxWait, k.Interval = 100*time.Millisecond, 10*time.Millisecond },
}
