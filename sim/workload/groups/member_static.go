package groups

import "slices"

// This file contains the behavior of static members (KIP-345), which return with a new member
// id and replace their former selves.

// scheduleReplacement starts a new member in the place of m after a while. For a static member
// it does nothing if m is already replaced or a replacement is pending.
func (g *group) scheduleReplacement(m *member) {
	instance := g.instances[m.instance]
	if instance != nil && (instance.replacing || instance.current != m) {
		return
	}
	if instance != nil {
		instance.replacing = true
	}
	g.World.After(g.World.RandomDuration(0, g.params.SessionTimeout), func() { g.addMember(m.params, m.instance) })
}

// isFirstAssignment reports whether a static member has no assignment yet. Such a member does
// not know which partitions its predecessor was asked to give up. The coordinator may not have
// noticed the restart and waits for them until a member joins again.
func (m *member) isFirstAssignment() bool { return m.instance != "" && !m.wasAssigned }

// noteUnansweredJoin notes that a join of this instance was not answered and may take effect
// later.
func (m *member) noteUnansweredJoin() {
	if m.instance != "" {
		m.group.instances[m.instance].mayBeTaken = true
	}
}

// handleFenced ends a member that was replaced by another one with the same instance id. If
// there is none, being fenced is an error of the broker, unless a member that has ended or given
// up a join may have taken the instance id.
func (m *member) handleFenced() {
	switch instance := m.group.instances[m.instance]; {
	case instance == nil:
		m.ReportError("%s was fenced, but it is not a static member", m.Client.Name)
		m.ended = true
	case instance.current != m:
		m.terminate()
	case m.wasAssigned && !instance.mayBeTaken:
		m.ReportError("%s was fenced, but no other member has joined as %s", m.Client.Name, m.instance)
		m.ended = true
	default:
		m.rejoinAsNew("fenced")
	}
}

// isReplaced reports whether another member with the same instance id has taken over.
func (m *member) isReplaced() bool {
	instance := m.group.instances[m.instance]
	return instance != nil && instance.current != m
}

// rejoinAsNew makes the member join again with a new identity. A replaced member ends instead.
func (m *member) rejoinAsNew(reason string) {
	if m.isReplaced() {
		m.terminate()
		return
	}
	m.savePosition()
	m.releaseAll()
	m.abandonAssignment(reason)
	m.resetIdentity()
}

// handleUnreleased handles UNRELEASED_INSTANCE_ID: the predecessor is still in the group. If
// one is still running, this member ends and leaves the place to it. Otherwise it tries again.
func (m *member) handleUnreleased() {
	instance, hasEndedSuccessor := m.group.instances[m.instance], false
	for _, other := range slices.Backward(m.group.members) {
		switch {
		case other == m || other.instance != m.instance:
		case other.ended:
			hasEndedSuccessor = hasEndedSuccessor || other.wasAssigned
		default:
			instance.current, instance.mayBeTaken = other, instance.mayBeTaken || hasEndedSuccessor
			m.terminate()
			return
		}
	}
}
