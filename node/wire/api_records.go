package wire

import (
	"cmp"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Records: producing, reading, deleting, and the offsets of partitions.

var recordAPIs = []API{
	// Listed from v0 although v0 to v2 are refused when used: older librdkafka looks for exactly
	// these versions before it compresses (KAFKA-18659).
	{Key: kmsg.Produce, Min: 0, Max: 13, minServed: 3, Destination: PartitionLeader,
		access: produceAccess,
		request: newSchema(9,
			text(TransactionalID).optional().from(3), i16, i32,
			structs[kmsg.ProduceRequestTopic](
				topicName.to(12), topicID.from(13),
				structs[kmsg.ProduceRequestTopicPartition](i32, records),
			),
		),
		errorFormat: customError(setProduceError, func(r *kmsg.ProduceResponse) int16 { return firstOrZero(firstOrZero(r.Topics).Partitions).ErrorCode }),
	},
	// Tag 0 of a partition is the replica's directory (KIP-853), tag 1 its high watermark
	// (KIP-1166). Tag 0 of the request is the cluster id, tag 1 the replica's id and epoch
	// (KIP-903).
	{Key: kmsg.Fetch, Min: 4, Max: 18, Destination: PartitionLeader,
		access: fetchAccess,
		request: newSchema(12,
			i32.to(14), i32, i32, i32.from(3), i8.from(4), i32.from(7), i32.from(7),
			structs[kmsg.FetchRequestTopic](
				topicName.to(12), topicID.from(13),
				structs[kmsg.FetchRequestTopicPartition](
					i32, i32.from(9), i64, i32.from(12), i64.from(5), i32,
				).withTags(map[uint32]fields{0: {list: []field{uuid(NodeProperty)}}, 1: {list: []field{i64}}}),
			),
			structs[kmsg.FetchRequestForgottenTopic](
				topicName.to(12), topicID.from(13), values[int32](i32),
			).from(7),
			clientText.from(11),
		).withTags(map[uint32]fields{
			0: {list: []field{text(ClusterID).optional()}},
			1: {list: []field{i32, i64, nestedTags}},
		}),
		errorFormat: customError(setFetchError, func(r *kmsg.FetchResponse) int16 {
			return cmp.Or(r.ErrorCode, firstOrZero(firstOrZero(r.Topics).Partitions).ErrorCode)
		}),
	},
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
	// A request with a transactional id is for the transaction coordinator.
	{Key: kmsg.InitProducerID, Min: 0, Max: 5, Destination: AnyBroker,
		access: initProducerIDAccess,
		request: newSchema(2,
			text(TransactionalID).optional(), i32, i64.from(3), i16.from(3),
		),
		errorFormat: customError(func(_ *kmsg.InitProducerIDRequest, r *kmsg.InitProducerIDResponse, code int16) {
			r.ErrorCode, r.ProducerID, r.ProducerEpoch = code, -1, -1
		}, func(r *kmsg.InitProducerIDResponse) int16 { return r.ErrorCode }),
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

// setProduceError sets an error for each partition of the request.
func setProduceError(req *kmsg.ProduceRequest, resp *kmsg.ProduceResponse, code int16) {
	resp.Topics = mapItems(req.Topics, func(t kmsg.ProduceRequestTopic, r *kmsg.ProduceResponseTopic) {
		r.Topic, r.TopicID = t.Topic, t.TopicID
		r.Partitions = mapItems(t.Partitions, func(p kmsg.ProduceRequestTopicPartition, r *kmsg.ProduceResponseTopicPartition) {
			r.Partition, r.ErrorCode, r.BaseOffset = p.Partition, code, -1
		})
	})
}

// fetchTopLevelErrorVersion is the first version of Fetch in which an error for the whole request
// is only in the response itself, not in its partitions.
const fetchTopLevelErrorVersion = 13

// setFetchError sets an error in the response, and up to version 12 for each partition, too.
func setFetchError(req *kmsg.FetchRequest, resp *kmsg.FetchResponse, code int16) {
	if resp.ErrorCode, resp.SessionID = code, req.SessionID; req.Version >= fetchTopLevelErrorVersion {
		return
	}
	resp.Topics = mapItems(req.Topics, func(t kmsg.FetchRequestTopic, r *kmsg.FetchResponseTopic) {
		r.Topic = t.Topic
		r.Partitions = mapItems(t.Partitions, func(p kmsg.FetchRequestTopicPartition, r *kmsg.FetchResponseTopicPartition) {
			r.Partition, r.ErrorCode, r.HighWatermark = p.Partition, code, -1
		})
	})
}

// setListOffsetsError sets an error for each partition of the request.
func setListOffsetsError(req *kmsg.ListOffsetsRequest, resp *kmsg.ListOffsetsResponse, code int16) {
	resp.Topics = mapItems(req.Topics, func(t kmsg.ListOffsetsRequestTopic, r *kmsg.ListOffsetsResponseTopic) {
		r.Topic = t.Topic
		r.Partitions = mapItems(t.Partitions, func(p kmsg.ListOffsetsRequestTopicPartition, r *kmsg.ListOffsetsResponseTopicPartition) {
			r.Partition, r.ErrorCode = p.Partition, code
		})
	})
}

// setDeleteRecordsError sets an error for each partition of the request.
func setDeleteRecordsError(req *kmsg.DeleteRecordsRequest, resp *kmsg.DeleteRecordsResponse, code int16) {
	resp.Topics = mapItems(req.Topics, func(t kmsg.DeleteRecordsRequestTopic, r *kmsg.DeleteRecordsResponseTopic) {
		r.Topic = t.Topic
		r.Partitions = mapItems(t.Partitions, func(p kmsg.DeleteRecordsRequestTopicPartition, r *kmsg.DeleteRecordsResponseTopicPartition) {
			r.Partition, r.ErrorCode, r.LowWatermark = p.Partition, code, -1
		})
	})
}

// setLeaderEpochError sets an error for each partition of the request.
func setLeaderEpochError(req *kmsg.OffsetForLeaderEpochRequest, resp *kmsg.OffsetForLeaderEpochResponse, code int16) {
	resp.Topics = mapItems(req.Topics, func(t kmsg.OffsetForLeaderEpochRequestTopic, r *kmsg.OffsetForLeaderEpochResponseTopic) {
		r.Topic = t.Topic
		r.Partitions = mapItems(t.Partitions, func(p kmsg.OffsetForLeaderEpochRequestTopicPartition, r *kmsg.OffsetForLeaderEpochResponseTopicPartition) {
			r.Partition, r.ErrorCode, r.LeaderEpoch, r.EndOffset = p.Partition, code, -1, -1
		})
	})
}
