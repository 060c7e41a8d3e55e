package group

import (
	"container/list"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	classicGroupType     = "classic"
	consumerProtocolType = "consumer" // the protocol type of consumers
)

// classicGroup is a group of the classic protocol: its members choose the assignment
// themselves. One of them, the leader, gets the subscriptions of all and sends the
// assignments.
//
//	Empty --join--> PreparingRebalance --all joined, or timeout--> CompletingRebalance
//	  ^                 ^       |                                          |
//	  +-no member left--|-------+                   leader syncs: record is written
//	                    |                                                  v
//	                    +-------- a member joins, leaves or expires ---- Stable
//
// The GroupMetadata record is written when a generation is complete: the leader has sent
// the assignments, or no members are left. A rebalance in progress exists in memory only; a
// coordinator that loads the log starts with the last complete generation. Kafka's state
// Dead is a group that the coordinator does not have.
//
// Invariants: every member is in protocolSupport once for each of its protocols;
// awaitingJoin is the number of members with a pendingJoin; leader is a member, or ""
// without members.
type classicGroup struct {
	c  *Coordinator
	id string

	state            classicState
	stateSince       int64 // when the state was entered, ms; noTimestamp: unknown
	initialRebalance bool  // PreparingRebalance of a group that was empty before
	generation       int32
	protocol         *string // the assignor chosen for this generation; nil: none
	protocolType     string  // "" if the group only has offsets
	leader           string  // member id
	needsRebalance   bool    // it is being loaded from the record of a downgrade, which a rebalance has to follow

	members         map[string]*classicMember
	joinOrder       list.List         // of the members, the oldest first
	staticMembers   map[string]string // member id by instance id
	protocolSupport map[string]int    // number of members that support a protocol
	awaitingJoin    int               // number of members whose JoinGroup is pending

	pendingJoinMembers map[string]bool // member ids that were given out and have not joined yet (KIP-394)
	pendingSyncMembers map[string]bool // members of this generation that have not sent a SyncGroup yet

	subscribedTopics map[string]bool // of all consumers; nil: unknown

	remainingDelay time.Duration // by which the initial rebalance delay may still be extended
	newMemberAdded bool          // since the initial rebalance delay was started or extended

	memberBytes int64 // the size of members and pendingJoinMembers
}

// classicState is the state of a classic group.
type classicState uint8

const (
	empty classicState = iota
	preparingRebalance
	completingRebalance
	stable
)

func (p classicState) String() string {
	return [...]string{"Empty", "PreparingRebalance", "CompletingRebalance", "Stable"}[p]
}

func newClassicGroup(c *Coordinator, id string) *classicGroup {
	return &classicGroup{
		c: c, id: id, stateSince: noTimestamp, members: map[string]*classicMember{}, staticMembers: map[string]string{},
		protocolSupport: map[string]int{}, pendingJoinMembers: map[string]bool{}, pendingSyncMembers: map[string]bool{},
	}
}

func (g *classicGroup) groupType() string        { return classicGroupType }
func (g *classicGroup) protocolTypeName() string { return g.protocolType }
func (g *classicGroup) stateName() string        { return g.state.String() }
func (g *classicGroup) memberCount() int         { return len(g.members) }

// memberIDs returns the ids of the members in the order in which they joined.
func (g *classicGroup) memberIDs() []string {
	ids := make([]string, 0, len(g.members))
	for e := g.joinOrder.Front(); e != nil; e = e.Next() {
		ids = append(ids, e.Value.(*classicMember).id)
	}
	return ids
}

// transitionTo sets the state and its time.
func (g *classicGroup) transitionTo(p classicState) {
	g.initialRebalance = p == preparingRebalance && g.state == empty
	g.state, g.stateSince = p, g.c.now.Wall
}

// addMember adds a member whose protocols are supported by the group. The first member
// becomes the leader.
func (g *classicGroup) addMember(m *classicMember) {
	if len(g.members) == 0 {
		g.protocolType = m.protocolType
	}
	if m.instanceID != nil {
		g.staticMembers[*m.instanceID] = m.id
	}
	if g.leader == "" {
		g.leader = m.id
	}
	if old := g.members[m.id]; old != nil { // a record names it twice
		g.joinOrder.Remove(old.element)
	}
	m.element = g.joinOrder.PushBack(m)
	g.members[m.id] = m
	g.countProtocols(m, 1)
	g.setPending(m.id, false)
}

// removeMember removes a member, or an id that was given out and has not joined yet. If it
// was the leader, the member that joined first becomes the leader. The caller answers its
// pending requests before.
func (g *classicGroup) removeMember(id string) {
	g.c.timers.Cancel(classicSessionTimer{g.id, id})
	g.setPending(id, false)
	delete(g.pendingSyncMembers, id)
	m := g.members[id]
	if m == nil {
		return
	}
	g.countProtocols(m, -1)
	delete(g.members, id)
	g.joinOrder.Remove(m.element)
	if m.instanceID != nil {
		delete(g.staticMembers, *m.instanceID)
	}
	if g.leader == id {
		g.leader = ""
		if first := g.joinOrder.Front(); first != nil {
			g.leader = first.Value.(*classicMember).id
		}
	}
}

// countProtocols adds delta to the number of supporters of each protocol of the member, and counts its size.
func (g *classicGroup) countProtocols(m *classicMember, delta int) {
	g.countMember(m, delta)
	for _, p := range m.protocols {
		addCount(g.protocolSupport, p.Name, delta)
	}
}

// supportsProtocols reports whether a member with this protocol type and these protocols
// can join: the type is that of the group, and all members support one of the protocols.
func (g *classicGroup) supportsProtocols(protocolType string, protocols []kmsg.JoinGroupRequestProtocol) bool {
	if g.state == empty {
		return protocolType != "" && len(protocols) > 0
	}
	return g.protocolType == protocolType && slices.ContainsFunc(protocols, func(p kmsg.JoinGroupRequestProtocol) bool {
		return g.protocolSupport[p.Name] == len(g.members)
	})
}

// validateMember returns an error if there is no such member (UNKNOWN_MEMBER_ID), or if its
// instance id belongs to another member (FENCED_INSTANCE_ID).
func (g *classicGroup) validateMember(id string, instance *string) *kerr.Error {
	if instance != nil {
		holder, found := g.staticMembers[*instance]
		switch {
		case !found:
			return kerr.UnknownMemberID
		case holder != id:
			return kerr.FencedInstanceID
		}
	}
	if g.members[id] == nil {
		return kerr.UnknownMemberID
	}
	return nil
}

// selectProtocol returns the protocol of the next generation. Every member votes for its
// first protocol that all members support; of equal votes the first name wins.
func (g *classicGroup) selectProtocol() string {
	votes := map[string]int{}
	for _, id := range g.memberIDs() {
		for _, p := range g.members[id].protocols {
			if g.protocolSupport[p.Name] == len(g.members) {
				votes[p.Name]++
				break
			}
		}
	}
	chosen := ""
	for _, name := range slices.Sorted(maps.Keys(votes)) {
		if chosen == "" || votes[name] > votes[chosen] {
			chosen = name
		}
	}
	return chosen
}

// maxRebalanceTimeoutMs returns the longest rebalance timeout of the members.
func (g *classicGroup) maxRebalanceTimeoutMs() (longest int32) {
	for _, id := range g.memberIDs() {
		longest = max(longest, g.members[id].rebalanceTimeoutMs)
	}
	return longest
}
