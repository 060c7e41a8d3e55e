package broker

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
)

// accessOf returns what a request does with the state of its coordinator.
func accessOf(req kmsg.Request) coordinator.Access {
	switch req := req.(type) {
	case *kmsg.ListGroupsRequest, *kmsg.DescribeGroupsRequest, *kmsg.ConsumerGroupDescribeRequest,
		*kmsg.ListTransactionsRequest, *kmsg.DescribeTransactionsRequest:
		return coordinator.Reads
	case *kmsg.OffsetFetchRequest:
		return coordinator.ReadsLatest
	case *kmsg.HeartbeatRequest:
		return coordinator.MayWrite
	case *kmsg.ConsumerGroupHeartbeatRequest:
		if !changesMember(req) {
			return coordinator.MayWrite
		}
	case *kmsg.AddPartitionsToTxnRequest:
		adds := func(x kmsg.AddPartitionsToTxnRequestTransaction) bool { return !x.VerifyOnly }
		if len(req.Transactions) > 0 && !slices.ContainsFunc(req.Transactions, adds) {
			return coordinator.MayWrite
		}
	}
	return coordinator.Writes
}

// changesMember reports whether a member joins, leaves, or sends its subscription or settings.
func changesMember(req *kmsg.ConsumerGroupHeartbeatRequest) bool {
	return req.MemberEpoch <= 0 || req.SubscribedTopicNames != nil || req.SubscribedTopicRegex != nil ||
		req.ServerAssignor != nil || req.RebalanceTimeoutMillis >= 0
}
