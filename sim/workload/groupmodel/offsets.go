package groupmodel

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/sim/workload"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// modelOffset is a committed or pending offset. Each has another value; -1 stands for no offset.
type modelOffset struct {
	offset      int64
	leaderEpoch int32
	metadata    string

	sentAt, confirmedAt time.Duration // it was stored between these times
	retention           time.Duration // from the request; 0: that of the brokers
	mayBeRemoved        bool
	isOfDeletedTopic    bool
	isSuperseded        bool // pending: a plain commit came later, and wins
}

var noOffset = modelOffset{offset: -1, leaderEpoch: -1, mayBeRemoved: true}

func sortedPartitions[V any](all map[checker.TP]V) []checker.TP {
	return slices.SortedFunc(maps.Keys(all), func(a, b checker.TP) int {
		return cmp.Or(strings.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
}

// useOffsets commits, fetches or deletes offsets, or deletes the group.
func (c *modelClient) useOffsets(g *modelGroup) {
	switch n := c.World.Rand.IntN(20); {
	case n < 8:
		c.commit(g, c.somePartitions(), c.someRetention())
	case n < 10:
		retention := c.someRetention()
		for some := range slices.Chunk(c.topics.partitions(), 7) {
			c.commit(g, some, retention)
		}
	case n < 12:
		c.deleteOffsets(g)
	case n < 13:
		c.deleteGroup(g)
	default:
		c.fetch(c.groups, c.somePartitions(), c.RandomVersion(new(kmsg.OffsetFetchRequest), 1))
		return
	}
	if c.OneIn(3) || !c.link.isConnected() {
		c.fetchAll(g)
	}
}

// somePartitions returns few or many partitions, at least one. Those of a topic are adjacent.
func (c *modelClient) somePartitions() []kafka.Partition {
	all := c.topics.partitions()
	kept, percent := world.OneOf(c.World.Rand, all...), world.OneOf(c.World.Rand, 0, 30, 60, 100)
	isLeftOut := func(p kafka.Partition) bool { return p != kept && c.World.Rand.IntN(100) >= percent }
	return slices.DeleteFunc(all, isLeftOut)
}

// someRetention returns a retention time in ms for a commit, or -1 for that of the brokers.
func (c *modelClient) someRetention() int64 {
	if c.OneIn(5) {
		return world.OneOf[int64](c.World.Rand, 100, 300, 3_600_000)
	}
	return -1
}

// byTopic splits partitions, of which those of a topic are adjacent.
func byTopic(all []kafka.Partition) (rows [][]kafka.Partition) {
	for i, p := range all {
		if i == 0 || all[i-1].TopicID != p.TopicID {
			rows = append(rows, nil)
		}
		rows[len(rows)-1] = append(rows[len(rows)-1], p)
	}
	return rows
}

func indexesOf(all []kafka.Partition) (indexes []int32) {
	for _, p := range all {
		indexes = append(indexes, p.Index)
	}
	return indexes
}

// modelCommit is an OffsetCommit, with the result that each partition must get.
type modelCommit struct {
	req     *kmsg.OffsetCommitRequest
	offsets map[checker.TP]modelOffset
	codes   map[checker.TP][]int16 // any of them
}

// newCommit returns a commit of partitions, and at times of invalid ones. resultFor is the decision of the group.
func (c *modelClient) newCommit(
	req *kmsg.OffsetCommitRequest, partitions []kafka.Partition, resultFor func(kafka.Partition) []int16,
) modelCommit {
	x := modelCommit{req, map[checker.TP]modelOffset{}, map[checker.TP][]int16{}}
	retention := time.Duration(max(req.RetentionTimeMillis, 0)) * time.Millisecond
	for _, row := range byTopic(partitions) {
		if retention > 0 && !isPermanent(row[0].Topic) { // such a record has no topic id
			continue
		}
		missing := row[0]
		missing.Index = c.topics.existing[c.topics.named(missing.Topic)].partitions
		if c.OneIn(10) {
			row = slices.Insert(row, c.World.Rand.IntN(len(row)+1), missing)
		}
		t := kmsg.OffsetCommitRequestTopic{Topic: row[0].Topic, TopicID: row[0].TopicID}
		for _, p := range row {
			o, sent := c.newOffset(p.Index, req.Version >= 6)
			o.retention = retention
			codes := resultFor(p)
			switch {
			case p == missing:
				codes = []int16{kerr.UnknownTopicOrPartition.Code}
			case len(o.metadata) > workload.ModelMetadataBytes:
				codes = append(slices.DeleteFunc(codes, isZero), kerr.OffsetMetadataTooLarge.Code)
			}
			t.Partitions = append(t.Partitions, sent)
			x.offsets[p.ForChecker()], x.codes[p.ForChecker()] = o, codes
		}
		req.Topics = append(req.Topics, t)
	}
	return x
}

func isZero(code int16) bool { return code == 0 }

// newOffset returns an offset that may be lower than earlier ones, with metadata of any length.
func (c *modelClient) newOffset(partition int32, hasEpoch bool) (modelOffset, kmsg.OffsetCommitRequestTopicPartition) {
	c.serial++
	o := modelOffset{offset: c.World.Rand.Int64N(4)<<40 + int64(c.serial), leaderEpoch: -1, sentAt: c.World.Now()}
	if hasEpoch {
		o.leaderEpoch = c.World.Rand.Int32N(20) - 1
	}
	sent := kmsg.OffsetCommitRequestTopicPartition{Partition: partition, Offset: o.offset, LeaderEpoch: o.leaderEpoch}
	switch n := c.World.Rand.IntN(20); {
	case n < 4:
		return o, sent
	case n < 7:
		o.metadata = strings.Repeat("m", workload.ModelMetadataBytes+n-5)
	default:
		o.metadata = strconv.Itoa(c.serial)
	}
	sent.Metadata = new(o.metadata)
	return o, sent
}

// commit commits offsets as a member, as one that is fenced, or without being one.
func (c *modelClient) commit(g *modelGroup, partitions []kafka.Partition, retention int64) {
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Version, req.Group = c.RandomVersion(req, 2), g.name
	if retention > 0 {
		req.Version = int16(2 + c.World.Rand.IntN(3))
	}
	resultFor := c.chooseCommitter(g, req, false)
	if req.Version <= 4 {
		req.RetentionTimeMillis = retention
	}
	x := c.newCommit(req, partitions, resultFor)
	resp, _ := c.write(g, req).(*kmsg.OffsetCommitResponse)
	accepted := x.accepted(g, c.topics, resp)
	for _, at := range accepted {
		o := x.offsets[at]
		o.confirmedAt, g.isAbsent = c.World.Now(), false
		switch {
		case resp != nil:
			g.offsets[at] = []modelOffset{o}
		case g.offsets[at] == nil:
			g.offsets[at] = []modelOffset{noOffset, o}
		default:
			g.offsets[at] = append(g.offsets[at], o)
		}
		if earlier, isPending := g.pending[at]; isPending {
			earlier.isSuperseded = true
			g.pending[at] = earlier
		}
	}
	if resp == nil {
		c.checkAtomicity(g, x, accepted)
	}
}

// checkAtomicity checks that a commit with an unknown outcome has replaced all offsets or none.
func (c *modelClient) checkAtomicity(g *modelGroup, x modelCommit, accepted []checker.TP) {
	c.fetchAll(g)
	has := func(isNew bool) bool {
		return slices.ContainsFunc(accepted, func(at checker.TP) bool {
			return len(g.offsets[at]) == 1 && (g.offsets[at][0].offset == x.offsets[at].offset) == isNew
		})
	}
	if has(true) && has(false) {
		g.fail("a commit of %v has replaced only some offsets", accepted)
	}
}

// accepted checks the results of a commit, and returns the partitions without an error. If resp is nil, it returns
// those that may have none.
func (x modelCommit) accepted(g *modelGroup, topics *modelTopics, resp *kmsg.OffsetCommitResponse) (all []checker.TP) {
	got := map[checker.TP][]int16{}
	for _, t := range cmp.Or(resp, new(kmsg.OffsetCommitResponse)).Topics {
		for _, p := range t.Partitions {
			at := checker.TP{Topic: cmp.Or(t.Topic, topics.nameOf(t.TopicID)), Partition: p.Partition}
			got[at] = append(got[at], p.ErrorCode)
		}
	}
	for _, at := range sortedPartitions(x.codes) {
		codes := x.codes[at]
		if resp != nil && (len(got[at]) != 1 || !slices.Contains(codes, got[at][0])) {
			g.fail("a commit of %q in epoch %d got the error codes %v for %v, and not one of %v",
				x.req.MemberID, x.req.Generation, got[at], at, codes)
		}
		if resp != nil {
			codes = got[at]
		}
		if slices.Contains(codes, 0) {
			all = append(all, at)
		}
	}
	return all
}

// chooseCommitter sets the sender of a commit, and returns a function with the results that a partition may get.
func (c *modelClient) chooseCommitter(
	g *modelGroup, req *kmsg.OffsetCommitRequest, inTransaction bool,
) func(kafka.Partition) []int16 {
	always := func(codes ...int16) func(kafka.Partition) []int16 {
		return func(kafka.Partition) []int16 { return slices.Clone(codes) }
	}
	sendAs := func(m *modelMember) {
		req.MemberID, req.InstanceID, req.Generation = m.id, m.instance, m.epoch
		if !m.isClassic {
			req.Version = max(req.Version, 9)
		}
	}
	switch {
	case g.removed != nil && c.OneIn(8):
		sendAs(g.removed)
		return always(kerr.UnknownMemberID.Code, kerr.FencedInstanceID.Code, kerr.IllegalGeneration.Code,
			kerr.GroupIDNotFound.Code)
	case len(g.members) == 0 || (inTransaction && c.OneIn(3)):
		return always(0)
	case !inTransaction && c.OneIn(8):
		return always(kerr.UnknownMemberID.Code)
	}
	m := world.OneOf(c.World.Rand, g.members...)
	sendAs(m)
	stale := []int16{kerr.IllegalGeneration.Code, kerr.StaleMemberEpoch.Code}
	switch {
	case c.OneIn(10):
		req.Generation++
		return always(stale...)
	case !m.isClassic && !inTransaction && c.OneIn(20):
		req.Version = 8
		return always(kerr.UnsupportedVersion.Code)
	case !c.OneIn(3):
		return always(0)
	}
	req.Generation = max(0, m.epoch-1-c.World.Rand.Int32N(3))
	return func(p kafka.Partition) []int16 { // KIP-1251
		since, isKnown := m.assignedIn[p]
		switch {
		case !g.isConsumer || !slices.Contains(m.assigned, p) || (isKnown && since > req.Generation):
			return slices.Clone(stale)
		case isKnown:
			return []int16{0}
		}
		return append(slices.Clone(stale), 0)
	}
}

// deleteOffsets deletes random offsets. Those of subscribed topics must stay.
func (c *modelClient) deleteOffsets(g *modelGroup) {
	req, partitions := &kmsg.OffsetDeleteRequest{Group: g.name}, c.somePartitions()
	for _, row := range byTopic(partitions) {
		t := kmsg.OffsetDeleteRequestTopic{Topic: row[0].Topic}
		for _, p := range row {
			t.Partitions = append(t.Partitions, kmsg.OffsetDeleteRequestTopicPartition{Partition: p.Index})
		}
		req.Topics = append(req.Topics, t)
	}
	resp, _ := c.write(g, req).(*kmsg.OffsetDeleteResponse)
	if resp == nil {
		for _, p := range partitions {
			g.allowRemoval(p.ForChecker(), !g.keepsOffsetsOf(p.Topic))
		}
		return
	}
	isInUse := len(g.members) > 0 && g.protocolType != consumerProtocolType
	if !g.checkDeletion("OffsetDelete", resp.ErrorCode, isInUse) {
		return
	}
	results := 0
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			results++
			g.checkDeletedOffset(checker.TP{Topic: t.Topic, Partition: p.Partition}, p.ErrorCode)
		}
	}
	if results != len(partitions) {
		g.fail("OffsetDelete has %d results for %d partitions", results, len(partitions))
	}
}

func (g *modelGroup) checkDeletedOffset(at checker.TP, code int16) {
	switch {
	case code == 0 && !g.keepsOffsetsOf(at.Topic):
		delete(g.offsets, at)
		delete(g.pending, at)
	case code != kerr.GroupSubscribedToTopic.Code || !g.hasSubscriber(at.Topic):
		g.fail("OffsetDelete got %s for %v; subscribed: %v", kafka.CodeName(code), at, g.hasSubscriber(at.Topic))
	}
}

// checkDeletion checks the error code of a request that deletes, and reports whether it is 0.
func (g *modelGroup) checkDeletion(request string, code int16, isInUse bool) bool {
	isRight := false
	switch code {
	case 0:
		isRight = !isInUse && !g.isAbsent
	case kerr.NonEmptyGroup.Code:
		isRight = isInUse
	case kerr.GroupIDNotFound.Code:
		isRight = !g.mustExist()
	}
	if !isRight {
		g.fail("%s got %s; the group has %d members and %d offsets",
			request, kafka.CodeName(code), len(g.members), len(g.offsets))
	}
	return code == 0
}

// deleteGroup deletes a group, together with one that never existed.
func (c *modelClient) deleteGroup(g *modelGroup) {
	req := &kmsg.DeleteGroupsRequest{Groups: []string{c.neverUsedGroup(), g.name}}
	req.Version = c.RandomVersion(req, 0)
	resp, _ := c.write(g, req).(*kmsg.DeleteGroupsResponse)
	if resp == nil {
		for _, at := range sortedPartitions(g.offsets) {
			g.allowRemoval(at, len(g.members) == 0)
		}
		return
	}
	i := slices.IndexFunc(resp.Groups, func(row kmsg.DeleteGroupsResponseGroup) bool { return row.Group == g.name })
	if i < 0 || len(resp.Groups) != 2 || resp.Groups[1-i].ErrorCode != kerr.GroupIDNotFound.Code {
		g.fail("DeleteGroups for it and an unknown group got the error codes %v", kafka.ErrorCodes(resp))
		return
	}
	if g.checkDeletion("DeleteGroups", resp.Groups[i].ErrorCode, len(g.members) > 0) {
		clear(g.offsets)
		clear(g.pending)
		g.isAbsent, g.emptySince, g.epoch = true, 0, 0
	}
}

// neverUsedGroup returns the id of a group that does not exist, with the same coordinator as the others.
func (c *modelClient) neverUsedGroup() string {
	return c.unused[len(c.unused)-1]
}
