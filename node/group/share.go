package group

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/group/assign"
)

const shareGroupType = "share"

// shareGroup is a share group (KIP-932). Its epochs are those of a consumer group, but a partition may have several
// members, so a member gets its target at once. The group has no committed offsets: the share coordinator has the
// state of each partition (share_state.go).
//
// Invariants: member epoch <= target epoch <= group epoch. Only initialized partitions are assigned.
type shareGroup struct {
	c  *Coordinator
	id string

	// These fields follow from the records of the log.
	metadata          groupMetadata
	target            targetMetadata
	targetAssignments map[string]assign.Assignment
	members           map[string]*consumerMember // with only the fields that the records of share groups have
	subscriptions     subscriptions
	topics            stateTopics

	// These fields exist in memory only.
	checkedTopics  topicsVersion   // by the last heartbeat; none after a change of their state
	operation      *stateOperation // nil: none is running
	needsCheck     bool            // see startCheck
	lastStateEpoch int32           // no operation had a higher one
}

// newShareGroup returns a group whose epochs are above those of deleted groups, which may have had the same id.
func newShareGroup(c *Coordinator, id string) *shareGroup {
	return &shareGroup{
		c: c, id: id,
		metadata:          groupMetadata{epoch: c.shares.deletedEpoch + initialGroupEpoch},
		target:            targetMetadata{epoch: initialGroupEpoch},
		targetAssignments: map[string]assign.Assignment{},
		members:           map[string]*consumerMember{},
		subscriptions:     newSubscriptions(&c.topics),
		topics:            stateTopics{},
	}
}

// shareGroups finds and creates the share groups of a coordinator, for requests and for records.
type shareGroups struct {
	c            *Coordinator
	deletedEpoch int32 // the highest of a deleted group, as far as the log still shows it

	byTopic map[env.UUID]map[string]*shareGroup // the groups that have state for a topic, by id
}

// find returns a share group. With creates it returns a new one if no group has the id. That is not in the
// coordinator until its first write.
func (s *shareGroups) find(id string, creates bool) (*shareGroup, *responseError) {
	found := s.c.groups[id]
	g, ok := found.(*shareGroup)
	switch {
	case id == "":
		return nil, errorf(kerr.InvalidGroupID, "the group id is empty")
	case ok:
		return g, nil
	case found != nil:
		return nil, errorf(kerr.GroupIDNotFound, "group %.250q is a %s group, not a share group", id, found.groupType())
	case creates:
		return newShareGroup(s.c, id), nil
	}
	return nil, errorf(kerr.GroupIDNotFound, "share group %.250q does not exist", id)
}

// write writes all records, or none if they do not fit into the batch.
func (g *shareGroup) write(records ...Record) *responseError {
	if !g.c.fitsBatch(records) {
		return batchTooLarge()
	}
	for _, r := range records {
		g.c.groups[g.id] = g
		g.c.write(r)
	}
	return nil
}

func (g *shareGroup) groupType() string        { return shareGroupType }
func (g *shareGroup) protocolTypeName() string { return shareGroupType }
func (g *shareGroup) memberCount() int         { return len(g.members) }

// stateName returns Empty or Stable.
func (g *shareGroup) stateName() string {
	if len(g.members) == 0 {
		return "Empty"
	}
	return "Stable"
}

// sortedMembers returns the members, sorted by id.
func (g *shareGroup) sortedMembers() (all []*consumerMember) {
	for _, id := range slices.Sorted(maps.Keys(g.members)) {
		all = append(all, g.members[id])
	}
	return all
}

// validateDelete returns an error unless the group or its state may be deleted or altered now.
func (g *shareGroup) validateDelete() *kerr.Error {
	switch {
	case len(g.members) > 0:
		return kerr.NonEmptyGroup
	case g.isBusy():
		return kerr.CoordinatorLoadInProgress
	}
	return nil
}

// isAutoDeletable reports false: share groups do not expire.
func (g *shareGroup) isAutoDeletable() bool { return false }

// onLoaded starts the sessions, and resumes what the previous coordinator has left unfinished.
func (g *shareGroup) onLoaded() {
	for _, m := range g.sortedMembers() {
		g.renewSession(m.id)
	}
	g.lastStateEpoch, g.needsCheck = g.metadata.epoch, true
	g.continueStateAfter(0)
}

// topicsChanged reports whether the next heartbeat has to check the group epoch and the state.
func (g *shareGroup) topicsChanged() bool { return g.checkedTopics != g.c.topics.current() }

// cancelTimers is called when the group is deleted. It has no sessions then.
func (g *shareGroup) cancelTimers() { g.c.timers.Cancel(shareStateTimer{g}) }

// The requests of the classic protocol, and those about committed offsets, are refused.

func (g *shareGroup) join(from requester, req *kmsg.JoinGroupRequest) {
	g.c.replyJoinError(from, req, "", kerr.InconsistentGroupProtocol)
}

func (g *shareGroup) sync(from requester, req *kmsg.SyncGroupRequest) {
	g.c.replySyncError(from, req.Version, kerr.UnknownMemberID)
}

func (g *shareGroup) heartbeat(from requester, req *kmsg.HeartbeatRequest) {
	g.c.replyHeartbeat(from, req, kerr.UnknownMemberID)
}

func (g *shareGroup) leave(members []kmsg.LeaveGroupRequestMember) []*kerr.Error {
	return slices.Repeat([]*kerr.Error{kerr.UnknownMemberID}, len(members))
}

func (g *shareGroup) validateCommit(committer) (partitionCheck, *kerr.Error) {
	return nil, kerr.GroupIDNotFound
}

func (g *shareGroup) afterCommit(committer)                           {}
func (g *shareGroup) validateFetch(*string, int32) *kerr.Error        { return nil }
func (g *shareGroup) isSubscribedTo(string) bool                      { return false }
func (g *shareGroup) canDeleteOffsets() *kerr.Error                   { return kerr.GroupIDNotFound }
func (g *shareGroup) offsetExpiryStart(committedOffset) (int64, bool) { return 0, false }
