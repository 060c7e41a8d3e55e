package host

import (
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"odradek/node/access/quota"
	"odradek/node/env"
)

// maxDelayedCloses is the number of refused connections that wait to be closed. Each has a descriptor
// outside of descriptorAllowances. Further ones are closed at once.
const maxDelayedCloses = maxOtherDescriptors / 2

// connectionRates are the limits for new connections of clients, shared by all listeners.
type connectionRates struct {
	mu      sync.Mutex
	rates   quota.ConnectionRates
	closing atomic.Int32 // refused connections that are not closed yet

	delaysInterBroker atomic.Bool // a connection of the inter-broker listener waits for a rate
}

func (r *connectionRates) configure(l env.LimitConnections) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.rates.Configure(l)
}

func (r *connectionRates) admit(now time.Duration, listener string, ip netip.Addr) (delay time.Duration, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.rates.Admit(now, listener, ip)
}

// waitForRate waits until a listener may serve a new connection. If the client's address is above its
// quota, it returns false, and the connection is closed.
func (h *host) waitForRate(rates *connectionRates, l Listener, socket net.Conn) bool {
	delay, ok := rates.admit(h.uptime(), l.Name, remoteIP(socket))
	if !ok {
		h.refuseLog.printf(env.Warn, "listener %s: closed the connection of %v: the address is above its quota %v",
			l.Name, socket.RemoteAddr(), quota.Connection)
		go h.closeAfter(delay, socket)
	} else if delay > 0 {
		if l.InterBroker {
			rates.delaysInterBroker.Store(true)
			defer rates.delaysInterBroker.Store(false)
		}
		h.pause(delay)
	}
	return ok
}

// closeAfter closes a refused connection late, so that its client does not try again at once.
func (h *host) closeAfter(delay time.Duration, socket net.Conn) {
	if h.rates.closing.Add(1) <= maxDelayedCloses {
		h.pause(delay)
	}
	_ = socket.Close() // nothing was written
	h.rates.closing.Add(-1)
}
