package host

import (
	"errors"
	"math"
	"net"
	"net/netip"
	"sync"
	"time"
)

// drainTimeout is how long clients may take to read their last replies when the node stops.
const drainTimeout = 500 * time.Millisecond

// connections are the open connections of a node, with the limits for accepted ones.
type connections struct {
	slots       chan struct{}        // one for each client connection; nil: unlimited
	perIP       int                  // 0: unlimited
	overrides   map[netip.Addr]int   // of perIP, see Config.ConnectionsByIP
	descriptors descriptorAllowances // for connections
	open        sync.WaitGroup       // counts the connections
	nodes       nodeAddresses

	mu          sync.Mutex
	all         map[*conn]struct{}
	clients     int
	controllers map[*conn]struct{} // accepted by the listeners of the controller
	byIP        map[netip.Addr]int // number of client connections by address
}

// Reasons to close a new connection at once.
var (
	errTooManyPerIP       = errors.New("too many connections from this address (max.connections.per.ip)")
	errTooManyConnections = errors.New("too many connections for the limit of open files (ulimit -n)")
)

func newConnections(cfg Config) *connections {
	c := &connections{
		perIP: cfg.MaxConnectionsPerIP, overrides: cfg.ConnectionsByIP,
		descriptors: divideDescriptors(cfg.MaxDescriptors),
		all:         map[*conn]struct{}{}, controllers: map[*conn]struct{}{}, byIP: map[netip.Addr]int{},
	}
	if cfg.MaxConnections > 0 {
		c.slots = make(chan struct{}, cfg.MaxConnections)
	}
	return c
}

// acquireSlot waits until another client connection is allowed. It returns false when the timeout is over; nil is
// none. The error is net.ErrClosed once quit is closed.
func (c *connections) acquireSlot(quit <-chan struct{}, timeout <-chan time.Time) (bool, error) {
	if c.slots == nil {
		return true, nil
	}
	select {
	case c.slots <- struct{}{}:
		return true, nil
	case <-timeout:
		return false, nil
	case <-quit:
		return false, net.ErrClosed
	}
}

// releaseSlot lets another client connect, if the number of connections is limited.
func (c *connections) releaseSlot() {
	if c.slots != nil {
		<-c.slots
	}
}

// admit adds an accepted connection, or returns the limit that it exceeds. A client connection must
// have a slot. One that replaces another exceeds no limit.
func (c *connections) admit(n *conn, replacesOther bool) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := c.exceededLimit(n); err != nil && !replacesOther {
		return err
	}
	c.insert(n)
	return nil
}

// exceededLimit returns the limit that another connection would exceed. One address gets only as
// many connections as are left for all others.
func (c *connections) exceededLimit(n *conn) error {
	used, allowed := len(c.controllers), c.descriptors.controllers
	if n.limited {
		used, allowed = c.byIP[n.ip()], c.descriptors.clients-c.clients
	}
	switch {
	case n.limited && used >= c.limitOf(n.ip()):
		return errTooManyPerIP
	case used >= allowed:
		return errTooManyConnections
	}
	return nil
}

// limitOf returns the number of connections that an address may have.
func (c *connections) limitOf(ip netip.Addr) int {
	if limit, ok := c.overrides[ip]; ok {
		return limit
	}
	if c.perIP == 0 && len(c.overrides) == 0 {
		return math.MaxInt
	}
	return c.perIP
}

// add adds a dialed connection.
func (c *connections) add(n *conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.insert(n)
}

// insert adds a connection. The caller holds c.mu.
func (c *connections) insert(n *conn) {
	c.count(n, 1)
	c.all[n] = struct{}{}
	c.open.Add(1)
}

// count adds n to the numbers of accepted connections.
func (c *connections) count(conn *conn, n int) {
	switch {
	case conn.limited:
		ip := conn.ip()
		c.clients += n
		c.byIP[ip] += n
		if c.byIP[ip] == 0 {
			delete(c.byIP, ip)
		}
	case n < 0:
		delete(c.controllers, conn)
	case !conn.id.Dialed():
		c.controllers[conn] = struct{}{}
	}
}

// remove removes a connection, and releases its slot.
func (c *connections) remove(n *conn) {
	c.mu.Lock()
	delete(c.all, n)
	isCounted := !n.isEvicted
	if isCounted {
		c.count(n, -1)
	}
	c.mu.Unlock()
	if n.limited && isCounted {
		c.releaseSlot()
	}
	c.open.Done()
}

// closeAll closes all connections after their last replies. After drainTimeout it aborts the rest.
// It returns false if one does not end.
func (c *connections) closeAll(timeout time.Duration) bool {
	c.each(func(n *conn) { n.finish("") })
	if returnsWithin(drainTimeout, c.open.Wait) {
		return true
	}
	c.each((*conn).abort)
	return returnsWithin(timeout, c.open.Wait)
}

// each calls do with every connection.
func (c *connections) each(do func(*conn)) {
	c.mu.Lock()
	all := make([]*conn, 0, len(c.all))
	for n := range c.all {
		all = append(all, n)
	}
	c.mu.Unlock()
	for _, n := range all {
		do(n)
	}
}

// returnsWithin reports whether wait returns before the timeout.
func returnsWithin(timeout time.Duration, wait func()) bool {
	done := make(chan struct{})
	go func() {
		wait()
		close(done)
	}()
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	select {
	case <-done:
		return true
	case <-timer.C:
		return false
	}
}
