package replicas

import (
	"odradek/node/meta"
	"odradek/node/partition"
)

// Observer is notified of the steps of replication that a Set takes for its replicas. Only the simulator has one.
type Observer interface {
	// AddsReplica is called before the first step of a replica. It may set the partition.Observer.
	AddsReplica(meta.PartitionKey, *partition.Partition)
	// DeletesReplica is called before a replica is deleted because of the metadata of a partition epoch.
	DeletesReplica(key meta.PartitionKey, partitionEpoch int32)
	// ReportsLoss is called before the controller gets a report that the replica of a broker lacks records.
	ReportsLoss(key meta.PartitionKey, broker int32)
}

// SetObserver sets the observer. It is called before Open.
func (s *Set) SetObserver(o Observer) { s.shard.observer = o }
