package attackcluster

import (
	"time"

	"odradek/sim/hostile"
)

// backgroundConn is a hostile.Conn that connects and writes in the background. A node may delay both for a throttled
// tenant, and the other users, which run in the same goroutine, must not wait for that.
type backgroundConn struct {
	dialed  chan struct{} // is closed when conn is set
	conn    hostile.Conn  // nil: it has failed
	written chan struct{} // is closed when the last write has ended
}

func dialInBackground(addr, user string) *backgroundConn {
	c := &backgroundConn{dialed: make(chan struct{})}
	c.written = c.dialed
	go func() {
		c.conn, _ = dial(addr, user) // Receive reports the failure
		close(c.dialed)
	}()
	return c
}

// Send implements hostile.Conn.
func (c *backgroundConn) Send(frame []byte) {
	previous, written := c.written, make(chan struct{})
	c.written = written
	go func() {
		defer close(written)
		<-previous
		if c.conn != nil {
			c.conn.Send(frame)
		}
	}()
}

// Receive implements hostile.Conn.
func (c *backgroundConn) Receive(timeout time.Duration) ([]byte, error) {
	if timeout > 0 {
		<-c.dialed
	}
	select {
	case <-c.dialed:
	default:
		return nil, hostile.ErrTimeout
	}
	if c.conn == nil {
		return nil, hostile.ErrClosed
	}
	return c.conn.Receive(timeout)
}

// Close implements hostile.Conn.
func (c *backgroundConn) Close() {
	go func() {
		<-c.dialed
		if c.conn != nil {
			c.conn.Close()
		}
	}()
}
