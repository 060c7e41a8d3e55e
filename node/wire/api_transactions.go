package wire

import (
	"cmp"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Transactions. Clients send these requests to the coordinator of a transactional id; brokers send
// WriteTxnMarkers, and AddPartitionsToTxn from version 4 on, to one another.

var transactionAPIs = []API{
	{Key: kmsg.AddPartitionsToTxn, Min: 0, Max: 5, Destination: Coordinator,
		access:         addPartitionsToTxnAccess,
		KeyType:        TransactionKey,
		coordinatorKey: keyOf(func(r *kmsg.AddPartitionsToTxnRequest) string { return r.TransactionalID }),
		split: splitByKey(
			func(r *kmsg.AddPartitionsToTxnRequest) *[]kmsg.AddPartitionsToTxnRequestTransaction {
				return &r.Transactions
			},
			func(t kmsg.AddPartitionsToTxnRequestTransaction) string { return t.TransactionalID },
			func(r *kmsg.AddPartitionsToTxnResponse) *[]kmsg.AddPartitionsToTxnResponseTransaction {
				return &r.Transactions
			},
		).from(addPartitionsBrokerVersion),
		request: newSchema(3,
			structs[kmsg.AddPartitionsToTxnRequestTransaction](
				text(TransactionalID), i64, i16, i8,
				structs[kmsg.AddPartitionsToTxnRequestTransactionTopic](topicName, values[int32](i32)),
			).from(4),
			text(TransactionalID).to(3), i64.to(3), i16.to(3),
			structs[kmsg.AddPartitionsToTxnRequestTopic](topicName, values[int32](i32)).to(3),
		),
		errorFormat: customError(setAddPartitionsError, addPartitionsError),
	},
	{Key: kmsg.AddOffsetsToTxn, Min: 0, Max: 4, Destination: Coordinator,
		access:         addOffsetsToTxnAccess,
		KeyType:        TransactionKey,
		coordinatorKey: keyOf(func(r *kmsg.AddOffsetsToTxnRequest) string { return r.TransactionalID }),
		request:        newSchema(3, text(TransactionalID), i64, i16, groupID),
		errorFormat:    topLevelError(func(r *kmsg.AddOffsetsToTxnResponse) *int16 { return &r.ErrorCode }),
	},
	{Key: kmsg.EndTxn, Min: 0, Max: 5, Destination: Coordinator,
		access: rules(onNamed(opWrite, transactionResource, func(r *kmsg.EndTxnRequest) string {
			return r.TransactionalID
		})),
		KeyType:        TransactionKey,
		coordinatorKey: keyOf(func(r *kmsg.EndTxnRequest) string { return r.TransactionalID }),
		request:        newSchema(3, text(TransactionalID), i64, i16, i8),
		errorFormat: customError(func(_ *kmsg.EndTxnRequest, r *kmsg.EndTxnResponse, code int16) {
			r.ErrorCode, r.ProducerID, r.ProducerEpoch = code, -1, -1
		}, func(r *kmsg.EndTxnResponse) int16 { return r.ErrorCode }),
	},
	{Key: kmsg.WriteTxnMarkers, Min: 1, Max: 2, Destination: PartitionLeader,
		access: rules(onCluster(opClusterAction).unlessCluster(opAlter)),
		request: newSchema(1,
			structs[kmsg.WriteTxnMarkersRequestMarker](
				i64, i16, i8,
				structs[kmsg.WriteTxnMarkersRequestMarkerTopic](topicName, values[int32](i32)),
				i32, i8.from(2),
			),
		),
		errorFormat: customError(setMarkersError, func(r *kmsg.WriteTxnMarkersResponse) int16 {
			return firstOrZero(firstOrZero(firstOrZero(r.Markers).Topics).Partitions).ErrorCode
		}),
	},
}

var addPartitionsToTxnAccess = rules(
	onNamed(opWrite, transactionResource, func(r *kmsg.AddPartitionsToTxnRequest) string {
		return r.TransactionalID
	}).inVersions(0, addPartitionsBrokerVersion-1),
	customRule("WRITE on all TOPICs", authorizeAddedPartitions).inVersions(0, addPartitionsBrokerVersion-1),
	wholeRequest("from version 4 on only CLUSTER_ACTION on CLUSTER",
		func(client Permissions, _ kmsg.Request) *kerr.Error {
			return require(client, ClusterAction(opClusterAction))
		}).inVersions(addPartitionsBrokerVersion, always),
)

// addPartitionsBrokerVersion is the first version of AddPartitionsToTxn with several transactions, which
// only brokers send.
const addPartitionsBrokerVersion = 4

// authorizeAddedPartitions refuses all partitions if one topic is denied.
func authorizeAddedPartitions(a *Authorization, req *kmsg.AddPartitionsToTxnRequest) {
	resp, refused := ErrorResponse(req, kerr.OperationNotAttempted.Code).(*kmsg.AddPartitionsToTxnResponse), false
	for _, t := range resp.Topics {
		if reason := require(a.client, TopicAction(opWrite, t.Topic)); reason != nil {
			refused = true
			for i := range t.Partitions {
				t.Partitions[i].ErrorCode = reason.Code
			}
		}
	}
	if refused {
		a.refuseWith(resp)
	}
}

// setAddPartitionsError sets an error for each partition of the request.
func setAddPartitionsError(req *kmsg.AddPartitionsToTxnRequest, resp *kmsg.AddPartitionsToTxnResponse, code int16) {
	if req.Version < addPartitionsBrokerVersion {
		resp.Topics = mapItems(req.Topics,
			func(t kmsg.AddPartitionsToTxnRequestTopic, r *kmsg.AddPartitionsToTxnResponseTopic) {
				r.Topic = t.Topic
				r.Partitions = mapItems(t.Partitions,
					func(index int32, r *kmsg.AddPartitionsToTxnResponseTopicPartition) {
						r.Partition, r.ErrorCode = index, code
					})
			})
		return
	}
	setTopic := func(
		t kmsg.AddPartitionsToTxnRequestTransactionTopic, r *kmsg.AddPartitionsToTxnResponseTransactionTopic,
	) {
		r.Topic = t.Topic
		r.Partitions = mapItems(t.Partitions,
			func(index int32, r *kmsg.AddPartitionsToTxnResponseTransactionTopicPartition) {
				r.Partition, r.ErrorCode = index, code
			})
	}
	resp.Transactions = mapItems(req.Transactions,
		func(x kmsg.AddPartitionsToTxnRequestTransaction, r *kmsg.AddPartitionsToTxnResponseTransaction) {
			r.TransactionalID, r.Topics = x.TransactionalID, mapItems(x.Topics, setTopic)
		})
}

// addPartitionsError returns the error code of an AddPartitionsToTxn response.
func addPartitionsError(r *kmsg.AddPartitionsToTxnResponse) int16 {
	return cmp.Or(r.ErrorCode, firstOrZero(firstOrZero(r.Topics).Partitions).ErrorCode,
		firstOrZero(firstOrZero(firstOrZero(r.Transactions).Topics).Partitions).ErrorCode)
}

var addOffsetsToTxnAccess = rules(
	onNamed(opWrite, transactionResource, func(r *kmsg.AddOffsetsToTxnRequest) string { return r.TransactionalID }),
	onNamed(opRead, groupResource, func(r *kmsg.AddOffsetsToTxnRequest) string { return r.Group }),
)

// setMarkersError sets an error for each partition of each marker.
func setMarkersError(req *kmsg.WriteTxnMarkersRequest, resp *kmsg.WriteTxnMarkersResponse, code int16) {
	setTopic := func(t kmsg.WriteTxnMarkersRequestMarkerTopic, r *kmsg.WriteTxnMarkersResponseMarkerTopic) {
		r.Topic = t.Topic
		r.Partitions = mapItems(t.Partitions, func(index int32, r *kmsg.WriteTxnMarkersResponseMarkerTopicPartition) {
			r.Partition, r.ErrorCode = index, code
		})
	}
	resp.Markers = mapItems(req.Markers,
		func(m kmsg.WriteTxnMarkersRequestMarker, r *kmsg.WriteTxnMarkersResponseMarker) {
			r.ProducerID, r.Topics = m.ProducerID, mapItems(m.Topics, setTopic)
		})
}
