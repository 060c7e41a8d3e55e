package host

import (
	"context"
	"net"
	"testing"
)

// hiddenTCP is a TCP network whose connections hide their type, so that sendfile cannot be used.
type hiddenTCP struct{ Network }

type hiddenTCPConn struct {
	net.Conn
	tcp *net.TCPConn
}

func (c hiddenTCPConn) CloseWrite() error { return c.tcp.CloseWrite() }

type hiddenTCPListener struct{ net.Listener }

func (d hiddenTCP) Listen(ctx context.Context, addr string) (net.Listener, error) {
	l, err := d.Network.Listen(ctx, addr)
	return hiddenTCPListener{l}, err
}

func (l hiddenTCPListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return hiddenTCPConn{c, c.(*net.TCPConn)}, nil
}

func TestRangesAreCopiedOverANetworkThatCannotSendFiles(t *testing.T) {
	l, layer := newFileServer(t, 1<<20)
	n := startNode(t, Config{FileSystem: layer, Network: hiddenTCP{tcpNetwork{}}, MaxConnectionsPerIP: 9},
		lifecycle(l.step))
	c := n.dial(t)
	c.send("hello", "range", "hello")
	expect(t, c.receive(), "hello")
	l.expectRange(t, c)
	expect(t, c.receive(), "hello")
}

// noHalfClose is a network whose connections have no CloseWrite.
type noHalfClose struct{ hiddenTCP }

type noHalfCloseListener struct{ net.Listener }

func (w noHalfClose) Listen(ctx context.Context, addr string) (net.Listener, error) {
	l, err := w.Network.Listen(ctx, addr)
	return noHalfCloseListener{l}, err
}

func (l noHalfCloseListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	return struct{ net.Conn }{c}, err
}

func TestAConnectionThatCannotBeClosedByHalvesIsRefused(t *testing.T) {
	n := startNode(t, Config{Network: noHalfClose{hiddenTCP{tcpNetwork{}}}}, lifecycle(echo))
	n.dial(t).expectEnd()
	if !n.logged(errNoHalfClose.Error()) {
		t.Error("and the reason is not reported")
	}
}
