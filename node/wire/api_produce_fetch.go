package wire

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
)

// Produce and Fetch, and the ids of producers.

var produceFetchAPIs = []API{
	// Listed from v0 although v0 to v2 are refused when used: older librdkafka looks for exactly
	// these versions before it compresses (KAFKA-18659).
	{Key: kmsg.Produce, Min: 0, Max: 13, minServed: 3, Destination: PartitionLeader,
		deniesSilently: true,
		access:         produceAccess,
		request: newSchema(9,
			text(TransactionalID).optional().from(3), i16, i32,
			structs[kmsg.ProduceRequestTopic](
				topicName.to(12), topicID.from(13),
				structs[kmsg.ProduceRequestTopicPartition](i32, records),
			),
		),
		errorFormat: customError(setProduceError, func(r *kmsg.ProduceResponse) int16 {
			return firstOrZero(firstOrZero(r.Topics).Partitions).ErrorCode
		}),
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
}

var produceAccess = rules(
	wholeRequest("WRITE on TRANSACTIONAL_ID for transactional batches", checkProducedTransaction),
	eachItem("WRITE on each TOPIC",
		func(r *kmsg.ProduceRequest) *[]kmsg.ProduceRequestTopic { return &r.Topics },
		func(client Permissions, r *kmsg.ProduceRequest, t *kmsg.ProduceRequestTopic) *kerr.Error {
			return requireTopic(client, opWrite, r.Version >= 13, t.Topic, t.TopicID)
		},
		func(r *kmsg.ProduceResponse) *[]kmsg.ProduceResponseTopic { return &r.Topics },
	),
)

func checkProducedTransaction(client Permissions, req *kmsg.ProduceRequest) *kerr.Error {
	if req.TransactionID == nil || !slices.ContainsFunc(req.Topics, hasTransactionalBatch) {
		return nil
	}
	return require(client, Action{opWrite, transactionResource, *req.TransactionID})
}

func hasTransactionalBatch(t kmsg.ProduceRequestTopic) bool {
	return slices.ContainsFunc(t.Partitions, func(p kmsg.ProduceRequestTopicPartition) bool {
		return len(p.Records) >= record.HeaderSize && record.Batch(p.Records).IsTransactional()
	})
}

// setProduceError sets an error for each partition of the request.
func setProduceError(req *kmsg.ProduceRequest, resp *kmsg.ProduceResponse, code int16) {
	resp.Topics = mapItems(req.Topics, func(t kmsg.ProduceRequestTopic, r *kmsg.ProduceResponseTopic) {
		r.Topic, r.TopicID = t.Topic, t.TopicID
		r.Partitions = mapItems(t.Partitions,
			func(p kmsg.ProduceRequestTopicPartition, r *kmsg.ProduceResponseTopicPartition) {
				r.Partition, r.ErrorCode, r.BaseOffset = p.Partition, code, -1
			})
	})
}

// A request in a fetch session does not name the partitions that it reads. The broker calls MayFetch for
// them.
var fetchAccess = rules(accessRule{
	"READ on each TOPIC of the session; replicas CLUSTER_ACTION on CLUSTER", func(*Authorization) {},
})

// setFetchError sets an error in the response, and up to version 12 for each partition, too.
func setFetchError(req *kmsg.FetchRequest, resp *kmsg.FetchResponse, code int16) {
	resp.ErrorCode, resp.SessionID = code, req.SessionID
	if req.Version >= fetchTopLevelErrorVersion {
		return
	}
	resp.Topics = mapItems(req.Topics, func(t kmsg.FetchRequestTopic, r *kmsg.FetchResponseTopic) {
		r.Topic = t.Topic
		r.Partitions = mapItems(t.Partitions,
			func(p kmsg.FetchRequestTopicPartition, r *kmsg.FetchResponseTopicPartition) {
				r.Partition, r.ErrorCode, r.HighWatermark = p.Partition, code, -1
			})
	})
}

// fetchTopLevelErrorVersion is the first version of Fetch in which an error for the whole request
// is only in the response itself, not in its partitions.
const fetchTopLevelErrorVersion = 13

// MayFetch reports whether a consumer, or a replica, may fetch from a topic.
func MayFetch(client Permissions, isReplica bool, topic string) bool {
	if isReplica {
		return client.Require(ClusterAction(opClusterAction))
	}
	return client.Require(TopicAction(opRead, topic))
}

var initProducerIDAccess = rules(wholeRequest(
	"WRITE on TRANSACTIONAL_ID; without one WRITE on any TOPIC, or IDEMPOTENT_WRITE on CLUSTER", checkProducer))

func checkProducer(client Permissions, req *kmsg.InitProducerIDRequest) *kerr.Error {
	switch {
	case req.TransactionalID != nil:
		return require(client, Action{opWrite, transactionResource, *req.TransactionalID})
	case client.HasAny(opWrite, topicResource):
		return nil
	}
	return require(client, ClusterAction(kmsg.ACLOperationIdempotentWrite))
}
