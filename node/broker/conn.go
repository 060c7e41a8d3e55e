package broker

import (
	"cmp"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access"
	"odradek/node/env"
	"odradek/node/wire"
)

// Limits of one connection, in bytes and requests. Above them the node stops reading from it. A frame
// that is larger than the limit is accepted if no other one waits.
const (
	maxWaitingBytes = 4 << 20
	maxUnsentBytes  = 8 << 20
	maxRunning      = 128
	minUnreadBytes  = 64 << 10 // unread responses that a client may always have
)

// conn is a client's connection. Requests start in order, one at a time as in Kafka. Only
// consecutive Produce requests run at the same time, and those of another node about transactions, which
// would wait for one another's markers (see runsTogether):
//
//	waiting: frames not started | calls: started, in the order of their responses
type conn struct {
	id        env.ConnID
	listener  string
	local     string
	peer      string
	host      string     // IP address of peer
	principal string     // for instance "User:alice"
	cause     *env.Cause // of the last request
	budget    env.Budget

	waiting       queue[[]byte]
	saslResponses queue[[]byte]        // one for each nil in waiting
	arrivals      queue[time.Duration] // one for each frame in waiting
	waitingBytes  int
	runningBytes  int // of a call that counts as memory of the connection; see shares
	heldBytes     int // waitingBytes and runningBytes, as the host knows them
	calls         queue[*call]
	running       int   // calls that are not finished
	runningKey    int16 // API of the calls that were started last
	unsent        int   // bytes of responses that are not sent yet
	unread        int   // the part of them that is in memory: without ranges of files
	replyBytes    int   // size in memory of the last response; see turns
	needsLogin    bool  // the first SASL login is not complete
	hasReplied    bool  // replyBytes is set
	waitsForTurn  bool  // the next request waits for its turn
	waitsForShare bool  // the next request waits for other requests of the client; see shares
	startingCalls bool  // startCalls is running
	paused        bool  // reading from the connection is stopped
	closed        bool

	throttle *throttle // nil: the cluster has no quotas
}

// opened adds a connection.
func (s *shard) opened(ev env.ConnOpened) {
	s.conns[ev.Conn] = &conn{id: ev.Conn, listener: ev.Listener, local: ev.Local, peer: ev.Peer, host: wire.HostOf(ev.Peer), principal: cmp.Or(ev.Principal, access.Anonymous),
		needsLogin: ev.NeedsLogin}
}

// received takes a request from a connection.
func (s *shard) received(ev *env.Request) {
	c := s.conns[ev.Conn]
	if c == nil || c.closed {
		return
	}
	c.waiting.push(ev.Frame)
	c.arrivals.push(cmp.Or(ev.Received, s.Now.Mono))
	c.waitingBytes += len(ev.Frame)
	s.startCalls(c)
}

// sent is called when a response has been sent.
func (s *shard) sent(ev env.Sent) {
	if c := s.conns[ev.Conn]; c != nil {
		c.unsent -= ev.Size
		c.unread -= ev.Memory
		s.unread -= ev.Memory
		s.startCalls(c)
	}
}

// disconnected removes a connection and cancels its calls.
func (s *shard) disconnected(ev env.ConnClosed) {
	if c := s.conns[ev.Conn]; c != nil {
		c.closed = true
		s.unread -= c.unread
		c.waiting = queue[[]byte]{}
		delete(s.conns, ev.Conn)
		s.dropThrottle(c)
		for _, k := range c.calls.items() {
			k.disconnected()
		}
	}
}

// startCalls starts the requests of a connection that may start now.
func (s *shard) startCalls(c *conn) {
	if c.startingCalls {
		return
	}
	c.startingCalls = true
	for !c.closed && c.waiting.len() > 0 && (s.canStart(c) || (c.endWait() && s.canStart(c))) &&
		!s.mustWaitForQuota(c) && !s.mustWaitForShare(c) && !s.mustWaitForTurn(c) {
		s.startNext(c)
	}
	c.startingCalls = false
	s.limitReading(c)
}

// startNext starts the next request of a connection.
func (s *shard) startNext(c *conn) {
	frame := c.waiting.pop()
	if frame == nil {
		s.sendSASLResponse(c)
		return
	}
	c.waitingBytes -= len(frame)
	if c.throttle != nil {
		c.throttle.chargeRequest(frame)
	}
	s.startCall(c, frame, c.arrivals.pop())
}

// endWait ends the wait of the first call, because other requests wait behind it. It returns false
// if there is no such wait.
func (c *conn) endWait() bool {
	if c.calls.len() == 0 {
		return false
	}
	k := c.calls.items()[0]
	if k.endWait == nil || k.finished {
		return false
	}
	k.endWait()
	return !c.closed
}

// isAboveShare reports whether a client has more unread responses in memory than is left for all
// others of the shard. It is not served until it reads them. Other nodes do not depend on what is left.
func (s *shard) isAboveShare(c *conn) bool {
	return c.unread > minUnreadBytes && c.budget == env.ClientBudget && c.unread > s.node.unreadBytes-s.unread
}

// hasTooManyUnsent reports whether so many responses of a connection wait that no further request may start.
func (s *shard) hasTooManyUnsent(c *conn) bool {
	return c.unsent > cmp.Or(s.Out.Knobs.ConnUnsentBytes, maxUnsentBytes)
}

// limitReading stops reading from a connection that exceeds its limits, and resumes it later.
func (s *shard) limitReading(c *conn) {
	held := c.waitingBytes + c.runningBytes
	if c.heldBytes != held && !c.closed {
		c.heldBytes = held
		s.Out.Emit(env.Holding{Conn: c.id, Bytes: c.heldBytes})
	}
	pause := c.waitingBytes > cmp.Or(s.Out.Knobs.ConnWaitingBytes, maxWaitingBytes) || s.hasTooManyUnsent(c) ||
		(c.waiting.len() > 0 && s.isAboveShare(c)) ||
		(c.waiting.len() >= cmp.Or(s.Out.Knobs.ConnThrottled, maxThrottledRequests) && c.throttle.remaining() > 0)
	if pause != c.paused && !c.closed {
		c.paused = pause
		if pause {
			s.Out.Emit(env.Pause{Conn: c.id})
		} else {
			s.Out.Emit(env.Resume{Conn: c.id})
		}
	}
}

// canStart reports whether the next request of a connection may start.
func (s *shard) canStart(c *conn) bool {
	if s.hasTooManyUnsent(c) || s.isAboveShare(c) {
		return false
	}
	hasRoom := c.running < cmp.Or(s.Out.Knobs.ConnRunning, maxRunning)
	return c.running == 0 || (hasRoom && c.nextKey() == c.runningKey && runsTogether(c.runningKey))
}

// runsTogether reports whether consecutive requests of an API run at the same time.
func runsTogether(key int16) bool {
	return key == wire.Produce || key == int16(kmsg.AddPartitionsToTxn) || key == int16(kmsg.WriteTxnMarkers)
}

// nextKey returns the API key of the next request. There must be one.
func (c *conn) nextKey() int16 { return wire.FrameKey(c.waiting.items()[0]) }

// close closes a connection when the responses emitted so far are sent.
func (s *shard) close(c *conn, reason string) {
	if c.closed {
		return
	}
	c.closed = true
	c.waiting, c.waitingBytes = queue[[]byte]{}, 0
	s.Out.Emit(env.CloseConn{Conn: c.id, Reason: reason})
}

// sendReplies sends the responses that are next in order.
func (s *shard) sendReplies(c *conn) {
	for c.calls.len() > 0 && c.calls.items()[0].finished && !c.closed {
		k := c.calls.pop()
		s.sendReply(c, k)
		s.releaseShares(k)
	}
}

// sendReply sends the response of a call, or closes the connection.
func (s *shard) sendReply(c *conn, k *call) {
	s.recordCall(k)
	if k.closesConn {
		s.close(c, k.closeReason)
		return
	}
	reply := k.makeReply()
	if reply == nil {
		return
	}
	s.recordReply(c, k.req.Key, s.emitReply(c, reply))
}

// emitReply sends a response, and returns how many of its bytes are in memory.
func (s *shard) emitReply(c *conn, reply *env.Reply) int {
	size, memory := reply.Size()
	c.unsent += size
	c.unread += memory
	s.unread += memory
	if c.throttle != nil {
		c.throttle.chargeTime(time.Duration(memory) * timePerByte)
	}
	s.Out.Emit(reply)
	return memory
}
