package wire

import "github.com/twmb/franz-go/pkg/kmsg"

// Requests of nodes to other nodes: Kafka's, then our own.

var brokerAPIs = []API{
	// The ISR is a list of ids up to v2, then of ids and broker epochs (KIP-903).
	{Key: kmsg.AlterPartition, Min: 2, Max: 3, Listener: OnController, Destination: Controller,
		access: rules(onCluster(opClusterAction)),
		request: newSchema(0,
			i32, i64,
			structs[kmsg.AlterPartitionRequestTopic](
				topicID,
				structs[kmsg.AlterPartitionRequestTopicPartition](
					i32, i32,
					values[int32](i32).to(2),
					structs[kmsg.AlterPartitionRequestTopicPartitionNewEpochISR](i32, i64).from(3),
					i8, i32,
				),
			),
		),
		errorFormat: topLevelError(func(r *kmsg.AlterPartitionResponse) *int16 { return &r.ErrorCode }),
	},
	{Key: kmsg.BrokerRegistration, Min: 0, Max: 4, Listener: OnController, Destination: Controller,
		access: rules(onCluster(opClusterAction)),
		request: newSchema(0,
			i32, text(ClusterID), uuid(NodeProperty),
			structs[kmsg.BrokerRegistrationRequestListener](text(NodeProperty), text(NodeProperty), i16, i16),
			structs[kmsg.BrokerRegistrationRequestFeature](text(FeatureName), i16, i16),
			text(NodeProperty).optional(), i8.from(1),
			values[[16]byte](uuid(NodeProperty)).from(2),
			i64.from(3),
		),
		errorFormat: topLevelError(func(r *kmsg.BrokerRegistrationResponse) *int16 { return &r.ErrorCode }),
	},
	// Tag 0 is the offline log directories (KIP-858), tag 1 the cordoned ones (KIP-1066).
	{Key: kmsg.BrokerHeartbeat, Min: 0, Max: 2, Listener: OnController, Destination: Controller,
		access: rules(onCluster(opClusterAction)),
		request: newSchema(0,
			i32, i64, i64, i8, i8,
		).withTags(map[uint32]fields{
			0: {list: []field{values[[16]byte](uuid(NodeProperty))}},
			1: {list: []field{values[[16]byte](uuid(NodeProperty)).nullableFrom(0)}},
		}),
		errorFormat: topLevelError(func(r *kmsg.BrokerHeartbeatResponse) *int16 { return &r.ErrorCode }),
	},
	{Key: kmsg.AllocateProducerIDs, Min: 0, Max: 0, Listener: OnController, Destination: Controller,
		access:      rules(onCluster(opClusterAction)),
		request:     newSchema(0, i32, i64),
		errorFormat: topLevelError(func(r *kmsg.AllocateProducerIDsResponse) *int16 { return &r.ErrorCode }),
	},
	{Key: kmsg.AssignReplicasToDirs, Min: 0, Max: 0, Listener: OnController, Destination: Controller,
		access: rules(onCluster(opClusterAction)),
		request: newSchema(0,
			i32, i64,
			structs[kmsg.AssignReplicasToDirsRequestDirectory](
				uuid(NodeProperty),
				structs[kmsg.AssignReplicasToDirsRequestDirectoryTopic](
					topicID,
					structs[kmsg.AssignReplicasToDirsRequestDirectoryTopicPartition](i32),
				),
			),
		),
		errorFormat: topLevelError(func(r *kmsg.AssignReplicasToDirsResponse) *int16 { return &r.ErrorCode }),
	},
}

var peerAPIs = []API{
	{Key: Raft, Listener: OnController, Destination: AnyBroker,
		request: raftSchema,
		access:  rules(onCluster(opClusterAction)),
	},
	{Key: MetadataPull, Listener: OnController, Destination: AnyBroker,
		request:     metadataPullSchema,
		access:      rules(onCluster(opClusterAction)),
		errorFormat: topLevelError(func(r *MetadataPullResponse) *int16 { return &r.ErrorCode }),
	},
	{Key: ReplicaLost, Listener: OnController, Destination: Controller,
		request:     replicaLostSchema,
		access:      rules(onCluster(opClusterAction)),
		errorFormat: topLevelError(func(r *ReplicaLostResponse) *int16 { return &r.ErrorCode }),
	},
	{Key: ConsumerLag, Listener: OnBroker, Destination: PartitionLeader,
		request:     consumerLagSchema,
		access:      rules(onCluster(opClusterAction)),
		errorFormat: topLevelError(func(r *ConsumerLagResponse) *int16 { return &r.ErrorCode }),
	},
	{Key: Forwarded, Listener: OnController, Destination: Controller,
		request: forwardedSchema,
		access:  rules(onCluster(opClusterAction)),
	},
}
