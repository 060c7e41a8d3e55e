package wire

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
)

// The access rules of the APIs in api_records.go.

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

// A request in a fetch session does not name the partitions that it reads. The broker calls MayFetch for
// them.
var fetchAccess = rules(accessRule{"READ on each TOPIC of the session; replicas CLUSTER_ACTION on CLUSTER", func(*Authorization) {}})

// MayFetch reports whether a consumer, or a replica, may fetch from a topic.
func MayFetch(client Permissions, isReplica bool, topic string) bool {
	if isReplica {
		return client.Require(ClusterAction(opClusterAction))
	}
	return client.Require(TopicAction(opRead, topic))
}

var listOffsetsAccess = rules(onEach(opDescribe, topicResource,
	func(r *kmsg.ListOffsetsRequest) *[]kmsg.ListOffsetsRequestTopic { return &r.Topics },
	func(t kmsg.ListOffsetsRequestTopic) string { return t.Topic },
	func(r *kmsg.ListOffsetsResponse) *[]kmsg.ListOffsetsResponseTopic { return &r.Topics },
))

var deleteRecordsAccess = rules(onEach(opDelete, topicResource,
	func(r *kmsg.DeleteRecordsRequest) *[]kmsg.DeleteRecordsRequestTopic { return &r.Topics },
	func(t kmsg.DeleteRecordsRequestTopic) string { return t.Topic },
	func(r *kmsg.DeleteRecordsResponse) *[]kmsg.DeleteRecordsResponseTopic { return &r.Topics },
))

var offsetForLeaderEpochAccess = rules(onEach(opDescribe, topicResource,
	func(r *kmsg.OffsetForLeaderEpochRequest) *[]kmsg.OffsetForLeaderEpochRequestTopic { return &r.Topics },
	func(t kmsg.OffsetForLeaderEpochRequestTopic) string { return t.Topic },
	func(r *kmsg.OffsetForLeaderEpochResponse) *[]kmsg.OffsetForLeaderEpochResponseTopic { return &r.Topics },
).unlessCluster(opClusterAction))

var initProducerIDAccess = rules(wholeRequest("WRITE on TRANSACTIONAL_ID; without one WRITE on any TOPIC, or IDEMPOTENT_WRITE on CLUSTER", checkProducer))

func checkProducer(client Permissions, req *kmsg.InitProducerIDRequest) *kerr.Error {
	switch {
	case req.TransactionalID != nil:
		return require(client, Action{opWrite, transactionResource, *req.TransactionalID})
	case client.HasAny(opWrite, topicResource):
		return nil
	}
	return require(client, ClusterAction(kmsg.ACLOperationIdempotentWrite))
}
