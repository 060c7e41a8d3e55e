package network

import (
	"slices"
	"time"
)

// delay applies to the data that a side receives on its connections to some addresses.
type delay struct {
	side   int
	addrs  []string
	length time.Duration
}

// Delay delays the responses that a side gets from addresses, until end is called. If their connection is reset
// before they arrive, they are lost.
func (n *Network) Delay(side int, addrs []string, length time.Duration) (end func()) {
	d := &delay{side, addrs, length}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.delays[d] = struct{}{}
	return func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		delete(n.delays, d)
	}
}

// isDelayed reports whether the unread data has not arrived yet.
func (c *Conn) isDelayed() bool { return !c.arrival.IsZero() && time.Now().Before(c.arrival) }

// delayArrival is called before the peer writes. Data arrives together with unread data before it.
func (c *Conn) delayArrival() {
	var length time.Duration
	for d := range c.owner.network.delays {
		if d.side == c.owner.side && slices.Contains(d.addrs, c.peer.addr.String()) {
			length += d.length
		}
	}
	if length == 0 || c.unread.Len() > 0 {
		return
	}
	c.arrival = time.Now().Add(length)
	time.AfterFunc(length, func() {
		defer c.lock()()
		c.changed.Broadcast()
	})
}
