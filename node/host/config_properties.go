package host

import (
	"math"
	"slices"
	"time"

	"odradek/node/config"
	"odradek/node/logdir"
	"odradek/node/wire"
)

// ConfigOf returns the listeners, directories and limits that the properties of a node set.
func ConfigOf(b *config.Broker) Config {
	c := Config{
		FrameLimits: wire.FrameLimits{
			Produce: b.RequestMaxBytes, Other: min(b.RequestMaxBytes, wire.DefaultFrameLimits.Other),
		},
		MaxConnections: b.MaxConnections, MaxConnectionsPerIP: b.MaxConnectionsPerIP,
		ClientMemory: b.ClientMemory(),
		SendBuffer:   b.SendBufferBytes, ReceiveBuffer: b.ReceiveBufferBytes,
		IdleTimeout: idleTimeout(b.ConnectionIdleMs), Dirs: logdir.AllDirs(b),
	}
	for _, l := range slices.Concat(b.Listeners, b.ControllerListeners) {
		c.Listeners = append(c.Listeners, Listener{
			Name: l.Name, Addr: l.Address(), InterBroker: l.Name == b.InterBrokerListener,
			Controller: slices.Contains(b.ControllerListeners, l), Advertised: advertisedAddress(b, l.Name),
		})
	}
	return c
}

// advertisedAddress returns the address that clients of a broker's listener get, or "".
func advertisedAddress(b *config.Broker, listener string) string {
	for _, l := range b.Advertised {
		if l.Name == listener {
			return l.Address()
		}
	}
	return ""
}

// idleTimeout converts connections.max.idle.ms; a negative value means no timeout.
func idleTimeout(ms int64) time.Duration {
	if ms < 0 {
		return math.MaxInt64
	}
	return time.Duration(min(ms, math.MaxInt64/int64(time.Millisecond))) * time.Millisecond
}
