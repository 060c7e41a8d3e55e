package wire

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Groups with the consumer protocol (KIP-848).

var consumerGroupAPIs = []API{
	{Key: kmsg.ConsumerGroupHeartbeat, Min: 0, Max: 1, Destination: Coordinator,
		deniesSilently:   true,
		access:           consumerGroupHeartbeatAccess,
		ConsumerProtocol: true,
		coordinatorKey:   keyOf(func(r *kmsg.ConsumerGroupHeartbeatRequest) string { return r.Group }),
		request: newSchema(0,
			groupID, memberID, i32, memberID.optional(), clientText.optional(), i32,
			values[string](topicName).nullableFrom(0), text(TopicPattern).optional().from(1), clientText.optional(),
			structs[kmsg.ConsumerGroupHeartbeatRequestTopic](topicID, values[int32](i32)).nullableFrom(0),
		),
		errorFormat: topLevelError(func(r *kmsg.ConsumerGroupHeartbeatResponse) *int16 { return &r.ErrorCode }),
	},
	{Key: kmsg.ConsumerGroupDescribe, Min: 0, Max: 1, Destination: Coordinator,
		deniesSilently:   true,
		access:           consumerGroupDescribeAccess,
		limitItems:       repeatedNames(func(r *kmsg.ConsumerGroupDescribeRequest) *[]string { return &r.Groups }),
		ConsumerProtocol: true,
		split: splitByKey(func(r *kmsg.ConsumerGroupDescribeRequest) *[]string { return &r.Groups }, itself,
			func(r *kmsg.ConsumerGroupDescribeResponse) *[]kmsg.ConsumerGroupDescribeResponseGroup {
				return &r.Groups
			}),
		request: newSchema(0, values[string](groupID), i8),
		errorFormat: customError(
			func(req *kmsg.ConsumerGroupDescribeRequest, resp *kmsg.ConsumerGroupDescribeResponse, code int16) {
				resp.Groups = mapItems(req.Groups, func(id string, r *kmsg.ConsumerGroupDescribeResponseGroup) {
					r.Group = id
					r.ErrorCode = code
				})
			}, func(r *kmsg.ConsumerGroupDescribeResponse) int16 { return firstOrZero(r.Groups).ErrorCode }),
	},
}

// The coordinator lets a regular expression match only the topics that the client sees.
var consumerGroupHeartbeatAccess = rules(
	onNamed(opRead, groupResource, func(r *kmsg.ConsumerGroupHeartbeatRequest) string { return r.Group }),
	onSubscription(func(r *kmsg.ConsumerGroupHeartbeatRequest) []string { return r.SubscribedTopicNames }),
)

// onSubscription requires that the client may describe all topics to which it subscribes.
func onSubscription[Q kmsg.Request](topics func(Q) []string) accessRule {
	return wholeRequest("DESCRIBE on all subscribed TOPICs", func(client Permissions, req Q) (reason *kerr.Error) {
		for _, name := range topics(req) {
			reason = cmp.Or(reason, require(client, TopicAction(opDescribe, name)))
		}
		return reason
	})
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
