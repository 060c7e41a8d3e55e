package groups

import (
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/node/meta"
	"odradek/sim/exemption"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/workload/logs"
)

// pastMembership is an earlier membership of a member and the position of one partition at that
// time.
type pastMembership struct {
	membership checker.Membership
	partition  kafka.Partition
	position   int64
}

// injectMemberFault sometimes lets a member fail: it crashes, pauses for longer than its
// session, or commits an offset for an earlier generation. It returns true if the fault takes
// the place of the step.
func (m *member) injectMemberFault() bool {
	switch m.World.Rand.IntN(200) {
	case 0:
		m.crash()
		return true
	case 1:
		m.pause()
		return true
	case 2, 3, 4:
		m.commitLate()
	}
	return false
}

// crash ends the member and schedules a replacement. A static member with the KIP-848 protocol
// announces its return in half of the cases (member epoch -2).
func (m *member) crash() {
	if m.params.ConsumerProtocol && m.params.Static && m.joined && m.World.Rand.IntN(2) == 0 {
		req := m.heartbeatRequest()
		req.MemberEpoch = -2
		m.Client.Send(m.Node, req, false, func(kmsg.Response, error) {})
	}
	m.terminate()
	m.group.scheduleReplacement(m)
}

// pause suspends the member for about its session timeout, after which it commits first. A
// static member may have been replaced by then.
func (m *member) pause() {
	if m.params.Static && m.World.Rand.IntN(2) == 0 {
		m.group.scheduleReplacement(m)
	}
	m.script.SleepBetween(m.group.params.SessionTimeout/2, 2*m.group.params.SessionTimeout)
	switch {
	case m.joined && len(m.owned) > 0 && m.hasPosition(m.owned[0]):
		m.commit(m.owned[0])
	case !m.wasAssigned && m.isReplaced():
		m.terminate() // a replaced member must not join again and push out its successor
	}
}

// hasPosition reports whether the committed offset of a partition is known and reading has
// begun.
func (m *member) hasPosition(x *logs.Cursor) bool {
	_, known := m.committedOffsets[x.Partition]
	return known && !x.Seeked
}

// savePosition remembers the current membership and the position of one random partition, for
// commitLate.
func (m *member) savePosition() {
	if m.joined && len(m.owned) > 0 {
		x := m.owned[m.World.Rand.IntN(len(m.owned))]
		m.previous = &pastMembership{m.Membership, x.Partition, x.Position}
	}
}

// commitLate commits an offset with an earlier generation. The coordinator must refuse it. In a
// group with member epochs it is sent only if the member no longer owns the partition, because
// otherwise the coordinator may accept it (KIP-1251).
func (m *member) commitLate() {
	p := m.previous
	if p == nil || p.membership.Generation == m.Membership.Generation || !m.joined {
		return
	}
	for _, x := range m.owned {
		if x.Partition == p.partition && m.group.hasMemberEpochs() {
			return
		}
	}
	m.previous = nil
	late := m.Committer
	late.Process = m.NewProcess()
	m.StartScript(func(s *client.Script) { _, _ = late.CommitOffset(s, p.membership, p.partition, p.position) })
}

// sendStrayHeartbeat sends a heartbeat with the old generation, which arrives while the group
// waits for the leader's assignment. It returns false if it sends none.
func (m *member) sendStrayHeartbeat() bool {
	if m.Membership.Generation < 0 || m.Membership.MemberID == "" || m.Stopped ||
		(!m.group.undisturbed && m.World.Rand.IntN(3) > 0) {
		return false
	}
	req, c := m.classicHeartbeat(), m.NewClient(m.Client.Name+"-stray")
	node := m.Node
	m.StartScript(func(s *client.Script) {
		s.SleepBetween(0, 20*time.Millisecond)
		_, _ = s.Call(c, node, req)
		c.NodeClients[node].Close()
	})
	return true
}

// delaySync does not send SyncGroup for much longer than the rebalance timeout and only sends
// heartbeats, until the coordinator removes the member. It must do so if the member blocks the group,
// as its leader does. If all members have their assignments already, the group does not wait for this one.
func (m *member) delaySync(blocksGroup bool) {
	for since := m.World.Now(); ; m.script.SleepFor(m.group.params.SessionTimeout / 8) {
		waited := m.World.Now() - since
		if m.Node < 0 || waited > 6*workload.RebalanceTimeout {
			return
		}
		code, err := m.sendHeartbeat(m.classicHeartbeat())
		if err != nil || code != 0 {
			m.handleError(code, err)
			return
		}
		blocksGroup = blocksGroup && !m.Exempts(exemption.PausedTimers, mayPauseGroupTimers(m.World.NewestImage()))
		if blocksGroup && waited > 4*workload.RebalanceTimeout {
			m.ReportError("%s is still the leader of its group, %v after it should have sent the assignments",
				m.Client.Name, waited)
		}
	}
}

// mayPauseGroupTimers reports whether a partition of the offsets topic is below its minimum ISR. Its coordinator then
// accepts heartbeats, and lets nothing time out.
func mayPauseGroupTimers(im *meta.Image) bool {
	if im == nil || !im.HasTopic(meta.OffsetsTopic) {
		return false
	}
	text, _ := im.Configs(meta.ResourceBroker, "").Get("min.insync.replicas")
	minISR, _ := strconv.Atoi(text) // 0 if there is none
	for _, p := range im.Topic(meta.OffsetsTopic).Partitions {
		if len(p.ISR) < min(minISR, len(p.Replicas)) {
			return true
		}
	}
	return false
}

// heartbeatWhileWaiting sends heartbeats while the member waits for its assignment.
func (m *member) heartbeatWhileWaiting(s *client.Script, generation int32, waits *bool) {
	for {
		s.SleepFor(m.group.params.SessionTimeout / 4)
		if !*waits || m.Node < 0 {
			return
		}
		if m.heartbeatClient == nil {
			m.heartbeatClient = m.NewClient(m.Client.Name + "-beats")
		}
		req := m.classicHeartbeat()
		req.Generation = generation
		_, _ = s.Call(m.heartbeatClient, m.Node, req)
	}
}

// checkRebalanceTime reports an error of the broker if an undisturbed group took much longer
// than the rebalance timeout to assign the partitions.
func (m *member) checkRebalanceTime(since time.Duration) {
	if m.group.undisturbed && m.World.Now()-since > 3*workload.RebalanceTimeout {
		m.ReportError("%s waited %v for its assignment, much longer than the rebalance timeout",
			m.Client.Name, m.World.Now()-since)
	}
}
