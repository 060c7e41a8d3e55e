package host

import (
	"errors"
	"net"
	"net/netip"
	"sync"
	"time"
)

const (
	maxQueuedConns   = 1024 // in one queue; fewer if the limit of open files is low
	maxNodeAddresses = 4096
	fullQueueDelay   = time.Millisecond
)

var errTooManyWaiting = errors.New("too many connections wait because of max.connections or a connection rate")

// acceptQueues keep clients from delaying other brokers on the inter-broker listener. A connection that is above a
// limit waits, and so do all behind it. Before the first request, only its address shows that a connection may be a
// node's. So the addresses of nodes have a queue of their own, with separate accounts for the rates.
type acceptQueues struct {
	host     *host
	listener Listener

	clients, nodes chan net.Conn
}

// startAcceptQueues returns the queues of a listener, each with a goroutine that serves it.
func (h *host) startAcceptQueues(l Listener) *acceptQueues {
	start := func(rates *connectionRates) chan net.Conn {
		queue := make(chan net.Conn, min(maxQueuedConns, h.conns.descriptors.clients/32+1))
		h.acceptors.Go(func() {
			for socket := range queue {
				h.serveInTurn(l, socket, rates)
			}
		})
		return queue
	}
	return &acceptQueues{host: h, listener: l, clients: start(&h.rates), nodes: start(&h.nodeRates)}
}

// add queues a new connection. It closes that of a client instead of waiting for a limit, if another node could be
// behind it in the backlog of the socket.
func (q *acceptQueues) add(socket net.Conn) {
	h := q.host
	switch {
	case h.conns.nodes.has(remoteIP(socket)):
		q.nodes <- socket
	case h.conns.nodes.isEmpty() || q.awaitClientRoom():
		q.clients <- socket
	default:
		h.refuse(q.listener, socket, errTooManyWaiting)
	}
}

// awaitClientRoom waits until the queue of clients has room: a burst of connections fills it for a moment. It returns
// false if the queue is full because a limit is reached.
func (q *acceptQueues) awaitClientRoom() bool {
	for len(q.clients) == cap(q.clients) {
		if q.host.conns.hasNoSlot() || q.host.rates.delaysInterBroker.Load() {
			return false
		}
		time.Sleep(fullQueueDelay)
	}
	return true
}

// close lets the goroutines end after the last connection.
func (q *acceptQueues) close() {
	close(q.clients)
	close(q.nodes)
}

// nodeAddresses are the addresses that this node has dialed, or from which another node has connected.
type nodeAddresses struct {
	mu  sync.Mutex
	all map[netip.Addr]bool
}

func (a *nodeAddresses) add(ip netip.Addr) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.all == nil || len(a.all) >= maxNodeAddresses {
		a.all = map[netip.Addr]bool{}
	}
	a.all[ip] = true
}

func (a *nodeAddresses) has(ip netip.Addr) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.all[ip]
}

func (a *nodeAddresses) isEmpty() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return len(a.all) == 0
}
