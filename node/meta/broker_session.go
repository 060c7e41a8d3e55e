package meta

import (
	"time"

	"odradek/node/config"
)

// brokerSession is what the controller knows about a broker from its heartbeats. It is not
// in the log: a new controller starts new sessions.
type brokerSession struct {
	brokerEpoch    int64
	lastHeartbeat  time.Duration // on the controller's monotonic clock
	replayedOffset int64         // of the metadata log; -1: unknown
	shutdownOffset int64         // all brokers must have replayed it before this one may shut down; -1: unset

	logEnds      map[PartitionKey]LogEnd // of the last heartbeat
	cannotReport bool                    // the broker has a version that sends no log ends
}

// sessionTimeout returns broker.session.timeout.ms.
func (c *Controller) sessionTimeout() time.Duration {
	return c.config.Duration(config.BrokerSessionTimeoutMs)
}

// Activate starts the sessions of all active brokers. The owner calls it when its node has
// become the active controller and has replayed all committed records. A broker that sends
// no heartbeat within grace is fenced: a running broker finds the new controller quickly.
// now is the time of a monotonic clock of this process, as in all methods.
func (c *Controller) Activate(now, grace time.Duration) {
	clear(c.sessions)
	for b := range c.image.Brokers() {
		if !b.Fenced {
			c.renewSession(now, b.ID, b.Epoch)
			c.Suspect(now, b.ID, b.Epoch, grace)
		}
	}
}

// Suspect shortens a broker's session, because the connection of its heartbeats was closed.
// Without a heartbeat within grace the session expires. This is only a hint: a running
// broker connects again at once.
func (c *Controller) Suspect(now time.Duration, id int32, epoch int64, grace time.Duration) {
	if s := c.sessions[id]; s != nil && s.brokerEpoch == epoch {
		s.lastHeartbeat = min(s.lastHeartbeat, now+grace-c.sessionTimeout())
	}
}

// renewSession records a heartbeat, and starts a session if there is none.
func (c *Controller) renewSession(now time.Duration, id int32, epoch int64) *brokerSession {
	s := c.sessions[id]
	if s == nil || s.brokerEpoch != epoch {
		s = &brokerSession{brokerEpoch: epoch, replayedOffset: -1, shutdownOffset: -1}
		c.sessions[id] = s
	}
	s.lastHeartbeat = now
	return s
}

// hasLiveSession reports whether the broker's process has a session that has not expired.
func (c *Controller) hasLiveSession(now time.Duration, b *Broker) bool {
	s := c.sessions[b.ID]
	return s != nil && s.brokerEpoch == b.Epoch && now < s.lastHeartbeat+c.sessionTimeout()
}

// NextExpiry returns the time at which Expire is to be called if no more heartbeats arrive;
// ok is false if no active broker has a session.
func (c *Controller) NextExpiry() (at time.Duration, ok bool) {
	for b := range c.image.Brokers() {
		s := c.sessions[b.ID]
		if b.Fenced || s == nil || s.brokerEpoch != b.Epoch {
			continue
		}
		if end := s.lastHeartbeat + c.sessionTimeout(); !ok || end < at {
			at, ok = end, true
		}
	}
	return at, ok
}

// Expire fences the brokers whose sessions have expired, all in one decision (KIP-631).
func (c *Controller) Expire(now time.Duration) []Record {
	var expired []int32
	for b := range c.image.Brokers() {
		if s := c.sessions[b.ID]; !b.Fenced && s != nil && s.brokerEpoch == b.Epoch && !c.hasLiveSession(now, b) {
			expired = append(expired, b.ID)
		}
	}
	if expired == nil {
		return nil
	}
	return c.fence(expired...)
}
