package wire

import "github.com/twmb/franz-go/pkg/kmsg"

// The offsets and records of partitions: finding and deleting them.

var partitionAPIs = []API{
	{Key: kmsg.ListOffsets, Min: 1, Max: 11, Destination: PartitionLeader,
		access: listOffsetsAccess,
		request: newSchema(6,
			i32, i8.from(2),
			structs[kmsg.ListOffsetsRequestTopic](
				topicName,
				structs[kmsg.ListOffsetsRequestTopicPartition](i32, i32.from(4), i64, i32.to(0)),
			),
			i32.from(10),
		),
		errorFormat: customError(setListOffsetsError, func(r *kmsg.ListOffsetsResponse) int16 {
			return firstOrZero(firstOrZero(r.Topics).Partitions).ErrorCode
		}),
	},
	{Key: kmsg.DeleteRecords, Min: 0, Max: 2, Destination: PartitionLeader,
		access: deleteRecordsAccess,
		request: newSchema(2,
			structs[kmsg.DeleteRecordsRequestTopic](
				topicName,
				structs[kmsg.DeleteRecordsRequestTopicPartition](i32, i64),
			),
			i32,
		),
		errorFormat: customError(setDeleteRecordsError, func(r *kmsg.DeleteRecordsResponse) int16 {
			return firstOrZero(firstOrZero(r.Topics).Partitions).ErrorCode
		}),
	},
	{Key: kmsg.OffsetForLeaderEpoch, Min: 2, Max: 4, Destination: PartitionLeader,
		access: offsetForLeaderEpochAccess,
		request: newSchema(4,
			i32.from(3),
			structs[kmsg.OffsetForLeaderEpochRequestTopic](
				topicName,
				structs[kmsg.OffsetForLeaderEpochRequestTopicPartition](i32, i32.from(2), i32),
			),
		),
		errorFormat: customError(setLeaderEpochError, func(r *kmsg.OffsetForLeaderEpochResponse) int16 {
			return firstOrZero(firstOrZero(r.Topics).Partitions).ErrorCode
		}),
	},
}

var listOffsetsAccess = rules(onEach(opDescribe, topicResource,
	func(r *kmsg.ListOffsetsRequest) *[]kmsg.ListOffsetsRequestTopic { return &r.Topics },
	func(t kmsg.ListOffsetsRequestTopic) string { return t.Topic },
	func(r *kmsg.ListOffsetsResponse) *[]kmsg.ListOffsetsResponseTopic { return &r.Topics },
))

// setListOffsetsError sets an error for each partition of the request.
func setListOffsetsError(req *kmsg.ListOffsetsRequest, resp *kmsg.ListOffsetsResponse, code int16) {
	resp.Topics = mapItems(req.Topics, func(t kmsg.ListOffsetsRequestTopic, r *kmsg.ListOffsetsResponseTopic) {
		r.Topic = t.Topic
		r.Partitions = mapItems(t.Partitions,
			func(p kmsg.ListOffsetsRequestTopicPartition, r *kmsg.ListOffsetsResponseTopicPartition) {
				r.Partition, r.ErrorCode = p.Partition, code
			})
	})
}

var deleteRecordsAccess = rules(onEach(opDelete, topicResource,
	func(r *kmsg.DeleteRecordsRequest) *[]kmsg.DeleteRecordsRequestTopic { return &r.Topics },
	func(t kmsg.DeleteRecordsRequestTopic) string { return t.Topic },
	func(r *kmsg.DeleteRecordsResponse) *[]kmsg.DeleteRecordsResponseTopic { return &r.Topics },
))

// setDeleteRecordsError sets an error for each partition of the request.
func setDeleteRecordsError(req *kmsg.DeleteRecordsRequest, resp *kmsg.DeleteRecordsResponse, code int16) {
	resp.Topics = mapItems(req.Topics, func(t kmsg.DeleteRecordsRequestTopic, r *kmsg.DeleteRecordsResponseTopic) {
		r.Topic = t.Topic
		r.Partitions = mapItems(t.Partitions,
			func(p kmsg.DeleteRecordsRequestTopicPartition, r *kmsg.DeleteRecordsResponseTopicPartition) {
				r.Partition, r.ErrorCode, r.LowWatermark = p.Partition, code, -1
			})
	})
}

var offsetForLeaderEpochAccess = rules(onEach(opDescribe, topicResource,
	func(r *kmsg.OffsetForLeaderEpochRequest) *[]kmsg.OffsetForLeaderEpochRequestTopic { return &r.Topics },
	func(t kmsg.OffsetForLeaderEpochRequestTopic) string { return t.Topic },
	func(r *kmsg.OffsetForLeaderEpochResponse) *[]kmsg.OffsetForLeaderEpochResponseTopic { return &r.Topics },
).unlessCluster(opClusterAction))

// setLeaderEpochError sets an error for each partition of the request.
func setLeaderEpochError(req *kmsg.OffsetForLeaderEpochRequest, resp *kmsg.OffsetForLeaderEpochResponse, code int16) {
	setPartition := func(
		p kmsg.OffsetForLeaderEpochRequestTopicPartition, r *kmsg.OffsetForLeaderEpochResponseTopicPartition,
	) {
		r.Partition, r.ErrorCode, r.LeaderEpoch, r.EndOffset = p.Partition, code, -1, -1
	}
	resp.Topics = mapItems(req.Topics,
		func(t kmsg.OffsetForLeaderEpochRequestTopic, r *kmsg.OffsetForLeaderEpochResponseTopic) {
			r.Topic, r.Partitions = t.Topic, mapItems(t.Partitions, setPartition)
		})
}
