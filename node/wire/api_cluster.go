package wire

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The cluster as a whole: versions, features, brokers, log directories and the quorum.

var clusterAPIs = []API{
	{Key: kmsg.ApiVersions, Min: 0, Max: 5, Listener: OnBoth, Destination: AnyBroker,
		access: rules(noPermission),
		request: newSchema(3,
			clientText.from(3), clientText.from(3), text(ClusterID).optional().from(5), i32.from(5),
		),
		errorFormat: topLevelError(func(r *kmsg.ApiVersionsResponse) *int16 { return &r.ErrorCode }),
	},
	{Key: kmsg.DescribeCluster, Min: 0, Max: 2, Listener: OnBoth, Destination: AnyBroker,
		access:      rules(onResponse("none; at a controller ALTER on CLUSTER", limitDescribedCluster)),
		request:     newSchema(0, i8, i8.from(1), i8.from(2)),
		errorFormat: topLevelError(func(r *kmsg.DescribeClusterResponse) *int16 { return &r.ErrorCode }),
	},
	// Each broker describes its own directories.
	{Key: kmsg.DescribeLogDirs, Min: 1, Max: 5, Destination: AnyBroker,
		access: rules(onCluster(opDescribe), mayFlushBackup),
		request: newSchema(2,
			structs[kmsg.DescribeLogDirsRequestTopic](
				topicName, values[int32](i32),
			).nullableFrom(0),
		),
		errorFormat: topLevelError(func(r *kmsg.DescribeLogDirsResponse) *int16 { return &r.ErrorCode }),
	},
	{Key: kmsg.AlterReplicaLogDirs, Min: 1, Max: 2, Destination: AnyBroker,
		access: rules(onCluster(opAlter)),
		request: newSchema(2,
			structs[kmsg.AlterReplicaLogDirsRequestDir](
				text(NodeProperty),
				structs[kmsg.AlterReplicaLogDirsRequestDirTopic](topicName, values[int32](i32)),
			),
		),
		errorFormat: customError(setAlterLogDirsError, func(r *kmsg.AlterReplicaLogDirsResponse) int16 {
			return firstOrZero(firstOrZero(r.Topics).Partitions).ErrorCode
		}),
	},
	{Key: kmsg.UpdateFeatures, Min: 0, Max: 2, Listener: OnBoth, Destination: Controller,
		access: rules(onCluster(opAlter)),
		request: newSchema(0,
			i32,
			structs[kmsg.UpdateFeaturesRequestFeatureUpdate](text(FeatureName), i16, i8),
			i8.from(1),
		),
		errorFormat: topLevelError(func(r *kmsg.UpdateFeaturesResponse) *int16 { return &r.ErrorCode }),
	},
	{Key: kmsg.UnregisterBroker, Min: 0, Max: 0, Listener: OnBoth, Destination: Controller,
		access:      rules(onCluster(opAlter)),
		request:     newSchema(0, i32),
		errorFormat: topLevelError(func(r *kmsg.UnregisterBrokerResponse) *int16 { return &r.ErrorCode }),
	},
	{Key: kmsg.DescribeQuorum, Min: 0, Max: 2, Listener: OnBoth, Destination: Controller,
		access: rules(onCluster(opDescribe)),
		request: newSchema(0,
			structs[kmsg.DescribeQuorumRequestTopic](
				topicName,
				structs[kmsg.DescribeQuorumRequestTopicPartition](i32),
			),
		),
		errorFormat: customError(setDescribeQuorumError, describeQuorumError),
	},
	{Key: kmsg.AddRaftVoter, Min: 0, Max: 1, Listener: OnBoth, Destination: Controller,
		access: rules(onCluster(opAlter)),
		request: newSchema(0,
			text(ClusterID).optional(), i32, i32, uuid(NodeProperty),
			structs[kmsg.AddRaftVoterRequestListener](text(NodeProperty), text(NodeProperty), i16),
			i8.from(1),
		),
		errorFormat: topLevelError(func(r *kmsg.AddRaftVoterResponse) *int16 { return &r.ErrorCode }),
	},
	{Key: kmsg.RemoveRaftVoter, Min: 0, Max: 0, Listener: OnBoth, Destination: Controller,
		access:      rules(onCluster(opAlter)),
		request:     newSchema(0, text(ClusterID).optional(), i32, uuid(NodeProperty)),
		errorFormat: topLevelError(func(r *kmsg.RemoveRaftVoterResponse) *int16 { return &r.ErrorCode }),
	},
	// A controller that is not active responds, too: with the leader and its epoch.
	{Key: kmsg.UpdateRaftVoter, Min: 0, Max: 0, Listener: OnController, Destination: AnyBroker,
		access: rules(onCluster(opClusterAction)),
		request: newSchema(0,
			text(ClusterID).optional(), i32, i32, uuid(NodeProperty),
			structs[kmsg.UpdateRaftVoterRequestListener](text(NodeProperty), text(NodeProperty), i16),
			i16, i16, nestedTags,
		),
		errorFormat: topLevelError(func(r *kmsg.UpdateRaftVoterResponse) *int16 { return &r.ErrorCode }),
	},
	{Key: kmsg.UnregisterController, Min: 0, Max: 0, Listener: OnBoth, Destination: Controller,
		access:      rules(onCluster(opAlter)),
		request:     newSchema(0, i32),
		errorFormat: topLevelError(func(r *kmsg.UnregisterControllerResponse) *int16 { return &r.ErrorCode }),
	},
}

// setAlterLogDirsError sets an error for each partition of the request.
func setAlterLogDirsError(req *kmsg.AlterReplicaLogDirsRequest, resp *kmsg.AlterReplicaLogDirsResponse, code int16) {
	setPartition := func(p int32, r *kmsg.AlterReplicaLogDirsResponseTopicPartition) {
		r.Partition, r.ErrorCode = p, code
	}
	setTopic := func(t kmsg.AlterReplicaLogDirsRequestDirTopic, r *kmsg.AlterReplicaLogDirsResponseTopic) {
		r.Topic, r.Partitions = t.Topic, mapItems(t.Partitions, setPartition)
	}
	for _, d := range req.Dirs {
		resp.Topics = append(resp.Topics, mapItems(d.Topics, setTopic)...)
	}
}

// setDescribeQuorumError sets the error of a DescribeQuorum response. A controller that is not active
// responds as if it did not lead the partition of the metadata log: NOT_LEADER_OR_FOLLOWER.
func setDescribeQuorumError(req *kmsg.DescribeQuorumRequest, resp *kmsg.DescribeQuorumResponse, code int16) {
	if code != kerr.NotController.Code {
		resp.ErrorCode = code
		return
	}
	resp.ErrorMessage = new(string)
	resp.Topics = mapItems(req.Topics, func(t kmsg.DescribeQuorumRequestTopic, r *kmsg.DescribeQuorumResponseTopic) {
		r.Topic = t.Topic
		r.Partitions = mapItems(t.Partitions,
			func(p kmsg.DescribeQuorumRequestTopicPartition, r *kmsg.DescribeQuorumResponseTopicPartition) {
				r.Partition = p.Partition
				r.ErrorCode = kerr.NotLeaderForPartition.Code
				r.ErrorMessage = &kerr.NotLeaderForPartition.Description
			})
	})
}

// describeQuorumError returns the error code of a DescribeQuorum response.
func describeQuorumError(resp *kmsg.DescribeQuorumResponse) int16 {
	if firstOrZero(firstOrZero(resp.Topics).Partitions).ErrorCode == kerr.NotLeaderForPartition.Code {
		return kerr.NotController.Code
	}
	return resp.ErrorCode
}
