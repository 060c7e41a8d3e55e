package meta

import "odradek/node/env"

// Record is a record of the metadata log: a pointer to one of the types below. After it was
// appended it is immutable, and so are its slices, because the images of all shards share
// them.
type Record interface {
	// recordType returns the type, and the newest version, in which Encode writes the
	// record.
	recordType() recordType
	// fields encodes or decodes the record's fields in wire order.
	fields(c *codec)
}

// recordType is a record's type and the version of its fields.
type recordType struct{ key, version int16 }

// Special values of a PartitionChangeRecord's leader.
const (
	NoLeader        int32 = -1 // the partition has no leader
	LeaderUnchanged int32 = -2
)

type (
	// RegisterBrokerRecord registers a broker process (KIP-500, type 0). It replaces an
	// earlier registration of the same id.
	RegisterBrokerRecord struct {
		BrokerID             int32
		MigratingZk          bool // v2; only during a migration from ZooKeeper
		IncarnationID        env.UUID
		BrokerEpoch          int64
		EndPoints            []EndPoint
		Features             []FeatureRange
		Rack                 *string
		Fenced               bool
		InControlledShutdown bool       // v1
		LogDirs              []env.UUID // v3, KIP-858
		CordonedLogDirs      []env.UUID // v4, KIP-1066; nil: unknown
		StorageMark          env.UUID   // not in Kafka, see Broker
		FullDirs             FullDirs   // the same
		MissingDirs          []env.UUID // the same
	}

	// UnregisterBrokerRecord removes a broker from the cluster (type 1).
	UnregisterBrokerRecord struct {
		BrokerID    int32
		BrokerEpoch int64
	}

	// TopicRecord creates a topic without partitions (type 2).
	TopicRecord struct {
		Name    string
		TopicID env.UUID
	}

	// PartitionRecord creates a partition, or replaces it (type 3).
	PartitionRecord struct {
		PartitionID         int32
		TopicID             env.UUID
		Replicas            []int32
		ISR                 []int32
		Removing, Adding    []int32
		Leader              int32
		LeaderRecoveryState int8 // 1: recovering from an unclean election
		LeaderEpoch         int32
		PartitionEpoch      int32
		Directories         []env.UUID // of each replica; v1, KIP-858
		ELR, LastKnownELR   []int32    // v2, KIP-966; nil: empty
		UncleanEpoch        int32      // not in Kafka, see Partition
	}

	// ConfigRecord sets a dynamic config, or deletes it if the value is nil (type 4).
	ConfigRecord struct {
		ResourceType int8
		ResourceName string
		Name         string
		Value        *string
	}

	// PartitionChangeRecord changes fields of a partition and increases its partition epoch
	// (type 5). If it names a leader, even the same one, it increases the leader epoch,
	// too. nil slices, LeaderUnchanged and -1 mean no change.
	PartitionChangeRecord struct {
		PartitionID         int32
		TopicID             env.UUID
		ISR                 []int32
		Leader              int32
		Replicas            []int32
		Removing, Adding    []int32
		LeaderRecoveryState int8
		ELR, LastKnownELR   []int32    // v2, KIP-966
		Directories         []env.UUID // v1, KIP-858
	}

	// RemoveTopicRecord removes a topic with its partitions and configs (type 9).
	RemoveTopicRecord struct{ TopicID env.UUID }

	// FeatureLevelRecord finalizes the level of a feature; level 0 removes the feature
	// (type 12).
	FeatureLevelRecord struct {
		Name  string
		Level int16
	}

	// ProducerIdsRecord says that all producer ids below NextProducerID are used (type 15).
	ProducerIdsRecord struct {
		BrokerID       int32
		BrokerEpoch    int64
		NextProducerID int64
	}

	// BrokerRegistrationChangeRecord changes a registration (type 17).
	BrokerRegistrationChangeRecord struct {
		BrokerID             int32
		BrokerEpoch          int64
		Fenced               int8       // -1 unfenced, 0 no change, 1 fenced
		InControlledShutdown int8       // 0 no change, 1 shutting down; v1
		LogDirs              []env.UUID // empty: no change; v2
		CordonedLogDirs      []env.UUID // nil: no change; v3
		StorageMark          env.UUID   // not in Kafka, see Broker; zero: no change
		FullDirs             *FullDirs  // not in Kafka; nil: no change
	}

	// NoOpRecord changes nothing (type 20).
	NoOpRecord struct{}

	// ClearELRRecord clears the eligible leader replicas of a topic, or of all topics if
	// the name is empty (type 28, KIP-966).
	ClearELRRecord struct{ TopicName string }
)

// EndPoint is the address of one of a broker's listeners.
type EndPoint struct {
	Name             string // of the listener
	Host             string
	Port             uint16
	SecurityProtocol int16 // 0 PLAINTEXT, 1 SSL, 2 SASL_PLAINTEXT, 3 SASL_SSL
}

// FeatureRange is the range of levels of a feature that a broker supports.
type FeatureRange struct {
	Name     string
	Min, Max int16
}
