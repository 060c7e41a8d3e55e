package host

import (
	"context"
	"net"
	"testing"
	"time"

	"odradek/node/env"
)

// dialOrSkip connects from another loopback address.
func (n *node) dialOrSkip(t *testing.T, from string) *client {
	t.Helper()
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}
	c, err := dialer.DialContext(context.Background(), "tcp", n.addrs[0])
	if err != nil {
		t.Skipf("this system has only one loopback address: %v", err)
	}
	t.Cleanup(func() { _ = c.Close() })
	_ = c.SetDeadline(time.Now().Add(3 * testTimeout))
	return &client{t, c.(*net.TCPConn)}
}

// floodFrom opens more connections from an address than can wait. It returns when the node has closed one.
func (n *node) floodFrom(t *testing.T, from string) {
	t.Helper()
	closed := make(chan error, 20)
	for range cap(closed) {
		c := n.dialOrSkip(t, from)
		go func() {
			_, err := c.Read(make([]byte, 1))
			closed <- err
		}()
	}
	receive(t, closed)
}

func TestClientsOfASharedListenerCannotKeepABrokerWaiting(t *testing.T) {
	for name, c := range map[string]struct {
		connections int
		rates       env.LimitConnections
	}{
		"max.connections":  {connections: 3},
		"rate of a broker": {rates: env.LimitConnections{Broker: 0.001}},
		"rate of listener": {rates: env.LimitConnections{ByListener: map[string]float64{"L": 0.001}}},
	} {
		t.Run(name, func(t *testing.T) {
			c.rates.Window, c.rates.Burst = time.Hour, time.Hour // 3.6 connections do not wait
			listeners := []Listener{{Name: "L", Addr: "127.0.0.1:0", InterBroker: true}}
			cfg := Config{MaxConnections: c.connections, MaxDescriptors: 512, Listeners: listeners}
			n := startNode(t, cfg, identifying(func(now env.Time, ev env.Event, out *env.Outbox) {
				if _, text, ok := parseRequest(ev); ok && text == "node" {
					out.Emit(c.rates)
				}
				echo(now, ev, out)
			}))
			established := n.dial(t)
			established.roundTrip("node")
			n.floodFrom(t, "127.0.0.2")
			expect(t, n.dial(t).roundTrip("follower"), "follower")
			expect(t, established.roundTrip("again"), "again")
		})
	}
}

// burstNetwork has listeners that hold back the connections after the first, and then return them at once.
type burstNetwork struct {
	tcpNetwork
	size int
}

func (n burstNetwork) Listen(ctx context.Context, addr string) (net.Listener, error) {
	ln, err := n.tcpNetwork.Listen(ctx, addr)
	return &burstListener{Listener: ln, sizes: []int{1, n.size}}, err
}

type burstListener struct {
	net.Listener
	sizes []int // of the next bursts
	held  []net.Conn
}

func (l *burstListener) Accept() (net.Conn, error) {
	if len(l.held) == 0 && len(l.sizes) > 0 {
		for range l.sizes[0] {
			c, err := l.Listener.Accept()
			if err != nil {
				return nil, err
			}
			l.held = append(l.held, c)
		}
		l.sizes = l.sizes[1:]
	}
	if len(l.held) == 0 {
		return l.Listener.Accept()
	}
	c := l.held[0]
	l.held = l.held[1:]
	return c, nil
}

func TestABurstOfClientsBelowTheLimitsIsServed(t *testing.T) {
	const burst = 80 // the queue has room for 6
	listeners := []Listener{{Name: "L", Addr: "127.0.0.1:0", InterBroker: true}}
	cfg := Config{MaxConnections: 1000, MaxDescriptors: 512, Listeners: listeners, Network: burstNetwork{size: burst}}
	n := startNode(t, cfg, identifying(echo))
	n.dial(t).roundTrip("node")
	var clients []*client
	for range burst {
		clients = append(clients, n.dialOrSkip(t, "127.0.0.2"))
	}
	for _, c := range clients {
		expect(t, c.roundTrip("client"), "client")
	}
}
