package local

import (
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"time"
)

// link is a connection from this process through a proxy to node 2.
type link struct{ dialer, node net.Conn }

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// startProxy returns a network, and a function that opens a link. This process is the node dialer, or a client.
func startProxy(t *testing.T, dialer int) (*network, func() link) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	t.Cleanup(func() { _ = l.Close() })
	n := newNetwork()
	t.Cleanup(n.close)
	if dialer != client {
		n.dialers.setProcess(dialer, os.Getpid())
	}
	proxies, err := n.proxy([]string{"unused", l.Addr().String()}, 2)
	check(t, err)
	return n, func() link {
		out, err := net.Dial("tcp", proxies[1])
		check(t, err)
		in, err := l.Accept()
		check(t, err)
		t.Cleanup(func() { _, _ = out.Close(), in.Close() })
		return link{out, in}
	}
}

// passes reports whether a byte arrives within a time.
func passes(t *testing.T, from, to net.Conn, limit time.Duration) bool {
	_, err := from.Write([]byte("x"))
	check(t, errors.Join(err, to.SetReadDeadline(time.Now().Add(limit))))
	_, err = to.Read(make([]byte, 1))
	return err == nil
}

func TestAFaultCutsBothDirectionsOfTheConnectionsThatANodeOpensAndAccepts(t *testing.T) {
	for _, c := range []struct {
		kind      string
		nodes     []int32
		dialer    int
		isBlocked bool
	}{
		{Partition, []int32{1}, 1, true},
		{Partition, []int32{2}, 1, true},
		{Partition, []int32{1, 2}, 1, false},
		{Partition, []int32{3}, 1, false},
		{Partition, []int32{2}, client, false},
		{Isolate, []int32{2}, client, true},
		{Isolate, []int32{1}, 1, true},
		{Stall, []int32{2}, 1, false},
	} {
		n, open := startProxy(t, c.dialer)
		l := open()
		n.setFault(c.kind, c.nodes...)
		limit := time.Minute
		if c.isBlocked {
			limit = 100 * time.Millisecond
		}
		if passes(t, l.dialer, l.node, limit) == c.isBlocked || passes(t, l.node, l.dialer, limit) == c.isBlocked {
			t.Errorf("%+v does not hold", c)
		}
	}
}

func TestAStalledRequestArrivesAfterItsClientHasGivenUp(t *testing.T) {
	n, open := startProxy(t, client)
	old := open()
	n.setFault(Stall, 2)
	if passes(t, old.dialer, old.node, 100*time.Millisecond) {
		t.Fatal("an open connection is not stalled")
	}
	check(t, old.dialer.Close())
	if retry := open(); !passes(t, retry.dialer, retry.node, time.Minute) {
		t.Fatal("a new connection is stalled")
	}
	n.setFault("", 2)
	check(t, old.node.SetReadDeadline(time.Now().Add(time.Minute)))
	if got, err := io.ReadAll(old.node); string(got) != "x" || err != nil {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestADelayHoldsDataBack(t *testing.T) {
	n, open := startProxy(t, client)
	l, start := open(), time.Now()
	n.setFault(Delay, 2)
	if !passes(t, l.dialer, l.node, time.Minute) || time.Since(start) < latency {
		t.Errorf("the data was lost, or arrived after only %v", time.Since(start))
	}
}
