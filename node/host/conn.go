package host

import (
	"errors"
	"io"
	"net"
	"net/netip"
	"sync/atomic"
	"syscall"
	"time"

	"odradek/node/env"
	"odradek/node/host/sasl"
)

// discardTimeout is how long a connection that the node closes is still read. If unread data
// arrived after the socket was closed, the system would reset the connection, and the client could
// lose the last reply.
const discardTimeout = time.Second

// pastDeadline is a deadline that ends a pending read.
var pastDeadline = time.Unix(1, 0)

// conn is a connection, accepted or dialed. Its reader and its writer end independently. The last
// one closes the socket and reports ConnClosed.
//
//	reader:  requests ... readEnded, then it discards data until the client has closed its side
//	writer:  replies ... CloseWrite, after finish or an error
type conn struct {
	id         env.ConnID
	limited    bool // the limits for client connections apply
	socket     halfCloser
	rawConn    syscall.RawConn // for sendfile and cork; nil: the socket has no descriptor
	mailbox    *mailbox
	host       *host
	gate       gate
	memory     connMemory
	replies    replyQueue
	startWrite func()       // the method write; stored, so that starting the writer does not allocate
	lastActive atomic.Int64 // time of the last byte in either direction (env.Time.Mono)
	openHalves atomic.Int32 // reader and writer, as long as they run

	readsFrom atomic.Pointer[logDir] // the directory of the range that the writer is sending, or nil

	isNode      atomic.Bool   // the machine has identified the peer as another node
	isLoggingIn atomic.Bool   // the TLS handshake or the first SASL login is not complete
	accepted    time.Duration // env.Time.Mono
	isEvicted   bool          // another connection has its place in the limits; protected by connections.mu

	lastRead   time.Duration // used only by the reader
	advertised string        // address of the listener
	isWatched  bool          // by advertisedWatch; used only by the runner

	// Fields of the runner:
	heldBytes  int         // see env.Holding
	closeTimer *time.Timer // set while the reader has ended, and the machine holds requests

	// TLS and SASL:
	listener     string                    // of an accepted connection
	stream       io.ReadWriter             // socket, or tls
	tls          atomic.Pointer[tlsStream] // nil: plain text, or the handshake is not complete
	session      *sasl.Session             // of an accepted connection; nil: no SASL
	login        *login                    // of a dialed connection; nil: no session that expires
	isUnreported bool                      // the TLS handshake failed, so the machine does not know the connection

	// Fields of the writer:
	buffers      net.Buffers // for the next writev
	unsent       net.Buffers // the part of buffers that is not sent yet
	rangeBuffers [][]byte    // those of buffers that hold copied ranges of files
	rangeBytes   int         // total size of rangeBuffers
	deadlineSet  time.Time   // when the write deadline was set last
	lastSent     env.Event   // used again while responses have the same size, which saves an allocation
	corked       bool        // see cork
	unreadable   env.FileID  // see env.ConnClosed
	deviceErr    error       // the same
}

// errNoHalfClose means that a Network has connections without CloseWrite.
var errNoHalfClose = errors.New("the network does not support closing one direction of a connection")

func newConn(h *host, socket net.Conn, mailbox *mailbox) (*conn, error) {
	half, ok := socket.(halfCloser)
	if !ok {
		return nil, errNoHalfClose
	}
	raw, err := rawConnOf(socket)
	if err != nil {
		return nil, err
	}
	c := &conn{socket: half, stream: half, rawConn: raw, mailbox: mailbox, host: h}
	c.startWrite = c.write
	c.gate.changed.L = &c.gate.mu
	c.gate.isAboveAllowance = c.isAboveAllowance
	c.openHalves.Store(2)
	c.recordActivity()
	return c, nil
}

// recordActivity resets the idle time.
func (c *conn) recordActivity() { c.lastActive.Store(int64(c.host.uptime())) }

// send queues a reply.
func (c *conn) send(o queuedReply) {
	c.addMemory(o.memory, 0)
	start, taken := c.replies.add(o)
	if !taken {
		o.unpin()
		c.addMemory(-o.memory, 0)
	}
	if start {
		go c.startWrite()
	}
}

// finish closes the connection after all queued replies.
func (c *conn) finish(reason string) {
	first, start := c.replies.finish()
	if !first {
		return
	}
	if reason != "" {
		c.log(env.Info, "closed: "+reason)
	}
	c.gate.close(func() { _ = c.socket.SetReadDeadline(pastDeadline) })
	if start {
		go c.startWrite()
	}
}

// finishAfterHeld closes a connection whose reader has ended. While the machine holds requests it stays
// open, at most for IdleTimeout.
func (c *conn) finishAfterHeld() {
	if c.heldBytes == 0 {
		c.finish("")
	} else if c.closeTimer == nil {
		c.closeTimer = time.AfterFunc(c.host.cfg.IdleTimeout, func() { c.finish("") })
	}
}

// abort closes the connection at once. Queued replies are lost.
func (c *conn) abort() {
	for _, o := range c.replies.abort() {
		o.unpin()
	}
	c.gate.close(func() {})
	c.releaseMemory()
	_ = c.socket.Close()
}

// drop closes the connection at once, to free what it uses.
func (c *conn) drop() {
	c.finish("")
	c.dropUnsent()
	_ = c.socket.Close()
}

// closeHalf is called when the reader or the writer ends.
func (c *conn) closeHalf() {
	if c.openHalves.Add(-1) > 0 {
		return
	}
	_ = c.socket.Close()
	c.releaseMemory()
	c.host.conns.remove(c)
	if !c.isUnreported {
		c.mailbox.put(env.ConnClosed{Conn: c.id, Unreadable: c.unreadable, DeviceErr: c.deviceErr})
	}
}

// ip returns the address of the peer, or the zero address if it is not a TCP connection.
func (c *conn) ip() netip.Addr { return remoteIP(c.socket) }

func remoteIP(socket net.Conn) netip.Addr {
	if tcp, ok := socket.RemoteAddr().(*net.TCPAddr); ok {
		return tcp.AddrPort().Addr().Unmap()
	}
	return netip.Addr{}
}

// log logs why a connection was closed, with the address of the peer. Clients can cause all but errors.
func (c *conn) log(level env.Level, text string) {
	if level < env.Error {
		c.host.closeLog.printf(level, "%v: %s", c.socket.RemoteAddr(), text)
		return
	}
	c.host.cfg.Log(level, c.socket.RemoteAddr().String()+": "+text)
}
