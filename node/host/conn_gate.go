package host

import "sync"

// Limits for the requests of one connection in the mailbox. A client that sends faster than the
// machine processes delays only itself.
const (
	maxQueuedFrames = 64
	maxQueuedBytes  = 2 << 20
)

// gate is the flow control between the reader of a connection and the mailbox. The reader waits
// here while too many of its requests are in the mailbox, or reading is paused.
type gate struct {
	mu      sync.Mutex
	changed sync.Cond
	frames  int // requests in the mailbox
	bytes   int // total size of these requests
	paused  bool
	closed  bool // for good

	isAboveAllowance func() bool // see conn.isAboveAllowance; nil: no limit
}

// isBlocked reports whether the reader has to wait.
func (g *gate) isBlocked() bool {
	return (g.isAboveAllowance != nil && g.isAboveAllowance()) || g.isFull()
}

// isFull reports whether the machine has to process requests before more are read.
func (g *gate) isFull() bool {
	return g.paused || g.frames >= maxQueuedFrames || g.bytes >= maxQueuedBytes
}

// waitOpen waits until another request is allowed. It returns false if the gate is closed.
func (g *gate) waitOpen() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.wait()
}

// admit waits like waitOpen and then counts a request of this size.
func (g *gate) admit(size int) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.wait() {
		return false
	}
	g.frames++
	g.bytes += size
	return true
}

// wait waits until the gate is not blocked. The caller holds g.mu. It returns false if the gate is
// closed.
func (g *gate) wait() bool {
	for g.isBlocked() && !g.closed {
		g.changed.Wait()
	}
	return !g.closed
}

// release is called when a request has left the mailbox.
func (g *gate) release(size int) {
	g.mu.Lock()
	was := g.isBlocked()
	g.frames--
	g.bytes -= size
	g.mu.Unlock()
	if was {
		g.changed.Signal()
	}
}

// recheck lets the reader continue if the gate is not blocked any more.
func (g *gate) recheck() {
	g.mu.Lock()
	blocked := g.isBlocked()
	g.mu.Unlock()
	if !blocked {
		g.changed.Signal()
	}
}

// pause stops or resumes reading.
func (g *gate) pause(on bool) {
	g.mu.Lock()
	g.paused = on
	g.mu.Unlock()
	g.changed.Signal()
}

// close closes the gate for good: a waiting reader continues and ends. then is called while g.mu is
// held, so that it excludes unlessClosed.
func (g *gate) close(then func()) {
	g.mu.Lock()
	g.closed = true
	then()
	g.mu.Unlock()
	g.changed.Signal()
}

// unlessClosed calls f unless the gate is closed. It returns false if it is.
func (g *gate) unlessClosed(f func()) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.closed {
		f()
	}
	return !g.closed
}
