package world

import (
	"encoding/binary"
	"fmt"
	"time"

	"odradek/conformance"
)

// OracleTransport plays golden scripts (conformance) against a simulated node. The world
// runs until each response has arrived.
type OracleTransport struct {
	World *World
	Node  *Node
}

// Limits for one request.
const (
	oracleWait   = 60 * time.Second // virtual time
	oracleEvents = 1_000_000
)

// Dial waits until the node accepts clients, and connects.
func (t OracleTransport) Dial() (conformance.Conn, error) {
	return t.DialAs(Origin{Host: "client", Listener: Plaintext})
}

// DialFrom implements conformance.HostDialer.
func (t OracleTransport) DialFrom(host string, toController bool) (conformance.Conn, error) {
	if toController {
		return t.DialAs(Origin{Host: host, Listener: Controller})
	}
	return t.DialAs(Origin{Host: host, Listener: Plaintext})
}

// DialAs is Dial for a client with a given address and principal.
func (t OracleTransport) DialAs(from Origin) (conformance.Conn, error) {
	w := t.World
	if !w.Run(w.now+oracleWait, oracleEvents, t.Node.Up) {
		return nil, w.timeoutError("the node does not accept clients")
	}
	c := &oracleConn{w: w}
	c.conn = w.DialAs(from, t.Node, func(f []byte) { c.frames = append(c.frames, f) }, func() { c.closed = true })
	return c, nil
}

// Pause lets some virtual time pass.
func (t OracleTransport) Pause() { t.World.RunFor(oraclePause) }

// timeoutError returns the reason why something did not happen in time: a crash of the world,
// or the time itself.
func (w *World) timeoutError(message string) error {
	if w.crash != nil {
		return fmt.Errorf("%s: %w", message, w.crash)
	}
	return fmt.Errorf("%s by %v of virtual time", message, w.now)
}

// oracleConn is a connection for golden scripts.
type oracleConn struct {
	w      *World
	conn   *Conn
	frames [][]byte
	closed bool
}

// RoundTrip sends a frame and, if wantReply is set, waits for the response.
func (c *oracleConn) RoundTrip(frame []byte, wantReply bool) (reply []byte, closed bool, err error) {
	b := binary.BigEndian.AppendUint32(nil, uint32(len(frame)))
	c.conn.Send(append(b, frame...))
	if !wantReply {
		return nil, false, nil
	}
	return c.Receive()
}

// Receive waits for a frame or the end of the connection.
func (c *oracleConn) Receive() (reply []byte, closed bool, err error) {
	arrived := func() bool { return len(c.frames) > 0 || c.closed }
	if !c.w.Run(c.w.now+oracleWait, oracleEvents, arrived) {
		return nil, false, c.w.timeoutError("no response came")
	}
	if len(c.frames) == 0 {
		return nil, true, nil
	}
	reply = c.frames[0]
	c.frames = c.frames[1:]
	return reply, false, nil
}

// Close closes the connection.
func (c *oracleConn) Close() { c.conn.Close() }
