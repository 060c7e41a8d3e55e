package group

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// joinTimer ends PreparingRebalance: members that have not joined are removed. In an
// initial rebalance it is the end of group.initial.rebalance.delay.ms and may be extended.
type joinTimer struct{ groupID string }

// syncTimer ends the time for members to send a SyncGroup after a rebalance.
type syncTimer struct{ groupID string }

// prepareRebalance starts a rebalance. If one is in progress and not in its initial delay,
// it is completed if all members have joined.
func (g *classicGroup) prepareRebalance(reason cause) {
	if g.state == preparingRebalance {
		if !g.initialRebalance {
			g.tryCompleteJoin()
		}
		return
	}
	g.c.out.logf(g.id, "rebalance after generation %d. Cause: %v", g.generation, reason)
	if g.state == completingRebalance {
		g.resetAssignments(kerr.RebalanceInProgress)
	}
	g.clearPendingSyncs()
	g.transitionTo(preparingRebalance)
	if g.initialRebalance {
		length := g.c.config.InitialRebalanceDelay
		g.startInitialDelay(length, millis(g.maxRebalanceTimeoutMs())-length)
		return
	}
	if !g.tryCompleteJoin() {
		g.c.timers.Set(joinTimer{g.id}, g.c.now.Mono+millis(g.maxRebalanceTimeoutMs()))
	}
}

// startInitialDelay gives other members time to join a group that was empty. remaining is
// the time by which the delay may be extended when more members join; the total is the
// rebalance timeout.
func (g *classicGroup) startInitialDelay(length, remaining time.Duration) {
	g.newMemberAdded, g.remainingDelay = false, max(remaining, 0)
	g.c.timers.Set(joinTimer{g.id}, g.c.now.Mono+length)
}

// fire ends PreparingRebalance, or extends the initial rebalance delay if more members have
// joined.
func (t joinTimer) fire(c *Coordinator) {
	g, ok := c.groups[t.groupID].(*classicGroup)
	switch {
	case !ok || g.state != preparingRebalance:
	case g.initialRebalance && g.newMemberAdded && g.remainingDelay > 0:
		length := min(c.config.InitialRebalanceDelay, g.remainingDelay)
		g.startInitialDelay(length, g.remainingDelay-length)
	default:
		g.completeJoin()
	}
}

// tryCompleteJoin starts the next generation if all members have joined, including clients
// that were given a member id. It reports whether it did.
func (g *classicGroup) tryCompleteJoin() bool {
	if g.state != preparingRebalance || g.awaitingJoin < len(g.members) || len(g.pendingJoinMembers) > 0 {
		return false
	}
	g.completeJoin()
	return true
}

// completeJoin starts the next generation with the members that have joined. Static members
// that have not joined stay until their session times out; others are removed.
func (g *classicGroup) completeJoin() {
	g.c.timers.Cancel(joinTimer{g.id})
	for _, id := range g.memberIDs() {
		if m := g.members[id]; m.pendingJoin == nil && m.instanceID == nil {
			g.c.out.logf(g.id, "member %.250q is removed. Cause: no JoinGroup within the rebalance timeout", id)
			g.removeMember(id)
		}
	}
	if len(g.members) > 0 && !g.electJoinedLeader() {
		g.c.timers.Set(joinTimer{g.id}, g.c.now.Mono+max(millis(g.maxRebalanceTimeoutMs()), minRetryPause))
		return
	}
	g.generation++
	g.c.out.logf(g.id, "generation %d begins, members: %d", g.generation, len(g.members))
	if len(g.members) == 0 {
		g.becomeEmpty()
		return
	}
	g.startGeneration()
}

// electJoinedLeader makes a member that has joined the leader, if the present leader has
// not. It returns false if no member has joined.
func (g *classicGroup) electJoinedLeader() bool {
	if m := g.members[g.leader]; m != nil && m.pendingJoin != nil {
		return true
	}
	for _, id := range g.memberIDs() {
		if g.members[id].pendingJoin != nil {
			g.leader = id
			return true
		}
	}
	return false
}

// becomeEmpty writes a generation without members. If the record does not fit into a batch,
// because the protocol type is too long, the log keeps the last generation.
func (g *classicGroup) becomeEmpty() {
	g.protocol = nil
	g.transitionTo(empty)
	g.updateSubscribedTopics()
	g.c.tryWrite(g.record())
}

// startGeneration answers the pending JoinGroup requests and waits for the members to sync.
func (g *classicGroup) startGeneration() {
	g.protocol = new(g.selectProtocol())
	g.transitionTo(completingRebalance)
	g.updateSubscribedTopics()
	for _, id := range g.memberIDs() {
		m := g.members[id]
		g.respondToJoin(m, func(version int16) *kmsg.JoinGroupResponse { return g.joinResponse(m, version) })
		g.renewSession(m)
		m.isNew = false
		g.pendingSyncMembers[id] = true
	}
	g.c.timers.Set(syncTimer{g.id}, g.c.now.Mono+millis(g.maxRebalanceTimeoutMs()))
}

// fire removes the members that have not sent a SyncGroup, and starts a rebalance.
func (t syncTimer) fire(c *Coordinator) {
	g, ok := c.groups[t.groupID].(*classicGroup)
	if !ok || len(g.pendingSyncMembers) == 0 || (g.state != completingRebalance && g.state != stable) {
		return
	}
	var late []string
	for _, id := range g.memberIDs() {
		if g.pendingSyncMembers[id] {
			late = append(late, id)
			g.removeMember(id)
		}
	}
	g.prepareRebalance(because("sent no SyncGroup within the rebalance timeout", late...))
}

// clearPendingSyncs stops waiting for members to sync.
func (g *classicGroup) clearPendingSyncs() {
	clear(g.pendingSyncMembers)
	g.c.timers.Cancel(syncTimer{g.id})
}
