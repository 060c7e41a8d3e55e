package host

import (
	"io"
	"net"
	"net/netip"
	"testing"
)

func TestClientsCannotKeepNodesFromTheListenerOfTheController(t *testing.T) {
	listeners := []Listener{{Name: "CONTROLLER", Addr: "127.0.0.1:0", Controller: true}}
	n := startNode(t, Config{MaxDescriptors: 128, Listeners: listeners}, identifying(echo))
	established := n.dial(t)
	established.roundTrip("node")
	for range 50 {
		n.dial(t).roundTrip("client")
	}
	connecting := n.dial(t)
	connecting.roundTrip("login")
	for range 50 {
		if !n.isServed(t, "127.0.0.2") {
			t.Fatal("a new connection is refused")
		}
	}
	expect(t, connecting.roundTrip("node"), "node")
	expect(t, established.roundTrip("again"), "again")
}

func TestClientsOfOtherListenersMakeRoomForBrokers(t *testing.T) {
	n := startNode(t, Config{MaxConnections: 2, Listeners: []Listener{
		{Name: "CLIENT", Addr: "127.0.0.1:0"}, {Name: "INTERNAL", Addr: "127.0.0.1:0", InterBroker: true},
	}}, identifying(echo))
	idle, active := n.dial(t), n.dial(t)
	idle.roundTrip("one")
	active.roundTrip("two")
	n.dial(t) // waits for a slot
	n.addrs[0] = n.addrs[1]
	expect(t, n.dial(t).roundTrip("node"), "node")
	expect(t, active.roundTrip("again"), "again")
	if _, err := idle.Read(make([]byte, 1)); err == nil || isTimeout(err) {
		t.Errorf("the idle connection: %v", err)
	}
}

// pipeEnd is a connection without an address.
type pipeEnd struct{ net.Conn }

func (pipeEnd) CloseWrite() error { return io.ErrClosedPipe }

func TestOnASharedListenerOnlyAConnectionWithoutALoginMakesRoom(t *testing.T) {
	all, l := newConnections(Config{MaxConnections: 2, MaxDescriptors: 1024}), Listener{Name: "L", InterBroker: true}
	var last *conn
	for range 2 {
		socket, _ := net.Pipe()
		last = &conn{socket: pipeEnd{socket}, limited: true, listener: l.Name}
		all.slots <- struct{}{}
		all.add(last)
	}
	last.isLoggingIn.Store(true)
	if all.evictFor(l, netip.Addr{}, loginGrace) != nil {
		t.Error("a login gets no time")
	}
	if all.evictFor(l, netip.Addr{}, 2*loginGrace) != last || all.evictFor(l, netip.Addr{}, 2*loginGrace) != nil {
		t.Error("the wrong connections are closed")
	}
	all.remove(last)
	if all.clients != 1 || !all.hasNoSlot() {
		t.Errorf("%d clients, %d slots", all.clients, len(all.slots))
	}
}
