package host

import (
	"context"
	"net"
	"testing"
	"time"

	"odradek/node/env"
)

// floodFrom opens more connections from an address than can wait. It returns when the node has closed one.
func (n *node) floodFrom(t *testing.T, from string) {
	t.Helper()
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}
	closed := make(chan error, 20)
	for range cap(closed) {
		c, err := dialer.DialContext(context.Background(), "tcp", n.addrs[0])
		if err != nil {
			t.Skipf("this system has only one loopback address: %v", err)
		}
		t.Cleanup(func() { _ = c.Close() })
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
