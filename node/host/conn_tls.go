package host

import (
	"crypto/tls"
	"net"
	"runtime"
	"sync"
)

// gatherBytes is the size of the buffer in which TLS records are gathered: a copyChunk and its overhead.
const gatherBytes = copyChunk + 4<<10

// tlsStream is the encrypted stream of a connection. Deadlines and Close are those of the socket.
type tlsStream struct {
	conn      *tls.Conn
	transport *tlsTransport
}

func (s *tlsStream) Read(p []byte) (int, error) { return s.conn.Read(p) }

func (s *tlsStream) Write(p []byte) (int, error) {
	if err := s.writeAll(p); err != nil {
		return 0, err
	}
	return len(p), nil
}

// writeAll sends buffers with few system calls. By itself crypto/tls makes one for every 16 KiB.
func (s *tlsStream) writeAll(buffers ...[]byte) error {
	s.transport.startGathering()
	for _, b := range buffers {
		if _, err := s.conn.Write(b); err != nil {
			return err
		}
	}
	return s.transport.stopGathering()
}

// tlsTransport is the socket as crypto/tls sees it. It gathers records, and limits the cores that handshakes
// use: a handshake holds a slot while it computes, but not while it waits for the peer.
type tlsTransport struct {
	net.Conn
	pool *bufferPool

	slots   chan struct{}   // nil after the handshake
	closed  <-chan struct{} // ends the wait for a slot
	hasSlot bool

	mu       sync.Mutex // the reader writes, too: alerts and key updates
	gathered []byte     // nil: records are sent at once
}

func (t *tlsTransport) Read(p []byte) (int, error) {
	if t.slots == nil {
		return t.Conn.Read(p)
	}
	t.releaseSlot()
	n, err := t.Conn.Read(p)
	if err != nil {
		return n, err
	}
	select {
	case t.slots <- struct{}{}:
		t.hasSlot = true
		runtime.Gosched() // this thread may be the one that polled all sockets: another one takes that over
		yieldCore()       // else a series of handshakes keeps its core for a whole time slice of several ms
		return n, nil
	case <-t.closed:
		return 0, net.ErrClosed
	}
}

func (t *tlsTransport) releaseSlot() {
	if t.hasSlot {
		t.hasSlot = false
		<-t.slots
	}
}

func (t *tlsTransport) Write(record []byte) (int, error) {
	t.releaseSlot()
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.gathered == nil {
		return t.Conn.Write(record)
	}
	if len(t.gathered)+len(record) > cap(t.gathered) {
		if _, err := t.Conn.Write(t.gathered); err != nil {
			return 0, err
		}
		t.gathered = t.gathered[:0]
	}
	t.gathered = append(t.gathered, record...)
	return len(record), nil
}

func (t *tlsTransport) startGathering() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.gathered = t.pool.get(gatherBytes)
}

// stopGathering sends the gathered records.
func (t *tlsTransport) stopGathering() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	_, err := t.Conn.Write(t.gathered)
	t.pool.put(t.gathered)
	t.gathered = nil
	return err
}

// useTLS encrypts all further data of a connection.
func (c *conn) useTLS(conn *tls.Conn, transport *tlsTransport) {
	s := &tlsStream{conn, transport}
	c.stream = s
	c.tls.Store(s)
}

// acceptTLS carries out the handshake of an accepted connection. It does not wait for those of other listeners.
func (c *conn) acceptTLS(config *tls.Config) (tls.ConnectionState, error) {
	transport := &tlsTransport{
		Conn: c.socket, pool: &c.host.buffers, closed: c.host.closed, slots: c.host.handshakeSlots[c.listener],
	}
	conn := tls.Server(transport, config)
	err := conn.Handshake()
	transport.releaseSlot()
	transport.slots = nil
	if err == nil {
		c.useTLS(conn, transport)
	}
	return conn.ConnectionState(), err
}
