package maelstrom

import (
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"time"
)

// Reasons for which a stream fails. All of them wrap ECONNRESET.
var (
	errReset          = fmt.Errorf("the peer does not know the connection: %w", syscall.ECONNRESET)
	errNoAck          = fmt.Errorf("the peer does not acknowledge: %w", syscall.ECONNRESET)
	errMissingSegment = fmt.Errorf("a segment is missing: %w", syscall.ECONNRESET)
	errWindowExceeded = fmt.Errorf("the peer exceeds the window: %w", syscall.ECONNRESET)
	errNetworkClosed  = fmt.Errorf("the network is closed: %w", syscall.ECONNRESET)
)

// stream is one end of a connection between nodes. It implements net.Conn, and can be half-closed
// with CloseWrite.
type stream struct {
	net    *Network
	key    streamKey
	remote address // the peer

	mu            sync.Mutex
	changed       sync.Cond
	readDeadline  deadline
	writeDeadline deadline
	closed        time.Time // time of Close; zero while open
	failed        error
	outgoing
	incoming
}

// outgoing is the state of the data sent to the peer.
type outgoing struct {
	unsent                    []byte
	sentSeq, ackedSeq         uint64    // sequence numbers of segments
	unackedSince              time.Time // since when the oldest unacknowledged segment waits
	sentBytes, consumedByPeer uint64    // bytes sent, and bytes read by the peer's application
	writeClosed               bool      // CloseWrite or Close was called
	endSegmentSent            bool
}

// incoming is the state of the data received from the peer.
type incoming struct {
	receivedSeq                uint64 // all segments up to this one have arrived
	outOfOrder                 map[uint64]*segment
	gapSince                   time.Time // since when the next segment has been missing
	readBuffer                 []byte
	consumed, reportedConsumed uint64 // in bytes
	ackPending                 bool   // a received segment is not acknowledged yet
	eof                        bool
}

func newStream(n *Network, key streamKey, remote address) *stream {
	s := &stream{net: n, key: key, remote: remote}
	s.outOfOrder = map[uint64]*segment{}
	s.changed.L = &s.mu
	return s
}

// Read returns received data, and blocks until there is some.
func (s *stream) Read(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for {
		switch {
		case !s.closed.IsZero():
			return 0, net.ErrClosed
		case s.readDeadline.expired():
			return 0, os.ErrDeadlineExceeded
		case len(s.readBuffer) > 0:
			return s.consume(p), nil
		case s.eof:
			return 0, io.EOF
		case s.failed != nil:
			return 0, s.failed
		}
		s.changed.Wait()
	}
}

func (s *stream) consume(p []byte) int {
	n := copy(p, s.readBuffer)
	s.readBuffer = s.readBuffer[n:]
	if len(s.readBuffer) == 0 {
		s.readBuffer = nil
	}
	s.consumed += uint64(n)
	if s.consumed-s.reportedConsumed > maxWindow/4 && s.failed == nil {
		s.sendSegment(&segment{})
	}
	return n
}

// Write returns when all data has been sent or buffered.
func (s *stream) Write(p []byte) (n int, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for {
		switch {
		case s.failed != nil:
			return n, s.failed
		case s.writeClosed:
			return n, net.ErrClosed
		case s.writeDeadline.expired():
			return n, os.ErrDeadlineExceeded
		}
		room := min(maxUnsent-len(s.unsent), len(p)-n)
		s.unsent = append(s.unsent, p[n:n+room]...)
		n += room
		s.sendWindow()
		if n == len(p) {
			return n, nil
		}
		if len(s.unsent) == maxUnsent {
			s.changed.Wait()
		}
	}
}

// CloseWrite signals the end of the data to the peer. Read can still be used.
func (s *stream) CloseWrite() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.failed != nil {
		return s.failed
	}
	s.writeClosed = true
	s.sendWindow()
	s.changed.Broadcast()
	return nil
}

// Close sends the remaining data in the background. Received data is discarded.
func (s *stream) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.closed.IsZero() {
		return net.ErrClosed
	}
	s.closed, s.writeClosed, s.readBuffer = time.Now(), true, nil
	s.readDeadline.stop()
	s.writeDeadline.stop()
	if s.failed == nil {
		s.sendWindow()
		s.finishClose()
	}
	s.changed.Broadcast()
	return nil
}

// LocalAddr returns the name of this node.
func (s *stream) LocalAddr() net.Addr { return address(s.net.self) }

// RemoteAddr returns the address of the peer.
func (s *stream) RemoteAddr() net.Addr { return s.remote }

// SetDeadline sets the read and the write deadline.
func (s *stream) SetDeadline(t time.Time) error {
	_ = s.SetReadDeadline(t)
	return s.SetWriteDeadline(t)
}

// SetReadDeadline also applies to a blocked Read.
func (s *stream) SetReadDeadline(t time.Time) error { return s.setDeadline(&s.readDeadline, t) }

// SetWriteDeadline also applies to a blocked Write.
func (s *stream) SetWriteDeadline(t time.Time) error { return s.setDeadline(&s.writeDeadline, t) }

func (s *stream) setDeadline(d *deadline, t time.Time) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.closed.IsZero() {
		return net.ErrClosed
	}
	d.set(t, s.wakeAll)
	s.changed.Broadcast()
	return nil
}

func (s *stream) wakeAll() {
	s.mu.Lock()
	s.changed.Broadcast()
	s.mu.Unlock()
}

// address is a node's name, with or without a port.
type address string

// Network returns "maelstrom".
func (address) Network() string { return "maelstrom" }

func (a address) String() string { return string(a) }
