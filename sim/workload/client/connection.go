package client

import (
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
	"odradek/sim/world"
)

// errDisconnected means that the connection ended before the response came. The request may
// have taken effect.
var errDisconnected = errors.New("connection closed before the response")

// ErrRefused means that no connection was established: nothing was sent.
var ErrRefused = errors.New("connection refused")

// ErrTimeout means that no response came in time and the client closed the connection. The
// request may have taken effect.
var ErrTimeout = errors.New("no response in time")

// Conn sends requests to one node over one connection at a time. It connects again when
// needed.
type Conn struct {
	w       *world.World
	env     *Env // after its End, nothing is sent or received; it may be nil
	Node    *world.Node
	Name    string
	Timeout time.Duration
	conn    *world.Conn
	lastID  int32
	pending map[int32]*pendingRequest
	order   []int32 // correlation ids of pending requests, in the order of their responses

	From world.Origin
}

// pendingRequest is a request without a response.
type pendingRequest struct {
	req  kmsg.Request
	done func(kmsg.Response, error)
}

// NewConn returns a client for one node. It connects with the first request.
func NewConn(w *world.World, n *world.Node, name string) *Conn {
	return &Conn{
		w: w, Node: n, Name: name, Timeout: 10 * time.Second, pending: map[int32]*pendingRequest{},
		From: world.Origin{Host: "client", Listener: world.Plaintext},
	}
}

// Send sends a request and calls done exactly once, with the response or an error. noReply is
// for acks=0.
func (c *Conn) Send(req kmsg.Request, noReply bool, done func(kmsg.Response, error)) {
	if c.isAbandoned() {
		return
	}
	if c.conn == nil {
		var conn *world.Conn
		conn = c.w.DialAs(c.From, c.Node, func(f []byte) { c.handleFrame(conn, f) }, func() {
			c.disconnected(conn, closeError(conn))
		})
		c.conn = conn
	}
	c.lastID++
	id, conn := c.lastID, c.conn
	if noReply {
		conn.Send(wire.AppendRequest(nil, id, c.Name, req))
		c.w.After(0, func() { done(nil, nil) })
		return
	}
	c.pending[id] = &pendingRequest{req, done}
	c.order = append(c.order, id)
	conn.Send(wire.AppendRequest(nil, id, c.Name, req))
	c.w.After(c.Timeout, func() {
		if c.pending[id] != nil && c.conn == conn {
			conn.Close()
			c.disconnected(conn, ErrTimeout)
		}
	})
}

func (c *Conn) isAbandoned() bool { return c.env != nil && c.env.HasEnded }

// closeError returns the error that pending requests get when the connection has ended.
func closeError(c *world.Conn) error {
	if !c.WasAccepted() {
		return ErrRefused
	}
	return errDisconnected
}

// handleFrame completes the oldest pending request with a response.
func (c *Conn) handleFrame(conn *world.Conn, frame []byte) {
	if conn != c.conn || len(c.order) == 0 || c.isAbandoned() {
		return
	}
	id := c.order[0]
	c.order = c.order[1:]
	r := c.pending[id]
	delete(c.pending, id)
	resp, got, err := wire.ParseResponse(frame, r.req)
	if err == nil && got != id {
		err = errors.New("response out of order")
	}
	r.done(resp, err)
}

// disconnected fails all pending requests of a connection that has ended.
func (c *Conn) disconnected(conn *world.Conn, reason error) {
	if conn != c.conn || c.isAbandoned() {
		return
	}
	c.conn = nil
	order, pending := c.order, c.pending
	c.order, c.pending = nil, map[int32]*pendingRequest{}
	for _, id := range order {
		pending[id].done(nil, reason)
	}
}

// Close closes the connection. No request may be pending.
func (c *Conn) Close() {
	if c.conn != nil {
		c.conn.Close()
		c.conn = nil
	}
}

// HasEnded reports whether the client had a connection, and has none now.
func (c *Conn) HasEnded() bool { return c.conn == nil && c.lastID > 0 }

// Call sends a request, and runs the world until it has a response. It returns nil if there is none.
func (c *Conn) Call(req kmsg.Request) (resp kmsg.Response) {
	isDone := false
	c.Send(req, false, func(got kmsg.Response, err error) {
		isDone = true
		if err == nil {
			resp = got
		}
	})
	c.w.RunUntil(PhaseTimeout, func() bool { return isDone })
	return resp
}

// MayHaveTakenEffect reports whether a request to a coordinator may have taken effect although
// it was not answered with success.
func MayHaveTakenEffect(code int16, err error) bool {
	kafkaErr := kerr.ErrorForCode(code)
	return (err != nil && !errors.Is(err, ErrRefused)) || errors.Is(kafkaErr, kerr.RequestTimedOut) ||
		errors.Is(kafkaErr, kerr.NotCoordinator) || errors.Is(kafkaErr, kerr.CoordinatorNotAvailable) ||
		errors.Is(kafkaErr, kerr.UnknownServerError)
}

// SendDelayed sends requests over a new connection, and ignores the responses.
func (e *Env) SendDelayed(node int, all ...kmsg.Request) {
	if e.Stopped {
		return
	}
	c := NewConn(e.World, e.Nodes[node], "delayed")
	for _, req := range all {
		c.Send(req, false, func(kmsg.Response, error) {
			if len(c.pending) == 0 {
				c.Close()
			}
		})
	}
}
