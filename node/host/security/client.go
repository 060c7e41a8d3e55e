package security

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"os"
	"strings"
	"time"

	"odradek/node/config"
	"odradek/node/host/certs"
	"odradek/node/host/sasl"
	"odradek/node/host/secrets"
)

// Client has the security settings for dialed connections. The zero value is plain text.
type Client struct {
	TLS  *certs.Store // nil: no encryption
	SASL *sasl.Client // nil: no login
}

// ReadClient reads a properties file of Kafka's Java clients. Only its security settings are used.
func ReadClient(file string) (Client, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return Client{}, err
	}
	settings, err := config.Parse(string(text))
	if err != nil {
		return Client{}, err
	}
	settings, err = secrets.NewProviders(config.Values(settings)).Resolve(settings)
	if err != nil {
		return Client{}, err
	}
	return NewClient(config.Values(settings))
}

// NewClient returns the client for the properties of a Java client.
func NewClient(values map[string]string) (c Client, err error) {
	s := config.Security{Values: values}
	to := config.Listener{Protocol: strings.ToUpper(cmp.Or(s.Text(config.SecurityProtocol), "PLAINTEXT"))}
	if to.ProtocolID() < 0 {
		return c, fmt.Errorf("security.protocol is %s and must be one of %v", to.Protocol, config.SecurityProtocols)
	}
	if to.UsesTLS() {
		c.TLS, err = certs.Open(s, "")
	}
	if to.UsesSASL() && err == nil {
		c.SASL, err = sasl.NewClient(s, config.SASLMechanism)
	}
	return c, err
}

// Secure carries out the TLS handshake and the login on a new connection to "host:port". It returns the
// connection to use, and the lifetime of its session; 0: unlimited. After an error the caller closes socket.
func (c Client) Secure(
	ctx context.Context, socket net.Conn, addr string,
) (conn net.Conn, lifetime time.Duration, err error) {
	defer context.AfterFunc(ctx, func() { _ = socket.Close() })()
	conn = socket
	if c.TLS != nil {
		host, _, _ := net.SplitHostPort(addr) // the address was dialed
		encrypted := tls.Client(socket, c.TLS.Client(host))
		if err := encrypted.Handshake(); err != nil {
			return nil, 0, fmt.Errorf("TLS handshake: %w", cmp.Or(ctx.Err(), err))
		}
		conn = encrypted
	}
	if c.SASL != nil {
		lifetime, err = c.SASL.LogIn(ctx, sasl.Over(conn))
		if err != nil {
			return nil, 0, fmt.Errorf("login with %s: %w", c.SASL.Mechanism.Name(), cmp.Or(ctx.Err(), err))
		}
	}
	return conn, lifetime, nil
}

// Dial opens a TCP connection and secures it. The connection does not log in again when its session expires.
func (c Client) Dial(ctx context.Context, addr string, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	socket, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	conn, _, err := c.Secure(ctx, socket, addr)
	if err != nil {
		_ = socket.Close()
		return nil, fmt.Errorf("%s: %w", addr, err)
	}
	return conn, nil
}
