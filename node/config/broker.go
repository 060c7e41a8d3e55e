package config

import (
	"slices"

	"odradek/node/env"
	"odradek/node/record"
)

// Broker is the configuration of a node. Load creates it, WithDynamic adds the dynamic configs.
// Keys without a field here are read with a typed key, for instance b.Int(ReplicaFetchMaxBytes).
type Broker struct {
	NodeID         int32
	Roles          []string // process.roles
	ClusterID      string   // cluster.id, a key of Odradek; "": generated at the first start
	Rack           string   // broker.rack; "": none
	LogDirs        []string
	MetadataLogDir string // metadata.log.dir; "": the first of LogDirs
	NumShards      int    // num.shards, a key of Odradek

	Listeners              []Listener // of brokers, for clients and other brokers
	Advertised             []Listener // advertised.listeners, of brokers; host "" means the name of the machine
	InterBrokerListener    string     // name of the listener that brokers use among themselves
	ControllerListeners    []Listener // those named in controller.listener.names
	ControllerListenerName string     // the first of controller.listener.names
	ControllerProtocol     string     // security protocol of that listener
	AdvertisedControllers  []Listener // ControllerListeners, with their advertised addresses
	Voters                 []Voter    // controller.quorum.voters
	BootstrapServers       []string   // controller.quorum.bootstrap.servers, host:port

	NumPartitions     int32
	ReplicationFactor int16
	AutoCreateTopics  bool
	DeleteTopics      bool
	FetchMaxBytes     int32
	FetchSessionSlots int // max.incremental.fetch.session.cache.slots

	RequestMaxBytes    int   // socket.request.max.bytes
	QueuedMaxBytes     int64 // queued.max.request.bytes; -1: the default
	ConnectionIdleMs   int64 // connections.max.idle.ms; negative: no limit
	SendBufferBytes    int   // socket.send.buffer.bytes; -1: the system's
	ReceiveBufferBytes int   // socket.receive.buffer.bytes; -1: the system's

	MaxConnections      int
	MaxConnectionsPerIP int

	ProducerExpirationMs int64 // it can be changed at runtime

	// These come from other files. The caller of Load sets them.
	Unresolved  map[string]string // Static before the variables of config providers were replaced
	FormatUsers []env.Credential  // SCRAM users for a new cluster, from --add-scram
	FileUsers   []env.Credential  // SCRAM users for a cluster that has none, from --user-file
	FormatLevel *int16            // level of odradek.version for a new cluster, from kafka-storage format; nil: none
	Release     string            // version of this binary

	Static                        map[string]string // all properties given at the start, by name
	clusterDynamic, brokerDynamic map[string]string // dynamic configs of all brokers, and of this one

	// FirstProducerEpoch is the epoch with which transactional producer ids begin. No property sets it:
	// only the simulator does, so that epochs are exhausted after a few transactions.
	FirstProducerEpoch int16
	// HasTestLevel makes the node support meta.TestLevel. No property sets it: only the simulator and test builds do.
	HasTestLevel bool
}

// IsBroker reports whether the node has the role of a broker.
func (b *Broker) IsBroker() bool { return slices.Contains(b.Roles, "broker") }

// IsController reports whether the node has the role of a controller.
func (b *Broker) IsController() bool { return slices.Contains(b.Roles, "controller") }

// HasDynamicQuorum reports whether the voters are only stored in the metadata log (KIP-853): the
// configuration contains no voters, but addresses of controllers.
func (b *Broker) HasDynamicQuorum() bool { return len(b.Voters) == 0 && len(b.BootstrapServers) > 0 }

// MetadataDir returns the directory of the metadata log.
func (b *Broker) MetadataDir() string {
	if b.MetadataLogDir != "" {
		return b.MetadataLogDir
	}
	return b.LogDirs[0]
}

// WithDynamic returns the configuration with dynamic configs, those of all brokers and those of
// this one. It is called on the loaded configuration after each change.
func (b *Broker) WithDynamic(cluster, own map[string]string) *Broker {
	next := *b
	next.clusterDynamic, next.brokerDynamic = cluster, own
	next.setDynamicFields()
	return &next
}

// setDynamicFields sets the fields that can change at runtime.
func (b *Broker) setDynamicFields() {
	b.ProducerExpirationMs = b.intValue("producer.id.expiration.ms")
}

// setStaticFields sets all fields from the properties given at the start.
func (b *Broker) setStaticFields() {
	b.NodeID = int32(b.intValue("node.id"))
	b.Roles = b.listValue("process.roles")
	b.ClusterID = b.textValue("cluster.id")
	b.Rack = b.textValue("broker.rack")
	b.MetadataLogDir = b.textValue("metadata.log.dir")
	b.LogDirs = b.listValue("log.dirs")
	if b.LogDirs == nil {
		b.LogDirs = b.listValue("log.dir")
	}
	b.NumShards = int(b.intValue("num.shards"))
	b.NumPartitions = int32(b.intValue("num.partitions"))
	b.ReplicationFactor = int16(b.intValue("default.replication.factor"))
	b.AutoCreateTopics, b.DeleteTopics = b.boolValue("auto.create.topics.enable"), b.boolValue("delete.topic.enable")
	b.FetchMaxBytes = int32(b.intValue("fetch.max.bytes"))
	b.FetchSessionSlots = int(b.intValue("max.incremental.fetch.session.cache.slots"))
	b.RequestMaxBytes = int(b.intValue("socket.request.max.bytes"))
	b.QueuedMaxBytes = b.intValue("queued.max.request.bytes")
	b.ConnectionIdleMs = b.intValue("connections.max.idle.ms")
	b.SendBufferBytes = int(b.intValue("socket.send.buffer.bytes"))
	b.ReceiveBufferBytes = int(b.intValue("socket.receive.buffer.bytes"))
	b.MaxConnections = int(b.intValue("max.connections"))
	b.MaxConnectionsPerIP = int(b.intValue("max.connections.per.ip"))
	b.setDynamicFields()
}

// ClientMemory returns the limit for requests and unread responses of all clients:
// queued.max.request.bytes, or its default.
func (b *Broker) ClientMemory() int {
	if b.QueuedMaxBytes > 0 {
		return int(b.QueuedMaxBytes)
	}
	return max(256<<20, 2*b.RequestMaxBytes)
}

// Topic is the effective configuration of a topic.
type Topic struct {
	MaxMessageBytes      int
	MaxDecompressedBytes int
	CompressionType      record.CompressionType
	Levels               record.Levels
	TimestampType        record.TimestampType
	TimestampBeforeMaxMs int64
	TimestampAfterMaxMs  int64
	Compact, Delete      bool // cleanup.policy
	MinInsyncReplicas    int
	UncleanElection      bool
	TakesDeadLetters     bool

	LeaderThrottled, FollowerThrottled Throttled // KIP-73

	Tiering Tiering

	SegmentBytes       int64
	SegmentMs          int64
	SegmentJitterMs    int64
	SegmentIndexBytes  int64
	IndexIntervalBytes int64
	RetentionMs        int64 // -1: no limit
	RetentionBytes     int64 // -1: no limit
	FlushMessages      int64
	FlushMs            int64
	FileDeleteDelayMs  int64
	Preallocate        bool

	DeleteRetentionMs      int64   // how long tombstones are kept
	MinCompactionLagMs     int64   // younger records are not compacted
	MaxCompactionLagMs     int64   // older records must be compacted
	MinCleanableDirtyRatio float64 // fraction of the log that is not compacted yet at which compaction starts
}
