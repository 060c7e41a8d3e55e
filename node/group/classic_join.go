package group

import (
	"bytes"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/env"
)

// newMemberTimeout is the session timeout of a member that has not been in a generation
// yet. It may not know its id: a client that retries its first JoinGroup becomes another
// member. (Kafka has the same constant.)
const newMemberTimeout = 5 * time.Minute

// joinGroup answers JoinGroup v0 to v9. A request without a member id creates the group if
// it does not exist, or replaces a consumer group without members.
func (c *Coordinator) joinGroup(from requester, req *kmsg.JoinGroupRequest) {
	session := millis(req.SessionTimeoutMillis)
	g := c.groups[req.Group]
	req = withUniqueProtocols(req)
	switch {
	case req.Group == "":
		c.replyJoinError(from, req, req.MemberID, kerr.InvalidGroupID)
	case session < c.config.MinSessionTimeout || session > c.config.MaxSessionTimeout:
		c.replyJoinError(from, req, req.MemberID, kerr.InvalidSessionTimeout)
	case g != nil && (g.groupType() != consumerGroupType || g.memberCount() > 0):
		g.join(from, req)
	case req.MemberID != "":
		c.replyJoinError(from, req, req.MemberID, kerr.UnknownMemberID)
	default:
		c.createClassicGroup(from, req)
	}
}

// withUniqueProtocols returns a copy of the request with only the first protocol of each name. Otherwise
// one member would count as several supporters.
func withUniqueProtocols(req *kmsg.JoinGroupRequest) *kmsg.JoinGroupRequest {
	unique, seen := *req, map[string]bool{}
	unique.Protocols = nil
	for _, p := range req.Protocols {
		if !seen[p.Name] {
			seen[p.Name] = true
			unique.Protocols = append(unique.Protocols, p)
		}
	}
	return &unique
}

// createClassicGroup creates a classic group for its first member and writes an empty
// GroupMetadata record. It replaces an empty consumer group in the same batch, or not at all.
func (c *Coordinator) createClassicGroup(from requester, req *kmsg.JoinGroupRequest) {
	g := newClassicGroup(c, req.Group)
	g.stateSince = c.now.Wall
	r := g.record()
	var tombstones []Record
	if old := c.groups[req.Group]; old != nil {
		tombstones = old.tombstones()
	}
	if !c.fitsBatch(append(tombstones, r)) {
		c.replyJoinError(from, req, "", kerr.UnknownServerError)
		return
	}
	for _, tombstone := range tombstones {
		c.write(tombstone)
	}
	c.groups[req.Group] = g
	c.write(r)
	g.join(from, req)
}

// replyJoinError answers a JoinGroup with an error.
func (c *Coordinator) replyJoinError(from requester, req *kmsg.JoinGroupRequest, member string, err *kerr.Error) {
	c.out.reply(from.token, joinError(req.Version, member, err))
}

// joinError returns a JoinGroup response with an error and without a generation.
func joinError(version int16, member string, err *kerr.Error) *kmsg.JoinGroupResponse {
	return &kmsg.JoinGroupResponse{Version: version, ErrorCode: err.Code, Generation: -1, MemberID: member}
}

// join adds or updates the member that sent the JoinGroup. The response follows when the
// next generation starts, unless the member gets an error or the present generation.
func (g *classicGroup) join(from requester, req *kmsg.JoinGroupRequest) {
	switch {
	case !g.hasRoomFor(req.MemberID):
		g.removeMember(req.MemberID)
		g.c.replyJoinError(from, req, "", kerr.GroupMaxSizeReached)
	case !g.supportsProtocols(req.ProtocolType, req.Protocols):
		g.c.replyJoinError(from, req, req.MemberID, kerr.InconsistentGroupProtocol)
	case req.MemberID == "" && len(memberIDPrefix(from, req)) > maxMemberIDPrefix:
		g.c.replyJoinError(from, req, "", kerr.UnknownServerError) // as in Kafka
	case req.MemberID == "" && req.InstanceID != nil:
		g.joinStaticMember(from, req)
	case req.MemberID == "" && req.Version >= 4:
		g.requireMemberID(from, req)
	case req.MemberID == "":
		g.joinNewMember(from, req, g.newMemberID(from, req))
	case g.pendingJoinMembers[req.MemberID] && req.InstanceID == nil:
		g.joinNewMember(from, req, req.MemberID)
	default:
		g.rejoin(from, req)
	}
}

// hasRoomFor reports whether the member may join without exceeding group.max.size. During
// PreparingRebalance only members that have joined count: if a group is larger than a
// reduced limit, the last members to rejoin are rejected.
func (g *classicGroup) hasRoomFor(id string) bool {
	m := g.members[id]
	switch g.state {
	case empty:
		return true
	case preparingRebalance:
		return (m != nil && m.pendingJoin != nil) || g.awaitingJoin < g.c.config.ClassicMaxSize
	}
	return m != nil || len(g.members) < g.c.config.ClassicMaxSize
}

// maxMemberIDPrefix is the length of the longest prefix with which a member id fits into records and
// responses, in bytes.
const maxMemberIDPrefix = coordinator.MaxStringBytes - len("-00000000-0000-0000-0000-000000000000")

// memberIDPrefix returns the instance id of a static member, and the client id of others.
func memberIDPrefix(from requester, req *kmsg.JoinGroupRequest) string {
	if req.InstanceID != nil {
		return *req.InstanceID
	}
	return from.client.ClientID
}

// newMemberID returns a new member id: the prefix and a random UUID.
func (g *classicGroup) newMemberID(from requester, req *kmsg.JoinGroupRequest) string {
	prefix, u := memberIDPrefix(from, req), env.NewUUID(g.c.rand)
	return fmt.Sprintf("%s-%x-%x-%x-%x-%x", prefix, u[:4], u[4:6], u[6:8], u[8:10], u[10:])
}

// requireMemberID gives a new member its id and the error MEMBER_ID_REQUIRED; the client
// joins again with the id (KIP-394). Without this step a client whose response is lost
// would leave a member behind that the rebalance waits for.
func (g *classicGroup) requireMemberID(from requester, req *kmsg.JoinGroupRequest) {
	id := g.newMemberID(from, req)
	g.setPending(id, true)
	g.startSession(id, millis(req.SessionTimeoutMillis))
	g.c.replyJoinError(from, req, id, kerr.MemberIDRequired)
}

// joinStaticMember adds a static member, or replaces the member that has its instance id.
func (g *classicGroup) joinStaticMember(from requester, req *kmsg.JoinGroupRequest) {
	id := g.newMemberID(from, req)
	if old, found := g.staticMembers[*req.InstanceID]; found {
		g.replaceStaticMember(from, req, old, id)
		return
	}
	g.joinNewMember(from, req, id)
}

// joinNewMember adds a member and starts a rebalance. The response is sent when the next
// generation starts.
func (g *classicGroup) joinNewMember(from requester, req *kmsg.JoinGroupRequest, id string) {
	m := &classicMember{
		id: id, instanceID: req.InstanceID, client: from.client, protocolType: req.ProtocolType, isNew: true,
	}
	m.updateFrom(req)
	if g.state == preparingRebalance && g.initialRebalance {
		g.newMemberAdded = true
	}
	g.addMember(m)
	g.awaitJoinResponse(m, from, req)
	g.startSession(id, newMemberTimeout)
	g.prepareRebalance(because(withClientReason(hasJoined, req.Reason), id))
}

// updateFrom sets the member's timeouts and protocols from its request. The metadata is
// copied, because the request's bytes belong to the connection.
func (m *classicMember) updateFrom(req *kmsg.JoinGroupRequest) {
	m.protocols, m.sessionTimeoutMs, m.rebalanceTimeoutMs = nil, req.SessionTimeoutMillis, req.RebalanceTimeoutMillis
	for _, p := range req.Protocols {
		m.protocols = append(m.protocols,
			kmsg.JoinGroupRequestProtocol{Name: p.Name, Metadata: bytes.Clone(p.Metadata)})
	}
	if req.Version == 0 {
		m.rebalanceTimeoutMs = req.SessionTimeoutMillis
	}
}

// awaitJoinResponse keeps the request until the next generation starts. If an earlier
// JoinGroup of the member is pending, from a connection that the client has closed, it is
// answered with REBALANCE_IN_PROGRESS.
func (g *classicGroup) awaitJoinResponse(m *classicMember, from requester, req *kmsg.JoinGroupRequest) {
	g.requestRejoin(m)
	m.pendingJoin = &pendingRequest{from.token, req.Version}
	g.awaitingJoin++
}

// requestRejoin answers a pending JoinGroup with REBALANCE_IN_PROGRESS: the client joins
// again.
func (g *classicGroup) requestRejoin(m *classicMember) {
	g.respondToJoin(m, func(version int16) *kmsg.JoinGroupResponse {
		return joinError(version, m.id, kerr.RebalanceInProgress)
	})
}

// respondToJoin answers the member's pending JoinGroup, if there is one.
func (g *classicGroup) respondToJoin(m *classicMember, buildResponse func(version int16) *kmsg.JoinGroupResponse) {
	if m.pendingJoin == nil {
		return
	}
	g.c.out.reply(m.pendingJoin.token, buildResponse(m.pendingJoin.version))
	m.pendingJoin = nil
	g.awaitingJoin--
}

// rejoin handles the JoinGroup of a member that has an id. If its protocols are unchanged,
// it gets the current generation again. A change, or a JoinGroup of the leader in a stable
// group, starts a rebalance.
func (g *classicGroup) rejoin(from requester, req *kmsg.JoinGroupRequest) {
	if err := g.validateMember(req.MemberID, req.InstanceID); err != nil {
		g.c.replyJoinError(from, req, req.MemberID, err)
		return
	}
	m := g.members[req.MemberID]
	leads := g.leader == m.id
	switch {
	case g.state == completingRebalance && m.hasSameProtocols(req.Protocols):
		g.c.out.reply(from.token, g.joinResponse(m, req.Version))
	case g.state == stable && m.hasSameProtocols(req.Protocols) && !leads:
		g.c.out.reply(from.token, g.joinResponse(m, req.Version))
	default:
		g.updateMember(m, req)
		g.awaitJoinResponse(m, from, req)
		g.prepareRebalance(because(withClientReason("has joined again", req.Reason), m.id))
	}
}

// updateMember sets what the member sent in its JoinGroup, and keeps protocolSupport.
func (g *classicGroup) updateMember(m *classicMember, req *kmsg.JoinGroupRequest) {
	g.countProtocols(m, -1)
	m.updateFrom(req)
	g.countProtocols(m, 1)
}

// joinResponse returns the response for a member of the current generation. The leader's
// contains all members.
func (g *classicGroup) joinResponse(m *classicMember, version int16) *kmsg.JoinGroupResponse {
	resp := &kmsg.JoinGroupResponse{
		Version:      version,
		Generation:   g.generation,
		MemberID:     m.id,
		LeaderID:     g.leader,
		ProtocolType: &g.protocolType,
		Protocol:     g.protocol,
	}
	if m.id != g.leader {
		return resp
	}
	for _, id := range g.memberIDs() {
		one := g.members[id]
		resp.Members = append(resp.Members, kmsg.JoinGroupResponseMember{
			MemberID: id, InstanceID: one.instanceID, ProtocolMetadata: one.metadata(g.protocol)})
	}
	return resp
}

// replaceStaticMember handles a static member that has restarted (KIP-345). It gets a new
// member id and keeps its assignment. In a stable group whose protocol does not change
// there is no rebalance.
func (g *classicGroup) replaceStaticMember(from requester, req *kmsg.JoinGroupRequest, old, id string) {
	oldLeader, before := g.leader, *g.members[old]
	m := g.changeMemberID(g.members[old], id)
	g.updateMember(m, req)
	g.renewSession(m)
	g.awaitJoinResponse(m, from, req)
	if g.state == stable && g.protocol != nil && *g.protocol == g.selectProtocol() {
		g.respondWithoutRebalance(m, oldLeader, before)
		return
	}
	g.prepareRebalance(because("has replaced a static member", id))
}

// respondWithoutRebalance writes the new id of a restarted static member and answers its JoinGroup
// without a rebalance. From v9 on a leader gets the members and the flag to skip the
// assignment (KIP-814). Before v9 it gets its old id as the leader's id: it then believes
// that another member leads, and sends no assignment that the group would ignore.
func (g *classicGroup) respondWithoutRebalance(m *classicMember, oldLeader string, before classicMember) {
	r := g.record()
	if !g.c.fitsBatch([]Record{r}) {
		g.revertReplacement(m, before)
		return
	}
	g.updateSubscribedTopics()
	g.c.write(r)
	g.respondToJoin(m, func(version int16) *kmsg.JoinGroupResponse {
		resp := g.joinResponse(m, version)
		if version >= 9 {
			resp.SkipAssignment = m.id == g.leader
			return resp
		}
		resp.LeaderID, resp.Members = oldLeader, nil
		return resp
	})
}

// revertReplacement restores a static member as it was before, because the record with its
// new metadata does not fit into a batch. The error response contains the current
// generation, as Kafka's does.
func (g *classicGroup) revertReplacement(m *classicMember, before classicMember) {
	pending := m.pendingJoin
	m.pendingJoin, g.awaitingJoin = nil, g.awaitingJoin-1
	g.changeMemberID(m, before.id)
	resp := joinError(pending.version, "", kerr.UnknownServerError)
	resp.Generation = g.generation
	resp.ProtocolType = &g.protocolType
	resp.Protocol = g.protocol
	resp.LeaderID = g.leader
	g.c.out.reply(pending.token, resp)
	g.countProtocols(m, -1)
	m.protocols = before.protocols
	m.sessionTimeoutMs = before.sessionTimeoutMs
	m.rebalanceTimeoutMs = before.rebalanceTimeoutMs
	m.isNew = before.isNew
	g.countProtocols(m, 1)
	g.renewSession(m)
}

// changeMemberID gives a static member another id. Pending requests under the old id are
// answered with FENCED_INSTANCE_ID.
func (g *classicGroup) changeMemberID(m *classicMember, id string) *classicMember {
	g.respondToJoin(m, func(version int16) *kmsg.JoinGroupResponse {
		return joinError(version, m.id, kerr.FencedInstanceID)
	})
	g.failPendingSync(m, kerr.FencedInstanceID)
	g.c.timers.Cancel(classicSessionTimer{g.id, m.id})
	delete(g.members, m.id)
	if g.pendingSyncMembers[m.id] {
		delete(g.pendingSyncMembers, m.id)
		g.pendingSyncMembers[id] = true
	}
	if g.leader == m.id {
		g.leader = id
	}
	m.id, m.isNew = id, false
	g.members[id], g.staticMembers[*m.instanceID] = m, id
	return m
}
