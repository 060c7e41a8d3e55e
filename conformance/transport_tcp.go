package conformance

import (
	"errors"
	"fmt"
	"io"
	"net"
	"syscall"
	"time"

	"odradek/internal/frames"
)

const (
	responseTimeout = 20 * time.Second
	maxFrameBytes   = 128 << 20
)

// TCP is the transport to a broker over the network.
type TCP struct{ Addr string }

// Dial connects to the broker.
func (t TCP) Dial() (Conn, error) { return t.dialFrom("") }

// dialFrom connects from an IP address, or from the default one for "".
func (t TCP) dialFrom(host string) (Conn, error) {
	d := net.Dialer{Timeout: responseTimeout}
	if host != "" {
		d.LocalAddr = &net.TCPAddr{IP: net.ParseIP(host)}
	}
	c, err := d.Dial("tcp", t.Addr)
	if err != nil {
		return nil, fmt.Errorf("dial broker: %w", err)
	}
	return &tcpConn{c}, nil
}

// Pause sleeps between two polls.
func (TCP) Pause() { time.Sleep(pollPause) }

type tcpConn struct{ net.Conn }

func (c *tcpConn) Close() { c.Conn.Close() }

func (c *tcpConn) RoundTrip(frame []byte, wantResponse bool) ([]byte, bool, error) {
	if err := c.SetDeadline(time.Now().Add(responseTimeout)); err != nil {
		return nil, false, fmt.Errorf("set deadline: %w", err)
	}
	if _, err := c.Write(frames.WithSize(frame)); err != nil {
		return nil, isDisconnect(err), wrapUnlessDisconnect("write request", err)
	}
	if !wantResponse {
		return nil, false, nil
	}
	return c.Receive()
}

// Receive implements Receiver.
func (c *tcpConn) Receive() ([]byte, bool, error) {
	if err := c.SetDeadline(time.Now().Add(responseTimeout)); err != nil {
		return nil, false, fmt.Errorf("set deadline: %w", err)
	}
	response, err := frames.Read(c.Conn, nil, maxFrameBytes)
	return response, isDisconnect(err), wrapUnlessDisconnect("read response", err)
}

// isDisconnect reports whether the broker closed the connection.
func isDisconnect(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) ||
		errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE)
}

// wrapUnlessDisconnect returns err with the failed action in front. It returns nil if the broker
// closed the connection, because a script can expect that.
func wrapUnlessDisconnect(action string, err error) error {
	if err == nil || isDisconnect(err) {
		return nil
	}
	return fmt.Errorf("%s: %w", action, err)
}
