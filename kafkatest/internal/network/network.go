package network

import (
	"context"
	"net"
	"net/netip"
	"os"
	"sync"
	"syscall"
)

// Link is one direction between two sides.
type Link struct{ From, To int }

// Network connects endpoints. One mutex protects it and all its endpoints, listeners and connections.
type Network struct {
	mu        sync.Mutex
	changed   sync.Cond      // a link was opened, or the state of a listener or an endpoint has changed
	sides     map[string]int // by address
	listeners map[string]*listener
	blocked   map[Link]int // number of blocks
	delays    map[*delay]struct{}
	conns     map[*Conn]struct{}
	lastPort  uint16
}

// New returns a network with the given addresses, each "ip:port", and their sides.
func New(sides map[string]int) *Network {
	n := &Network{
		sides: sides, listeners: map[string]*listener{}, blocked: map[Link]int{},
		delays: map[*delay]struct{}{}, conns: map[*Conn]struct{}{},
	}
	n.changed.L = &n.mu
	return n
}

// Block blocks links until unblock is called. Blocks may overlap. Further calls of unblock do nothing.
func (n *Network) Block(links []Link) (unblock func()) {
	n.countBlocks(links, 1)
	return sync.OnceFunc(func() { n.countBlocks(links, -1) })
}

func (n *Network) countBlocks(links []Link, change int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, l := range links {
		n.blocked[l] += change
	}
	for c := range n.conns {
		c.changed.Broadcast()
	}
	n.changed.Broadcast()
}

// Connects reports whether both directions between two sides are open.
func (n *Network) Connects(a, b int) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.isOpen(a, b) && n.isOpen(b, a)
}

func (n *Network) isOpen(from, to int) bool { return n.blocked[Link{from, to}] == 0 }

// Endpoint is the access of one process to the network. It implements host.Network.
type Endpoint struct {
	network  *Network
	side     int
	isClosed bool
}

// Attach returns a new endpoint on a side.
func (n *Network) Attach(side int) *Endpoint { return &Endpoint{network: n, side: side} }

// Close closes the listeners and resets the connections of the endpoint, as the death of its process does.
func (e *Endpoint) Close() {
	n := e.network
	n.mu.Lock()
	defer n.mu.Unlock()
	e.isClosed = true
	for _, l := range n.listeners {
		if l.owner == e {
			l.close()
		}
	}
	for c := range n.conns {
		if c.owner == e {
			c.close(errReset)
		}
	}
	n.changed.Broadcast()
}

// Disconnect resets the connections of the endpoint to a side.
func (e *Endpoint) Disconnect(side int) {
	e.network.mu.Lock()
	defer e.network.mu.Unlock()
	for c := range e.network.conns {
		if c.owner == e && c.peer.owner.side == side {
			c.close(errReset)
		}
	}
}

// Refused returns the error of a dial to an address at which nothing listens.
func Refused(addr string) error {
	return dialError(addr, os.NewSyscallError("connect", syscall.ECONNREFUSED))
}

func dialError(addr string, err error) error {
	return &net.OpError{Op: "dial", Net: "tcp", Addr: tcpAddr(addr), Err: err}
}

func tcpAddr(addr string) *net.TCPAddr {
	parsed, _ := netip.ParseAddrPort(addr) // only shown in messages
	return net.TCPAddrFromAddrPort(parsed)
}

// Dial connects to a listener. It returns when ctx is done.
func (e *Endpoint) Dial(ctx context.Context, addr string) (net.Conn, error) {
	n := e.network
	stop := context.AfterFunc(ctx, func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.changed.Broadcast()
	})
	defer stop()
	n.mu.Lock()
	defer n.mu.Unlock()
	side, isKnown := n.sides[addr]
	for isKnown && !e.isClosed && !(n.isOpen(e.side, side) && n.isOpen(side, e.side)) {
		if ctx.Err() != nil {
			return nil, dialError(addr, ctx.Err())
		}
		n.changed.Wait()
	}
	l := n.listeners[addr]
	if l == nil || e.isClosed {
		return nil, Refused(addr)
	}
	dialed, accepted := n.connect(e, l.owner, addr)
	l.backlog = append(l.backlog, accepted)
	n.changed.Broadcast()
	return dialed, nil
}

// Pipe returns both ends of a connection within the endpoint. The first has the remote address addr.
func (e *Endpoint) Pipe(addr string) (dialed, accepted *Conn) {
	e.network.mu.Lock()
	defer e.network.mu.Unlock()
	return e.network.connect(e, e, addr)
}

func (n *Network) connect(from, to *Endpoint, addr string) (dialed, accepted *Conn) {
	n.lastPort++
	dialed = n.newConn(from, &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: int(n.lastPort)})
	accepted = n.newConn(to, tcpAddr(addr))
	dialed.peer, accepted.peer = accepted, dialed
	return dialed, accepted
}

// listener implements net.Listener. It is open while it is in Network.listeners.
type listener struct {
	owner   *Endpoint
	addr    string
	backlog []*Conn
}

// Listen opens a listener at an address of the endpoint's side.
func (e *Endpoint) Listen(_ context.Context, addr string) (net.Listener, error) {
	n := e.network
	n.mu.Lock()
	defer n.mu.Unlock()
	if e.isClosed {
		return nil, net.ErrClosed
	}
	if n.listeners[addr] != nil {
		return nil, syscall.EADDRINUSE
	}
	l := &listener{owner: e, addr: addr}
	n.listeners[addr] = l
	return l, nil
}

func (l *listener) Accept() (net.Conn, error) {
	n := l.owner.network
	n.mu.Lock()
	defer n.mu.Unlock()
	for n.listeners[l.addr] == l {
		if len(l.backlog) > 0 {
			c := l.backlog[0]
			l.backlog = l.backlog[1:]
			return c, nil
		}
		n.changed.Wait()
	}
	return nil, net.ErrClosed
}

func (l *listener) Addr() net.Addr { return tcpAddr(l.addr) }

func (l *listener) Close() error {
	l.owner.network.mu.Lock()
	defer l.owner.network.mu.Unlock()
	l.close()
	return nil
}

func (l *listener) close() {
	n := l.owner.network
	if n.listeners[l.addr] == l {
		delete(n.listeners, l.addr)
	}
	for _, c := range l.backlog {
		c.close(errReset)
	}
	l.backlog = nil
	n.changed.Broadcast()
}
