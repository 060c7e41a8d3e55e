package wire

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The access rules of the APIs in api_transactions.go.

var addPartitionsToTxnAccess = rules(
	onNamed(opWrite, transactionResource, func(r *kmsg.AddPartitionsToTxnRequest) string { return r.TransactionalID }).inVersions(0, addPartitionsBrokerVersion-1),
	customRule("WRITE on all TOPICs", authorizeAddedPartitions).inVersions(0, addPartitionsBrokerVersion-1),
	wholeRequest("from version 4 on only CLUSTER_ACTION on CLUSTER", func(client Permissions, _ kmsg.Request) *kerr.Error {
		return require(client, ClusterAction(opClusterAction))
	}).inVersions(addPartitionsBrokerVersion, always),
)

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

var addOffsetsToTxnAccess = rules(
	onNamed(opWrite, transactionResource, func(r *kmsg.AddOffsetsToTxnRequest) string { return r.TransactionalID }),
	onNamed(opRead, groupResource, func(r *kmsg.AddOffsetsToTxnRequest) string { return r.Group }),
)

var describeProducersAccess = rules(onEach(opRead, topicResource,
	func(r *kmsg.DescribeProducersRequest) *[]kmsg.DescribeProducersRequestTopic { return &r.Topics },
	func(t kmsg.DescribeProducersRequestTopic) string { return t.Topic },
	func(r *kmsg.DescribeProducersResponse) *[]kmsg.DescribeProducersResponseTopic { return &r.Topics },
))

var describeTransactionsAccess = rules(
	onEach(opDescribe, transactionResource,
		func(r *kmsg.DescribeTransactionsRequest) *[]string { return &r.TransactionalIDs }, itself,
		func(r *kmsg.DescribeTransactionsResponse) *[]kmsg.DescribeTransactionsResponseTransactionState {
			return &r.TransactionStates
		},
	),
	onResponse("DESCRIBE on a TOPIC to see it", hideTransactionTopics),
)

func hideTransactionTopics(client Permissions, resp *kmsg.DescribeTransactionsResponse) {
	for i := range resp.TransactionStates {
		keepDescribable(client, topicResource, &resp.TransactionStates[i].Topics,
			func(t *kmsg.DescribeTransactionsResponseTransactionStateTopic) string { return t.Topic })
	}
}

var listTransactionsAccess = rules(onResponse("DESCRIBE on a TRANSACTIONAL_ID to see it", hideTransactions))

func hideTransactions(client Permissions, resp *kmsg.ListTransactionsResponse) {
	keepDescribable(client, transactionResource, &resp.TransactionStates,
		func(t *kmsg.ListTransactionsResponseTransactionState) string { return t.TransactionalID })
}
