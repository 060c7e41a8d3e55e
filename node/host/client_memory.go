package host

import (
	"cmp"
	"math"
	"slices"
	"sync"
	"sync/atomic"

	"odradek/node/env"
	"odradek/node/wire"
)

// minClientMemory is how much one connection may have in memory before its allowance is checked.
const minClientMemory = 64 << 10

// minNodeMemory is the least limit for the connections of other nodes. It is enough for the largest frames of two.
const minNodeMemory = 256 << 20

// minControllerMemory is the least limit for the clients of the controller. It is enough for one large request.
const minControllerMemory = 10 << 20

// memoryPool limits the memory for a class of accepted connections: requests that are being read or wait to be
// started, and responses that the peers have not read. Ranges of files do not count.
//
//	a connection has more than is left for all others: no further request is read from it
//	all together have more than the limit:             the largest of the client that has most is closed
type memoryPool struct {
	users string // for the log
	limit int64
	used  atomic.Int64
}

// memoryPools are the pools of a node. They are separate, so that clients cannot use up what other nodes need.
type memoryPools struct {
	clients           memoryPool // on the listeners of the broker
	controllerClients memoryPool // on those of the controller
	forwarding        memoryPool // env.ForwardingBudget
	nodes             memoryPool // env.NodeBudget
}

func newMemoryPools(clientMemory int64) *memoryPools {
	return &memoryPools{
		clients:           memoryPool{users: "all clients", limit: clientMemory},
		controllerClients: memoryPool{users: "controller clients", limit: max(clientMemory/4, minControllerMemory)},
		forwarding:        memoryPool{users: "the clients of other nodes", limit: max(clientMemory, minNodeMemory)},
		nodes:             memoryPool{users: "other nodes", limit: 2 * max(clientMemory, minNodeMemory)},
	}
}

// connMemory is the part of one connection.
//
// Invariant: 0 <= incomplete <= total.
type connMemory struct {
	mu         sync.Mutex
	pool       *memoryPool // nil: nothing is counted, because the connection was dialed or has ended
	principal  string      // after a login; "": the client is its IP address
	total      int
	incomplete int // bytes of requests that have not arrived completely
}

// addMemory counts more bytes for a connection, or fewer if the numbers are negative. incomplete is the change of
// connMemory.incomplete.
func (c *conn) addMemory(total, incomplete int) {
	m := &c.memory
	m.mu.Lock()
	pool := m.pool
	if pool == nil {
		m.mu.Unlock()
		return
	}
	m.total, m.incomplete = m.total+total, m.incomplete+incomplete
	used := pool.used.Add(int64(total))
	m.mu.Unlock()
	if total < 0 {
		c.gate.recheck()
	} else if used > pool.limit {
		c.host.closeLargest(pool)
	}
}

// setBudget carries out env.SetBudget.
func (c *conn) setBudget(b env.Budget) {
	c.isNode.Store(true)
	c.host.conns.nodes.add(c.ip())
	pool := &c.host.memory.nodes
	if b == env.ForwardingBudget {
		pool = &c.host.memory.forwarding
	}
	m := &c.memory
	m.mu.Lock()
	if m.pool != nil {
		m.pool.used.Add(-int64(m.total))
		pool.used.Add(int64(m.total))
		m.pool = pool
	}
	m.mu.Unlock()
	c.gate.recheck()
}

// releaseMemory ends the counting for a connection. Only the first call returns true.
func (c *conn) releaseMemory() bool {
	m := &c.memory
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.pool == nil {
		return false
	}
	m.pool.used.Add(-int64(m.total))
	m.total, m.incomplete, m.pool = 0, 0, nil
	return true
}

// isAboveAllowance reports whether a connection has more in memory than is left for all others. An
// incomplete request does not count: the rest of it must be read.
func (c *conn) isAboveAllowance() bool {
	c.memory.mu.Lock()
	used, pool := int64(c.memory.total-c.memory.incomplete), c.memory.pool
	c.memory.mu.Unlock()
	return used > minClientMemory && used > pool.limit-pool.used.Load()
}

// setPrincipal notes the client that has logged in.
func (m *connMemory) setPrincipal(principal string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if principal != wire.Anonymous {
		m.principal = principal
	}
}

// heldMemory is the memory of a connection at one time.
type heldMemory struct {
	conn        *conn
	client      string // its principal, or its IP address
	bytes       int
	isLoggingIn bool
}

// selectLargest returns the largest connection of the client that has most, so that many small connections do not
// protect a client. Much memory before a login counts as most. all must not be empty.
func selectLargest(all []heldMemory) heldMemory {
	byClient := map[string]int{}
	for _, m := range all {
		byClient[m.client] += m.bytes
	}
	rank := func(m heldMemory) int {
		if m.isLoggingIn && m.bytes > minClientMemory {
			return math.MaxInt
		}
		return byClient[m.client]
	}
	return slices.MaxFunc(all, func(a, b heldMemory) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a.bytes, b.bytes))
	})
}

// closeLargest closes the connection of a pool that selectLargest returns.
func (h *host) closeLargest(pool *memoryPool) {
	var all []heldMemory
	h.conns.each(func(c *conn) {
		c.memory.mu.Lock()
		defer c.memory.mu.Unlock()
		if m := &c.memory; m.pool == pool && m.total > 0 {
			all = append(all, heldMemory{c, cmp.Or(m.principal, c.ip().String()), m.total, c.isLoggingIn.Load()})
		}
	})
	if len(all) == 0 {
		return
	}
	held := selectLargest(all)
	largest := held.conn
	if pool.used.Load() <= pool.limit || !largest.releaseMemory() {
		return
	}
	h.memoryLog.printf(env.Warn, "%v: closed: requests and unread responses of %s need more than %d bytes "+
		"(see queued.max.request.bytes), and %.200s has most of them: %d on this connection",
		largest.socket.RemoteAddr(), pool.users, pool.limit, held.client, held.bytes)
	largest.drop()
}
