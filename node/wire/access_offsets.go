package wire

import (
	"cmp"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The access rules of the APIs about the offsets of groups.

var offsetCommitAccess = rules(
	onNamed(opRead, groupResource, func(r *kmsg.OffsetCommitRequest) string { return r.Group }),
	eachItem("READ on each TOPIC",
		func(r *kmsg.OffsetCommitRequest) *[]kmsg.OffsetCommitRequestTopic { return &r.Topics },
		func(client Permissions, r *kmsg.OffsetCommitRequest, t *kmsg.OffsetCommitRequestTopic) *kerr.Error {
			return requireTopic(client, opRead, r.Version >= 10, t.Topic, t.TopicID)
		},
		func(r *kmsg.OffsetCommitResponse) *[]kmsg.OffsetCommitResponseTopic { return &r.Topics },
	),
)

var txnOffsetCommitAccess = rules(
	onNamed(opWrite, transactionResource, func(r *kmsg.TxnOffsetCommitRequest) string { return r.TransactionalID }),
	onNamed(opRead, groupResource, func(r *kmsg.TxnOffsetCommitRequest) string { return r.Group }),
	eachItem("READ on each TOPIC",
		func(r *kmsg.TxnOffsetCommitRequest) *[]kmsg.TxnOffsetCommitRequestTopic { return &r.Topics },
		func(client Permissions, r *kmsg.TxnOffsetCommitRequest, t *kmsg.TxnOffsetCommitRequestTopic) *kerr.Error {
			return requireTopic(client, opRead, r.Version >= 6, t.Topic, t.TopicID)
		},
		func(r *kmsg.TxnOffsetCommitResponse) *[]kmsg.TxnOffsetCommitResponseTopic { return &r.Topics },
	),
)

var offsetDeleteAccess = rules(
	onNamed(opDelete, groupResource, func(r *kmsg.OffsetDeleteRequest) string { return r.Group }),
	customRule("READ on each TOPIC", authorizeDeletedOffsets),
)

func authorizeDeletedOffsets(a *Authorization, req *kmsg.OffsetDeleteRequest) {
	var denied []kmsg.OffsetDeleteResponseTopic
	allowed := *req
	allowed.Topics = withoutDenied(req.Topics, func(t *kmsg.OffsetDeleteRequestTopic) bool {
		reason := require(a.client, TopicAction(opRead, t.Topic))
		if reason != nil {
			partitions := mapItems(t.Partitions, func(p kmsg.OffsetDeleteRequestTopicPartition, r *kmsg.OffsetDeleteResponseTopicPartition) {
				r.Partition, r.ErrorCode = p.Partition, reason.Code
			})
			denied = append(denied, kmsg.OffsetDeleteResponseTopic{Topic: t.Topic, Partitions: partitions})
		}
		return reason != nil
	})
	a.Request = &allowed
	addEdit(a, func(_ Permissions, resp *kmsg.OffsetDeleteResponse) {
		if resp.ErrorCode == 0 {
			resp.Topics = append(resp.Topics, denied...)
		}
	})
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
			keepDescribable(client, topicResource, &resp.Topics, func(t *kmsg.OffsetFetchResponseTopic) string { return t.Topic })
		}
		for _, t := range resp.Topics {
			hideOffsets(t.Partitions, require(client, TopicAction(opDescribe, t.Topic)))
		}
	})
}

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

// hideOffsets replaces offsets by an error, unless that is nil.
func hideOffsets[P kmsg.OffsetFetchResponseTopicPartition | kmsg.OffsetFetchResponseGroupTopicPartition](partitions []P, reason *kerr.Error) {
	if reason == nil {
		return
	}
	for i := range partitions {
		p := kmsg.OffsetFetchResponseTopicPartition(partitions[i])
		p.Offset, p.LeaderEpoch, p.Metadata, p.ErrorCode = -1, -1, new(string), reason.Code
		partitions[i] = P(p)
	}
}
