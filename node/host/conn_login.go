package host

import (
	"context"
	"crypto/tls"
	"encoding/binary"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"odradek/node/env"
	"odradek/node/host/sasl"
	"odradek/node/host/security"
)

// login is the SASL session of a dialed connection, if it expires. The writer logs in again before it sends
// a request late in the session (KIP-368), so the machine does not notice.
type login struct {
	client     *sasl.Client
	renewal    time.Time
	inProgress atomic.Bool
	responses  chan []byte // from the reader, which closes it at its end
}

// secure carries out the TLS handshake and the login of a dialed connection.
func (c *conn) secure(ctx context.Context, client security.Client, addr string) error {
	if client == (security.Client{}) {
		return nil
	}
	transport := &tlsTransport{Conn: c.socket, pool: &c.host.buffers}
	stream, lifetime, err := client.Secure(ctx, transport, addr)
	if encrypted, ok := stream.(*tls.Conn); ok {
		c.useTLS(encrypted, transport)
	}
	if lifetime > 0 {
		c.login = &login{client: client.SASL, responses: make(chan []byte, 1)}
		c.login.schedule(lifetime)
	}
	if err != nil && ctx.Err() == nil && !isDisconnect(err) {
		c.host.dialLog.printf(env.Warn, "cannot connect to %s: %v. The node tries again. "+
			"Check the ssl.* and sasl.* settings here, and the log there", addr, err)
	}
	return err
}

// schedule leaves a quarter of the session for requests that are on their way.
func (l *login) schedule(lifetime time.Duration) {
	l.renewal = time.Now().Add(max(lifetime/4*3, sasl.MinReloginInterval))
}

// renewLogin logs in again if that is due. The writer calls it.
func (c *conn) renewLogin() error {
	l := c.login
	if l == nil || time.Now().Before(l.renewal) {
		return nil
	}
	ctx, cancel := context.WithTimeout(c.host.dialContext, connectTimeout)
	defer cancel()
	l.inProgress.Store(true)
	defer l.inProgress.Store(false)
	lifetime, err := l.client.LogIn(ctx, func(request []byte) ([]byte, error) {
		if _, err := c.stream.Write(request); err != nil {
			return nil, err
		}
		return l.awaitResponse(ctx)
	})
	if err != nil {
		return fmt.Errorf("cannot log in again: %w", err)
	}
	l.schedule(lifetime)
	return nil
}

func (l *login) awaitResponse(ctx context.Context) ([]byte, error) {
	select {
	case frame, open := <-l.responses:
		if !open {
			return nil, net.ErrClosed
		}
		return frame, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// takeResponse passes a frame to the writer if it belongs to a login, and reports whether it does.
func (l *login) takeResponse(frame []byte) bool {
	if !l.inProgress.Load() || int32(binary.BigEndian.Uint32(frame)) != sasl.ReloginID {
		return false
	}
	select {
	case l.responses <- frame:
	default: // more responses than requests
	}
	return true
}
