package maelstrom

import (
	"context"
	"fmt"
	"net"
	"sync"
	"syscall"
)

// backlog is the maximum number of connections that wait for Accept.
const backlog = 256

// listener accepts connections at a port of this node.
type listener struct {
	net     *Network
	addr    address
	port    string
	pending chan *stream
	closed  chan struct{}
	once    sync.Once
}

// Listen accepts connections at an address of this node, such as "n1:9092". It returns an error
// if the address is in use or belongs to another node.
func (n *Network) Listen(_ context.Context, addr string) (net.Listener, error) {
	node, port, err := net.SplitHostPort(addr)
	if err != nil {
		return nil, err
	}
	d := &listener{
		net: n, addr: address(addr), port: port, pending: make(chan *stream, backlog), closed: make(chan struct{}),
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if node != n.self || n.listeners[port] != nil {
		return nil, fmt.Errorf("listen %s: %w", addr, syscall.EADDRINUSE)
	}
	n.listeners[port] = d
	return d, nil
}

// enqueue adds a connection to the backlog, and reports whether there was room.
func (d *listener) enqueue(s *stream) bool {
	select {
	case d.pending <- s:
		return true
	default:
		return false
	}
}

// Accept returns the next connection.
func (d *listener) Accept() (net.Conn, error) {
	select {
	case <-d.closed:
		return nil, net.ErrClosed
	default:
	}
	select {
	case s := <-d.pending:
		return s, nil
	case <-d.closed:
		return nil, net.ErrClosed
	}
}

// Close unblocks Accept and closes the connections in the backlog.
func (d *listener) Close() error {
	d.once.Do(func() {
		d.net.mu.Lock()
		delete(d.net.listeners, d.port)
		d.net.mu.Unlock()
		close(d.closed)
		for len(d.pending) > 0 {
			_ = (<-d.pending).Close()
		}
	})
	return nil
}

// Addr returns the address given to Listen.
func (d *listener) Addr() net.Addr { return d.addr }
