package host

// A client uses its bootstrap address only to get metadata. If it cannot reach the advertised addresses in there, it
// fails with a message that does not name the cause. The node sees this:
//
//	Metadata from a new IP address --> within Config.ConnectHintDelay: other work, or --yes--> nothing
//	                                   Metadata on a second connection of the client?  --no--> one log line
//
// It cannot compare addresses instead, because port mappings hide the address that the client has dialed.

import (
	"fmt"
	"net/netip"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/wire"
)

const (
	maxWatchedClients = 1000 // further ones are not watched: a cluster with so many works
	retriesForWarning = 2    // a client with fewer may just have nothing to do at this broker
)

// advertisedWatch finds clients that may be unable to reach the advertised address of a listener.
type advertisedWatch struct {
	delay time.Duration
	log   rareLog

	mu      sync.Mutex
	clients map[clientHost]*bootstrap // nil: the host has reached the node, or was reported
}

// clientHost stands for all clients of a listener at one IP address.
type clientHost struct {
	listener string
	ip       netip.Addr
}

// thisMachine stands for all IP addresses of the node's machine. A client there may bootstrap from one of them, and
// connect to the advertised address from another.
var thisMachine = netip.AddrFrom4([4]byte{127, 0, 0, 1})

// hostOf returns the host of a connection.
func hostOf(listener, local, peer string) clientHost {
	to, _ := netip.ParseAddrPort(local)
	from, _ := netip.ParseAddrPort(peer)
	if from.Addr().IsLoopback() || from.Addr() == to.Addr() {
		return clientHost{listener, thisMachine}
	}
	return clientHost{listener, from.Addr()}
}

// bootstrap is the attempt of a client that has only requested metadata so far.
type bootstrap struct {
	clientID string
	conn     *conn // of the last request
	retries  int
	timer    *time.Timer
}

// needsWatch reports whether a client might be unable to reach an advertised address. The exception is a client on this
// machine that is connected to that address.
func needsWatch(advertised, local, peer string) bool {
	to, _ := netip.ParseAddrPort(local)
	from, _ := netip.ParseAddrPort(peer)
	isLoopback := to.Addr().IsLoopback()
	isConnected := advertised == local || (isLoopback && advertised == fmt.Sprint("localhost:", to.Port()))
	return advertised != "" && !(isConnected && (isLoopback || from.Addr() == to.Addr()))
}

// opened looks at a new connection, and reports whether its requests matter.
func (w *advertisedWatch) opened(listener, advertised, local, peer string) (watch bool) {
	watch = needsWatch(advertised, local, peer)
	if !watch && advertised != "" {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.forget(clientHost{listener, thisMachine})
	}
	return watch
}

// observe looks at a request, and reports whether later requests of its connection matter.
func (w *advertisedWatch) observe(c *conn, frame []byte) (watchMore bool) {
	key := kmsg.Key(wire.FrameKey(frame))
	switch key {
	case kmsg.ApiVersions, kmsg.FindCoordinator, kmsg.InitProducerID, kmsg.DescribeCluster:
		return true // clients also send these to the bootstrap address
	}
	clientID := new(wire.Parser).ClientID(frame)
	if clientID == wire.NodeClientID && key != kmsg.Metadata {
		return false // another node, which may share its IP address with clients
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	from := hostOf(c.listener, c.socket.LocalAddr().String(), c.socket.RemoteAddr().String())
	b, known := w.clients[from]
	switch {
	case b == nil && (known || len(w.clients) >= maxWatchedClients):
		return false
	case key != kmsg.Metadata && !needsMetadata(key) && (b == nil || b.conn == c):
		w.forget(from)
		delete(w.clients, from) // this client does its work at the bootstrap address; the next one may fail
		return false
	case key != kmsg.Metadata || (b != nil && b.isSecondConn(c, clientID)):
		w.forget(from)
		return false
	case b == nil:
		w.clients[from] = &bootstrap{
			clientID: clientID, conn: c, timer: time.AfterFunc(w.delay, func() { w.report(from) }),
		}
	case b.clientID == clientID:
		b.conn, b.retries = c, b.retries+1
	}
	return true
}

// needsMetadata reports whether clients send the requests of an API only to addresses that a node has advertised.
func needsMetadata(key kmsg.Key) bool {
	api := wire.APIForKey(int16(key))
	return api != nil && (api.Destination == wire.PartitionLeader || api.Destination == wire.Coordinator)
}

// isSecondConn reports whether the client has two connections at once. One that bootstraps again has closed the first.
func (b *bootstrap) isSecondConn(c *conn, clientID string) bool {
	return c != b.conn && clientID == b.clientID && !b.conn.replies.hasEnded()
}

// forget ends the watch of a host. The caller holds w.mu.
func (w *advertisedWatch) forget(from clientHost) {
	if b := w.clients[from]; b != nil {
		b.timer.Stop()
	}
	w.clients[from] = nil
}

// report logs a client that has not connected in time.
func (w *advertisedWatch) report(from clientHost) {
	w.mu.Lock()
	defer w.mu.Unlock()
	b := w.clients[from]
	if b == nil {
		return
	}
	w.forget(from)
	level := env.Info
	if b.retries >= retriesForWarning {
		level = env.Warn
	}
	w.log.printf(level,
		"client %.100q at %v got metadata through %v, but has not used the advertised address %s since. "+
			"If it cannot connect, set %s in advertised.listeners to an address that it can reach",
		b.clientID, b.conn.ip(), b.conn.socket.LocalAddr(), b.conn.advertised, from.listener)
}

// stop ends all watches.
func (w *advertisedWatch) stop() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for from := range w.clients {
		w.forget(from)
	}
}
