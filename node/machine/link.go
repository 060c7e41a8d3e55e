package machine

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/wire"
)

// Link is a connection to another node. It is dialed when it is first used, and again after it was
// closed:
//
//	Request -> dial -> connected -> request ... response -> done
//	              \------ closed, or no response in time --> done(ErrDisconnected)
//
// Responses arrive in the order of the requests. A link may carry requests on behalf of many clients, so a request
// that the other node would refuse to read, or an invalid response, fails only that request.
type Link struct {
	OnDisconnect func() // called when the other node has closed an established connection; may be nil

	BeforeSend func(kmsg.Request) kmsg.Request // returns what is sent for a request; may be nil

	m         *Machine
	address   func() string // address of the node; "": not known
	conn      env.ConnID    // 0: not dialed
	connected bool
	unsent    []*call  // requests that wait for the connection
	posted    [][]byte // frames without a response that wait for the connection
	sent      []*call  // requests without a response, in the order in which they were sent
	lastID    int32    // last correlation id
	frame     []byte   // see Frame
	unused    []byte   // see Reuse
}

// call is one request over a link. It is also the timer for its response.
type call struct {
	l     *Link
	req   kmsg.Request
	from  *wire.Sender // the client whose request is forwarded; nil: it is this node's own
	cause *env.Cause
	id    int32 // correlation id
	done  func(kmsg.Response, error)
}

// Errors of a link.
var (
	ErrDisconnected = errors.New("connection to another node was lost")   // the request may have been carried out
	ErrUnreachable  = errors.New("another node could not be reached")     // the request was not sent
	ErrTooLarge     = errors.New("request is too large for another node") // the request was not sent
)

// NewLink returns a link. address is called each time that the link is dialed.
func (m *Machine) NewLink(address func() string) *Link { return &Link{m: m, address: address} }

// Connected reports whether the connection is established.
func (l *Link) Connected() bool { return l.connected }

// Request sends a request in the version that is set in it. done is called once, in a later step:
// with the response, ErrUnreachable, ErrTooLarge or ErrDisconnected.
func (l *Link) Request(req kmsg.Request, timeout time.Duration, done func(kmsg.Response, error)) {
	l.Forward(nil, req, timeout, done)
}

// Forward is Request on behalf of a client, or of this node if from is nil.
func (l *Link) Forward(from *wire.Sender, req kmsg.Request, timeout time.Duration, done func(kmsg.Response, error)) {
	c := &call{l: l, req: req, from: from, cause: l.m.Cause(), done: done}
	l.m.SetTimer(c, timeout)
	if !l.connected {
		l.unsent = append(l.unsent, c)
		l.dial()
		return
	}
	l.send(c)
}

// Frame returns the buffer to which the bytes of a response refer. It is valid only while done is called with that
// response.
func (l *Link) Frame() []byte { return l.frame }

// Reuse returns a result of Frame to the world, with the next request. Nothing may refer to its bytes any more.
func (l *Link) Reuse(frame []byte) { l.unused = frame }

// Ping sends an ApiVersions request, which costs the other node least. done gets nil when it has
// responded.
func (l *Link) Ping(timeout time.Duration, done func(error)) {
	req := kmsg.NewPtrApiVersionsRequest()
	req.Version = 0
	l.Request(req, timeout, func(_ kmsg.Response, err error) { done(err) })
}

// maxPosted bounds the frames that wait for a connection.
const maxPosted = 16

// Post sends a frame that has no response. It may be lost, but not because the connection is still
// being established: a lost vote for a new leader would cost an election timeout.
func (l *Link) Post(frame []byte) {
	if !l.connected {
		l.dial()
		if l.conn != 0 && len(l.posted) < cmp.Or(l.m.Out.Knobs.PostedFrames, maxPosted) {
			l.posted = append(l.posted, frame)
		}
		return
	}
	l.m.Out.Emit(&env.Reply{Conn: l.conn, Parts: []env.Part{{Bytes: frame}}})
}

// dial connects to the node, unless it is connected or connecting.
func (l *Link) dial() {
	if l.conn != 0 {
		return
	}
	address := l.address()
	if address == "" {
		l.m.After(0, func() { l.failAll(ErrUnreachable) })
		return
	}
	l.conn = l.m.Out.Dial(address)
	if l.m.links == nil {
		l.m.links = map[env.ConnID]*Link{}
	}
	l.m.links[l.conn] = l
}

// send sends a request over the established connection.
func (l *Link) send(c *call) {
	l.lastID++
	c.id = l.lastID
	req := c.req
	if c.from != nil {
		req = wire.Forward(*c.from, c.id, req)
	}
	if l.BeforeSend != nil {
		req = l.BeforeSend(req)
	}
	request := wire.AppendRequest(nil, c.id, wire.NodeClientID, req)
	if err := wire.CheckPeerRequest(request); err != nil {
		l.m.Out.Logf(env.Info, "%s is not sent to node %s: %v", wire.KeyName(c.req.Key()), l.address(), err)
		l.m.Timers.Cancel(c)
		l.m.After(0, func() { c.finish(nil, ErrTooLarge) })
		return
	}
	l.sent = append(l.sent, c)
	l.m.Out.Emit(&env.Reply{Conn: l.conn, Parts: []env.Part{{Bytes: request}}, Frame: l.unused})
	l.unused = nil
}

// dialed is called when a connection is established.
func (m *Machine) dialed(ev env.Dialed) {
	l := m.links[ev.Conn]
	if l == nil {
		m.Out.Emit(env.CloseConn{Conn: ev.Conn})
		return
	}
	l.connected = true
	waiting := l.unsent
	l.unsent = nil
	for _, c := range waiting {
		m.Out.For(c.cause, func() { l.send(c) })
	}
	posted := l.posted
	l.posted = nil
	for _, frame := range posted {
		l.Post(frame)
	}
}

// received handles a response of another node.
func (m *Machine) received(ev *env.Request) {
	l := m.links[ev.Conn]
	if l == nil || len(l.sent) == 0 {
		return
	}
	c := l.sent[0]
	resp, id, err := wire.ParseResponse(ev.Frame, c.req)
	if id != c.id {
		m.Out.Logf(env.Warn, "invalid response from node %s to %s: correlation id %d instead of %d. "+
			"The connection is closed and will be opened again", l.address(), wire.KeyName(c.req.Key()), id, c.id)
		l.Close()
		return
	}
	l.sent[0] = nil
	l.sent = l.sent[1:]
	m.Timers.Cancel(c)
	if err != nil {
		m.Out.Logf(env.Warn, "invalid response from node %s: %v. The request has failed", l.address(), err)
		c.finish(nil, ErrDisconnected)
		return
	}
	l.frame = ev.Frame
	c.finish(resp, nil)
	l.frame = nil
}

// disconnected is called when a connection was closed, or could not be established.
func (m *Machine) disconnected(ev env.ConnClosed) {
	if l := m.links[ev.Conn]; l != nil {
		connected := l.connected
		l.reset()
		l.failAll(ErrDisconnected)
		if connected && l.OnDisconnect != nil {
			l.OnDisconnect()
		}
	}
}

// Close closes the connection. Requests without a response fail.
func (l *Link) Close() {
	if l.conn != 0 {
		l.m.Out.Emit(env.CloseConn{Conn: l.conn})
		l.reset()
	}
	l.failAll(ErrDisconnected)
}

// reset forgets the connection.
func (l *Link) reset() {
	delete(l.m.links, l.conn)
	l.conn, l.connected, l.posted, l.unused = 0, false, nil, nil
}

// ResetTimeouts sets a new timeout for all requests that have no response yet.
func (l *Link) ResetTimeouts(timeout time.Duration) {
	for _, c := range slices.Concat(l.sent, l.unsent) {
		l.m.SetTimer(c, timeout)
	}
}

// failAll ends all requests: those that were sent with err, the others with ErrUnreachable.
func (l *Link) failAll(err error) {
	waiting, sent := l.unsent, l.sent
	l.unsent, l.sent = nil, nil
	for _, c := range waiting {
		l.m.Timers.Cancel(c)
		c.finish(nil, ErrUnreachable)
	}
	for _, c := range sent {
		l.m.Timers.Cancel(c)
		c.finish(nil, err)
	}
}

// finish passes the result to the sender.
func (c *call) finish(resp kmsg.Response, err error) {
	c.l.m.Out.For(c.cause, func() { c.done(resp, err) })
}

// Fired is called when there was no response in time. It closes the connection, because later
// responses would be late, too.
func (c *call) Fired() { c.l.Close() }
