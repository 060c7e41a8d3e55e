package wire

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Reading the offsets of groups.

var offsetFetchAPIs = []API{
	{Key: kmsg.OffsetFetch, Min: 1, Max: 10, Destination: Coordinator,
		access:         offsetFetchAccess,
		limitItems:     limitRepeatedOffsets,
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
				structs[kmsg.OffsetFetchRequestGroupTopic](
					topicName.to(9), topicID.from(10), values[int32](i32),
				).nullableFrom(8),
			).from(8),
			i8.from(7),
		),
		errorFormat: customError(setOffsetFetchError, func(r *kmsg.OffsetFetchResponse) int16 {
			return cmp.Or(
				r.ErrorCode,
				firstOrZero(r.Groups).ErrorCode,
				firstOrZero(firstOrZero(r.Topics).Partitions).ErrorCode,
			)
		}),
	},
}

// limitRepeatedOffsets removes excess repeats from an OffsetFetch request: of partitions, and of groups
// without topics, which stand for all their offsets.
func limitRepeatedOffsets(r kmsg.Request) error {
	type topic struct {
		group, name string
		id          [16]byte
	}
	req, partitions := r.(*kmsg.OffsetFetchRequest), partitionCounts[topic]{}
	for i := range req.Topics {
		partitions.removeExcess(topic{name: req.Topics[i].Topic}, &req.Topics[i].Partitions)
	}
	for _, g := range req.Groups {
		for i, t := range g.Topics {
			partitions.removeExcess(topic{g.Group, t.Topic, t.TopicID}, &g.Topics[i].Partitions)
		}
	}
	groups := counts[string]{}
	req.Groups = slices.DeleteFunc(req.Groups, func(g kmsg.OffsetFetchRequestGroup) bool {
		return len(g.Topics) == 0 && groups.isExcess(g.Group)
	})
	return nil
}

// The topics of OffsetFetch are checked in the response, because a request without topics means all.
var offsetFetchAccess = rules(
	customRule("DESCRIBE on GROUP and each TOPIC", authorizeOffsetFetch).inVersions(0, offsetFetchGroupsVersion-1),
	eachItem("",
		func(r *kmsg.OffsetFetchRequest) *[]kmsg.OffsetFetchRequestGroup { return &r.Groups },
		func(client Permissions, _ *kmsg.OffsetFetchRequest, g *kmsg.OffsetFetchRequestGroup) *kerr.Error {
			return require(client, Action{opDescribe, groupResource, g.Group})
		},
		func(r *kmsg.OffsetFetchResponse) *[]kmsg.OffsetFetchResponseGroup { return &r.Groups },
	),
	customRule("", authorizeGroupOffsets),
)

// authorizeOffsetFetch is the rule for the versions with one group.
func authorizeOffsetFetch(a *Authorization, req *kmsg.OffsetFetchRequest) {
	if reason := require(a.client, Action{opDescribe, groupResource, req.Group}); reason != nil {
		a.refuse(reason)
		return
	}
	addEdit(a, func(client Permissions, resp *kmsg.OffsetFetchResponse) {
		if len(req.Topics) == 0 {
			keepDescribable(client, topicResource, &resp.Topics, func(t *kmsg.OffsetFetchResponseTopic) string {
				return t.Topic
			})
		}
		for _, t := range resp.Topics {
			hideOffsets(t.Partitions, require(client, TopicAction(opDescribe, t.Topic)))
		}
	})
}

// hideOffsets replaces offsets by an error, unless that is nil.
func hideOffsets[P kmsg.OffsetFetchResponseTopicPartition | kmsg.OffsetFetchResponseGroupTopicPartition](
	partitions []P, reason *kerr.Error,
) {
	if reason == nil {
		return
	}
	for i := range partitions {
		p := kmsg.OffsetFetchResponseTopicPartition(partitions[i])
		p.Offset, p.LeaderEpoch, p.Metadata, p.ErrorCode = -1, -1, new(string), reason.Code
		partitions[i] = P(p)
	}
}

// First versions of OffsetFetch whose response has an error code of its own, and with several
// groups.
const (
	offsetFetchErrorVersion  = 2
	offsetFetchGroupsVersion = 8
)

// authorizeGroupOffsets is the rule for the topics in the versions with several groups.
func authorizeGroupOffsets(a *Authorization, req *kmsg.OffsetFetchRequest) {
	wantsAll := map[string]bool{} // a group may be named twice
	for _, g := range req.Groups {
		wantsAll[g.Group] = wantsAll[g.Group] || len(g.Topics) == 0
	}
	addEdit(a, func(client Permissions, resp *kmsg.OffsetFetchResponse) {
		for i := range resp.Groups {
			hideGroupOffsets(client, &resp.Groups[i], wantsAll[resp.Groups[i].Group], req.Version >= 10)
		}
	})
}

func hideGroupOffsets(client Permissions, g *kmsg.OffsetFetchResponseGroup, wantsAll, byID bool) {
	if wantsAll {
		keepDescribable(client, topicResource, &g.Topics, func(t *kmsg.OffsetFetchResponseGroupTopic) string {
			return cmp.Or(t.Topic, client.TopicName(t.TopicID))
		})
	}
	for _, t := range g.Topics {
		hideOffsets(t.Partitions, requireTopic(client, opDescribe, byID, t.Topic, t.TopicID))
	}
}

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
