package group

import (
	"bytes"
	"container/list"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// classicMember is a member of a classic group.
type classicMember struct {
	id                 string
	element            *list.Element // in classicGroup.joinOrder
	instanceID         *string       // nil: a dynamic member
	client             Caller
	protocolType       string
	rebalanceTimeoutMs int32
	sessionTimeoutMs   int32
	protocols          []kmsg.JoinGroupRequestProtocol // by preference
	assignment         []byte                          // from the leader
	size               int64                           // as classicGroup.memberBytes has it

	pendingJoin *pendingRequest // JoinGroup without a response yet
	pendingSync *pendingRequest // SyncGroup without a response yet
	isNew       bool            // has not been in a generation yet
}

// pendingRequest is a request that is answered in a later step.
type pendingRequest struct {
	token   Token
	version int16
}

// metadata returns what the member sent for a protocol; empty if the protocol is nil or
// unknown.
func (m *classicMember) metadata(protocol *string) []byte {
	if protocol != nil {
		for _, p := range m.protocols {
			if p.Name == *protocol {
				return p.Metadata
			}
		}
	}
	return []byte{}
}

// hasSameProtocols reports whether the protocols and their metadata are those the member
// sent before.
func (m *classicMember) hasSameProtocols(protocols []kmsg.JoinGroupRequestProtocol) bool {
	return slices.EqualFunc(m.protocols, protocols, func(a, b kmsg.JoinGroupRequestProtocol) bool {
		return a.Name == b.Name && bytes.Equal(a.Metadata, b.Metadata)
	})
}

// awaitsResponse reports whether the member's session cannot expire, because the member
// waits for the response to its JoinGroup or SyncGroup. A new member is not exempt: its
// client may be gone, and never have learned its id.
func (m *classicMember) awaitsResponse() bool {
	return !m.isNew && (m.pendingJoin != nil || m.pendingSync != nil)
}

// classicSessionTimer removes a member, or an id that no client joined with.
type classicSessionTimer struct{ groupID, memberID string }

// renewSession starts the member's session timeout again.
func (g *classicGroup) renewSession(m *classicMember) {
	g.startSession(m.id, millis(m.sessionTimeoutMs))
}

// startSession sets the time until the member, or an id that was given out, is removed.
func (g *classicGroup) startSession(member string, length time.Duration) {
	g.c.timers.Set(classicSessionTimer{g.id, member}, g.c.now.Mono+length)
}

// fire removes the member, unless it waits for a response.
func (t classicSessionTimer) fire(c *Coordinator) {
	g, ok := c.groups[t.groupID].(*classicGroup)
	if !ok {
		return
	}
	m := g.members[t.memberID]
	switch {
	case g.pendingJoinMembers[t.memberID]:
		g.removeMember(t.memberID)
		g.tryCompleteJoin()
	case m != nil && !m.awaitsResponse():
		g.expireMember(m)
	}
}

func millis(ms int32) time.Duration { return time.Duration(ms) * time.Millisecond }
