package groupmodel

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

type fetchedOffset = kmsg.OffsetFetchResponseGroupTopicPartition

// fetchAll fetches all offsets of a group, and leaves one value for each in the model.
func (c *modelClient) fetchAll(g *modelGroup) {
	c.fetch([]*modelGroup{g}, nil, c.RandomVersion(new(kmsg.OffsetFetchRequest), 2))
}

// fetch compares offsets with the models; all of them if partitions is nil. Before version 8 it takes one group.
func (c *modelClient) fetch(groups []*modelGroup, partitions []kafka.Partition, version int16) {
	if version < 8 {
		groups = []*modelGroup{world.OneOf(c.World.Rand, groups...)}
	}
	req := newOffsetFetch(groups, partitions, version)
	req.RequireStable = version >= 7 && c.OneIn(2)
	for i, g := range groups {
		if version >= 9 && len(g.members) > 0 && c.OneIn(2) {
			req.Groups[i].MemberID, req.Groups[i].MemberEpoch = &g.members[0].id, g.members[0].epoch
		}
	}
	rows := fetchedGroups(req, c.link.read(req).(*kmsg.OffsetFetchResponse))
	for _, g := range groups {
		i := slices.IndexFunc(rows, func(row kmsg.OffsetFetchResponseGroup) bool { return row.Group == g.name })
		if i < 0 || len(rows) != len(groups) || rows[i].ErrorCode != 0 {
			g.fail("OffsetFetch v%d has no offsets for it: %.200v", version, rows)
			continue
		}
		c.checkFetched(g, req, partitions, rows[i])
	}
}

func newOffsetFetch(groups []*modelGroup, partitions []kafka.Partition, version int16) *kmsg.OffsetFetchRequest {
	req := &kmsg.OffsetFetchRequest{Version: version, Group: groups[0].name}
	var topics []kmsg.OffsetFetchRequestGroupTopic
	for _, row := range byTopic(partitions) {
		t := kmsg.OffsetFetchRequestGroupTopic{Topic: row[0].Topic, TopicID: row[0].TopicID, Partitions: indexesOf(row)}
		topics = append(topics, t)
		req.Topics = append(req.Topics, kmsg.OffsetFetchRequestTopic{Topic: t.Topic, Partitions: t.Partitions})
	}
	for _, g := range groups {
		req.Groups = append(req.Groups, kmsg.OffsetFetchRequestGroup{Group: g.name, MemberEpoch: -1, Topics: topics})
	}
	return req
}

// fetchedGroups returns a response in the form of version 8.
func fetchedGroups(req *kmsg.OffsetFetchRequest, resp *kmsg.OffsetFetchResponse) []kmsg.OffsetFetchResponseGroup {
	if req.Version >= 8 {
		return resp.Groups
	}
	g := kmsg.OffsetFetchResponseGroup{Group: req.Group, ErrorCode: resp.ErrorCode}
	for _, t := range resp.Topics {
		row := kmsg.OffsetFetchResponseGroupTopic{Topic: t.Topic}
		for _, p := range t.Partitions {
			row.Partitions = append(row.Partitions, fetchedOffset(p))
		}
		g.Topics = append(g.Topics, row)
	}
	return []kmsg.OffsetFetchResponseGroup{g}
}

// checkFetched compares the offsets of one group with its model.
func (c *modelClient) checkFetched(
	g *modelGroup, req *kmsg.OffsetFetchRequest, partitions []kafka.Partition, row kmsg.OffsetFetchResponseGroup,
) {
	c.noteExpiry(g)
	all := map[checker.TP]fetchedOffset{}
	for _, t := range row.Topics {
		for _, p := range t.Partitions {
			all[checker.TP{Topic: cmp.Or(t.Topic, c.topics.nameOf(t.TopicID)), Partition: p.Partition}] = p
		}
	}
	for _, p := range partitions {
		if _, found := all[p.ForChecker()]; !found {
			g.fail("OffsetFetch v%d has no result for %v", req.Version, p.ForChecker())
		}
	}
	for _, at := range sortedPartitions(all) {
		_, isPending := g.pending[at]
		want := int16(0)
		if isPending && req.RequireStable {
			want = kerr.UnstableOffsetCommit.Code
		}
		if all[at].ErrorCode != want {
			g.fail("OffsetFetch got %s for %v, not %s", kafka.CodeName(all[at].ErrorCode), at, kafka.CodeName(want))
		} else if want == 0 {
			g.checkOffset(at, all[at], req.Version)
		}
	}
	for _, at := range sortedPartitions(g.offsets) {
		if _, found := all[at]; !found && partitions == nil {
			g.checkOffset(at, fetchedOffset{Offset: -1, LeaderEpoch: -1}, req.Version)
		}
	}
}

// checkOffset compares an offset with the values that it may have, and keeps the one that it has.
func (g *modelGroup) checkOffset(at checker.TP, got fetchedOffset, version int16) {
	values := g.offsets[at]
	if got.Offset == -1 && (values == nil || slices.ContainsFunc(values, modelOffset.isRemovable)) {
		delete(g.offsets, at)
		return
	}
	metadata := *cmp.Or(got.Metadata, new(string))
	for _, o := range values {
		if o.offset == got.Offset && o.metadata == metadata && (o.leaderEpoch == got.LeaderEpoch || version < 5) {
			g.offsets[at] = []modelOffset{o}
			return
		}
	}
	g.fail("OffsetFetch v%d got offset %d, leader epoch %d and metadata %q for %v, and not one of %+v",
		version, got.Offset, got.LeaderEpoch, metadata, at, values)
}

func (o modelOffset) isRemovable() bool { return o.mayBeRemoved }
