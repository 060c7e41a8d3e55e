package inprocess

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"odradek/kafkatest/internal/proxy"
)

// clientPort is the TCP port of a node. While the node is down, clients are refused. A nil port does nothing.
type clientPort struct {
	addr     string
	listener net.Listener // nil: closed
	// holders are both ends of a connection to the port. While they exist, the system does not give the port to
	// a program that requests any free one.
	holders []io.Closer
}

// reservePort returns the port of a node, closed.
func (c *Cluster) reservePort(node int) (*clientPort, error) {
	port := 0
	if c.cfg.Port != 0 {
		port = c.cfg.Port + node
	}
	listener, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
	if err != nil {
		return nil, err
	}
	defer listener.Close()
	dialed, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		return nil, err
	}
	accepted, err := listener.Accept()
	if err != nil {
		return nil, errors.Join(err, dialed.Close())
	}
	return &clientPort{addr: listener.Addr().String(), holders: []io.Closer{dialed, accepted}}, nil
}

// openPort accepts the clients of a node. The caller holds c.mu.
func (c *Cluster) openPort(n *node) error {
	if n.port == nil || n.port.listener != nil {
		return nil
	}
	listener, err := net.Listen("tcp", n.addr)
	if err != nil {
		return err
	}
	n.port.listener = listener
	c.goroutines.Go(func() {
		for {
			client, err := listener.Accept()
			switch {
			case err == nil:
				c.goroutines.Go(func() { c.serveClient(n, client) })
			case errors.Is(err, net.ErrClosed):
				return
			default:
				time.Sleep(maxRetryDelay) // too many open files, for example
			}
		}
	})
	return nil
}

func (c *Cluster) serveClient(n *node, client net.Conn) {
	toNode, err := c.clients.Dial(context.Background(), n.addr) // Close ends it
	if err != nil {
		proxy.Reset(client)
		return
	}
	c.proxy.Serve(proxy.Connection{Client: client, Node: toNode, NodeID: n.id})
}

func (p *clientPort) close() {
	if p != nil && p.listener != nil {
		_ = p.listener.Close() // it has no data
		p.listener = nil
	}
}

// release gives up a closed port.
func (p *clientPort) release() {
	if p == nil {
		return
	}
	for _, holder := range p.holders {
		_ = holder.Close() // it has no data
	}
}
