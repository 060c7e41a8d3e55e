package group

import (
	"reflect"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
)

// memberUpdate is the processing of one heartbeat or JoinGroup of a consumer group's
// member. It reads the group, collects records, and writes them all at the end, or none.
type memberUpdate struct {
	g                *consumerGroup // not yet in the coordinator if the update creates it
	replacedGroup    *classicGroup  // the group that is upgraded; nil: none
	records          []Record
	before, after    *consumerMember
	replacedMemberID string // of a static member that has restarted; "": none

	epochCause        cause // why the group epoch increases; zero: it does not
	topicsChecked     bool  // the hash of the topics was computed
	assignmentChanged bool  // the member's current assignment has changed
}

// newMemberUpdate starts an update of a group. A member that joins creates the group. A
// classic group of that name is replaced if it is empty, or upgraded.
func (c *Coordinator) newMemberUpdate(id string, joins bool) (*memberUpdate, *responseError) {
	found := c.groups[id]
	if g, ok := found.(*consumerGroup); ok {
		return &memberUpdate{g: g}, nil
	}
	old, isClassic := found.(*classicGroup)
	switch {
	case !joins:
		return nil, errorf(kerr.GroupIDNotFound, "consumer group %q does not exist", id)
	case found != nil && !isClassic:
		return nil, errorf(kerr.GroupIDNotFound, "group %.250q is a share group, not a consumer group", id)
	case !isClassic:
		return &memberUpdate{g: newConsumerGroup(c, id)}, nil
	case old.state == empty:
		return &memberUpdate{g: newConsumerGroup(c, id), records: old.tombstones()}, nil
	}
	return c.upgrade(old)
}

// checkCapacity returns GROUP_MAX_SIZE_REACHED if the member is new and the group is full.
func (g *consumerGroup) checkCapacity(id string, instance *string) *responseError {
	if g.staticMember(instance) != nil || g.members[id] != nil || len(g.members) < g.c.config.ConsumerMaxSize {
		return nil
	}
	return errorf(kerr.GroupMaxSizeReached, "the group is full: group.consumer.max.size is %d",
		g.c.config.ConsumerMaxSize)
}

// findOrCreateMember sets the member that sent the heartbeat and checks its epoch. A static
// member that joins replaces the one with its instance id, if that has left or speaks the
// classic protocol.
//
// A static member that joins again with its member id repeats a join whose response was lost.
// (Kafka 4.4 answers UNRELEASED_INSTANCE_ID, which ends the client.)
func (u *memberUpdate) findOrCreateMember(
	id string, instance *string, epoch int32, owned []topicIDPartition,
) *responseError {
	joins := epoch == joinEpoch
	old := u.g.staticMember(instance)
	switch {
	case instance == nil && u.g.members[id] != nil:
		return u.continueMember(u.g.members[id], epoch, owned)
	case instance == nil && joins:
		u.setMember(newConsumerMember(id))
		return nil
	case instance == nil:
		return errorf(kerr.UnknownMemberID, "%q is not a member of group %q", id, u.g.id)
	case joins && old == nil:
		return u.findOrCreateMember(id, nil, epoch, owned)
	case joins && old.metadata.classic == nil && old.current.epoch != staticLeaveEpoch && old.id == id:
		return u.continueMember(old, epoch, owned)
	case joins && old.metadata.classic == nil && old.current.epoch != staticLeaveEpoch:
		return errorf(kerr.UnreleasedInstanceID, "instance id %q is in use by member %q", *instance, old.id)
	case joins:
		u.replaceStaticMember(old, id)
		return nil
	}
	if err := validateInstance(old, id, *instance); err != nil {
		return err
	}
	return u.continueMember(old, epoch, owned)
}

// validateInstance returns an error unless m, the member with the instance id, has this
// member id.
func validateInstance(m *consumerMember, id, instance string) *responseError {
	switch {
	case m == nil:
		return errorf(kerr.UnknownMemberID, "no member has the instance id %q", instance)
	case m.id != id:
		return errorf(kerr.FencedInstanceID, "instance id %q belongs to member %.100q now, not to %q",
			instance, m.id, id)
	}
	return nil
}

// setMember makes m the member that is updated.
func (u *memberUpdate) setMember(m *consumerMember) {
	next := *m
	u.before, u.after = m, &next
}

// continueMember sets an existing member and checks the epoch of its request. The previous
// epoch is accepted too, because the response with the new one may have been lost, but only
// if the member reports no partitions beyond those assigned to it.
func (u *memberUpdate) continueMember(m *consumerMember, epoch int32, owned []topicIDPartition) *responseError {
	u.setMember(m)
	subset := owned != nil &&
		!slices.ContainsFunc(owned, func(p topicIDPartition) bool { return !m.current.assigned.contains(p) })
	if epoch == joinEpoch || epoch == m.current.epoch ||
		(epoch < m.current.epoch && epoch == m.current.previousEpoch && subset) {
		return nil
	}
	return errorf(kerr.FencedMemberEpoch,
		"the member has epoch %[2]d, not %[1]d: it must revoke all partitions and join again",
		epoch, m.current.epoch)
}

// replaceStaticMember gives the assignment of a static member to its successor with another
// member id.
func (u *memberUpdate) replaceStaticMember(old *consumerMember, id string) {
	next := *old
	next.id, next.current.epoch, next.current.previousEpoch = id, joinEpoch, joinEpoch
	u.replacedMemberID = old.id
	u.records = append(u.records, memberTombstones(u.g.id, old.id)...)
	u.records = append(u.records, next.metadata.record(u.g.id, id),
		targetRecord(u.g.id, id, u.g.targetAssignments[old.id]), next.current.record(u.g.id, id))
	u.setMember(&next)
}

// membersAfter returns the members of the group after the update, sorted by id.
func (u *memberUpdate) membersAfter() (all []*consumerMember) {
	for _, id := range u.g.memberIDs() {
		if id != u.after.id && id != u.replacedMemberID {
			all = append(all, u.g.members[id])
		}
	}
	at, _ := slices.BinarySearchFunc(all, u.after.id, func(m *consumerMember, id string) int {
		return strings.Compare(m.id, id)
	})
	return slices.Insert(all, at, u.after)
}

// previewSubscriptions changes the group's subscriptions to those after the update.
func (u *memberUpdate) previewSubscriptions() (changed bool, undo func()) {
	removed := u.g.existingMembers([]string{u.after.id, u.replacedMemberID})
	return u.g.subscriptions.preview([]*consumerMember{u.after}, removed)
}

// updateSubscription writes the member's metadata and returns the group epoch, which
// increases if the group needs another assignment. changed reports whether the member's own
// subscription changed.
//
// An upgraded group always gets a new epoch, because the classic leader may not have
// assigned all partitions. (Kafka increases it only for another reason, such as a new
// subscription.)
func (u *memberUpdate) updateSubscription() (changed bool, epoch int32, err *responseError) {
	topics := !slices.Equal(u.before.metadata.topics, u.after.metadata.topics)
	regex, resolved, err := u.updateRegex()
	if err != nil {
		return false, 0, err
	}
	if !reflect.DeepEqual(u.before.metadata, u.after.metadata) {
		u.records = append(u.records, u.after.metadata.record(u.g.id, u.after.id))
	} else if !u.g.topicsChanged() {
		return false, u.g.metadata.epoch, nil
	}
	assignor := u.g.assignorName()
	topicsDiffer, undo := u.previewSubscriptions()
	defer undo()
	epochChanges := topics || resolved || u.replacedGroup != nil || assignor != u.g.assignorName()
	return topics || regex, u.updateGroupEpoch(epochChanges, topicsDiffer), nil
}

// updateGroupEpoch returns the group epoch. It increases if force is true, or if the hash of the
// subscribed topics has changed. topicsDiffer reports whether the update changes them.
func (u *memberUpdate) updateGroupEpoch(force, topicsDiffer bool) int32 {
	if !force && !u.g.topicsChanged() {
		return u.g.metadata.epoch
	}
	u.topicsChecked = true
	hash := u.g.topicsHashAfter(topicsDiffer)
	next := u.g.metadata
	if force || hash != next.topicsHash {
		next, u.epochCause = groupMetadata{next.epoch + 1, hash}, u.cause(force)
		u.records = append(u.records, next.record(u.g.id))
	}
	if u.g.hasPartitionMetadataRecord {
		u.records = append(u.records, consumerTombstone(keyConsumerPartitionMetadata, u.g.id))
	}
	return next.epoch
}

// cause returns why the group epoch increases: because of the member, or else of the topics.
func (u *memberUpdate) cause(isOfMember bool) cause {
	switch {
	case u.g.members[u.after.id] == nil:
		return because(hasJoined, u.after.id)
	case isOfMember:
		return because("has changed its subscription or assignor", u.after.id)
	}
	return because(topicsHaveChanged)
}

// write writes the records and starts or cancels the member's timers. If a classic group
// was upgraded, its pending requests are answered first.
func (u *memberUpdate) write() *responseError {
	c := u.g.c
	if !c.fitsBatch(u.records) {
		return batchTooLarge()
	}
	if u.replacedGroup != nil {
		u.replacedGroup.abortPendingRequests()
	}
	for _, r := range u.records {
		c.write(r)
	}
	g := c.groups[u.g.id].(*consumerGroup)
	if u.epochCause.text != "" {
		g.logNewEpoch(u.epochCause)
	}
	if u.replacedMemberID != "" {
		g.cancelMemberTimers(u.replacedMemberID)
	}
	if u.replacedGroup != nil {
		g.onLoaded()
	}
	if u.assignmentChanged {
		g.c.timers.Cancel(revocationTimer{g.id, u.after.id})
		if u.after.current.state == unrevokedPartitions {
			g.startRevocationTimer(u.after)
		}
	}
	if u.topicsChecked {
		g.checkedTopics = g.c.topics.current()
	}
	if u.after.metadata.regex != "" || len(g.subscriptions.resolved) > 0 {
		g.scheduleRegexLookup()
	}
	u.g = g
	return nil
}
