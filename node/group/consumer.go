package group

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/group/assign"
)

const (
	consumerGroupType = "consumer"

	initialGroupEpoch = 1 // of a new group and of its target

	// Member epochs with a meaning in ConsumerGroupHeartbeat (KIP-848).
	joinEpoch        = 0
	leaveEpoch       = -1
	staticLeaveEpoch = -2 // a static member leaves and will return

	noPreviousEpoch = -1 // of a new member
)

// consumerGroup is a group of the consumer protocol (KIP-848): the coordinator assigns the
// partitions, and the members learn them from the responses to their heartbeats.
//
//	subscriptions, topics --> group epoch --assignor--> target epoch, target assignments
//	                                                          |
//	each member:  unrevokedPartitions --revokes--> unreleasedPartitions --others revoke--> reconciled
//
// Invariants: member epoch <= target epoch <= group epoch. Every partition has at most one
// owner: the member to which it is assigned, or that still has to revoke it.
type consumerGroup struct {
	c  *Coordinator
	id string

	// These fields follow from the records of the log.
	metadata                   groupMetadata  // the group epoch, and the hash of the subscribed topics
	target                     targetMetadata // the epoch of targetAssignments
	targetAssignments          map[string]assign.Assignment
	members                    map[string]*consumerMember
	staticMembers              map[string]string           // member id by instance id
	owners                     map[topicIDPartition]string // member id by partition
	subscriptions              subscriptions
	removedSinceTarget         map[string]bool // members removed since the last target was computed
	hasPartitionMetadataRecord bool            // the log has a record of Kafka before 4.1, to be deleted

	// These fields exist in memory only.
	hasLoadedTarget  bool          // the target is from the log, where compaction hides which members were removed
	checkedTopics    topicsVersion // those of the hash
	lookup           regexLookup
	waitsForTarget   bool            // the group is in Coordinator.targetQueue
	isTargetTooLarge bool            // the target fits into no batch: heartbeats get the error
	rejoinRequested  map[string]bool // classic members that have to join again
}

// consumerMember is a member of a consumer group. It is immutable there; a change replaces it by
// another value (putMember). Share groups use some of its fields.
type consumerMember struct {
	id       string
	metadata memberMetadata
	current  currentAssignment
}

func newConsumerGroup(c *Coordinator, id string) *consumerGroup {
	return &consumerGroup{
		c: c, id: id,
		metadata:           groupMetadata{epoch: initialGroupEpoch},
		target:             targetMetadata{epoch: initialGroupEpoch},
		targetAssignments:  map[string]assign.Assignment{},
		members:            map[string]*consumerMember{},
		staticMembers:      map[string]string{},
		owners:             map[topicIDPartition]string{},
		subscriptions:      newSubscriptions(&c.topics),
		removedSinceTarget: map[string]bool{},
		lookup:             regexLookup{matchers: map[string]*topicMatcher{}},
		rejoinRequested:    map[string]bool{},
	}
}

func newConsumerMember(id string) *consumerMember {
	return &consumerMember{
		id:       id,
		metadata: memberMetadata{rebalanceTimeoutMs: -1},
		current:  currentAssignment{previousEpoch: noPreviousEpoch},
	}
}

// isReconciledTo reports whether the member has its complete target assignment of the
// epoch.
func (m *consumerMember) isReconciledTo(epoch int32) bool {
	return m.current.state == reconciled && m.current.epoch == epoch
}

func (g *consumerGroup) groupType() string        { return consumerGroupType }
func (g *consumerGroup) protocolTypeName() string { return consumerProtocolType }
func (g *consumerGroup) memberCount() int         { return len(g.members) }

// stateName returns Empty, Assigning, Reconciling or Stable.
func (g *consumerGroup) stateName() string {
	switch {
	case len(g.members) == 0:
		return "Empty"
	case g.metadata.epoch > g.target.epoch:
		return "Assigning"
	}
	for _, id := range g.memberIDs() {
		if !g.members[id].isReconciledTo(g.target.epoch) {
			return "Reconciling"
		}
	}
	return "Stable"
}

// memberIDs returns the ids of the members, sorted.
func (g *consumerGroup) memberIDs() []string { return slices.Sorted(maps.Keys(g.members)) }

// staticMember returns the member with an instance id, or nil.
func (g *consumerGroup) staticMember(instance *string) *consumerMember {
	if instance == nil {
		return nil
	}
	return g.members[g.staticMembers[*instance]]
}

// targetAssignment returns the member's target assignment. A restarted static member has
// that of the member it replaces.
func (g *consumerGroup) targetAssignment(m *consumerMember) assign.Assignment {
	if old := g.staticMember(m.metadata.instanceID); old != nil {
		return g.targetAssignments[old.id]
	}
	return g.targetAssignments[m.id]
}

// putMember adds a member, or replaces the one with its id.
func (g *consumerGroup) putMember(m *consumerMember) {
	g.subscriptions.countMember(m, 1)
	if old := g.members[m.id]; old != nil {
		g.dropMember(old)
	}
	g.members[m.id] = m
	if m.metadata.instanceID != nil {
		g.staticMembers[*m.metadata.instanceID] = m.id
	}
	for _, p := range slices.Concat(m.current.assigned, m.current.revoking) {
		g.owners[p.topicIDPartition] = m.id
	}
}

// dropMember removes a member and its ownership of partitions.
func (g *consumerGroup) dropMember(m *consumerMember) {
	g.subscriptions.countMember(m, -1)
	delete(g.members, m.id)
	if i := m.metadata.instanceID; i != nil && g.staticMembers[*i] == m.id {
		delete(g.staticMembers, *i)
	}
	for _, p := range slices.Concat(m.current.assigned, m.current.revoking) {
		if g.owners[p.topicIDPartition] == m.id {
			delete(g.owners, p.topicIDPartition)
		}
	}
}

// canDeleteOffsets returns nil: offsets may be deleted. Those of subscribed topics are
// refused one by one.
func (g *consumerGroup) canDeleteOffsets() *kerr.Error { return nil }

// validateDelete returns NON_EMPTY_GROUP if the group has members, or else nil.
func (g *consumerGroup) validateDelete() *kerr.Error {
	if len(g.members) > 0 {
		return kerr.NonEmptyGroup
	}
	return nil
}

func (g *consumerGroup) isAutoDeletable() bool { return len(g.members) == 0 }

// topicsChanged reports whether the next heartbeat has to check if a new assignment is needed.
func (g *consumerGroup) topicsChanged() bool { return g.checkedTopics != g.c.topics.current() }

// onLoaded starts the session of each member, and the timeout of those that have to revoke
// partitions.
func (g *consumerGroup) onLoaded() {
	for _, id := range g.memberIDs() {
		m := g.members[id]
		g.renewSession(m)
		if m.current.state == unrevokedPartitions {
			g.startRevocationTimer(m)
		}
	}
}

// cancelTimers cancels the timers of the group and of all its members.
func (g *consumerGroup) cancelTimers() {
	for _, id := range g.memberIDs() {
		g.cancelMemberTimers(id)
	}
	g.cancelRegexLookup()
}
