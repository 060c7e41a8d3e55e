package host

import (
	"sync"
	"sync/atomic"

	"odradek/node/env"
)

// minClientMemory is how much one connection may always have in memory.
const minClientMemory = 64 << 10

// clientMemory limits the memory for all clients: requests that are being read or wait to be
// started, and responses that clients have not read. Ranges of files do not count.
//
//	a connection has more than is left for all others: no further request is read from it
//	all together have more than the limit:             the one that has most is closed
type clientMemory struct {
	limit int64
	used  atomic.Int64
}

// connMemory is the part of one connection.
//
// Invariant: 0 <= incomplete <= total.
type connMemory struct {
	mu         sync.Mutex
	total      int
	incomplete int  // bytes of requests that have not arrived completely
	ended      bool // nothing is counted any more
}

// addMemory counts more bytes for a client's connection, or fewer if the numbers are negative.
// incomplete is the change of connMemory.incomplete.
func (c *conn) addMemory(total, incomplete int) {
	if !c.limited {
		return
	}
	m := &c.memory
	m.mu.Lock()
	if !m.ended {
		m.total, m.incomplete = m.total+total, m.incomplete+incomplete
		c.host.memory.used.Add(int64(total))
	}
	m.mu.Unlock()
	if total < 0 {
		c.gate.recheck()
	} else if c.host.memory.used.Load() > c.host.memory.limit {
		c.host.closeLargest()
	}
}

// releaseMemory ends the counting for a connection. Only the first call returns true.
func (c *conn) releaseMemory() bool {
	m := &c.memory
	m.mu.Lock()
	defer m.mu.Unlock()
	first := !m.ended
	c.host.memory.used.Add(-int64(m.total))
	m.total, m.incomplete, m.ended = 0, 0, true
	return first
}

// isAboveShare reports whether a connection has more in memory than is left for all others. An
// incomplete request does not count: the rest of it must be read.
func (c *conn) isAboveShare() bool {
	c.memory.mu.Lock()
	used := int64(c.memory.total - c.memory.incomplete)
	c.memory.mu.Unlock()
	return used > minClientMemory && used > c.host.memory.limit-c.host.memory.used.Load()
}

// closeLargest closes the connection that has most in memory.
func (h *host) closeLargest() {
	var largest *conn
	most := minClientMemory
	h.conns.each(func(c *conn) {
		c.memory.mu.Lock()
		defer c.memory.mu.Unlock()
		if c.memory.total > most {
			largest, most = c, c.memory.total
		}
	})
	if largest == nil || !largest.releaseMemory() {
		return
	}
	h.memoryLog.printf(env.Warn, "%v: closed: requests and unread responses of all clients need more than %d bytes (queued.max.request.bytes), and this client has most of them: %d",
		largest.socket.RemoteAddr(), h.memory.limit, most)
	largest.finish("")
	largest.dropUnsent()
	_ = largest.socket.Close()
}
