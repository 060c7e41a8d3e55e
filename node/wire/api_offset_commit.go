package wire

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Committing and deleting the offsets of groups.

var offsetCommitAPIs = []API{
	{Key: kmsg.OffsetCommit, Min: 2, Max: 10, Destination: Coordinator,
		access:         offsetCommitAccess,
		coordinatorKey: keyOf(func(r *kmsg.OffsetCommitRequest) string { return r.Group }),
		request: newSchema(8,
			groupID, i32, memberID, memberID.optional().from(7), i64.to(4),
			structs[kmsg.OffsetCommitRequestTopic](
				topicName.to(9), topicID.from(10),
				structs[kmsg.OffsetCommitRequestTopicPartition](i32, i64, i32.from(6), clientText.optional()),
			),
		),
		errorFormat: customError(setOffsetCommitError, func(r *kmsg.OffsetCommitResponse) int16 {
			return firstOrZero(firstOrZero(r.Topics).Partitions).ErrorCode
		}),
	},
	{Key: kmsg.TxnOffsetCommit, Min: 0, Max: 6, Destination: Coordinator,
		access:         txnOffsetCommitAccess,
		coordinatorKey: keyOf(func(r *kmsg.TxnOffsetCommitRequest) string { return r.Group }),
		request: newSchema(3,
			text(TransactionalID), groupID, i64, i16, i32.from(3), memberID.from(3), memberID.optional().from(3),
			structs[kmsg.TxnOffsetCommitRequestTopic](
				topicName.to(5), topicID.from(6),
				structs[kmsg.TxnOffsetCommitRequestTopicPartition](i32, i64, i32.from(2), clientText.optional()),
			),
		),
		errorFormat: customError(setTxnOffsetCommitError, func(r *kmsg.TxnOffsetCommitResponse) int16 {
			return firstOrZero(firstOrZero(r.Topics).Partitions).ErrorCode
		}),
	},
	{Key: kmsg.OffsetDelete, Min: 0, Max: 0, Destination: Coordinator,
		access:         offsetDeleteAccess,
		coordinatorKey: keyOf(func(r *kmsg.OffsetDeleteRequest) string { return r.Group }),
		request: newSchema(never,
			groupID,
			structs[kmsg.OffsetDeleteRequestTopic](topicName, structs[kmsg.OffsetDeleteRequestTopicPartition](i32)),
		),
		errorFormat: topLevelError(func(r *kmsg.OffsetDeleteResponse) *int16 { return &r.ErrorCode }),
	},
}

var offsetCommitAccess = rules(
	onNamed(opRead, groupResource, func(r *kmsg.OffsetCommitRequest) string { return r.Group }),
	eachItem("READ on each TOPIC",
		func(r *kmsg.OffsetCommitRequest) *[]kmsg.OffsetCommitRequestTopic { return &r.Topics },
		func(client Permissions, r *kmsg.OffsetCommitRequest, t *kmsg.OffsetCommitRequestTopic) *kerr.Error {
			return requireTopic(client, opRead, r.Version >= 10, t.Topic, t.TopicID)
		},
		func(r *kmsg.OffsetCommitResponse) *[]kmsg.OffsetCommitResponseTopic { return &r.Topics },
	),
)

// setOffsetCommitError sets an error for each partition of the request.
func setOffsetCommitError(req *kmsg.OffsetCommitRequest, resp *kmsg.OffsetCommitResponse, code int16) {
	resp.Topics = mapItems(req.Topics, func(t kmsg.OffsetCommitRequestTopic, r *kmsg.OffsetCommitResponseTopic) {
		r.Topic, r.TopicID = t.Topic, t.TopicID
		r.Partitions = mapItems(t.Partitions,
			func(p kmsg.OffsetCommitRequestTopicPartition, r *kmsg.OffsetCommitResponseTopicPartition) {
				r.Partition, r.ErrorCode = p.Partition, code
			})
	})
}

var txnOffsetCommitAccess = rules(
	onNamed(opWrite, transactionResource, func(r *kmsg.TxnOffsetCommitRequest) string { return r.TransactionalID }),
	onNamed(opRead, groupResource, func(r *kmsg.TxnOffsetCommitRequest) string { return r.Group }),
	eachItem("READ on each TOPIC",
		func(r *kmsg.TxnOffsetCommitRequest) *[]kmsg.TxnOffsetCommitRequestTopic { return &r.Topics },
		func(client Permissions, r *kmsg.TxnOffsetCommitRequest, t *kmsg.TxnOffsetCommitRequestTopic) *kerr.Error {
			return requireTopic(client, opRead, r.Version >= 6, t.Topic, t.TopicID)
		},
		func(r *kmsg.TxnOffsetCommitResponse) *[]kmsg.TxnOffsetCommitResponseTopic { return &r.Topics },
	),
)

// setTxnOffsetCommitError sets an error for each partition of the request.
func setTxnOffsetCommitError(req *kmsg.TxnOffsetCommitRequest, resp *kmsg.TxnOffsetCommitResponse, code int16) {
	resp.Topics = mapItems(req.Topics, func(t kmsg.TxnOffsetCommitRequestTopic, r *kmsg.TxnOffsetCommitResponseTopic) {
		r.Topic, r.TopicID = t.Topic, t.TopicID
		r.Partitions = mapItems(t.Partitions,
			func(p kmsg.TxnOffsetCommitRequestTopicPartition, r *kmsg.TxnOffsetCommitResponseTopicPartition) {
				r.Partition, r.ErrorCode = p.Partition, code
			})
	})
}

var offsetDeleteAccess = rules(
	onNamed(opDelete, groupResource, func(r *kmsg.OffsetDeleteRequest) string { return r.Group }),
	customRule("READ on each TOPIC", authorizeDeletedOffsets),
)

func authorizeDeletedOffsets(a *Authorization, req *kmsg.OffsetDeleteRequest) {
	var denied []kmsg.OffsetDeleteResponseTopic
	allowed := *req
	allowed.Topics = withoutDenied(req.Topics, func(t *kmsg.OffsetDeleteRequestTopic) bool {
		reason := require(a.client, TopicAction(opRead, t.Topic))
		if reason != nil {
			partitions := mapItems(t.Partitions,
				func(p kmsg.OffsetDeleteRequestTopicPartition, r *kmsg.OffsetDeleteResponseTopicPartition) {
					r.Partition, r.ErrorCode = p.Partition, reason.Code
				})
			denied = append(denied, kmsg.OffsetDeleteResponseTopic{Topic: t.Topic, Partitions: partitions})
		}
		return reason != nil
	})
	a.Request = &allowed
	addEdit(a, func(_ Permissions, resp *kmsg.OffsetDeleteResponse) {
		if resp.ErrorCode == 0 {
			resp.Topics = append(resp.Topics, denied...)
		}
	})
}
