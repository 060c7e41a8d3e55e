package wire

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The members of share groups (KIP-932).

var shareGroupAPIs = []API{
	{Key: kmsg.ShareGroupHeartbeat, Min: 1, Max: 1, Destination: Coordinator,
		deniesSilently: true,
		access:         shareGroupHeartbeatAccess,
		coordinatorKey: keyOf(func(r *kmsg.ShareGroupHeartbeatRequest) string { return r.GroupID }),
		request: newSchema(0,
			groupID, memberID, i32, clientText.optional(), values[string](topicName).nullableFrom(0),
		),
		errorFormat: topLevelError(func(r *kmsg.ShareGroupHeartbeatResponse) *int16 { return &r.ErrorCode }),
	},
	{Key: kmsg.ShareGroupDescribe, Min: 1, Max: 1, Destination: Coordinator,
		deniesSilently: true,
		access: rules(
			onEach(opDescribe, groupResource, shareGroupIDs, itself, describedShareGroups),
			onResponse("DESCRIBE on all assigned TOPICs", hideShareGroups),
		),
		limitItems: repeatedNames(shareGroupIDs),
		split:      splitByKey(shareGroupIDs, itself, describedShareGroups),
		request:    newSchema(0, values[string](groupID), i8),
		errorFormat: customError(
			func(req *kmsg.ShareGroupDescribeRequest, resp *kmsg.ShareGroupDescribeResponse, code int16) {
				resp.Groups = mapItems(req.GroupIDs, func(id string, r *kmsg.ShareGroupDescribeResponseGroup) {
					r.GroupID, r.ErrorCode = id, code
				})
			}, func(r *kmsg.ShareGroupDescribeResponse) int16 { return firstOrZero(r.Groups).ErrorCode }),
	},
}

func shareGroupIDs(r *kmsg.ShareGroupDescribeRequest) *[]string { return &r.GroupIDs }

func describedShareGroups(r *kmsg.ShareGroupDescribeResponse) *[]kmsg.ShareGroupDescribeResponseGroup {
	return &r.Groups
}

var shareGroupHeartbeatAccess = rules(
	onNamed(opRead, groupResource, func(r *kmsg.ShareGroupHeartbeatRequest) string { return r.GroupID }),
	onSubscription(func(r *kmsg.ShareGroupHeartbeatRequest) []string { return r.SubscribedTopicNames }),
)

// hideShareGroups replaces each group with a topic that the client may not describe by an error.
func hideShareGroups(client Permissions, resp *kmsg.ShareGroupDescribeResponse) {
	for i := range resp.Groups {
		g := &resp.Groups[i]
		if mayDescribeShareAssignments(client, g) {
			limitOperations(client, groupResource, g.GroupID, &g.AuthorizedOperations)
			continue
		}
		hidden := kmsg.NewShareGroupDescribeResponseGroup()
		hidden.GroupID, hidden.ErrorCode = g.GroupID, kerr.TopicAuthorizationFailed.Code
		hidden.ErrorMessage = new("the group has topics that the client may not describe")
		*g = hidden
	}
}

func mayDescribeShareAssignments(client Permissions, g *kmsg.ShareGroupDescribeResponseGroup) bool {
	for _, m := range g.Members {
		for _, t := range m.Assignment.TopicPartitions {
			if !client.Require(TopicAction(opDescribe, t.Topic)) {
				return false
			}
		}
	}
	return true
}
