package network

import (
	"bytes"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"time"
)

// windowBytes is the amount of unread data from which on Write waits.
const windowBytes = 1 << 20

// Errors have the types of package net: clients decide by them whether to retry.
var (
	errReset      error = &net.OpError{Op: "read", Net: "tcp", Err: os.NewSyscallError("read", syscall.ECONNRESET)}
	errBrokenPipe error = &net.OpError{Op: "write", Net: "tcp", Err: os.NewSyscallError("write", syscall.EPIPE)}
)

// Conn is one end of a connection.
type Conn struct {
	owner   *Endpoint
	peer    *Conn
	addr    *net.TCPAddr
	changed sync.Cond // anything that Read or Write waits for

	unread   bytes.Buffer
	end      error // what Read returns after unread; nil: the peer may write more
	isClosed bool
	arrival  time.Time // of unread, if it is delayed

	readDeadline, writeDeadline time.Time
}

func (n *Network) newConn(owner *Endpoint, addr *net.TCPAddr) *Conn {
	c := &Conn{owner: owner, addr: addr}
	c.changed.L = &n.mu
	n.conns[c] = struct{}{}
	return c
}

// lock locks the network, and returns the function that unlocks it.
func (c *Conn) lock() (unlock func()) {
	c.changed.L.Lock()
	return c.changed.L.Unlock
}

// canReceive reports whether the link from the peer is open.
func (c *Conn) canReceive() bool { return c.owner.network.isOpen(c.peer.owner.side, c.owner.side) }

// Read implements net.Conn. Data that was written before a reset is delivered, unless it is delayed.
func (c *Conn) Read(p []byte) (int, error) {
	defer c.lock()()
	isReadable := func() bool { return (c.unread.Len() > 0 || c.end != nil) && c.canReceive() && !c.isDelayed() }
	err := c.await("read", &c.readDeadline, isReadable)
	if err != nil {
		return 0, err
	}
	if c.unread.Len() == 0 {
		return 0, c.end
	}
	if c.unread.Len() >= windowBytes {
		c.peer.changed.Broadcast()
	}
	return c.unread.Read(p)
}

// Write implements net.Conn.
func (c *Conn) Write(p []byte) (int, error) {
	defer c.lock()()
	isBroken := func() bool { return c.peer.end != nil || (c.peer.isClosed && c.canReceive()) }
	err := c.await("write", &c.writeDeadline, func() bool { return isBroken() || c.peer.unread.Len() < windowBytes })
	if err != nil {
		return 0, err
	}
	if isBroken() {
		return 0, errBrokenPipe
	}
	c.peer.delayArrival()
	c.peer.changed.Broadcast()
	return c.peer.unread.Write(p)
}

// await waits until isReady, or returns the error of an operation whose connection is closed or
// whose deadline has passed.
func (c *Conn) await(op string, deadline *time.Time, isReady func() bool) error {
	for {
		switch {
		case c.isClosed:
			return &net.OpError{Op: op, Net: "tcp", Addr: c.peer.addr, Err: net.ErrClosed}
		case !deadline.IsZero() && time.Until(*deadline) <= 0:
			return &net.OpError{Op: op, Net: "tcp", Addr: c.peer.addr, Err: os.ErrDeadlineExceeded}
		case isReady():
			return nil
		case deadline.IsZero():
			c.changed.Wait()
		default:
			timer := time.AfterFunc(time.Until(*deadline), func() {
				defer c.lock()()
				c.changed.Broadcast()
			})
			c.changed.Wait()
			timer.Stop()
		}
	}
}

// CloseWrite lets the peer read io.EOF after the data.
func (c *Conn) CloseWrite() error {
	defer c.lock()()
	c.endStream(io.EOF)
	return nil
}

// Close implements net.Conn.
func (c *Conn) Close() error {
	defer c.lock()()
	c.close(io.EOF)
	return nil
}

// Reset closes the connection so that the peer reads ECONNRESET.
func (c *Conn) Reset() {
	defer c.lock()()
	c.close(errReset)
}

func (c *Conn) close(end error) {
	c.isClosed = true
	delete(c.owner.network.conns, c)
	if end == errReset && c.peer.isDelayed() {
		c.peer.unread.Reset()
		c.peer.arrival = time.Time{}
	}
	c.endStream(end)
	c.changed.Broadcast()
}

func (c *Conn) endStream(end error) {
	if c.peer.end == nil {
		c.peer.end = end
	}
	c.peer.changed.Broadcast()
}

// LocalAddr implements net.Conn.
func (c *Conn) LocalAddr() net.Addr { return c.addr }

// RemoteAddr implements net.Conn.
func (c *Conn) RemoteAddr() net.Addr { return c.peer.addr }

// SetDeadline implements net.Conn.
func (c *Conn) SetDeadline(t time.Time) error { return c.set(t, &c.readDeadline, &c.writeDeadline) }

// SetReadDeadline implements net.Conn.
func (c *Conn) SetReadDeadline(t time.Time) error { return c.set(t, &c.readDeadline) }

// SetWriteDeadline implements net.Conn.
func (c *Conn) SetWriteDeadline(t time.Time) error { return c.set(t, &c.writeDeadline) }

func (c *Conn) set(t time.Time, deadlines ...*time.Time) error {
	defer c.lock()()
	for _, deadline := range deadlines {
		*deadline = t
	}
	c.changed.Broadcast()
	return nil
}
