package group

import (
	"cmp"
	"math"
	"reflect"
	"slices"
	"unicode/utf8"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/group/assign"
)

// shareGroupHeartbeat answers ShareGroupHeartbeat v1.
func (c *Coordinator) shareGroupHeartbeat(from requester, req *kmsg.ShareGroupHeartbeatRequest) {
	resp := req.ResponseKind().(*kmsg.ShareGroupHeartbeatResponse)
	if err := c.shares.heartbeat(from.client, req, resp); err != nil {
		resp = req.ResponseKind().(*kmsg.ShareGroupHeartbeatResponse)
		resp.ErrorCode, resp.ErrorMessage = err.fields()
	}
	c.out.reply(from.token, resp)
}

// heartbeat processes a heartbeat and fills the response. That has the assignment if the member may not
// know it, or has sent its subscription.
func (s *shareGroups) heartbeat(
	client Caller, req *kmsg.ShareGroupHeartbeatRequest, resp *kmsg.ShareGroupHeartbeatResponse,
) *responseError {
	if err := validateShareHeartbeat(req); err != nil {
		return err
	}
	g, err := s.find(req.GroupID, req.MemberEpoch == joinEpoch)
	if err != nil {
		return err
	}
	if err := g.validateMember(req.MemberID, req.MemberEpoch); err != nil {
		return err
	}
	resp.MemberID, resp.MemberEpoch = &req.MemberID, req.MemberEpoch
	if req.MemberEpoch == leaveEpoch {
		return g.removeMember(req.MemberID, hasLeft)
	}
	if err := g.updateMember(client, req); err != nil {
		return err
	}
	m := g.members[req.MemberID]
	g.renewSession(m.id)
	if err := g.updateTarget(); err != nil {
		return err
	}
	before, isFull := m.current, req.SubscribedTopicNames != nil
	if err := g.reconcile(m, isFull); err != nil {
		return err
	}
	resp.MemberEpoch = m.current.epoch
	resp.HeartbeatIntervalMillis = int32(s.c.config.ShareTiming(g.id).HeartbeatInterval.Milliseconds())
	if isFull || req.MemberEpoch != before.epoch || !slices.Equal(before.assigned, m.current.assigned) {
		resp.Assignment = shareResponseAssignment(m.current.assigned)
	}
	return nil
}

func shareResponseAssignment(h assignedPartitions) *kmsg.ShareGroupHeartbeatResponseAssignment {
	a := kmsg.NewShareGroupHeartbeatResponseAssignment()
	for _, t := range h.assignment() {
		a.TopicPartitions = append(a.TopicPartitions,
			kmsg.ShareGroupHeartbeatResponseAssignmentTopicPartition{TopicID: t.ID, Partitions: t.Partitions})
	}
	return &a
}

// maxShareMemberID is the length of the longest member id: that of a UUID.
const maxShareMemberID = 36

// validateShareHeartbeat checks what does not depend on the group's state.
func validateShareHeartbeat(req *kmsg.ShareGroupHeartbeatRequest) *responseError {
	switch {
	case req.MemberID == "" || utf8.RuneCountInString(req.MemberID) > maxShareMemberID:
		return &responseError{code: kerr.InvalidRequest}
	case isBlank(&req.MemberID):
		return errorf(kerr.InvalidRequest, "the member id is empty")
	case isBlank(&req.GroupID):
		return errorf(kerr.InvalidRequest, "the group id is empty")
	case isBlank(req.RackID):
		return errorf(kerr.InvalidRequest, "the rack id is empty")
	case len(req.GroupID) > math.MaxInt16:
		return errorf(kerr.InvalidRequest, "the group id must not be longer than %d bytes", math.MaxInt16)
	case req.MemberEpoch == joinEpoch && len(req.SubscribedTopicNames) == 0:
		return errorf(kerr.InvalidRequest, "a member that joins must send topic names")
	case req.MemberEpoch < leaveEpoch:
		return errorf(kerr.InvalidRequest, "invalid member epoch %d: it must not be less than -1", req.MemberEpoch)
	}
	return nil
}

// validateMember checks the sender of a heartbeat. Its previous epoch is accepted, because the response with the
// present one may have been lost.
func (g *shareGroup) validateMember(id string, epoch int32) *responseError {
	switch m := g.members[id]; {
	case m == nil && epoch != leaveEpoch && len(g.members) >= g.c.config.ShareMaxSize:
		return errorf(kerr.GroupMaxSizeReached, "the group is full: group.share.max.size is %d",
			g.c.config.ShareMaxSize)
	case m == nil && epoch != joinEpoch:
		return errorf(kerr.UnknownMemberID, "%.250q is not a member of group %.250q", id, g.id)
	case m == nil && g.operation != nil && g.operation.isRequested:
		return errorf(kerr.CoordinatorLoadInProgress, "the offsets of the group are being altered or deleted")
	case epoch > joinEpoch && epoch != m.current.epoch && epoch != m.current.previousEpoch:
		return errorf(kerr.FencedMemberEpoch, "the member has epoch %d, not %d: it must join again",
			m.current.epoch, epoch)
	}
	return nil
}

// updateMember writes what a heartbeat says about its member, and what follows for the group: a new epoch, and
// partitions to initialize.
func (g *shareGroup) updateMember(client Caller, req *kmsg.ShareGroupHeartbeatRequest) *responseError {
	before := cmp.Or(g.members[req.MemberID], &consumerMember{id: req.MemberID})
	after := *before
	after.metadata.client, after.metadata.rackID = client, cmp.Or(req.RackID, before.metadata.rackID)
	if req.SubscribedTopicNames != nil {
		after.metadata.topics = sortedUnique(req.SubscribedTopicNames)
	}
	var records []Record
	if !reflect.DeepEqual(before.metadata, after.metadata) {
		records = append(records, after.metadata.shareRecord(g.id, after.id))
	} else if !g.topicsChanged() {
		return nil
	}
	_, undo := g.subscriptions.preview([]*consumerMember{&after}, []*consumerMember{before})
	hash := g.subscriptions.topicsHash()
	topics, hasNewPartitions := g.withSubscribedPartitions()
	undo()
	reason := g.epochCause(&after, hash)
	if reason.text != "" {
		records = append(records, groupMetadata{g.metadata.epoch + 1, hash}.shareRecord(g.id))
	}
	if hasNewPartitions {
		records = append(records, topics.record(g.id))
	}
	if err := g.write(records...); err != nil {
		return err
	}
	g.checkedTopics = g.c.topics.current()
	if reason.text != "" {
		g.c.out.logNewEpoch(g.id, g.metadata.epoch, len(g.members), reason)
	}
	if hasNewPartitions || g.needsCheck {
		g.continueStateAfter(0)
	}
	return nil
}

// epochCause returns why the group needs a new epoch, given a member and the hash of the topics after a heartbeat.
// Its text is empty if it needs none.
func (g *shareGroup) epochCause(m *consumerMember, hash int64) cause {
	switch before := g.members[m.id]; {
	case before == nil:
		return because(hasJoined, m.id)
	case !slices.Equal(before.metadata.topics, m.metadata.topics):
		return because("has changed its subscription", m.id)
	case hash != g.metadata.topicsHash:
		return because(topicsHaveChanged)
	case g.target.epoch >= g.metadata.epoch && g.hasUnassignedPartitions():
		return because("partitions have been initialized")
	}
	return cause{}
}

// hasUnassignedPartitions reports whether the target lacks an initialized partition of a subscribed topic.
func (g *shareGroup) hasUnassignedPartitions() bool {
	isAssigned := map[topicIDPartition]bool{}
	for _, m := range g.sortedMembers() {
		for _, p := range partitionsOf(g.targetAssignments[m.id]) {
			isAssigned[p] = true
		}
	}
	for _, name := range g.subscriptions.topicNames() {
		id, _ := g.c.topics.ID(name)
		for _, p := range g.topics.initialized(id) {
			if !isAssigned[topicIDPartition{id, p}] {
				return true
			}
		}
	}
	return false
}

// updateTarget writes new target assignments if the group epoch has increased and the assignment interval has passed.
func (g *shareGroup) updateTarget() *responseError {
	if g.target.epoch >= g.metadata.epoch ||
		!g.target.isOlderThan(g.c.config.ShareTiming(g.id).AssignmentInterval, g.c.now) {
		return nil
	}
	sorted := g.sortedMembers()
	members := make([]assign.Member, len(sorted))
	for i, topics := range g.subscriptions.idsByMember(sorted) {
		members[i] = assign.Member{ID: sorted[i].id, Topics: topics, Current: g.targetAssignments[sorted[i].id]}
	}
	var records []Record
	for i, target := range assign.Simple(members, g.topics.initialized) {
		before, found := g.targetAssignments[members[i].ID]
		if !found || !slices.Equal(partitionsOf(before), partitionsOf(target)) {
			records = append(records, withType(keyShareTargetAssignment, targetRecord(g.id, members[i].ID, target)))
		}
	}
	return g.write(append(records, targetMetadata{g.metadata.epoch, g.c.now.Wall}.shareRecord(g.id))...)
}

// reconcile gives a member the target epoch, and those partitions of its target to which it is subscribed.
func (g *shareGroup) reconcile(m *consumerMember, hasSentSubscription bool) *responseError {
	next := m.current
	if next.epoch != g.target.epoch {
		next = currentAssignment{epoch: g.target.epoch, previousEpoch: next.epoch}
	} else if !hasSentSubscription {
		return nil
	}
	next.assigned, _ = assignedInEpoch(partitionsOf(g.targetAssignments[m.id]), 0).split(
		func(p topicIDPartition) bool { return g.subscriptions.isSubscribed(m, p.topicID) })
	if next.equal(m.current) {
		return nil
	}
	return g.write(next.shareRecord(g.id, m.id))
}

// removeMember removes a member and increases the group epoch. reason is the text of a cause.
func (g *shareGroup) removeMember(id, reason string) *responseError {
	_, undo := g.subscriptions.preview(nil, []*consumerMember{g.members[id]})
	next := groupMetadata{g.metadata.epoch + 1, g.subscriptions.topicsHash()}
	undo()
	records := []Record{
		consumerTombstone(keyShareCurrentAssignment, g.id, id), consumerTombstone(keyShareTargetAssignment, g.id, id),
		consumerTombstone(keyShareMemberMetadata, g.id, id), next.shareRecord(g.id),
	}
	if len(g.members) == 1 {
		records = append(records, targetMetadata{epoch: next.epoch}.shareRecord(g.id))
	}
	if err := g.write(records...); err != nil {
		return err
	}
	g.c.out.logNewEpoch(g.id, next.epoch, len(g.members), because(reason, id))
	g.c.timers.Cancel(shareSessionTimer{g, id})
	return nil
}

// shareSessionTimer removes a member that has sent no heartbeat during its session timeout.
type shareSessionTimer struct {
	g        *shareGroup
	memberID string
}

func (g *shareGroup) renewSession(member string) {
	g.c.timers.Set(shareSessionTimer{g, member}, g.c.now.Mono+g.c.config.ShareTiming(g.id).SessionTimeout)
}

func (t shareSessionTimer) fire(c *Coordinator) {
	if err := t.g.removeMember(t.memberID, missedHeartbeat); err != nil {
		c.timers.Set(t, c.now.Mono+c.writeRetryPause())
	}
}
