package maelstrom

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/internal/frames"
)

// brokerClient sends requests to brokers. It keeps idle connections, each of which carries one
// request at a time.
type brokerClient struct {
	net               *Network
	mu                sync.Mutex
	idle              map[string][]net.Conn
	lastCorrelationID int32
}

// errNotSent means that no connection to the broker could be made, so the request was not sent.
var errNotSent = errors.New("broker is not reachable")

// call sends a request, in the version that is set in it, to the broker at addr and returns the
// response. After an error other than errNotSent, the broker may have executed the request, or
// may still do so.
func (c *brokerClient) call(ctx context.Context, addr string, req kmsg.Request) (kmsg.Response, error) {
	conn, err := c.idleOrNewConn(ctx, addr)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errNotSent, err)
	}
	resp, err := c.roundTrip(ctx, conn, req)
	if err != nil {
		_ = conn.Close()
		return nil, fmt.Errorf("request to %s: %w", addr, err)
	}
	c.mu.Lock()
	c.idle[addr] = append(c.idle[addr], conn)
	c.mu.Unlock()
	return resp, nil
}

// idleOrNewConn returns an idle connection, or a new one.
func (c *brokerClient) idleOrNewConn(ctx context.Context, addr string) (net.Conn, error) {
	c.mu.Lock()
	for idle := c.idle[addr]; len(idle) > 0; idle = c.idle[addr] {
		conn := idle[len(idle)-1]
		c.idle[addr] = idle[:len(idle)-1]
		if conn.(*stream).isOpen() {
			c.mu.Unlock()
			return conn, nil
		}
		_ = conn.Close()
	}
	c.mu.Unlock()
	return c.net.Dial(ctx, addr)
}

// isOpen reports whether the stream can still be used, as far as this end knows.
func (s *stream) isOpen() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.failed == nil && !s.eof
}

// roundTrip sends a request and reads its response. When ctx is done it fails at once, and conn
// cannot be used again.
func (c *brokerClient) roundTrip(ctx context.Context, conn net.Conn, req kmsg.Request) (kmsg.Response, error) {
	defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })()
	c.mu.Lock()
	c.lastCorrelationID++
	id := c.lastCorrelationID
	c.mu.Unlock()
	return frames.RoundTrip(conn, id, "maelstrom", req)
}

// closeIdle closes the idle connections.
func (c *brokerClient) closeIdle() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, idle := range c.idle {
		for _, conn := range idle {
			_ = conn.Close()
		}
	}
	clear(c.idle)
}
