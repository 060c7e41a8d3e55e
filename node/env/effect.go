package env

import (
	"net/netip"
	"time"
)

// Effect is something that a machine wants the world to do.
type Effect interface{ effect() }

type (
	// Dial connects to another node at "host:port". Outbox.NewConn returns the id. The world
	// responds with Dialed, or only with ConnClosed if the connection fails. CloseConn cancels the
	// attempt; ConnClosed follows. After Dialed the connection works like an accepted one: Reply
	// sends requests, and the event Request contains a response of the peer. A Reply before Dialed
	// is a bug, which the simulator reports.
	Dial struct {
		Conn ConnID
		Addr string
	}

	// Reply sends bytes to a client, or to a node that was dialed. Replies on one connection are
	// sent in order. The bytes include the size prefix of the frame.
	//
	// Frame is the buffer of a Request that is no longer used, or nil. The world reuses it for
	// other requests. On a dialed connection it is the buffer of a response.
	Reply struct {
		Conn  ConnID
		Parts []Part
		Frame []byte
	}

	// Pause stops reading from a connection, Resume starts it again. A request that was already
	// read may still arrive after Pause.
	Pause  struct{ Conn ConnID }
	Resume struct{ Conn ConnID }

	// Holding reports the size of the requests of a connection that the machine has received but not started, or
	// that wait for other clients. It replaces the previous value. These bytes count as memory of the connection. If
	// the client disconnects, ConnClosed waits until there are none, so that all received requests are carried out.
	Holding struct {
		Conn  ConnID
		Bytes int
	}

	// SetBudget reports that an accepted connection is that of another node. Until then it has ClientBudget.
	SetBudget struct {
		Conn   ConnID
		Budget Budget
	}

	// CloseConn closes a connection after the replies emitted before it. Reason is logged; "" is a
	// normal end.
	CloseConn struct {
		Conn   ConnID
		Reason string
	}

	// LimitConnections replaces the limits for new connections of clients, in connections per second.
	// 0 or no entry means no limit. The maps must not be modified afterwards.
	LimitConnections struct {
		Broker         float64 // for all listeners together, except ExemptListener
		ExemptListener string
		ByListener     map[string]float64
		ByAddress      map[netip.Addr]float64 // the zero address has the limit for each other one
		Window         time.Duration          // the longest delay of a connection
		Burst          time.Duration          // the connections of this time may arrive at once
	}

	// WakeAt requests the event Wake at a time of the monotonic clock. It replaces the previous
	// WakeAt.
	WakeAt struct{ At time.Duration }

	// Send sends a value to another machine of this node. The value must not be modified
	// afterwards. Messages between two machines arrive in order.
	Send struct {
		To   int
		Body any
	}

	// Log writes a log message.
	Log struct {
		Level  Level
		Logger Logger // RootLogger stands for the logger of the machine
		Text   string
		Kind   string // the same for similar messages that clients can cause; these are limited. "": no limit
		Advice Advice
	}

	// AbandonDir stops waiting for the disk of a log directory. The pending and all later operations of all machines
	// in it fail with ErrAbandoned in an IOError; only Close and Reset succeed. Operations that were running may still
	// be carried out, at any time until the process has ended. Only machine 0 emits it.
	AbandonDir struct{ Dir string }

	// Ready lets the node accept clients. Only machine 0 emits it, once.
	Ready struct{}

	// Stopped reports that the node has stopped. Err is nil after a clean Shutdown. Only machine 0
	// emits it, as its last effect.
	Stopped struct{ Err error }
)

func (*Disk) effect()     {}
func (Dial) effect()      {}
func (*Reply) effect()    {}
func (Pause) effect()     {}
func (Resume) effect()    {}
func (Holding) effect()   {}
func (SetBudget) effect() {}
func (CloseConn) effect() {}
func (WakeAt) effect()    {}
func (Send) effect()      {}
func (Log) effect()       {}
func (Ready) effect()     {}
func (Stopped) effect()   {}

func (LimitConnections) effect() {}
func (AbandonDir) effect()       {}

// Budget says with which other connections a connection shares its limit for memory. Only those with ClientBudget
// are closed to make room for new connections.
type Budget uint8

// Budgets. That of a connection only moves down this list.
const (
	ClientBudget     Budget = iota
	ForwardingBudget        // requests that other nodes send on behalf of their clients
	NodeBudget              // Raft, heartbeats and replication
)

// Part is a part of a reply: bytes in memory, or, if Len > 0, a range of a file. A range is read
// when it is sent, and the file stays open until then.
type Part struct {
	Bytes []byte
	File  FileID
	Off   int64
	Len   int
}

// Size returns the number of bytes that are sent.
func (p Part) Size() int {
	if p.Len > 0 {
		return p.Len
	}
	return len(p.Bytes)
}

// Size returns the number of bytes that are sent, and how many of them are in memory.
func (r *Reply) Size() (size, memory int) {
	for _, p := range r.Parts {
		size += p.Size()
		if p.Len <= 0 {
			memory += len(p.Bytes)
		}
	}
	return size, memory
}
