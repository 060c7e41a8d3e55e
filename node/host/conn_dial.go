package host

import (
	"context"
	"time"

	"odradek/node/env"
	"odradek/node/host/security"
)

// connectTimeout is the timeout for connecting to another node (Kafka:
// socket.connection.setup.timeout.ms).
const connectTimeout = 10 * time.Second

// dial connects to another node in the background.
//
//	Dial --> connect --> dialedConn in the mailbox --> Dialed
//	              `----> ConnClosed
//
// Nothing is read from the connection before the machine has received Dialed.
func (r *runner) dial(e env.Dial) {
	ctx, cancel := context.WithTimeout(r.host.dialContext, connectTimeout)
	r.dialing[e.Conn] = cancel
	r.host.dialers.Go(func() {
		defer cancel()
		c, err := r.host.connect(ctx, r.mailbox, e, r.securityClient())
		if err != nil {
			r.host.dialFailures.failed(e.Addr, err)
			r.mailbox.put(env.ConnClosed{Conn: e.Conn})
			return
		}
		r.host.dialFailures.succeeded(e.Addr)
		r.mailbox.put(dialedConn{conn: c, Dialed: env.Dialed{Conn: c.id}})
		go c.read()
	})
}

// securityClient returns the settings for dialing. Machine 0 connects to controllers, shards to brokers.
func (r *runner) securityClient() security.Client {
	if r.index == 0 {
		return r.host.cfg.Security.ToControllers
	}
	return r.host.cfg.Security.ToBrokers
}

// connect dials and adds the connection. Reading is paused.
func (h *host) connect(ctx context.Context, mailbox *mailbox, e env.Dial, client security.Client) (*conn, error) {
	socket, err := h.cfg.Network.Dial(ctx, e.Addr)
	if err != nil {
		return nil, err
	}
	c, err := newConn(h, socket, mailbox)
	if err == nil {
		err = c.secure(ctx, client, e.Addr)
	}
	if err != nil {
		_ = socket.Close()
		return nil, err
	}
	c.id = e.Conn
	c.gate.pause(true)
	h.conns.add(c)
	h.conns.nodes.add(c.ip())
	return c, nil
}

// dialSucceeded delivers Dialed, unless the machine has closed the connection in the meantime.
// Then ConnClosed follows.
func (r *runner) dialSucceeded(ev dialedConn) {
	r.conns[ev.Conn] = ev.conn
	if r.dialing[ev.Conn] == nil {
		ev.conn.finish("")
		return
	}
	delete(r.dialing, ev.Conn)
	ev.conn.gate.pause(false)
	r.step(ev.Dialed)
}

// cancelDial cancels a dial in progress.
func (r *runner) cancelDial(id env.ConnID) {
	if cancel := r.dialing[id]; cancel != nil {
		cancel()
		delete(r.dialing, id)
	}
}
