package groups

import (
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/sim/workload"
	"odradek/sim/workload/client"
)

// A slow member sends heartbeats, but does not give up its partitions when the group rebalances. The
// coordinator must remove it after its rebalance timeout, because the heartbeats keep its session
// alive. Otherwise the others never get these partitions.

// consumerRebalanceTimeout is the rebalance timeout of members with the KIP-848 protocol.
const consumerRebalanceTimeout = 600 * time.Millisecond

// isSlow draws whether the member does not take part in a rebalance in time.
func (m *member) isSlow() bool { return !m.Stopped && m.World.Rand.IntN(8) == 0 }

// keepPartitions sends heartbeats that list the owned partitions, until the coordinator removes the
// member. since is when the current coordinator first accepted one.
func (m *member) keepPartitions(since time.Duration) {
	switch {
	case m.group.leaving:
		m.step()
		return
	case m.Node < 0:
		m.FindCoordinator(func() { m.keepPartitions(m.World.Now()) })
		return
	}
	sent, coordinator := m.World.Now(), m.Nodes[m.Node]
	m.Client.Send(m.Node, m.heartbeatRequest(), false, func(resp kmsg.Response, err error) {
		if err == nil && resp.(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode == 0 {
			if coordinator.StartedAt() > since { // a restart between two heartbeats, which starts the timeout again
				since = m.World.Now()
			}
			if m.Env.Params.IsLong() && sent-since > time.Minute {
				since = m.World.Now() // the world was suspended, and the timers may be paused
			}
			// The time until the response does not count: the response may wait long for a commit.
			if kept := sent - since; kept > 2*consumerRebalanceTimeout {
				m.ReportError("%s has kept its partitions for %v, and is still in the group", m.Client.Name, kept)
				m.step()
				return
			}
			m.World.After(m.group.params.SessionTimeout/8, func() { m.keepPartitions(since) })
			return
		}
		code := int16(0)
		if err == nil {
			code = resp.(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode
		}
		switch kafkaErr := kerr.ErrorForCode(code); {
		case err != nil, errors.Is(kafkaErr, kerr.NotCoordinator), errors.Is(kafkaErr, kerr.CoordinatorNotAvailable),
			errors.Is(kafkaErr, kerr.CoordinatorLoadInProgress):
			m.Node = -1 // the next coordinator has to remove the member
			m.World.After(
				m.World.RandomDuration(client.RetryAfter/2, client.RetryAfter),
				func() { m.keepPartitions(m.World.Now()) },
			)
		default:
			m.handleError(code, err)
		}
	})
}

// ignoreRebalance sends heartbeats with the old generation, and does not join the next one, until
// the coordinator removes the member.
func (m *member) ignoreRebalance(since time.Duration) {
	if m.Node < 0 || m.group.leaving {
		m.step()
		return
	}
	if m.World.Now()-since > 3*workload.RebalanceTimeout && m.group.undisturbed {
		m.ReportError("%s has not joined the next generation for %v, and is still in the group",
			m.Client.Name, m.World.Now()-since)
	}
	m.Client.Send(m.Node, m.classicHeartbeat(), false, func(resp kmsg.Response, err error) {
		if err == nil &&
			errors.Is(kerr.ErrorForCode(resp.(*kmsg.HeartbeatResponse).ErrorCode), kerr.RebalanceInProgress) {
			m.World.After(m.group.params.SessionTimeout/8, func() { m.ignoreRebalance(since) })
			return
		}
		code := int16(0)
		if err == nil {
			code = resp.(*kmsg.HeartbeatResponse).ErrorCode
		}
		m.handleError(code, err)
	})
}
