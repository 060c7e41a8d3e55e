package wire

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// The start offsets of share groups (KIP-932).

type (
	shareOffsetsQuery = kmsg.DescribeShareGroupOffsetsRequestGroup
	shareOffsetsGroup = kmsg.DescribeShareGroupOffsetsResponseGroup
	shareOffsetsTopic = kmsg.DescribeShareGroupOffsetsResponseGroupTopic
)

var shareOffsetAPIs = []API{
	{Key: kmsg.DescribeShareGroupOffsets, Min: 0, Max: 1, Destination: Coordinator,
		deniesSilently: true,
		access: rules(
			onEach(opDescribe, groupResource, shareOffsetsQueries, queriedShareGroup, shareOffsetsGroups),
			customRule("DESCRIBE on each TOPIC", authorizeShareOffsets),
		),
		limitItems: limitRepeatedShareOffsets,
		split:      splitByKey(shareOffsetsQueries, queriedShareGroup, shareOffsetsGroups),
		request: newSchema(0, structs[shareOffsetsQuery](
			groupID,
			structs[kmsg.DescribeShareGroupOffsetsRequestGroupTopic](topicName, values[int32](i32)).nullableFrom(0),
		)),
		errorFormat: customError(
			func(req *kmsg.DescribeShareGroupOffsetsRequest, resp *kmsg.DescribeShareGroupOffsetsResponse, code int16) {
				resp.Groups = mapItems(req.Groups, func(g shareOffsetsQuery, r *shareOffsetsGroup) {
					r.GroupID, r.ErrorCode = g.GroupID, code
				})
			}, func(r *kmsg.DescribeShareGroupOffsetsResponse) int16 { return firstOrZero(r.Groups).ErrorCode }),
	},
	{Key: kmsg.AlterShareGroupOffsets, Min: 0, Max: 0, Destination: Coordinator,
		access: rules(
			onNamed(opRead, groupResource, func(r *kmsg.AlterShareGroupOffsetsRequest) string { return r.GroupID }),
			customRule("READ on each TOPIC", authorizeAlteredShareOffsets),
		),
		coordinatorKey: keyOf(func(r *kmsg.AlterShareGroupOffsetsRequest) string { return r.GroupID }),
		request: newSchema(0, groupID, structs[kmsg.AlterShareGroupOffsetsRequestTopic](
			topicName, structs[kmsg.AlterShareGroupOffsetsRequestTopicPartition](i32, i64),
		)),
		errorFormat: topLevelError(func(r *kmsg.AlterShareGroupOffsetsResponse) *int16 { return &r.ErrorCode }),
	},
	{Key: kmsg.DeleteShareGroupOffsets, Min: 0, Max: 0, Destination: Coordinator,
		access: rules(
			onNamed(opDelete, groupResource, func(r *kmsg.DeleteShareGroupOffsetsRequest) string { return r.GroupID }),
			customRule("READ on each TOPIC", authorizeDeletedShareOffsets),
		),
		coordinatorKey: keyOf(func(r *kmsg.DeleteShareGroupOffsetsRequest) string { return r.GroupID }),
		request:        newSchema(0, groupID, structs[kmsg.DeleteShareGroupOffsetsRequestTopic](topicName)),
		errorFormat:    topLevelError(func(r *kmsg.DeleteShareGroupOffsetsResponse) *int16 { return &r.ErrorCode }),
	},
}

func shareOffsetsQueries(r *kmsg.DescribeShareGroupOffsetsRequest) *[]shareOffsetsQuery {
	return &r.Groups
}
func shareOffsetsGroups(r *kmsg.DescribeShareGroupOffsetsResponse) *[]shareOffsetsGroup {
	return &r.Groups
}
func queriedShareGroup(g shareOffsetsQuery) string { return g.GroupID }

// limitRepeatedShareOffsets removes excess repeats of partitions, and of groups without topics, which stand for all
// their partitions.
func limitRepeatedShareOffsets(r kmsg.Request) error {
	req := r.(*kmsg.DescribeShareGroupOffsetsRequest)
	partitions, groups := partitionCounts[[2]string]{}, counts[string]{}
	for _, g := range req.Groups {
		for i, t := range g.Topics {
			partitions.removeExcess([2]string{g.GroupID, t.Topic}, &g.Topics[i].Partitions)
		}
	}
	req.Groups = slices.DeleteFunc(req.Groups, func(g shareOffsetsQuery) bool {
		return len(g.Topics) == 0 && groups.isExcess(g.GroupID)
	})
	return nil
}

// authorizeShareOffsets checks the topics in the response, because a group without topics means all.
func authorizeShareOffsets(a *Authorization, req *kmsg.DescribeShareGroupOffsetsRequest) {
	wantsAll := map[string]bool{} // a group may be named twice
	for _, g := range req.Groups {
		wantsAll[g.GroupID] = wantsAll[g.GroupID] || len(g.Topics) == 0
	}
	addEdit(a, func(client Permissions, resp *kmsg.DescribeShareGroupOffsetsResponse) {
		for i := range resp.Groups {
			g := &resp.Groups[i]
			if wantsAll[g.GroupID] {
				keepDescribable(client, topicResource, &g.Topics, func(t *shareOffsetsTopic) string { return t.Topic })
			}
			for j := range g.Topics {
				hideShareOffsets(client, &g.Topics[j])
			}
		}
	})
}

// hideShareOffsets replaces the offsets of a topic by errors, unless the client may describe it.
func hideShareOffsets(client Permissions, t *shareOffsetsTopic) {
	reason := require(client, TopicAction(opDescribe, t.Topic))
	if reason == nil {
		return
	}
	t.TopicID = [16]byte{}
	for i, p := range t.Partitions {
		t.Partitions[i] = kmsg.DescribeShareGroupOffsetsResponseGroupTopicPartition{
			Partition: p.Partition, StartOffset: -1, Lag: -1, ErrorCode: reason.Code, ErrorMessage: &reason.Description,
		}
	}
}

func authorizeAlteredShareOffsets(a *Authorization, req *kmsg.AlterShareGroupOffsetsRequest) {
	type result = kmsg.AlterShareGroupOffsetsResponseTopicPartition
	var denied []kmsg.AlterShareGroupOffsetsResponseTopic
	allowed := *req
	allowed.Topics = withoutDenied(req.Topics, func(t *kmsg.AlterShareGroupOffsetsRequestTopic) bool {
		reason := require(a.client, TopicAction(opRead, t.Topic))
		if reason == nil {
			return false
		}
		partitions := mapItems(
			t.Partitions,
			func(p kmsg.AlterShareGroupOffsetsRequestTopicPartition, r *result) {
				r.Partition, r.ErrorCode, r.ErrorMessage = p.Partition, reason.Code, &reason.Description
			},
		)
		denied = append(denied, kmsg.AlterShareGroupOffsetsResponseTopic{Topic: t.Topic, Partitions: partitions})
		return true
	})
	a.Request = &allowed
	addEdit(a, func(_ Permissions, resp *kmsg.AlterShareGroupOffsetsResponse) {
		if resp.ErrorCode == 0 {
			resp.Topics = append(denied, resp.Topics...)
		}
	})
}

func authorizeDeletedShareOffsets(a *Authorization, req *kmsg.DeleteShareGroupOffsetsRequest) {
	var denied []kmsg.DeleteShareGroupOffsetsResponseTopic
	allowed := *req
	allowed.Topics = withoutDenied(req.Topics, func(t *kmsg.DeleteShareGroupOffsetsRequestTopic) bool {
		reason := require(a.client, TopicAction(opRead, t.Topic))
		if reason != nil {
			denied = append(denied, kmsg.DeleteShareGroupOffsetsResponseTopic{
				Topic: t.Topic, ErrorCode: reason.Code, ErrorMessage: &reason.Description,
			})
		}
		return reason != nil
	})
	a.Request = &allowed
	addEdit(a, func(_ Permissions, resp *kmsg.DeleteShareGroupOffsetsResponse) {
		if resp.ErrorCode == 0 {
			resp.Topics = append(denied, resp.Topics...)
		}
	})
}
