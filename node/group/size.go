package group

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
)

// The size of a group is an estimate of its memory, in bytes. It is charged to a principal (coordinator.Owners).
const (
	groupBytes  = 1000
	offsetBytes = 256 // without its strings
	recordBytes = 200 // of another record, without its key and value
	memberBytes = 600 // of a member, or of an id that was given out, without its strings
	nameBytes   = 48  // of a subscribed topic or a protocol, without its name

	// Bytes of memory for each byte of a record that lists partitions. A share partition also has state at its share
	// coordinator and at its leader.
	assignmentFactor = 16
	shareStateFactor = 128

	// freeMetadataBytes is the length up to which the metadata of an offset may grow at the limit.
	freeMetadataBytes = 64
)

// sizes has the sizes of the records and offsets of all groups.
//
// Invariant: byGroup has the sum of a group's byKey and offsets, unless that is 0.
type sizes struct {
	byGroup map[string]int64
	byKey   map[string]int64 // of the records that are not offsets
	resized []string         // ids of groups, since the last TakeResized
}

// add changes the size of a group.
func (s *sizes) add(id string, bytes int64) {
	addCount(s.byGroup, id, bytes)
	s.touch(id)
}

// touch notes that the size of a group may have changed.
func (s *sizes) touch(id string) {
	if n := len(s.resized); n == 0 || s.resized[n-1] != id {
		s.resized = append(s.resized, id)
	}
}

// TakeResized implements coordinator.Limited.
func (c *Coordinator) TakeResized(visit func(id string, size int64)) {
	s := &c.offsets.sizes
	for _, id := range s.resized {
		visit(id, s.of(id, c.groups[id]))
	}
	clear(s.resized)
	s.resized = s.resized[:0]
}

// of returns the size of a group, which is nil if there are only offsets.
func (s *sizes) of(id string, in group) int64 {
	size := s.byGroup[id]
	switch g := in.(type) {
	case nil:
		return size
	case *classicGroup:
		size += g.memberBytes + int64(nameBytes*len(g.subscribedTopics))
	}
	return size + groupBytes + int64(len(id))
}

// size returns that of an offset. Its record repeats the id of the group.
func (o committedOffset) size(group, topic string) int64 {
	return int64(offsetBytes + len(group) + len(topic) + len(o.metadata))
}

// countRecord counts a record that was applied, and is not an offset.
func (c *Coordinator) countRecord(kind int16, r Record) {
	key := newDecoder(r.Key)
	key.Int16()
	id, s := key.String(), &c.offsets.sizes
	fixed := recordBytes + len(r.Key)
	size := int64(fixed + len(r.Value))
	switch kind {
	case keyMemberMetadata, keyShareMemberMetadata: // with the fixed part of two assignments, which may come later
		subscription, _ := subscriptionSizeIn(c.groups[id], key.String(), nil)
		size += int64(2*fixed) + subscription
	case keyTargetAssignment, keyCurrentAssignment, keyShareTargetAssignment, keyShareCurrentAssignment:
		size = int64(assignmentFactor * len(r.Value))
	case keyShareStatePartitions:
		size += int64(shareStateFactor * len(r.Value))
	}
	if r.Value == nil {
		size = 0
	}
	change := size - s.byKey[string(r.Key)]
	addCount(s.byKey, string(r.Key), change)
	s.add(id, change)
}

// subscriptionSize returns the size of what a member has sent about its topics.
func subscriptionSize(topics []string, protocols []kmsg.JoinGroupRequestProtocol) (size int64) {
	for _, name := range topics {
		size += int64(nameBytes + len(name))
	}
	for _, p := range protocols {
		size += int64(2*nameBytes + len(p.Name) + len(p.Metadata))
	}
	return size
}

// subscriptionSizeIn returns subscriptionSize for a member that is named by its id or by its instance id.
func subscriptionSizeIn(in group, member string, instance *string) (size int64, exists bool) {
	var m *consumerMember
	switch g := in.(type) {
	case *classicGroup:
		if instance != nil {
			member = g.staticMembers[*instance]
		}
		if classic := g.members[member]; classic != nil {
			return subscriptionSize(nil, classic.protocols), true
		}
	case *consumerGroup:
		if instance != nil {
			member = g.staticMembers[*instance]
		}
		m = g.members[member]
	case *shareGroup:
		m = g.members[member]
	}
	switch {
	case m == nil:
		return 0, false
	case m.metadata.classic != nil:
		return subscriptionSize(m.metadata.topics, m.metadata.classic.protocols), true
	}
	return subscriptionSize(m.metadata.topics, nil), true
}

// countMember adds a member to the size of its group (1), or removes it (-1).
func (g *classicGroup) countMember(m *classicMember, sign int) {
	if sign > 0 {
		texts := len(m.id) + len(deref(m.instanceID)) + len(m.client.ClientID) + len(m.protocolType)
		m.size = int64(memberBytes+texts) + subscriptionSize(nil, m.protocols)
	}
	g.addMemberBytes(int64(sign) * m.size)
}

// setPending adds or removes an id that was given out and has not joined yet.
func (g *classicGroup) setPending(id string, isPending bool) {
	switch size := int64(memberBytes + len(id)); {
	case g.pendingJoinMembers[id] == isPending:
	case isPending:
		g.pendingJoinMembers[id] = true
		g.addMemberBytes(size)
	default:
		delete(g.pendingJoinMembers, id)
		g.addMemberBytes(-size)
	}
}

func (g *classicGroup) addMemberBytes(n int64) {
	g.memberBytes += n
	g.c.offsets.sizes.touch(g.id)
}

// Growth implements coordinator.Limited. At the limit the members of a group go on: they send heartbeats, rebalance,
// and commit the partitions that have offsets.
func (c *Coordinator) Growth(req kmsg.Request) coordinator.Growth {
	switch req := req.(type) {
	case *kmsg.JoinGroupRequest:
		return c.memberGrowth(req.Group, req.MemberID, req.InstanceID, subscriptionSize(nil, req.Protocols), true)
	case *kmsg.SyncGroupRequest:
		return c.offsets.sizes.syncGrowth(req)
	case *kmsg.ConsumerGroupHeartbeatRequest:
		if req.MemberEpoch >= joinEpoch {
			size := subscriptionSize(req.SubscribedTopicNames, nil)
			return c.memberGrowth(req.Group, req.MemberID, req.InstanceID, size, req.MemberEpoch == joinEpoch)
		}
	case *kmsg.ShareGroupHeartbeatRequest:
		if req.MemberEpoch >= joinEpoch {
			size := subscriptionSize(req.SubscribedTopicNames, nil)
			return c.memberGrowth(req.GroupID, req.MemberID, nil, size, req.MemberEpoch == joinEpoch)
		}
	case *kmsg.OffsetCommitRequest:
		return c.commitGrowth(req, nil)
	case *kmsg.TxnOffsetCommitRequest:
		return c.commitGrowth(toOffsetCommit(req), &req.ProducerID)
	case *kmsg.AlterShareGroupOffsetsRequest:
		g := coordinator.Growth{ID: req.GroupID, Bytes: groupBytes}
		for _, t := range req.Topics {
			g.Bytes += int64(len(t.Partitions)) * 4 * shareStateFactor
		}
		return g
	}
	return coordinator.Growth{}
}

// memberGrowth is Growth for a request that has a subscription of a size, or none.
func (c *Coordinator) memberGrowth(group, member string, instance *string, size int64, joins bool) coordinator.Growth {
	g := coordinator.Growth{ID: group, IsOpen: true}
	if size == 0 && !joins {
		return g
	}
	switch old, exists := subscriptionSizeIn(c.groups[group], member, instance); {
	case exists:
		g.Bytes = max(size-old, 0)
	case joins:
		g.Bytes = memberBytes + int64(len(member)) + size + newGroupSize(c.groups[group], group)
	}
	return g
}

// newGroupSize returns the size of an empty group, or 0 if the group exists.
func newGroupSize(existing group, id string) int64 {
	if existing != nil {
		return 0
	}
	return int64(groupBytes + len(id))
}

// syncGrowth is Growth for assignments. They are compared with the whole record of the last generation.
func (s *sizes) syncGrowth(req *kmsg.SyncGroupRequest) coordinator.Growth {
	size := -s.byKey[string(classicKey(req.Group).AppendTo(nil))]
	for _, a := range req.GroupAssignment {
		size += int64(len(a.MemberAssignment))
	}
	return coordinator.Growth{ID: req.Group, Bytes: max(size, 0), IsOpen: true}
}

// commitGrowth is Growth for offsets. producer is that of their transaction, or nil. One pending offset beside a
// committed one does not count.
func (c *Coordinator) commitGrowth(req *kmsg.OffsetCommitRequest, producer *int64) coordinator.Growth {
	g := coordinator.Growth{ID: req.Group, Bytes: newGroupSize(c.groups[req.Group], req.Group)}
	for _, t := range req.Topics {
		topic := t.Topic
		if req.Version >= 10 {
			topic, _ = c.topics.Name(t.TopicID)
		}
		committed := c.offsets.byGroup[req.Group][topic]
		for _, p := range t.Partitions {
			next := committedOffset{metadata: deref(p.Metadata)}
			old, exists := committed[p.Partition]
			if !exists || (producer != nil && c.offsets.isPendingForOther(req.Group, topic, p.Partition, *producer)) {
				g.Bytes += next.size(req.Group, topic)
			} else if len(next.metadata) > freeMetadataBytes {
				g.Bytes += int64(max(len(next.metadata)-len(old.metadata), 0))
			}
		}
	}
	return g
}

// isPendingForOther reports whether a partition has pending offsets, and none is that of a producer.
func (o *offsetStore) isPendingForOther(group, topic string, partition int32, producer int64) bool {
	at := groupPartition{group, topicPartition{topic, partition}}
	_, isOwn := o.pending.offsets[producer][at]
	return !isOwn && o.isPending(group, at.topicPartition)
}
