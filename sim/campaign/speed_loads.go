package campaign

import (
	"time"

	"odradek/node/record"
	"odradek/sim/cluster"
	"odradek/sim/workload"
)

// This file contains the two workloads by which the speed of the simulator is measured: three
// nodes, every partition on all of them, no faults, and nothing drawn but the seed.

// LightLoad returns the parameters of a nearly idle cluster: one producer that sends a few batches
// per second, and one consumer that waits for them.
func LightLoad(length time.Duration) Params {
	k := loadParams(length, 1, 3)
	k.Workload.Log.Producers[0].Interval, k.Workload.Log.Producers[0].Padding = 200*time.Millisecond, 100
	k.Workload.Log.Consumers = []workload.ConsumerParams{
		{
			Version:           12,
			MaxBytes:          1 << 20,
			MaxPartitionBytes: 1 << 20,
			MaxWait:           500 * time.Millisecond,
			Interval:          200 * time.Millisecond,
			FetchSessions:     true,
		},
	}
	return k
}

// HeavyLoad returns the parameters of a cluster whose clients produce and fetch without pause.
func HeavyLoad(length time.Duration) Params {
	k := loadParams(length, 2, 8)
	p := k.Workload.Log.Producers[0]
	p.InFlight, p.Records, p.Padding, p.Interval, p.Idempotent, p.Retries = 5, 8, 900, time.Millisecond, true, true
	k.Workload.Log.Producers = []workload.ProducerParams{p, p, p}
	c := workload.ConsumerParams{
		Version:           12,
		MaxBytes:          1 << 20,
		MaxPartitionBytes: 1 << 20,
		MaxWait:           100 * time.Millisecond,
		Interval:          time.Millisecond,
		FetchSessions:     true,
	}
	k.Workload.Log.Consumers = []workload.ConsumerParams{c, c}
	return k
}

// loadParams returns the common parameters of LightLoad and HeavyLoad.
func loadParams(length time.Duration, shards int, partitions int32) Params {
	k := Params{
		Cluster: cluster.Params{
			Brokers: 3, Shards: []int{shards, shards, shards}, Replicas: 3, MinISR: 2, SessionTimeout: 9 * time.Second,
			MaxReplicaLag: 30 * time.Second, MaxFetchWait: 500 * time.Millisecond, FetchBackoff: time.Second,
		},
		Workload: workload.Params{
			Topics: 1, Partitions: partitions, SegmentBytes: 1 << 20, IndexInterval: 4096, Length: length,
		},
	}
	k.Workload.Log.Producers = []workload.ProducerParams{{
		Version: 12, Acks: -1, InFlight: 1, Records: 1, Codec: record.None,
		DeliveryTimeout: 30 * time.Second, RequestTimeout: 10 * time.Second, RetryBackoff: 100 * time.Millisecond,
	}}
	return k
}
