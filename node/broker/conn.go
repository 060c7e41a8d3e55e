package broker

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access"
	"odradek/node/access/limit"
	"odradek/node/delivery"
	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/replicas"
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

// connections are the client connections of a shard. They decide when a request starts, and send the responses in
// order. Beyond the limits of its connection, a request may wait for its client's quota (conn_quota.go), for its
// client's allowance of memory (allowances.go), and for its turn (turns.go).
//
// Invariant: unread is the sum of conn.unread in byID.
type connections struct {
	machine    *machine.Machine
	node       *node
	image      *meta.Image
	authorizer *access.Authorizer // nil: every client may do everything
	quotas     *quotas
	limits     *limit.Ledger
	dispatch   func(*call) // handles a request that has started

	parser       *wire.Parser
	byID         map[env.ConnID]*conn
	unread       int           // bytes of responses in memory that clients have not read
	replyBytes   map[int16]int // size of the last response by API key, for connections without one
	memory       allowances    // bytes of the requests that have started, except fetches
	fetchMemory  allowances    // bytes of the fetches that have started
	descriptions allowances    // number of the descriptions that have started; see isDescription
	requests     requestMetrics
	errors       errorCounts
	traffic      clientTraffic
}

func newConnections(
	m *machine.Machine, n *node, image *meta.Image, a *access.Authorizer, q *quotas, dispatch func(*call),
) *connections {
	return &connections{
		machine: m, node: n, image: image, authorizer: a, quotas: q, dispatch: dispatch,
		parser:       wire.NewParser(n.limits),
		byID:         map[env.ConnID]*conn{},
		replyBytes:   map[int16]int{},
		errors:       errorCounts{},
		memory:       newAllowances(max(n.runningBytes, minRunningBytes)),
		fetchMemory:  newAllowances(max(n.runningBytes, minRunningBytes)),
		descriptions: newAllowances(maxDescriptions),
	}
}

// conn is a client's connection. Requests start in order, one at a time as in Kafka. Only
// consecutive Produce requests run at the same time, and those of another node about transactions, which
// would wait for one another's markers (see runsTogether):
//
//	waiting: frames not started | calls: started, in the order of their responses
type conn struct {
	id        env.ConnID
	listener  string
	peer      string
	host      string     // IP address of peer
	principal string     // for instance "User:alice"
	cause     *env.Cause // of the last request
	budget    env.Budget

	client        limit.Client // as of clientVersion; see connections.client
	clientVersion int64        // of the metadata
	owner         *string      // to which the connection is charged; nil: it is not counted

	waiting           queue[[]byte]
	saslResponses     queue[[]byte]        // one for each nil in waiting
	arrivals          queue[time.Duration] // one for each frame in waiting
	waitingBytes      int
	runningBytes      int // of a call that counts as memory of the connection; see allowances
	heldBytes         int // waitingBytes and runningBytes, as the host knows them
	calls             queue[*call]
	running           int   // calls that are not finished
	runningKey        int16 // API of the calls that were started last
	unsent            int   // bytes of responses that are not sent yet
	unread            int   // the part of them that is in memory: without ranges of files
	replyBytes        int   // size in memory of the last response; see turns
	needsLogin        bool  // the first SASL login is not complete
	hasReplied        bool  // replyBytes is set
	waitsForTurn      bool  // the next request waits for its turn
	waitsForAllowance bool  // the next request waits for other requests of the client; see allowances
	startingCalls     bool  // startCalls is running
	paused            bool  // reading from the connection is stopped
	closed            bool

	throttle      *throttle          // nil: the cluster has no quotas
	shareSessions *delivery.Sessions // to be notified of its end; nil: it has used no share session
}

// handleEvent handles the start of the machine, and the events of connections.
func (cs *connections) handleEvent(ev env.Event) {
	switch ev := ev.(type) {
	case env.Started:
		cs.memory.limit = cmp.Or(cs.machine.Out.Knobs.RunningBytes, cs.memory.limit)
		cs.fetchMemory.limit = cs.memory.limit
		cs.descriptions.limit = cmp.Or(cs.machine.Out.Knobs.Descriptions, cs.descriptions.limit)
	case env.ConnOpened:
		cs.opened(ev)
	case *env.Request:
		cs.received(ev)
	case env.SASLStep:
		cs.saslStep(ev)
	case env.Sent:
		cs.sent(ev)
	case env.ConnClosed:
		cs.disconnected(ev)
	}
}

// opened adds a connection.
func (cs *connections) opened(ev env.ConnOpened) {
	cs.byID[ev.Conn] = &conn{
		id: ev.Conn, listener: ev.Listener, peer: ev.Peer, host: wire.HostOf(ev.Peer),
		principal: cmp.Or(ev.Principal, access.Anonymous), needsLogin: ev.NeedsLogin,
	}
	cs.charge(cs.byID[ev.Conn])
}

// received takes a request from a connection.
func (cs *connections) received(ev *env.Request) {
	c := cs.byID[ev.Conn]
	if c == nil || c.closed {
		return
	}
	c.waiting.push(ev.Frame)
	c.arrivals.push(cmp.Or(ev.Received, cs.machine.Now.Mono))
	c.waitingBytes += len(ev.Frame)
	cs.startCalls(c)
}

// sent is called when a response has been sent.
func (cs *connections) sent(ev env.Sent) {
	if c := cs.byID[ev.Conn]; c != nil {
		c.unsent -= ev.Size
		c.unread -= ev.Memory
		cs.unread -= ev.Memory
		cs.startCalls(c)
	}
}

// disconnected removes a connection and cancels its calls.
func (cs *connections) disconnected(ev env.ConnClosed) {
	if ev.Unreadable != 0 {
		for shard := range cs.node.shards {
			cs.machine.SendMessage(shard+1, replicas.VerifyFile{File: ev.Unreadable, DeviceErr: ev.DeviceErr})
		}
	}
	if c := cs.byID[ev.Conn]; c != nil {
		c.closed = true
		cs.unread -= c.unread
		c.waiting = queue[[]byte]{}
		delete(cs.byID, ev.Conn)
		cs.release(c)
		c.dropThrottle()
		if c.shareSessions != nil {
			c.shareSessions.ConnClosed(c.id)
		}
		for _, k := range c.calls.items() {
			k.disconnected()
		}
	}
}

// startCalls starts the requests of a connection that may start now.
func (cs *connections) startCalls(c *conn) {
	if c.startingCalls {
		return
	}
	c.startingCalls = true
	for !c.closed && c.waiting.len() > 0 && (cs.canStart(c) || (c.endWait() && cs.canStart(c))) &&
		!cs.mustWaitForQuota(c) && !cs.mustWaitForAllowance(c) && !cs.mustWaitForTurn(c) {
		cs.startNext(c)
	}
	c.startingCalls = false
	cs.limitReading(c)
}

// startNext starts the next request of a connection.
func (cs *connections) startNext(c *conn) {
	frame := c.waiting.pop()
	if frame == nil {
		cs.sendSASLResponse(c)
		return
	}
	c.waitingBytes -= len(frame)
	if c.throttle != nil {
		c.throttle.chargeRequest(frame)
	}
	cs.startCall(c, frame, c.arrivals.pop())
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

// isAboveAllowance reports whether a client has more unread responses in memory than is left for all
// others of the shard. It is not served until it reads them. Other nodes do not depend on what is left.
func (cs *connections) isAboveAllowance(c *conn) bool {
	return c.unread > minUnreadBytes && c.budget == env.ClientBudget && c.unread > cs.node.unreadBytes-cs.unread
}

// hasTooManyUnsent reports whether so many responses of a connection wait that no further request may start.
func (cs *connections) hasTooManyUnsent(c *conn) bool {
	return c.unsent > cmp.Or(cs.machine.Out.Knobs.ConnUnsentBytes, maxUnsentBytes)
}

// limitReading stops reading from a connection that exceeds its limits, and resumes it later.
func (cs *connections) limitReading(c *conn) {
	held := c.waitingBytes + c.runningBytes
	if c.heldBytes != held && !c.closed {
		c.heldBytes = held
		cs.machine.Out.Emit(env.Holding{Conn: c.id, Bytes: c.heldBytes})
	}
	knobs := &cs.machine.Out.Knobs
	isFull := c.waitingBytes > cmp.Or(knobs.ConnWaitingBytes, maxWaitingBytes) || cs.hasTooManyUnsent(c)
	isThrottled := c.waiting.len() >= cmp.Or(knobs.ConnThrottled, maxThrottledRequests) && c.throttle.remaining() > 0
	pause := isFull || isThrottled || (c.waiting.len() > 0 && cs.isAboveAllowance(c))
	if pause != c.paused && !c.closed {
		c.paused = pause
		if pause {
			cs.machine.Out.Emit(env.Pause{Conn: c.id})
		} else {
			cs.machine.Out.Emit(env.Resume{Conn: c.id})
		}
	}
}

// canStart reports whether the next request of a connection may start.
func (cs *connections) canStart(c *conn) bool {
	if cs.hasTooManyUnsent(c) || cs.isAboveAllowance(c) {
		return false
	}
	hasRoom := c.running < cmp.Or(cs.machine.Out.Knobs.ConnRunning, maxRunning)
	return c.running == 0 || (hasRoom && c.nextKey() == c.runningKey && runsTogether(c.runningKey))
}

// runsTogether reports whether consecutive requests of an API run at the same time.
func runsTogether(key int16) bool {
	switch kmsg.Key(key) {
	case kmsg.Produce, kmsg.AddPartitionsToTxn, kmsg.WriteTxnMarkers,
		kmsg.InitializeShareGroupState, kmsg.ReadShareGroupState, kmsg.WriteShareGroupState,
		kmsg.DeleteShareGroupState, kmsg.ReadShareGroupStateSummary:
		return true
	}
	return false
}

// nextFrame returns the next request, or nil for a step of a login. There must be one.
func (c *conn) nextFrame() []byte { return c.waiting.items()[0] }

// nextKey returns the API key of the next request. There must be one.
func (c *conn) nextKey() int16 { return wire.FrameKey(c.nextFrame()) }

// close closes a connection when the responses emitted so far are sent.
func (cs *connections) close(c *conn, reason string) {
	if c.closed {
		return
	}
	c.closed = true
	c.waiting, c.waitingBytes = queue[[]byte]{}, 0
	cs.machine.Out.Emit(env.CloseConn{Conn: c.id, Reason: reason})
}

// closeAll closes all connections.
func (cs *connections) closeAll() {
	for _, id := range cs.sortedIDs() {
		cs.close(cs.byID[id], "")
	}
}

// sortedIDs returns the ids of all connections in order.
func (cs *connections) sortedIDs() []env.ConnID { return slices.Sorted(maps.Keys(cs.byID)) }

// sendReplies sends the responses that are next in order.
func (cs *connections) sendReplies(c *conn) {
	for c.calls.len() > 0 && c.calls.items()[0].finished && !c.closed {
		k := c.calls.pop()
		cs.sendReply(c, k)
		cs.releaseAllowances(k)
	}
}

// sendReply sends the response of a call, or closes the connection.
func (cs *connections) sendReply(c *conn, k *call) {
	cs.recordCall(k)
	reply := k.makeReply()
	cs.countTraffic(k, reply)
	if k.closesConn {
		cs.close(c, k.closeReason)
		return
	}
	if reply == nil {
		return
	}
	cs.recordReply(c, k.req.Key, cs.emitReply(c, reply))
}

// emitReply sends a response, and returns how many of its bytes are in memory.
func (cs *connections) emitReply(c *conn, reply *env.Reply) int {
	size, memory := reply.Size()
	c.unsent += size
	c.unread += memory
	cs.unread += memory
	if c.throttle != nil {
		c.throttle.chargeTime(time.Duration(memory) * timePerByte)
	}
	cs.machine.Out.Emit(reply)
	return memory
}
