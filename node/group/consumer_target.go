package group

import (
	"slices"
	"time"

	"odradek/node/env"
	"odradek/node/group/assign"
)

// sortedMembers returns the members, sorted by id.
func (g *consumerGroup) sortedMembers() (all []*consumerMember) {
	for _, id := range g.memberIDs() {
		all = append(all, g.members[id])
	}
	return all
}

// topicsHashAfter returns the hash during subscriptions.preview. If the subscribed topics have
// not changed, it is the known one.
func (g *consumerGroup) topicsHashAfter(changed bool) int64 {
	if !changed && !g.topicsChanged() {
		return g.metadata.topicsHash
	}
	return g.subscriptions.topicsHash()
}

// assignorName returns the assignor for the present subscriptions.
func (g *consumerGroup) assignorName() string {
	return g.subscriptions.preferredAssignor(g.c.config.ConsumerAssignors)
}

// memberTarget is the target assignment of one member, and the target epoch.
type memberTarget struct {
	epoch      int32
	assignment assign.Assignment
}

// updateTarget computes new target assignments if the group epoch has increased and the
// assignment interval has passed. It returns the target of the updated member.
func (u *memberUpdate) updateTarget(epoch int32) memberTarget {
	if u.g.target.epoch >= epoch || !u.g.assignmentIntervalPassed() || u.g.mustWaitForTarget() {
		return memberTarget{u.currentTargetEpoch(epoch), u.g.targetAssignment(u.after)}
	}
	groupMembers := u.membersAfter()
	_, undo := u.previewSubscriptions()
	assignor, _ := assign.ByName(u.g.assignorName())
	undo()
	targets, records := u.g.newTarget(groupMembers, assignor, epoch)
	u.records = append(u.records, records...)
	return memberTarget{epoch, targets[slices.Index(groupMembers, u.after)]}
}

// newTarget computes the target assignments of members for an epoch, and the records that change
// them. The members may be those after an update.
func (g *consumerGroup) newTarget(
	groupMembers []*consumerMember, assignor assign.Assignor, epoch int32,
) (targets []assign.Assignment, records []Record) {
	members := make([]assign.Member, len(groupMembers))
	topics := g.subscriptions.idsByMember(groupMembers)
	for i, m := range groupMembers {
		members[i] = assign.Member{
			ID: m.id, InstanceID: deref(m.metadata.instanceID), Topics: topics[i], Current: g.targetAssignment(m),
		}
	}
	targets = assignor(members, g.c.topics.Partitions)
	for i, target := range targets {
		m := groupMembers[i]
		before, found := g.targetAssignments[m.id]
		if !found || !slices.Equal(partitionsOf(before), partitionsOf(target)) {
			records = append(records, targetRecord(g.id, m.id, target))
		}
	}
	return targets, append(records, targetMetadata{epoch, g.c.now.Wall}.record(g.id))
}

// currentTargetEpoch returns the epoch of the existing target. If the member was removed
// since that target was computed and now joins again, the epoch is increased first:
//
//	a  epoch 2 |--commit in epoch 2--   removed      joins: with epoch 2 the old commit would count,
//	b                            joins               with epoch 4 it does not
//
// A commit that the member sent before its removal must not be accepted afterwards. (Kafka
// 4.4 accepts it.) groupEpoch is the one after the update.
func (u *memberUpdate) currentTargetEpoch(groupEpoch int32) int32 {
	last := u.g.target
	if u.g.members[u.after.id] != nil || !u.g.mayHaveHadTarget(u.after.id) || last.epoch >= u.g.metadata.epoch {
		return last.epoch
	}
	last.epoch = u.g.metadata.epoch
	if last.epoch == groupEpoch { // a new target must remain due
		u.records = append(u.records, groupMetadata{groupEpoch + 1, u.g.metadata.topicsHash}.record(u.g.id))
	}
	u.records = append(u.records, last.record(u.g.id))
	return last.epoch
}

// assignmentIntervalPassed reports whether the group may get a new target. The interval
// lets many members join with one new assignment.
func (g *consumerGroup) assignmentIntervalPassed() bool {
	return g.target.isOlderThan(g.c.config.ConsumerTiming(g.id).AssignmentInterval, g.c.now)
}

// isOlderThan reports whether an interval has passed since the assignment, or the clock was set back.
func (v targetMetadata) isOlderThan(interval time.Duration, now env.Time) bool {
	passed := now.Wall - v.assignedAt
	return v.assignedAt == 0 || passed < 0 || passed >= interval.Milliseconds()
}
