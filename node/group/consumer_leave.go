package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/probe"
)

// leaveConsumerGroup processes a heartbeat with which a member leaves. With
// staticLeaveEpoch a static member keeps its partitions until its session times out.
func (c *Coordinator) leaveConsumerGroup(
	req *kmsg.ConsumerGroupHeartbeatRequest, resp *kmsg.ConsumerGroupHeartbeatResponse,
) *responseError {
	g, ok := c.groups[req.Group].(*consumerGroup)
	if !ok {
		return errorf(kerr.GroupIDNotFound, "consumer group %q does not exist", req.Group)
	}
	m, err := g.findMember(req.MemberID, req.InstanceID)
	if err != nil {
		return err
	}
	resp.MemberID, resp.MemberEpoch = &m.id, req.MemberEpoch
	if req.MemberEpoch == staticLeaveEpoch {
		return g.leaveTemporarily(m)
	}
	return g.removeMembers([]string{m.id}, hasLeft)
}

// findMember returns the member with the id. If the instance id is given too, it must be
// the member's.
func (g *consumerGroup) findMember(id string, instance *string) (*consumerMember, *responseError) {
	if instance != nil {
		m := g.staticMember(instance)
		return m, validateInstance(m, id, *instance)
	}
	if m := g.members[id]; m != nil {
		return m, nil
	}
	return nil, errorf(kerr.UnknownMemberID, "%q is not a member of group %.100q", id, g.id)
}

// leaveTemporarily keeps the partitions of a static member for its successor. The successor
// may commit offsets for them whatever its epoch is.
func (g *consumerGroup) leaveTemporarily(m *consumerMember) *responseError {
	next := m.current
	probe.When(len(next.revoking) > 0, "group: a static member leaves while it revokes partitions")
	next.epoch, next.revoking, next.assigned = staticLeaveEpoch, nil, slices.Clone(next.assigned)
	for i := range next.assigned {
		next.assigned[i].epoch = 0
	}
	return g.writeAll([]Record{next.record(g.id, m.id)})
}

// batchTooLarge returns the error for records that do not fit into a batch.
func batchTooLarge() *responseError {
	return &responseError{code: kerr.UnknownServerError}
}

// writeAll writes all records, or none if they do not fit into the batch.
func (g *consumerGroup) writeAll(records []Record) *responseError {
	isWritten := g.c.tryWrite(records...)
	if !isWritten {
		return batchTooLarge()
	}
	return nil
}

// existingMembers returns the members with the ids, sorted by id. Other ids are left out.
func (g *consumerGroup) existingMembers(ids []string) (all []*consumerMember) {
	for _, id := range sortedUnique(ids) {
		if m := g.members[id]; m != nil {
			all = append(all, m)
		}
	}
	return all
}

// removeMembers removes members and increases the group epoch. If only members of the
// classic protocol are left, the group is downgraded where the migration policy allows it and the
// records for that fit into a batch. reason is the text of a cause.
func (g *consumerGroup) removeMembers(ids []string, reason string) *responseError {
	if len(ids) == 0 {
		return nil
	}
	ids = sortedUnique(ids)
	if g.canDowngrade(ids, 0) {
		probe.Reach("group: the last member of the consumer protocol leaves a group with classic members")
		err := g.downgrade(ids)
		if err == nil || g.c.mayFitLater() {
			return err
		}
	}
	var records []Record
	removed := g.existingMembers(ids)
	for _, m := range removed {
		records = append(records, memberTombstones(g.id, m.id)...)
	}
	topicsDiffer, undo := g.subscriptions.preview(nil, removed)
	for _, regex := range g.subscriptions.resolvedRegexes() {
		if g.subscriptions.counts.regexes[regex] == 0 {
			records = append(records, consumerTombstone(keyResolvedRegex, g.id, regex))
		}
	}
	next := groupMetadata{g.metadata.epoch + 1, g.topicsHashAfter(topicsDiffer)}
	records = append(records, next.record(g.id))
	undo()
	if len(g.members) == len(removed) {
		records = append(records, targetMetadata{epoch: next.epoch}.record(g.id))
	}
	if err := g.writeAll(records); err != nil {
		return err
	}
	g.logNewEpoch(because(reason, ids...))
	for _, id := range ids {
		g.cancelMemberTimers(id)
	}
	return nil
}
