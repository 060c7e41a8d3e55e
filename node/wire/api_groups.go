package wire

import (
	"cmp"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Groups and their offsets. Error responses are those of Kafka's GroupCoordinatorService.

var groupAPIs = []API{
	{Key: kmsg.FindCoordinator, Min: 0, Max: 6, Destination: AnyBroker,
		access: findCoordinatorAccess,
		request: newSchema(3,
			text(CoordinatorKey).to(3), i8.from(1), values[string](text(CoordinatorKey)).from(4),
		),
		errorFormat: customError(setFindCoordinatorError, func(r *kmsg.FindCoordinatorResponse) int16 {
			return cmp.Or(r.ErrorCode, firstOrZero(r.Coordinators).ErrorCode)
		}),
	},
	{Key: kmsg.OffsetCommit, Min: 2, Max: 10, Destination: Coordinator,
		access:         offsetCommitAccess,
		AlwaysWrites:   true,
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
		AlwaysWrites:   true,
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
	{Key: kmsg.OffsetFetch, Min: 1, Max: 10, Destination: Coordinator,
		access:         offsetFetchAccess,
		coordinatorKey: keyOf(func(r *kmsg.OffsetFetchRequest) string { return r.Group }),
		split: splitByKey(
			func(r *kmsg.OffsetFetchRequest) *[]kmsg.OffsetFetchRequestGroup { return &r.Groups },
			func(g kmsg.OffsetFetchRequestGroup) string { return g.Group },
			func(r *kmsg.OffsetFetchResponse) *[]kmsg.OffsetFetchResponseGroup { return &r.Groups },
		).from(8),
		request: newSchema(6,
			groupID.to(7),
			structs[kmsg.OffsetFetchRequestTopic](topicName, values[int32](i32)).to(7).nullableFrom(2),
			structs[kmsg.OffsetFetchRequestGroup](
				groupID, memberID.optional().from(9), i32.from(9),
				structs[kmsg.OffsetFetchRequestGroupTopic](topicName.to(9), topicID.from(10), values[int32](i32)).nullableFrom(8),
			).from(8),
			i8.from(7),
		),
		errorFormat: customError(setOffsetFetchError, func(r *kmsg.OffsetFetchResponse) int16 {
			return cmp.Or(r.ErrorCode, firstOrZero(r.Groups).ErrorCode, firstOrZero(firstOrZero(r.Topics).Partitions).ErrorCode)
		}),
	},
	{Key: kmsg.OffsetDelete, Min: 0, Max: 0, Destination: Coordinator,
		access:         offsetDeleteAccess,
		AlwaysWrites:   true,
		coordinatorKey: keyOf(func(r *kmsg.OffsetDeleteRequest) string { return r.Group }),
		request: newSchema(never,
			groupID,
			structs[kmsg.OffsetDeleteRequestTopic](topicName, structs[kmsg.OffsetDeleteRequestTopicPartition](i32)),
		),
		errorFormat: topLevelError(func(r *kmsg.OffsetDeleteResponse) *int16 { return &r.ErrorCode }),
	},
	{Key: kmsg.JoinGroup, Min: 0, Max: 9, Destination: Coordinator,
		access:         rules(onNamed(opRead, groupResource, func(r *kmsg.JoinGroupRequest) string { return r.Group })),
		coordinatorKey: keyOf(func(r *kmsg.JoinGroupRequest) string { return r.Group }),
		request: newSchema(6,
			groupID, i32, i32.from(1), memberID, memberID.optional().from(5), clientText,
			structs[kmsg.JoinGroupRequestProtocol](clientText, requiredBytes),
			clientText.optional().from(8),
		),
		errorFormat: customError(func(_ *kmsg.JoinGroupRequest, resp *kmsg.JoinGroupResponse, code int16) {
			resp.ErrorCode, resp.Generation = code, -1
		}, func(r *kmsg.JoinGroupResponse) int16 { return r.ErrorCode }),
	},
	{Key: kmsg.SyncGroup, Min: 0, Max: 5, Destination: Coordinator,
		access:         rules(onNamed(opRead, groupResource, func(r *kmsg.SyncGroupRequest) string { return r.Group })),
		coordinatorKey: keyOf(func(r *kmsg.SyncGroupRequest) string { return r.Group }),
		request: newSchema(4,
			groupID, i32, memberID, memberID.optional().from(3), clientText.optional().from(5), clientText.optional().from(5),
			structs[kmsg.SyncGroupRequestGroupAssignment](memberID, requiredBytes),
		),
		errorFormat: customError(func(_ *kmsg.SyncGroupRequest, resp *kmsg.SyncGroupResponse, code int16) {
			resp.ErrorCode, resp.MemberAssignment = code, []byte{}
		}, func(r *kmsg.SyncGroupResponse) int16 { return r.ErrorCode }),
	},
	{Key: kmsg.Heartbeat, Min: 0, Max: 4, Destination: Coordinator,
		access:         rules(onNamed(opRead, groupResource, func(r *kmsg.HeartbeatRequest) string { return r.Group })),
		coordinatorKey: keyOf(func(r *kmsg.HeartbeatRequest) string { return r.Group }),
		request:        newSchema(4, groupID, i32, memberID, memberID.optional().from(3)),
		errorFormat:    topLevelError(func(r *kmsg.HeartbeatResponse) *int16 { return &r.ErrorCode }),
	},
	{Key: kmsg.LeaveGroup, Min: 0, Max: 5, Destination: Coordinator,
		access:         rules(onNamed(opRead, groupResource, func(r *kmsg.LeaveGroupRequest) string { return r.Group })),
		coordinatorKey: keyOf(func(r *kmsg.LeaveGroupRequest) string { return r.Group }),
		request: newSchema(4,
			groupID, memberID.to(2),
			structs[kmsg.LeaveGroupRequestMember](memberID, memberID.optional(), clientText.optional().from(5)).from(3),
		),
		errorFormat: topLevelError(func(r *kmsg.LeaveGroupResponse) *int16 { return &r.ErrorCode }),
	},
	// Lists the groups of all coordinators on the broker that gets the request.
	{Key: kmsg.ListGroups, Min: 0, Max: 5, Destination: Coordinator,
		access:      listGroupsAccess,
		request:     newSchema(3, values[string](text(Filter)).from(4), values[string](text(Filter)).from(5)),
		errorFormat: topLevelError(func(r *kmsg.ListGroupsResponse) *int16 { return &r.ErrorCode }),
	},
	{Key: kmsg.DescribeGroups, Min: 0, Max: 6, Destination: Coordinator,
		access: describeGroupsAccess,
		split: splitByKey(func(r *kmsg.DescribeGroupsRequest) *[]string { return &r.Groups }, itself,
			func(r *kmsg.DescribeGroupsResponse) *[]kmsg.DescribeGroupsResponseGroup { return &r.Groups }),
		request: newSchema(5, values[string](groupID), i8.from(3)),
		errorFormat: customError(func(req *kmsg.DescribeGroupsRequest, resp *kmsg.DescribeGroupsResponse, code int16) {
			resp.Groups = mapItems(req.Groups, func(id string, r *kmsg.DescribeGroupsResponseGroup) { r.Group, r.ErrorCode = id, code })
		}, func(r *kmsg.DescribeGroupsResponse) int16 { return firstOrZero(r.Groups).ErrorCode }),
	},
	{Key: kmsg.DeleteGroups, Min: 0, Max: 3, Destination: Coordinator,
		access:       deleteGroupsAccess,
		AlwaysWrites: true,
		split: splitByKey(func(r *kmsg.DeleteGroupsRequest) *[]string { return &r.Groups }, itself,
			func(r *kmsg.DeleteGroupsResponse) *[]kmsg.DeleteGroupsResponseGroup { return &r.Groups }).unique(),
		request: newSchema(2, values[string](groupID)),
		errorFormat: customError(func(req *kmsg.DeleteGroupsRequest, resp *kmsg.DeleteGroupsResponse, code int16) {
			resp.Groups = mapItems(req.Groups, func(id string, r *kmsg.DeleteGroupsResponseGroup) { r.Group, r.ErrorCode = id, code })
		}, func(r *kmsg.DeleteGroupsResponse) int16 { return firstOrZero(r.Groups).ErrorCode }),
	},
	{Key: kmsg.ConsumerGroupHeartbeat, Min: 0, Max: 1, Destination: Coordinator,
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
		access:           consumerGroupDescribeAccess,
		ConsumerProtocol: true,
		split: splitByKey(func(r *kmsg.ConsumerGroupDescribeRequest) *[]string { return &r.Groups }, itself,
			func(r *kmsg.ConsumerGroupDescribeResponse) *[]kmsg.ConsumerGroupDescribeResponseGroup {
				return &r.Groups
			}),
		request: newSchema(0, values[string](groupID), i8),
		errorFormat: customError(func(req *kmsg.ConsumerGroupDescribeRequest, resp *kmsg.ConsumerGroupDescribeResponse, code int16) {
			resp.Groups = mapItems(req.Groups, func(id string, r *kmsg.ConsumerGroupDescribeResponseGroup) { r.Group, r.ErrorCode = id, code })
		}, func(r *kmsg.ConsumerGroupDescribeResponse) int16 { return firstOrZero(r.Groups).ErrorCode }),
	},
}

// findCoordinatorKeysVersion is the first version of FindCoordinator with several keys.
const findCoordinatorKeysVersion = 4

// setFindCoordinatorError sets an error in the response, or from version 4 on for each key.
func setFindCoordinatorError(req *kmsg.FindCoordinatorRequest, resp *kmsg.FindCoordinatorResponse, code int16) {
	if req.Version < findCoordinatorKeysVersion {
		resp.ErrorCode, resp.NodeID, resp.Port = code, -1, -1
		return
	}
	resp.Coordinators = mapItems(req.CoordinatorKeys, func(key string, r *kmsg.FindCoordinatorResponseCoordinator) {
		r.Key, r.ErrorCode, r.NodeID, r.Port = key, code, -1, -1
	})
}

// setOffsetCommitError sets an error for each partition of the request.
func setOffsetCommitError(req *kmsg.OffsetCommitRequest, resp *kmsg.OffsetCommitResponse, code int16) {
	resp.Topics = mapItems(req.Topics, func(t kmsg.OffsetCommitRequestTopic, r *kmsg.OffsetCommitResponseTopic) {
		r.Topic, r.TopicID = t.Topic, t.TopicID
		r.Partitions = mapItems(t.Partitions, func(p kmsg.OffsetCommitRequestTopicPartition, r *kmsg.OffsetCommitResponseTopicPartition) {
			r.Partition, r.ErrorCode = p.Partition, code
		})
	})
}

// setTxnOffsetCommitError sets an error for each partition of the request.
func setTxnOffsetCommitError(req *kmsg.TxnOffsetCommitRequest, resp *kmsg.TxnOffsetCommitResponse, code int16) {
	resp.Topics = mapItems(req.Topics, func(t kmsg.TxnOffsetCommitRequestTopic, r *kmsg.TxnOffsetCommitResponseTopic) {
		r.Topic, r.TopicID = t.Topic, t.TopicID
		r.Partitions = mapItems(t.Partitions, func(p kmsg.TxnOffsetCommitRequestTopicPartition, r *kmsg.TxnOffsetCommitResponseTopicPartition) {
			r.Partition, r.ErrorCode = p.Partition, code
		})
	})
}

// First versions of OffsetFetch whose response has an error code of its own, and with several
// groups.
const (
	offsetFetchErrorVersion  = 2
	offsetFetchGroupsVersion = 8
)

// setOffsetFetchError sets an error where the version has it: for each group, in the response, or
// for each partition.
func setOffsetFetchError(req *kmsg.OffsetFetchRequest, resp *kmsg.OffsetFetchResponse, code int16) {
	switch {
	case req.Version >= offsetFetchGroupsVersion:
		resp.Groups = mapItems(req.Groups, func(g kmsg.OffsetFetchRequestGroup, r *kmsg.OffsetFetchResponseGroup) {
			r.Group, r.ErrorCode = g.Group, code
		})
	case req.Version >= offsetFetchErrorVersion:
		resp.ErrorCode = code
	default:
		resp.Topics = mapItems(req.Topics, func(t kmsg.OffsetFetchRequestTopic, r *kmsg.OffsetFetchResponseTopic) {
			r.Topic = t.Topic
			r.Partitions = mapItems(t.Partitions, func(index int32, r *kmsg.OffsetFetchResponseTopicPartition) {
				r.Partition, r.Offset, r.LeaderEpoch, r.Metadata, r.ErrorCode = index, -1, -1, new(string), code
			})
		})
	}
}
