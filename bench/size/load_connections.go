package main

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/torture/local"
)

// sourceAddresses is the number of loopback addresses from which clients connect. A node gives one address only a
// part of its connections.
const sourceAddresses = 100

// connections is a load of connections that have sent one request, spread over the nodes.
type connections struct {
	cluster *cluster
	count   int
	all     []connection
}

// connection is a connection with the node at its other end.
type connection struct {
	conn net.Conn // nil: not open
	node *local.Node
}

func (l *connections) create(ctx context.Context) ([]string, error) {
	l.all = make([]connection, l.count)
	return nil, l.awaitServed(ctx)
}

// awaitServed opens the connections that have no running node.
func (l *connections) awaitServed(ctx context.Context) error {
	running := l.cluster.running()
	return inParallel(l.count, func(i int) (err error) {
		if !slices.Contains(running, l.all[i].node) {
			l.all[i].close()
			l.all[i], err = connect(ctx, running[i%len(running)], i)
		}
		return err
	})
}

func (l *connections) close() {
	for _, c := range l.all {
		c.close()
	}
}

func (c connection) close() {
	if c.conn != nil {
		_ = c.conn.Close() // nothing is left to be sent
	}
}

// connect opens the connection with a number, and waits for the response to ApiVersions.
func connect(ctx context.Context, n *local.Node, number int) (connection, error) {
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 1, byte(1+number%sourceAddresses))}}
	conn, err := dialer.DialContext(ctx, "tcp", n.Addr)
	if err != nil {
		return connection{}, err
	}
	if err := requestVersions(ctx, conn); err != nil {
		return connection{}, errors.Join(err, conn.Close())
	}
	return connection{conn, n}, nil
}

func requestVersions(ctx context.Context, conn net.Conn) error {
	deadline, _ := ctx.Deadline()
	if err := conn.SetDeadline(deadline); err != nil {
		return err
	}
	request := kmsg.NewRequestFormatter().AppendRequest(nil, kmsg.NewPtrApiVersionsRequest(), 1)
	if _, err := conn.Write(request); err != nil {
		return err
	}
	var size int32
	if err := binary.Read(conn, binary.BigEndian, &size); err != nil {
		return err
	}
	_, err := io.CopyN(io.Discard, conn, int64(size))
	return err
}
