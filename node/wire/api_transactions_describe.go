package wire

import "github.com/twmb/franz-go/pkg/kmsg"

// Describing transactions and producers (KIP-664).

var describeTransactionAPIs = []API{
	{Key: kmsg.DescribeProducers, Min: 0, Max: 0, Destination: PartitionLeader,
		access:     describeProducersAccess,
		limitItems: limitRepeatedProducers,
		request:    newSchema(0, structs[kmsg.DescribeProducersRequestTopic](topicName, values[int32](i32))),
		errorFormat: customError(setDescribeProducersError, func(r *kmsg.DescribeProducersResponse) int16 {
			return firstOrZero(firstOrZero(r.Topics).Partitions).ErrorCode
		}),
	},
	{Key: kmsg.DescribeTransactions, Min: 0, Max: 0, Destination: Coordinator,
		access:     describeTransactionsAccess,
		limitItems: repeatedNames(func(r *kmsg.DescribeTransactionsRequest) *[]string { return &r.TransactionalIDs }),
		KeyType:    TransactionKey,
		split: splitByKey(func(r *kmsg.DescribeTransactionsRequest) *[]string { return &r.TransactionalIDs }, itself,
			func(r *kmsg.DescribeTransactionsResponse) *[]kmsg.DescribeTransactionsResponseTransactionState {
				return &r.TransactionStates
			}),
		request: newSchema(0, values[string](text(TransactionalID))),
		errorFormat: customError(
			func(req *kmsg.DescribeTransactionsRequest, resp *kmsg.DescribeTransactionsResponse, code int16) {
				resp.TransactionStates = mapItems(req.TransactionalIDs,
					func(id string, r *kmsg.DescribeTransactionsResponseTransactionState) {
						r.TransactionalID, r.ErrorCode = id, code
					})
			}, func(r *kmsg.DescribeTransactionsResponse) int16 { return firstOrZero(r.TransactionStates).ErrorCode }),
	},
	// Lists the transactions of all coordinators on the broker that gets the request.
	{Key: kmsg.ListTransactions, Min: 0, Max: 2, Destination: Coordinator,
		access: listTransactionsAccess,
		request: newSchema(0,
			values[string](text(Filter)), values[int64](i64), i64.from(1), text(Filter).optional().from(2),
		),
		errorFormat: topLevelError(func(r *kmsg.ListTransactionsResponse) *int16 { return &r.ErrorCode }),
	},
}

var describeProducersAccess = rules(onEach(opRead, topicResource,
	func(r *kmsg.DescribeProducersRequest) *[]kmsg.DescribeProducersRequestTopic { return &r.Topics },
	func(t kmsg.DescribeProducersRequestTopic) string { return t.Topic },
	func(r *kmsg.DescribeProducersResponse) *[]kmsg.DescribeProducersResponseTopic { return &r.Topics },
))

// setDescribeProducersError sets an error for each partition of the request.
func setDescribeProducersError(req *kmsg.DescribeProducersRequest, resp *kmsg.DescribeProducersResponse, code int16) {
	resp.Topics = mapItems(req.Topics,
		func(t kmsg.DescribeProducersRequestTopic, r *kmsg.DescribeProducersResponseTopic) {
			r.Topic = t.Topic
			r.Partitions = mapItems(t.Partitions, func(index int32, r *kmsg.DescribeProducersResponseTopicPartition) {
				r.Partition, r.ErrorCode = index, code
			})
		})
}

// limitRepeatedProducers removes excess repeats of partitions from a DescribeProducers request.
func limitRepeatedProducers(req kmsg.Request) error {
	topics, partitions := req.(*kmsg.DescribeProducersRequest).Topics, partitionCounts[string]{}
	for i := range topics {
		partitions.removeExcess(topics[i].Topic, &topics[i].Partitions)
	}
	return nil
}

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
