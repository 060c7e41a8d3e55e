package host

import (
	"net"
	"net/netip"
	"time"

	"odradek/node/env"
)

// A new connection of another node looks like that of a client until its first request. So when a listener that nodes
// use is full, a new connection replaces one that is known not to be a node's, or has had the time to show it:
//
//	listener of the controller: any connection to the controller
//	inter-broker listener:      one on another listener of the broker, as in Kafka, or one that has not logged in;
//	                            for the address of a node, also any from an address without a node
//
// It is taken from the address that has most, and is the one that was idle for longest.
const (
	maxControllerClients = 1024                   // connections to the controller that are not those of nodes
	loginGrace           = time.Second            // for a login, before its connection may be replaced
	evictionRetryDelay   = 100 * time.Millisecond // while there is no connection to replace
)

// makeRoom closes another connection if a new one would be refused or have to wait. The new one then takes its slot.
// It reports whether it has closed one.
func (h *host) makeRoom(l Listener, socket net.Conn) bool {
	victim := h.conns.evictFor(l, remoteIP(socket), h.uptime())
	if victim == nil {
		return false
	}
	h.refuseLog.printf(env.Warn,
		"listener %s: too many connections: closed that of %v, so that other nodes can connect",
		l.Name, victim.socket.RemoteAddr())
	victim.drop()
	return true
}

// evictFor removes a connection from the counts in favour of a new one, and returns it. It returns nil if there is
// room, or no connection may be replaced.
func (c *connections) evictFor(l Listener, ip netip.Addr, now time.Duration) (victim *conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case l.Controller && len(c.controllers) >= min(maxControllerClients, c.descriptors.controllers):
		all := candidates(c.controllers, func(*conn) bool { return true })
		if len(all) >= maxControllerClients || len(c.controllers) >= c.descriptors.controllers {
			victim = selectVictim(all)
		}
	case l.InterBroker && c.isFullFor(ip):
		isFromNode := c.nodes.has(ip)
		victim = selectVictim(candidates(c.all, func(n *conn) bool {
			isOverdue := n.isLoggingIn.Load() && now-n.accepted > loginGrace
			hasMore := c.byIP[n.ip()] >= c.byIP[ip] || c.hasNoSlot()
			hasLowerPriority := isFromNode && !c.nodes.has(n.ip())
			return n.limited && (isOverdue || hasLowerPriority || (n.listener != l.Name && hasMore))
		}))
	}
	if victim != nil {
		c.count(victim, -1)
		victim.isEvicted = true
	}
	return victim
}

// isFullFor reports whether the connections of other clients leave no room for one from an address. The caller
// holds c.mu.
func (c *connections) isFullFor(ip netip.Addr) bool {
	isAbovePerIP := c.perIP > 0 && c.byIP[ip] >= c.perIP
	return !isAbovePerIP && (c.hasNoSlot() || c.byIP[ip] >= c.descriptors.clients-c.clients)
}

// hasNoSlot reports whether max.connections is reached.
func (c *connections) hasNoSlot() bool { return c.slots != nil && len(c.slots) == cap(c.slots) }

// candidates returns the connections of clients that satisfy a condition.
func candidates(from map[*conn]struct{}, mayReplace func(*conn) bool) (all []*conn) {
	for n := range from {
		if !n.isEvicted && !n.isNode.Load() && mayReplace(n) {
			all = append(all, n)
		}
	}
	return all
}

// selectVictim returns the connection that was idle for longest, of the address that has most; nil if there is none.
func selectVictim(all []*conn) (victim *conn) {
	byIP, most := map[netip.Addr]int{}, 0
	for _, n := range all {
		byIP[n.ip()]++
		most = max(most, byIP[n.ip()])
	}
	for _, n := range all {
		if byIP[n.ip()] == most && (victim == nil || n.lastActive.Load() < victim.lastActive.Load()) {
			victim = n
		}
	}
	return victim
}
