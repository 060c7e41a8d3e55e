package groups

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// A slow member sends heartbeats, but does not give up its partitions when the group rebalances. The
// coordinator must remove it after its rebalance timeout, because the heartbeats keep its session
// alive. Otherwise the others never get these partitions.

// consumerRebalanceTimeout is the rebalance timeout of members with the KIP-848 protocol.
const consumerRebalanceTimeout = 600 * time.Millisecond

// isSlow draws whether the member does not take part in a rebalance in time.
func (m *member) isSlow() bool { return !m.Stopped && m.World.Rand.IntN(8) == 0 }

// keepPartitions sends heartbeats that list the owned partitions, until the coordinator removes the member.
func (m *member) keepPartitions() {
	since := m.World.Now() // when the current coordinator first accepted one
	for !m.group.leaving {
		if m.Node < 0 {
			m.FindCoordinator(m.script)
			since = m.World.Now()
			continue
		}
		sent, coordinator := m.World.Now(), m.Nodes[m.Node]
		code, err := m.sendHeartbeat(m.heartbeatRequest())
		if kafka.IsCoordinatorMoved(code, err) || code == kerr.CoordinatorLoadInProgress.Code {
			m.Node = -1 // the next coordinator has to remove the member
			m.script.Sleep(client.RetryAfter)
			continue
		}
		if code != 0 {
			m.handleError(code, nil)
			return
		}
		if coordinator.StartedAt() > since { // a restart between two heartbeats, which starts the timeout again
			since = m.World.Now()
		}
		if m.Env.Params.IsLong() && sent-since > time.Minute {
			since = m.World.Now() // the world was suspended, and the timers may be paused
		}
		// The time until the response does not count: the response may wait long for a commit.
		if kept := sent - since; kept > 2*consumerRebalanceTimeout {
			m.ReportError("%s has kept its partitions for %v, and is still in the group", m.Client.Name, kept)
			return
		}
		m.script.SleepFor(m.group.params.SessionTimeout / 8)
	}
}

// ignoreRebalance sends heartbeats with the old generation, and does not join the next one, until
// the coordinator removes the member. As in Kafka the rebalance timeout removes no static member, and the
// rebalance lasts until some member has joined.
func (m *member) ignoreRebalance() {
	since := m.World.Now()
	for m.Node >= 0 && !m.group.leaving {
		if m.instanceID() == nil && m.World.Now()-since > 3*workload.RebalanceTimeout && m.group.undisturbed {
			m.ReportError("%s has not joined the next generation for %v, and is still in the group",
				m.Client.Name, m.World.Now()-since)
		}
		code, err := m.sendHeartbeat(m.classicHeartbeat())
		if code != kerr.RebalanceInProgress.Code {
			m.handleError(code, err)
			return
		}
		m.script.SleepFor(m.group.params.SessionTimeout / 8)
	}
}
