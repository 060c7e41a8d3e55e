package meta

import "time"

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

// brokerSessions are the latest sessions of all brokers.
type brokerSessions struct {
	timeout time.Duration // broker.session.timeout.ms
	byID    map[int32]*brokerSession
}

// find returns the session of the broker's process with this epoch; nil if it has none.
func (all *brokerSessions) find(id int32, epoch int64) *brokerSession {
	if s := all.byID[id]; s != nil && s.brokerEpoch == epoch {
		return s
	}
	return nil
}

// renew records a heartbeat, and starts a session if there is none.
func (all *brokerSessions) renew(now time.Duration, b *Broker) *brokerSession {
	s := all.find(b.ID, b.Epoch)
	if s == nil {
		s = &brokerSession{brokerEpoch: b.Epoch, replayedOffset: -1, shutdownOffset: -1}
		all.byID[b.ID] = s
	}
	s.lastHeartbeat = now
	return s
}

// shorten lets a session expire at the given time or earlier, unless a heartbeat arrives.
func (all *brokerSessions) shorten(id int32, epoch int64, expiry time.Duration) {
	if s := all.find(id, epoch); s != nil {
		s.lastHeartbeat = min(s.lastHeartbeat, expiry-all.timeout)
	}
}

// expiry returns when the session of the broker's process expires; ok is false if it has none.
func (all *brokerSessions) expiry(b *Broker) (at time.Duration, ok bool) {
	s := all.find(b.ID, b.Epoch)
	if s == nil {
		return 0, false
	}
	return s.lastHeartbeat + all.timeout, true
}

// isLive reports whether the broker's process has a session that has not expired.
func (all *brokerSessions) isLive(now time.Duration, b *Broker) bool {
	at, ok := all.expiry(b)
	return ok && now < at
}

// Activate starts the sessions of all active brokers. The owner calls it when its node has
// become the active controller and has replayed all committed records. A broker that sends
// no heartbeat within grace is fenced: a running broker finds the new controller quickly.
// now is the time of a monotonic clock of this process, as in all methods.
func (c *Controller) Activate(now, grace time.Duration) {
	clear(c.sessions.byID)
	for b := range c.image.Brokers() {
		if !b.Fenced {
			c.sessions.renew(now, b)
			c.Suspect(now, b.ID, b.Epoch, grace)
		}
	}
}

// Suspect shortens a broker's session, because the connection of its heartbeats was closed.
// Without a heartbeat within grace the session expires. This is only a hint: a running
// broker connects again at once.
func (c *Controller) Suspect(now time.Duration, id int32, epoch int64, grace time.Duration) {
	c.sessions.shorten(id, epoch, now+grace)
}

// NextExpiry returns the time at which Expire is to be called if no more heartbeats arrive;
// ok is false if no active broker has a session.
func (c *Controller) NextExpiry() (at time.Duration, ok bool) {
	for b := range c.image.Brokers() {
		end, hasSession := c.sessions.expiry(b)
		if hasSession && !b.Fenced && (!ok || end < at) {
			at, ok = end, true
		}
	}
	return at, ok
}

// CountSessions returns how many brokers are in service, and how many of them have a session that can expire. It leaves
// out the broker of the controller's own node, see RegisterStandalone.
func (c *Controller) CountSessions(own int32) (sessions, brokers int) {
	for b := range c.image.Brokers() {
		if b.Active() && b.ID != own {
			brokers++
			if c.sessions.find(b.ID, b.Epoch) != nil {
				sessions++
			}
		}
	}
	return sessions, brokers
}

// Expire fences the brokers whose sessions have expired, all in one decision (KIP-631).
func (c *Controller) Expire(now time.Duration) []Record {
	var expired []int32
	for b := range c.image.Brokers() {
		if end, ok := c.sessions.expiry(b); ok && !b.Fenced && now >= end {
			expired = append(expired, b.ID)
		}
	}
	if expired == nil {
		return nil
	}
	return c.fence(expired...)
}
