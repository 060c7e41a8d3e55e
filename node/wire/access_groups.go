package wire

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/mutant"
)

// The access rules of the APIs in api_groups.go. Those about offsets are in access_offsets.go.

var findCoordinatorAccess = rules(
	wholeRequest("DESCRIBE on each GROUP or TRANSACTIONAL_ID", func(client Permissions, r *kmsg.FindCoordinatorRequest) *kerr.Error {
		return checkCoordinatorKey(client, r, &r.CoordinatorKey)
	}).inVersions(0, findCoordinatorKeysVersion-1),
	eachItem("DESCRIBE on each GROUP or TRANSACTIONAL_ID",
		func(r *kmsg.FindCoordinatorRequest) *[]string { return &r.CoordinatorKeys },
		checkCoordinatorKey,
		func(r *kmsg.FindCoordinatorResponse) *[]kmsg.FindCoordinatorResponseCoordinator {
			return &r.Coordinators
		},
	),
)

func checkCoordinatorKey(client Permissions, req *kmsg.FindCoordinatorRequest, key *string) *kerr.Error {
	const groupKey, transactionKey = 0, 1
	switch req.CoordinatorType {
	case groupKey:
		return require(client, Action{opDescribe, groupResource, *key})
	case transactionKey:
		return require(client, Action{opDescribe, transactionResource, *key})
	}
	return require(client, ClusterAction(opClusterAction))
}

var listGroupsAccess = rules(onResponse("DESCRIBE on a GROUP to see it", hideGroups).unlessCluster(opDescribe))

func hideGroups(client Permissions, resp *kmsg.ListGroupsResponse) {
	keepDescribable(client, groupResource, &resp.Groups, func(g *kmsg.ListGroupsResponseGroup) string { return g.Group })
}

var describeGroupsAccess = rules(
	onEach(opDescribe, groupResource,
		func(r *kmsg.DescribeGroupsRequest) *[]string { return &r.Groups }, itself,
		func(r *kmsg.DescribeGroupsResponse) *[]kmsg.DescribeGroupsResponseGroup { return &r.Groups },
	),
	onResponse("", limitDescribedGroups),
)

func limitDescribedGroups(client Permissions, resp *kmsg.DescribeGroupsResponse) {
	for i := range resp.Groups {
		limitOperations(client, groupResource, resp.Groups[i].Group, &resp.Groups[i].AuthorizedOperations)
	}
}

var deleteGroupsAccess = rules(onEach(opDelete, groupResource,
	func(r *kmsg.DeleteGroupsRequest) *[]string { return &r.Groups }, itself,
	func(r *kmsg.DeleteGroupsResponse) *[]kmsg.DeleteGroupsResponseGroup { return &r.Groups },
))

// The coordinator lets a regular expression match only the topics that the client sees.
var consumerGroupHeartbeatAccess = rules(
	onNamed(opRead, groupResource, func(r *kmsg.ConsumerGroupHeartbeatRequest) string { return r.Group }),
	wholeRequest("DESCRIBE on all subscribed TOPICs", checkSubscription),
)

func checkSubscription(client Permissions, req *kmsg.ConsumerGroupHeartbeatRequest) (reason *kerr.Error) {
	if mutant.On("J10") { // J10: the rule of an API ignores a field
		return nil
	}
	for _, name := range req.SubscribedTopicNames {
		reason = cmp.Or(reason, require(client, TopicAction(opDescribe, name)))
	}
	return reason
}

var consumerGroupDescribeAccess = rules(
	onEach(opDescribe, groupResource,
		func(r *kmsg.ConsumerGroupDescribeRequest) *[]string { return &r.Groups }, itself,
		func(r *kmsg.ConsumerGroupDescribeResponse) *[]kmsg.ConsumerGroupDescribeResponseGroup {
			return &r.Groups
		},
	),
	onResponse("DESCRIBE on all assigned TOPICs", hideConsumerGroups),
)

// hideConsumerGroups replaces each group with a topic that the client may not describe by an error.
func hideConsumerGroups(client Permissions, resp *kmsg.ConsumerGroupDescribeResponse) {
	for i := range resp.Groups {
		g := &resp.Groups[i]
		if mayDescribeAssignments(client, g) {
			limitOperations(client, groupResource, g.Group, &g.AuthorizedOperations)
			continue
		}
		hidden := kmsg.NewConsumerGroupDescribeResponseGroup()
		hidden.Group, hidden.ErrorCode = g.Group, kerr.TopicAuthorizationFailed.Code
		hidden.ErrorMessage = new("the group has topics that the client may not describe")
		*g = hidden
	}
}

func mayDescribeAssignments(client Permissions, g *kmsg.ConsumerGroupDescribeResponseGroup) bool {
	for _, m := range g.Members {
		for _, t := range slices.Concat(m.Assignment.TopicPartitions, m.TargetAssignment.TopicPartitions) {
			if !client.Require(TopicAction(opDescribe, t.Topic)) {
				return false
			}
		}
	}
	return true
}
