package wire

import "github.com/twmb/franz-go/pkg/kmsg"

// The members of classic groups.

var classicGroupAPIs = []API{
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
			groupID, i32, memberID, memberID.optional().from(3), clientText.optional().from(5),
			clientText.optional().from(5),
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
		access: rules(onNamed(opRead, groupResource, func(r *kmsg.LeaveGroupRequest) string {
			return r.Group
		})),
		coordinatorKey: keyOf(func(r *kmsg.LeaveGroupRequest) string { return r.Group }),
		request: newSchema(4,
			groupID, memberID.to(2),
			structs[kmsg.LeaveGroupRequestMember](memberID, memberID.optional(), clientText.optional().from(5)).from(3),
		),
		errorFormat: topLevelError(func(r *kmsg.LeaveGroupResponse) *int16 { return &r.ErrorCode }),
	},
}
