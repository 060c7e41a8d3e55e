package host

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"odradek/node/env"
)

// acceptRetryDelay is the time until the next attempt after Accept failed, for instance because
// the process has too many open files.
const acceptRetryDelay = 100 * time.Millisecond

// boundListener is a listener with its socket. Connections that arrive before the node is ready
// wait in the backlog of the socket.
type boundListener struct {
	Listener
	socket net.Listener
}

// bind opens the sockets of all listeners, or none.
func bind(ctx context.Context, network Network, listeners []Listener) ([]boundListener, error) {
	var bound []boundListener
	for _, l := range listeners {
		ln, err := network.Listen(ctx, l.Addr)
		if err != nil {
			closeAll(bound)
			return nil, fmt.Errorf("listener %s: %w", l.Name, err)
		}
		bound = append(bound, boundListener{l, ln})
	}
	return bound, nil
}

func closeAll(listeners []boundListener) {
	for _, d := range listeners {
		_ = d.socket.Close()
	}
}

// accept accepts connections until the listener is closed.
func (h *host) accept(d boundListener) {
	serve := func(socket net.Conn) { h.serveInTurn(d.Listener, socket, &h.rates) }
	if d.InterBroker {
		queues := h.startAcceptQueues(d.Listener)
		defer queues.close()
		serve = queues.add
	}
	for {
		socket, err := d.socket.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			h.acceptLog.printf(env.Error, "listener %s: cannot accept a connection; retrying: %v", d.Name, err)
			if !h.pause(acceptRetryDelay) {
				return
			}
			continue
		}
		serve(socket)
	}
}

// serveInTurn waits until the limits allow a new connection, and begins to serve it. Otherwise it closes it.
func (h *host) serveInTurn(l Listener, socket net.Conn, rates *connectionRates) {
	if !l.Controller && !h.waitForRate(rates, l, socket) {
		return
	}
	replacesOther, err := h.awaitRoom(l, socket)
	if err != nil {
		_ = socket.Close()
		return
	}
	err = h.admit(l, socket, replacesOther)
	if err != nil {
		h.refuse(l, socket, err)
		if !l.Controller {
			h.conns.releaseSlot()
		}
	}
}

// refuse closes a new connection, and logs the reason.
func (h *host) refuse(l Listener, socket net.Conn, reason error) {
	h.refuseLog.printf(env.Warn, "listener %s: closed the connection of %v: %v", l.Name, socket.RemoteAddr(), reason)
	_ = socket.Close() // nothing was written
}

// awaitRoom waits until a new connection has a slot, or replaces another connection. The error is net.ErrClosed when
// the node stops.
func (h *host) awaitRoom(l Listener, socket net.Conn) (replacesOther bool, _ error) {
	for {
		replacesOther = h.makeRoom(l, socket)
		if replacesOther || l.Controller {
			return replacesOther, nil
		}
		var retry <-chan time.Time
		if l.InterBroker {
			retry = time.After(evictionRetryDelay)
		}
		hasSlot, err := h.conns.acquireSlot(h.closed, retry)
		if hasSlot || err != nil {
			return false, err
		}
	}
}

// pause waits. It returns false when the node stops.
func (h *host) pause(d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-h.closed:
		return false
	}
}

// admit assigns a connection to a machine: that of a controller to machine 0, that of a client to
// the next shard in turn.
func (h *host) admit(l Listener, socket net.Conn, replacesOther bool) error {
	r := h.runners[0]
	if !l.Controller {
		r = h.nextRunner()
	}
	c, err := newConn(h, socket, r.mailbox)
	if err != nil {
		return err
	}
	c.id, c.limited = env.ConnID(h.lastConn.Add(1)), !l.Controller
	c.memory.pool = &h.memory.clients
	if l.Controller {
		c.memory.pool = &h.memory.controllerClients
	}
	c.listener, c.advertised = l.Name, l.Advertised
	c.accepted = h.uptime()
	security := h.cfg.Security.Listeners[l.Name]
	c.isLoggingIn.Store(security.TLS != nil || security.SASL != nil)
	if err := h.conns.admit(c, replacesOther); err != nil {
		return err
	}
	opened := env.ConnOpened{
		Conn: c.id, Listener: l.Name, NeedsLogin: security.SASL != nil,
		Local: socket.LocalAddr().String(), Peer: socket.RemoteAddr().String(),
	}
	if security.TLS == nil {
		r.mailbox.put(acceptedConn{conn: c, ConnOpened: opened})
	}
	go c.serve(opened)
	return nil
}

// nextRunner returns the shards in turn. If there is only machine 0, it returns that.
func (h *host) nextRunner() *runner {
	if len(h.runners) == 1 {
		return h.runners[0]
	}
	n := h.nextMachine.Add(1) - 1
	return h.runners[1+n%uint64(len(h.runners)-1)]
}
