package group

// consumerSessionTimer removes a member that has sent no heartbeat during its session
// timeout.
type consumerSessionTimer struct{ groupID, memberID string }

// revocationTimer removes a member that has not revoked its partitions within its rebalance
// timeout.
type revocationTimer struct{ groupID, memberID string }

// renewSession starts the member's session timeout again.
func (g *consumerGroup) renewSession(m *consumerMember) {
	length := g.c.config.ConsumerTiming(g.id).SessionTimeout
	if m.metadata.classic != nil {
		length = millis(m.metadata.classic.sessionTimeoutMs)
	}
	g.c.timers.Set(consumerSessionTimer{g.id, m.id}, g.c.now.Mono+length)
}

// startRevocationTimer starts the time in which a member has to revoke partitions. For
// classic members see classicRequestTimer.
func (g *consumerGroup) startRevocationTimer(m *consumerMember) {
	if m.metadata.classic == nil {
		g.c.timers.Set(revocationTimer{g.id, m.id}, g.c.now.Mono+millis(m.metadata.rebalanceTimeoutMs))
	}
}

// cancelMemberTimers cancels all timers of a member that is removed.
func (g *consumerGroup) cancelMemberTimers(member string) {
	g.c.timers.Cancel(consumerSessionTimer{g.id, member})
	g.c.timers.Cancel(revocationTimer{g.id, member})
	g.cancelExpected(member, expectJoin)
	g.cancelExpected(member, expectSync)
}

func (t consumerSessionTimer) fire(c *Coordinator) {
	c.fenceMember(t.groupID, t.memberID, t, missedHeartbeat)
}

// fire removes the member if it still has partitions to revoke.
func (t revocationTimer) fire(c *Coordinator) {
	g, ok := c.groups[t.groupID].(*consumerGroup)
	if !ok {
		return
	}
	if m := g.members[t.memberID]; m != nil && m.current.state == unrevokedPartitions && m.current.epoch >= 0 {
		c.fenceMember(t.groupID, t.memberID, t, "did not give up partitions within its rebalance timeout")
	}
}

// fenceMember removes a member whose timer has fired. If the records do not fit into this
// batch, the timer is set again.
func (c *Coordinator) fenceMember(group, member string, by timer, reason string) {
	g, ok := c.groups[group].(*consumerGroup)
	if !ok || g.members[member] == nil {
		return
	}
	if err := g.removeMembers([]string{member}, reason); err != nil {
		c.timers.Set(by, c.now.Mono+c.writeRetryPause())
	}
}
