package host

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"odradek/node/env"
	"odradek/node/host/sasl"
	"odradek/node/host/security"
)

// serve is the goroutine of the reader of an accepted connection:
//
//	TLS handshake --> ConnOpened --> SASL login --> requests
func (c *conn) serve(opened env.ConnOpened) {
	if err := c.authenticate(c.host.cfg.Security.Listeners[c.listener], opened); err != nil {
		c.logRefusal(err)
		c.endReading()
		return
	}
	c.isLoggingIn.Store(false)
	c.read()
}

// authenticate returns when the client may send requests. A machine learns of a TLS connection only here.
func (c *conn) authenticate(l security.Listener, opened env.ConnOpened) error {
	c.setReadDeadline(min(c.host.cfg.HandshakeTimeout, c.host.cfg.IdleTimeout))
	if l.TLS != nil {
		_ = c.socket.SetWriteDeadline(time.Now().Add(c.host.cfg.HandshakeTimeout))
		state, err := c.acceptTLS(l.TLS.Server())
		if err == nil {
			opened.Principal, err = l.Principal(state)
		}
		if err != nil {
			c.isUnreported = true
			return fmt.Errorf("TLS handshake: %w", err)
		}
		c.memory.setPrincipal(opened.Principal)
		c.mailbox.put(acceptedConn{conn: c, ConnOpened: opened})
	}
	if l.SASL == nil {
		return nil
	}
	c.session = l.SASL.NewSession()
	for c.session.Principal() == "" {
		if err := c.readLoginFrame(l.SASL.MaxFrame); err != nil {
			return cmp.Or(c.session.Refusal(), err)
		}
	}
	c.memory.setPrincipal(c.session.Principal())
	return nil
}

// readLoginFrame reads and handles one frame of a client that has not logged in.
func (c *conn) readLoginFrame(limit int) error {
	r := &loginReader{from: c.stream, shared: &c.host.loginBytes}
	frame, err := sasl.ReadFrame(r, limit)
	r.release()
	if err != nil {
		return err
	}
	c.addMemory(r.bytes, r.bytes)
	return c.deliver(frame)
}

// errRefused ends the reader after a failed login, which was logged.
var errRefused = errors.New("authentication failed")

// checkSession passes a frame to the SASL session. It reports whether the frame is for the machine.
func (c *conn) checkSession(frame []byte) (pass bool, err error) {
	result := c.session.Handle(frame, time.Now())
	if result.Pass {
		return true, nil
	}
	c.addMemory(-sizePrefixLen-len(frame), -sizePrefixLen-len(frame))
	if result.Err != nil {
		c.logRefusal(result.Err)
		c.host.pause(c.host.cfg.Security.Listeners[c.listener].SASL.FailureDelay)
		err = errRefused
	}
	if result.Unordered {
		// The reply has no size: the machine has not counted it.
		c.send(queuedReply{parts: []env.Part{{Bytes: result.Response}}})
	} else if result.Response != nil {
		c.mailbox.put(env.SASLStep{Conn: c.id, Response: result.Response, Principal: c.session.Principal()})
	}
	return false, err
}

// logRefusal logs why a client was not authenticated. Health checks connect and disconnect; that is not logged.
func (c *conn) logRefusal(err error) {
	if err == errRefused || err == errGateClosed || errors.Is(err, io.EOF) || isDisconnect(err) ||
		!c.gate.unlessClosed(func() {}) {
		return
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		err = errors.New("the client did not complete the handshake in time")
	}
	c.host.loginLog.printf(env.Warn, "%v: closed: authentication failed on listener %s: %v",
		c.socket.RemoteAddr(), c.listener, err)
}

// closeControllerConns closes the connections that the listeners of controllers have accepted.
func (h *host) closeControllerConns() {
	h.conns.each(func(c *conn) {
		if !c.limited && !c.id.Dialed() {
			c.finish("the node has loaded the current credentials, and the peer has to authenticate again")
		}
	})
}
