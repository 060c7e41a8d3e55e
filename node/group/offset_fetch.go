package group

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
)

// fetchOffsets answers OffsetFetch v1 to v10. A request names one group before v8, several
// from v8 on, and topics by id from v10 on; a null list of topics means all. A partition
// without a committed offset gets the offset -1. With RequireStable, partitions with an offset in
// an open transaction get UNSTABLE_OFFSET_COMMIT.
func (c *Coordinator) fetchOffsets(from requester, req *kmsg.OffsetFetchRequest) {
	resp := req.ResponseKind().(*kmsg.OffsetFetchResponse)
	if req.Version >= 8 {
		for _, g := range req.Groups {
			resp.Groups = append(resp.Groups, c.fetchStableOffsets(g, req))
		}
		c.out.reply(from.token, resp)
		return
	}
	g := kmsg.OffsetFetchRequestGroup{Group: req.Group, MemberEpoch: -1}
	if req.Topics != nil {
		g.Topics = []kmsg.OffsetFetchRequestGroupTopic{}
	}
	for _, t := range req.Topics {
		g.Topics = append(g.Topics, kmsg.OffsetFetchRequestGroupTopic{Topic: t.Topic, Partitions: t.Partitions})
	}
	row := c.fetchStableOffsets(g, req)
	resp.ErrorCode = row.ErrorCode
	for _, t := range row.Topics {
		resp.Topics = append(resp.Topics, legacyFetchTopic(t))
	}
	c.out.reply(from.token, resp)
}

// legacyFetchTopic returns a row in the form of versions before 8.
func legacyFetchTopic(t kmsg.OffsetFetchResponseGroupTopic) kmsg.OffsetFetchResponseTopic {
	old := kmsg.OffsetFetchResponseTopic{Topic: t.Topic}
	for _, p := range t.Partitions {
		old.Partitions = append(old.Partitions, kmsg.OffsetFetchResponseTopicPartition{Partition: p.Partition,
			Offset: p.Offset, LeaderEpoch: p.LeaderEpoch, Metadata: p.Metadata, ErrorCode: p.ErrorCode})
	}
	return old
}

// fetchStableOffsets returns the offsets of one group, and errors instead of those that are not
// stable if the request says so.
func (c *Coordinator) fetchStableOffsets(
	g kmsg.OffsetFetchRequestGroup, req *kmsg.OffsetFetchRequest,
) kmsg.OffsetFetchResponseGroup {
	resp := c.fetchGroupOffsets(g, req.Version >= 10)
	if !req.RequireStable {
		return resp
	}
	for _, t := range resp.Topics {
		for i, p := range t.Partitions {
			if c.offsets.isPending(g.Group, topicPartition{t.Topic, p.Partition}) {
				t.Partitions[i] = kmsg.OffsetFetchResponseGroupTopicPartition{
					Partition: p.Partition, Offset: -1, LeaderEpoch: noLeaderEpoch,
					Metadata: new(string), ErrorCode: kerr.UnstableOffsetCommit.Code,
				}
			}
		}
	}
	return resp
}

// fetchGroupOffsets returns the offsets of one group. Unknown topic ids are answered last,
// as in Kafka.
func (c *Coordinator) fetchGroupOffsets(g kmsg.OffsetFetchRequestGroup, byID bool) kmsg.OffsetFetchResponseGroup {
	resp := kmsg.OffsetFetchResponseGroup{Group: g.Group}
	if err := c.validateFetch(g); err != nil {
		resp.ErrorCode = err.Code
		return resp
	}
	if g.Topics == nil {
		resp.Topics = c.fetchAllTopics(g.Group, byID)
		return resp
	}
	var unknown []kmsg.OffsetFetchResponseGroupTopic
	for _, t := range g.Topics {
		topic, ok := t.Topic, true
		if byID {
			topic, ok = c.topics.Name(t.TopicID)
		}
		row := kmsg.OffsetFetchResponseGroupTopic{Topic: topic, TopicID: t.TopicID}
		for _, p := range t.Partitions {
			row.Partitions = append(row.Partitions, c.fetchPartition(g.Group, topic, t.TopicID, p))
			if !ok {
				row.Partitions[len(row.Partitions)-1].ErrorCode = kerr.UnknownTopicID.Code
			}
		}
		if !ok {
			unknown = append(unknown, row)
			continue
		}
		resp.Topics = append(resp.Topics, row)
	}
	resp.Topics = append(resp.Topics, unknown...)
	return resp
}

// validateFetch checks the member and its epoch. An unknown group is no error: it has no
// offsets.
func (c *Coordinator) validateFetch(g kmsg.OffsetFetchRequestGroup) *kerr.Error {
	if found := c.groups[g.Group]; found != nil {
		return found.validateFetch(g.MemberID, g.MemberEpoch)
	}
	return nil
}

// fetchPartition returns the offset of one partition. An offset of a deleted topic with the
// same name does not count.
func (c *Coordinator) fetchPartition(
	group, topic string, id env.UUID, partition int32,
) kmsg.OffsetFetchResponseGroupTopicPartition {
	o, ok := c.offsets.get(group, topicPartition{topic, partition})
	if !ok || (!id.IsZero() && !o.topicID.IsZero() && o.topicID != id) {
		o = committedOffset{offset: -1, leaderEpoch: noLeaderEpoch}
	}
	return kmsg.OffsetFetchResponseGroupTopicPartition{
		Partition: partition, Offset: o.offset, LeaderEpoch: o.leaderEpoch,
		Metadata: &o.metadata,
	}
}

// fetchAllTopics returns all offsets of a group. If topics are named by id, deleted ones
// are left out.
func (c *Coordinator) fetchAllTopics(group string, byID bool) []kmsg.OffsetFetchResponseGroupTopic {
	var all []kmsg.OffsetFetchResponseGroupTopic
	for _, topic := range slices.Sorted(maps.Keys(c.offsets.byGroup[group])) {
		row := kmsg.OffsetFetchResponseGroupTopic{Topic: topic}
		if byID {
			id, ok := c.topics.ID(topic)
			if !ok {
				continue
			}
			row.TopicID = id
		}
		for _, p := range slices.Sorted(maps.Keys(c.offsets.byGroup[group][topic])) {
			row.Partitions = append(row.Partitions, c.fetchPartition(group, topic, row.TopicID, p))
		}
		all = append(all, row)
	}
	return all
}
