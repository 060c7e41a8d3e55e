package wire

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The requests of a share session (KIP-932).

var shareFetchAPIs = []API{
	{Key: kmsg.ShareFetch, Min: 1, Max: 2, Destination: PartitionLeader,
		deniesSilently: true,
		access:         shareSessionAccess(func(r *kmsg.ShareFetchRequest) *string { return r.GroupID }),
		request: newSchema(
			0,
			groupID.optional(),
			memberID.optional(),
			i32,
			i32,
			i32,
			i32,
			i32.from(1),
			i32.from(1),
			i8.from(2),
			i8.from(2),
			structs[kmsg.ShareFetchRequestTopic](topicID, structs[kmsg.ShareFetchRequestTopicPartition](
				i32, i32.to(0),
				structs[kmsg.ShareFetchRequestTopicPartitionAcknowledgementBatch](i64, i64, values[int8](i8)),
			)),
			structs[kmsg.ShareFetchRequestForgottenTopicsData](topicID, values[int32](i32)),
		),
		errorFormat: topLevelError(func(r *kmsg.ShareFetchResponse) *int16 { return &r.ErrorCode }),
	},
	{Key: kmsg.ShareAcknowledge, Min: 1, Max: 2, Destination: PartitionLeader,
		deniesSilently: true,
		access:         shareSessionAccess(func(r *kmsg.ShareAcknowledgeRequest) *string { return r.GroupID }),
		request: newSchema(0,
			groupID.optional(), memberID.optional(), i32, i8.from(2),
			structs[kmsg.ShareAcknowledgeRequestTopic](topicID, structs[kmsg.ShareAcknowledgeRequestTopicPartition](
				i32,
				structs[kmsg.ShareAcknowledgeRequestTopicPartitionAcknowledgementBatch](i64, i64, values[int8](i8)),
			)),
		),
		errorFormat: topLevelError(func(r *kmsg.ShareAcknowledgeResponse) *int16 { return &r.ErrorCode }),
	},
}

// shareSessionAccess returns the rules for a request of a share session. As for Fetch, the broker calls MayFetch for
// the partitions.
func shareSessionAccess[Q kmsg.Request](group func(Q) *string) []accessRule {
	return rules(
		wholeRequest("READ on GROUP", func(client Permissions, req Q) *kerr.Error {
			if group(req) == nil {
				return kerr.InvalidRequest
			}
			return require(client, Action{opRead, groupResource, *group(req)})
		}),
		accessRule{"READ on each TOPIC of the session", func(*Authorization) {}},
	)
}
