package workload

import (
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A slow member sends heartbeats, but does not give up its partitions when the group rebalances. The
// coordinator must remove it after its rebalance timeout, because the heartbeats keep its session
// alive. Otherwise the others never get these partitions.

// consumerRebalanceTimeout is the rebalance timeout of members with the KIP-848 protocol.
const consumerRebalanceTimeout = 600 * time.Millisecond

// isSlow draws whether the member does not take part in a rebalance in time.
func (m *member) isSlow() bool { return !m.stopped && m.w.Rand.IntN(8) == 0 }

// keepPartitions sends heartbeats that list the owned partitions, until the coordinator removes the
// member. since is when the current coordinator first accepted one.
func (m *member) keepPartitions(since time.Duration) {
	switch {
	case m.group.leaving:
		m.step()
		return
	case m.node < 0:
		m.findCoordinator(func() { m.keepPartitions(m.w.Now()) })
		return
	}
	sent, coordinator := m.w.Now(), m.nodes[m.node]
	m.client.send(m.node, m.heartbeatRequest(), false, func(resp kmsg.Response, err error) {
		if err == nil && resp.(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode == 0 {
			if coordinator.StartedAt() > since { // a restart between two heartbeats, which starts the timeout again
				since = m.w.Now()
			}
			if m.environment.params.IsLong() && sent-since > time.Minute {
				since = m.w.Now() // the world was suspended, and the timers may be paused
			}
			// The time until the response does not count: the response may wait long for a commit.
			if kept := sent - since; kept > 2*consumerRebalanceTimeout {
				m.reportError("%s has kept its partitions for %v, and is still in the group", m.client.name, kept)
				m.step()
				return
			}
			m.w.After(m.group.params.SessionTimeout/8, func() { m.keepPartitions(since) })
			return
		}
		code := int16(0)
		if err == nil {
			code = resp.(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode
		}
		switch kafkaErr := kerr.ErrorForCode(code); {
		case err != nil, errors.Is(kafkaErr, kerr.NotCoordinator), errors.Is(kafkaErr, kerr.CoordinatorNotAvailable),
			errors.Is(kafkaErr, kerr.CoordinatorLoadInProgress):
			m.node = -1 // the next coordinator has to remove the member
			m.w.After(m.w.RandomDuration(retryAfter/2, retryAfter), func() { m.keepPartitions(m.w.Now()) })
		default:
			m.handleError(code, err)
		}
	})
}

// ignoreRebalance sends heartbeats with the old generation, and does not join the next one, until
// the coordinator removes the member.
func (m *member) ignoreRebalance(since time.Duration) {
	if m.node < 0 || m.group.leaving {
		m.step()
		return
	}
	if m.w.Now()-since > 3*rebalanceTimeout && m.group.undisturbed {
		m.reportError("%s has not joined the next generation for %v, and is still in the group",
			m.client.name, m.w.Now()-since)
	}
	m.client.send(m.node, m.classicHeartbeat(), false, func(resp kmsg.Response, err error) {
		if err == nil &&
			errors.Is(kerr.ErrorForCode(resp.(*kmsg.HeartbeatResponse).ErrorCode), kerr.RebalanceInProgress) {
			m.w.After(m.group.params.SessionTimeout/8, func() { m.ignoreRebalance(since) })
			return
		}
		code := int16(0)
		if err == nil {
			code = resp.(*kmsg.HeartbeatResponse).ErrorCode
		}
		m.handleError(code, err)
	})
}
