package group

import (
	"bytes"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// syncGroup answers SyncGroup v0 to v5. The leader's request contains the assignments; each
// member gets its own.
func (c *Coordinator) syncGroup(from requester, req *kmsg.SyncGroupRequest) {
	g := c.groups[req.Group]
	switch {
	case req.Version >= 5 && (req.ProtocolType == nil || req.Protocol == nil):
		c.replySyncError(from, req.Version, kerr.InconsistentGroupProtocol)
	case req.Group == "":
		c.replySyncError(from, req.Version, kerr.InvalidGroupID)
	case g == nil || g.memberCount() == 0:
		c.replySyncError(from, req.Version, kerr.UnknownMemberID)
	default:
		g.sync(from, req)
	}
}

// replySyncError answers a SyncGroup with an error.
func (c *Coordinator) replySyncError(from requester, version int16, err *kerr.Error) {
	c.out.reply(from.token, syncError(version, err))
}

// syncError returns a SyncGroup response with an error.
func syncError(version int16, err *kerr.Error) *kmsg.SyncGroupResponse {
	return &kmsg.SyncGroupResponse{Version: version, ErrorCode: err.Code, MemberAssignment: []byte{}}
}

// sync answers a SyncGroup in a stable group; otherwise it keeps the request until the
// leader sends the assignments.
func (g *classicGroup) sync(from requester, req *kmsg.SyncGroupRequest) {
	if err := g.validateSync(req); err != nil {
		g.c.replySyncError(from, req.Version, err)
		return
	}
	m := g.members[req.MemberID]
	g.removePendingSync(m.id)
	if g.state == stable {
		g.c.out.reply(from.token, g.syncResponse(m, req.Version))
		return
	}
	g.failPendingSync(m, kerr.RebalanceInProgress) // an earlier request, from a connection that the client has closed
	m.pendingSync = &pendingRequest{from.token, req.Version}
	if m.id == g.leader {
		g.applyAssignment(req.GroupAssignment)
	}
}

// validateSync returns an error if the member, its generation or its protocol is not that
// of the group, or if the next rebalance has started.
func (g *classicGroup) validateSync(req *kmsg.SyncGroupRequest) *kerr.Error {
	if err := g.validateMember(req.MemberID, req.InstanceID); err != nil {
		return err
	}
	switch {
	case req.Generation != g.generation:
		return kerr.IllegalGeneration
	case req.ProtocolType != nil && *req.ProtocolType != g.protocolType,
		req.Protocol != nil && (g.protocol == nil || *req.Protocol != *g.protocol):
		return kerr.InconsistentGroupProtocol
	case g.state == preparingRebalance:
		return kerr.RebalanceInProgress
	}
	return nil
}

// removePendingSync notes that the member has sent its SyncGroup. After the last one the
// timeout is cancelled.
func (g *classicGroup) removePendingSync(id string) {
	delete(g.pendingSyncMembers, id)
	if len(g.pendingSyncMembers) == 0 {
		g.clearPendingSyncs()
	}
}

// applyAssignment stores the leader's assignment, writes the generation and answers the
// pending SyncGroup requests. Members that the leader does not name get an empty
// assignment. If the record does not fit into a batch, all members get UNKNOWN_SERVER_ERROR
// and the group rebalances.
func (g *classicGroup) applyAssignment(rows []kmsg.SyncGroupRequestGroupAssignment) {
	for _, id := range g.memberIDs() {
		g.members[id].assignment = []byte{}
	}
	for _, row := range rows {
		if m := g.members[row.MemberID]; m != nil {
			m.assignment = bytes.Clone(row.MemberAssignment)
		}
	}
	g.transitionTo(stable)
	isWritten := g.c.tryWrite(g.record())
	if !isWritten {
		g.resetAssignments(kerr.UnknownServerError)
		g.prepareRebalance(because("its assignment is too large for __consumer_offsets"))
		return
	}
	for _, id := range g.memberIDs() {
		if m := g.members[id]; m.pendingSync != nil {
			g.c.out.reply(m.pendingSync.token, g.syncResponse(m, m.pendingSync.version))
			m.pendingSync = nil
			g.renewSession(m)
		}
	}
}

// syncResponse returns the response with the member's assignment.
func (g *classicGroup) syncResponse(m *classicMember, version int16) *kmsg.SyncGroupResponse {
	return &kmsg.SyncGroupResponse{
		Version:          version,
		ProtocolType:     &g.protocolType,
		Protocol:         g.protocol,
		MemberAssignment: m.assignment,
	}
}

// resetAssignments clears all assignments and answers the pending SyncGroup requests with
// the error.
func (g *classicGroup) resetAssignments(err *kerr.Error) {
	for _, id := range g.memberIDs() {
		m := g.members[id]
		m.assignment = []byte{}
		if m.pendingSync != nil {
			g.failPendingSync(m, err)
			g.renewSession(m)
		}
	}
}

// failPendingSync answers the member's pending SyncGroup with an error, if there is one.
func (g *classicGroup) failPendingSync(m *classicMember, err *kerr.Error) {
	if m.pendingSync == nil {
		return
	}
	g.c.replySyncError(requester{token: m.pendingSync.token}, m.pendingSync.version, err)
	m.pendingSync = nil
}
