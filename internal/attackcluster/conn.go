package attackcluster

import (
	"errors"
	"fmt"
	"net"
	"os"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
	"odradek/sim/hostile"
)

// ioTimeout limits a dial, a login and a write.
const ioTimeout = 10 * time.Second

// conn is a hostile.Conn over TCP.
type conn struct {
	socket   net.Conn
	splitter *wire.Splitter
}

// dial connects and logs in. Without a user it only connects.
func dial(addr, user string) (hostile.Conn, error) {
	socket, err := net.DialTimeout("tcp", addr, ioTimeout)
	if err != nil {
		return nil, err
	}
	c := &conn{socket, wire.NewResponseSplitter()}
	if user == "" {
		return c, nil
	}
	for _, req := range []kmsg.Request{
		&kmsg.SASLHandshakeRequest{Version: 1, Mechanism: "PLAIN"},
		&kmsg.SASLAuthenticateRequest{Version: 2, SASLAuthBytes: []byte("\x00" + user + "\x00" + password)},
	} {
		c.Send(wire.AppendRequest(nil, 1, user, req))
		if _, err := c.Receive(ioTimeout); err != nil {
			c.Close()
			return nil, fmt.Errorf("login: %w", err)
		}
	}
	return c, nil
}

// Send implements hostile.Conn.
func (c *conn) Send(frame []byte) {
	err := c.socket.SetWriteDeadline(time.Now().Add(ioTimeout))
	if err == nil {
		_, err = c.socket.Write(frame)
	}
	if err != nil {
		c.Close()
	}
}

// Receive implements hostile.Conn.
func (c *conn) Receive(timeout time.Duration) ([]byte, error) {
	read, deadline := c.socket.Read, time.Now().Add(timeout)
	if timeout == 0 {
		read, deadline = c.readArrived, time.Time{}
	}
	err := c.socket.SetReadDeadline(deadline)
	for err == nil {
		frame, isComplete, frameErr := c.splitter.Frame()
		if isComplete || frameErr != nil {
			return frame, frameErr
		}
		var n int
		n, err = read(c.splitter.Buffer())
		c.splitter.Advance(n)
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return nil, hostile.ErrTimeout
	}
	return nil, hostile.ErrClosed
}

// readArrived reads without waiting. A read with a deadline that has passed would not read at all.
func (c *conn) readArrived(buffer []byte) (n int, err error) {
	raw, rawErr := c.socket.(*net.TCPConn).SyscallConn()
	if rawErr == nil {
		rawErr = raw.Control(func(fd uintptr) { n, err = syscall.Read(int(fd), buffer) })
	}
	switch {
	case errors.Is(err, syscall.EAGAIN) || errors.Is(err, syscall.EINTR):
		return 0, os.ErrDeadlineExceeded
	case rawErr != nil || n <= 0:
		return 0, net.ErrClosed
	}
	return n, nil
}

// Close implements hostile.Conn.
func (c *conn) Close() { _ = c.socket.Close() } // nothing is lost that the client cares about
