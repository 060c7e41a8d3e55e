package workload

import (
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
	"odradek/sim/world"
)

// errDisconnected means that the connection ended before the response came. The request may
// have taken effect.
var errDisconnected = errors.New("connection closed before the response")

// errRefused means that no connection was established: nothing was sent.
var errRefused = errors.New("connection refused")

// errTimeout means that no response came in time and the client closed the connection. The
// request may have taken effect.
var errTimeout = errors.New("no response in time")

// nodeClient sends requests to one node over one connection at a time. It connects again when
// needed.
type nodeClient struct {
	w       *world.World
	n       *world.Node
	name    string
	timeout time.Duration
	conn    *world.Conn
	lastID  int32
	pending map[int32]*pendingRequest
	order   []int32 // correlation ids of pending requests, in the order of their responses

	from world.Origin
}

// pendingRequest is a request without a response.
type pendingRequest struct {
	req  kmsg.Request
	done func(kmsg.Response, error)
}

// newNodeClient returns a client for one node. It connects with the first request.
func newNodeClient(w *world.World, n *world.Node, name string) *nodeClient {
	return &nodeClient{
		w: w, n: n, name: name, timeout: 10 * time.Second, pending: map[int32]*pendingRequest{},
		from: world.Origin{Host: "client", Listener: world.Plaintext},
	}
}

// send sends a request and calls done exactly once, with the response or an error. noReply is
// for acks=0.
func (c *nodeClient) send(req kmsg.Request, noReply bool, done func(kmsg.Response, error)) {
	if c.conn == nil {
		var conn *world.Conn
		conn = c.w.DialAs(c.from, c.n, func(f []byte) { c.handleFrame(conn, f) }, func() {
			c.disconnected(conn, closeError(conn))
		})
		c.conn = conn
	}
	c.lastID++
	id, conn := c.lastID, c.conn
	if noReply {
		conn.Send(wire.AppendRequest(nil, id, c.name, req))
		c.w.After(0, func() { done(nil, nil) })
		return
	}
	c.pending[id] = &pendingRequest{req, done}
	c.order = append(c.order, id)
	conn.Send(wire.AppendRequest(nil, id, c.name, req))
	c.w.After(c.timeout, func() {
		if c.pending[id] != nil && c.conn == conn {
			conn.Close()
			c.disconnected(conn, errTimeout)
		}
	})
}

// closeError returns the error that pending requests get when the connection has ended.
func closeError(c *world.Conn) error {
	if !c.WasAccepted() {
		return errRefused
	}
	return errDisconnected
}

// handleFrame completes the oldest pending request with a response.
func (c *nodeClient) handleFrame(conn *world.Conn, frame []byte) {
	if conn != c.conn || len(c.order) == 0 {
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
func (c *nodeClient) disconnected(conn *world.Conn, reason error) {
	if conn != c.conn {
		return
	}
	c.conn = nil
	order, pending := c.order, c.pending
	c.order, c.pending = nil, map[int32]*pendingRequest{}
	for _, id := range order {
		pending[id].done(nil, reason)
	}
}

// close closes the connection. No request may be pending.
func (c *nodeClient) close() {
	if c.conn != nil {
		c.conn.Close()
		c.conn = nil
	}
}

// hasEnded reports whether the client had a connection, and has none now.
func (c *nodeClient) hasEnded() bool { return c.conn == nil && c.lastID > 0 }

// call sends a request, and runs the world until it has a response. It returns nil if there is none.
func (c *nodeClient) call(req kmsg.Request) (resp kmsg.Response) {
	isDone := false
	c.send(req, false, func(got kmsg.Response, err error) {
		isDone = true
		if err == nil {
			resp = got
		}
	})
	c.w.RunUntil(phaseTimeout, func() bool { return isDone })
	return resp
}
