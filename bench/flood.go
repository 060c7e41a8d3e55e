package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/internal/frames"
	"odradek/node/record"
	"odradek/node/wire"
)

// flooded is the load of one user while another one floods the broker.
type flooded struct{ load }

func (f flooded) runRound(ctx context.Context, o *options, r round) error {
	stop, err := startFlood(ctx, r.broker)
	if err != nil {
		return err
	}
	return errors.Join(f.load.runRound(ctx, o, r), stop())
}

const (
	floodClient  = "flood"     // its client id and its topic
	floodAddress = "127.0.0.2" // from which it opens new connections
	floodConns   = 4           // for each kind of request
	floodBurst   = 2 * time.Second
)

// startFlood starts a user with quotas that sends bytes, small requests, Metadata requests, new topics
// and connections as fast as it can, and ignores throttle times. It returns when the user has used its
// burst.
func startFlood(ctx context.Context, b *broker) (stop func() error, err error) {
	requests, err := floodRequests()
	if err = errors.Join(err, b.makeTopic(ctx, floodClient, 1), setFloodQuotas(ctx, b.addr, false)); err != nil {
		return nil, fmt.Errorf("flood: %w", err)
	}
	running, cancel := context.WithCancelCause(ctx)
	var all sync.WaitGroup
	for range floodConns {
		for _, next := range requests {
			all.Go(func() { cancel(floodWithRequests(running, b.secure.saslAddr, next)) })
		}
		all.Go(func() { cancel(floodWithConnections(running, b.secure.saslAddr)) })
	}
	time.Sleep(floodBurst)
	return func() error {
		err := context.Cause(running) // a flood that ended early makes the measurement worthless
		cancel(nil)
		all.Wait()
		return errors.Join(err, setFloodQuotas(ctx, b.addr, true))
	}, nil
}

// setFloodQuotas sets or removes the quotas of the flooding user.
func setFloodQuotas(ctx context.Context, addr string, remove bool) error {
	cl, err := kgo.NewClient(kgo.SeedBrokers(addr))
	if err != nil {
		return err
	}
	defer cl.Close()
	req := kmsg.NewPtrAlterClientQuotasRequest()
	req.Entries = []kmsg.AlterClientQuotasRequestEntry{{
		Entity: []kmsg.AlterClientQuotasRequestEntryEntity{{Type: "user", Name: new(floodUser)}},
		Ops: []kmsg.AlterClientQuotasRequestEntryOp{
			{Key: "producer_byte_rate", Value: 1 << 20, Remove: remove},
			{Key: "request_percentage", Value: 2, Remove: remove},
			{Key: "controller_mutation_rate", Value: 1, Remove: remove},
		},
	}, {
		Entity: []kmsg.AlterClientQuotasRequestEntryEntity{{Type: "ip", Name: new(floodAddress)}},
		Ops:    []kmsg.AlterClientQuotasRequestEntryOp{{Key: "connection_creation_rate", Value: 10, Remove: remove}},
	}}
	resp, err := req.RequestWith(ctx, cl)
	if err != nil {
		return err
	}
	for _, e := range resp.Entries {
		err = errors.Join(err, kerr.ErrorForCode(e.ErrorCode))
	}
	return err
}

// floodRequests returns a source for each kind of request.
func floodRequests() ([]func() kmsg.Request, error) {
	b := record.NewBuilder(record.NewCompressor())
	b.Append(record.Record{Timestamp: time.Now().UnixMilli(), Value: make([]byte, 64<<10)})
	batch, err := b.Build()
	return []func() kmsg.Request{
		func() kmsg.Request {
			return &kmsg.ProduceRequest{Version: 9, Acks: 1, TimeoutMillis: 5000,
				Topics: []kmsg.ProduceRequestTopic{
					{Topic: floodClient, Partitions: []kmsg.ProduceRequestTopicPartition{{Records: batch}}},
				}}
		},
		func() kmsg.Request { return &kmsg.ApiVersionsRequest{Version: 2} },
		func() kmsg.Request { return &kmsg.MetadataRequest{Version: 12} },
		func() kmsg.Request {
			name := fmt.Sprint(floodClient, time.Now().UnixNano())
			return &kmsg.CreateTopicsRequest{Version: 7, TimeoutMillis: 5000,
				Topics: []kmsg.CreateTopicsRequestTopic{{Topic: name, NumPartitions: 1, ReplicationFactor: 1}}}
		},
	}, err
}

// floodWithRequests sends requests without waiting for their responses, until the context ends.
func floodWithRequests(ctx context.Context, addr string, next func() kmsg.Request) error {
	c, err := net.Dial("tcp", addr)
	if err != nil {
		return err
	}
	// A small buffer is soon full, so that this process takes no CPU time from the broker. The reset at
	// the end discards what the broker has not read.
	err = errors.Join(c.(*net.TCPConn).SetWriteBuffer(64<<10), c.(*net.TCPConn).SetLinger(0), logIn(c))
	context.AfterFunc(ctx, func() { _ = c.Close() })
	go func() { _, _ = io.Copy(io.Discard, c) }()
	for err == nil {
		_, err = c.Write(wire.AppendRequest(nil, 1, floodClient, next()))
	}
	return err
}

// floodWithConnections opens a new connection whenever the last one has logged in or was closed.
func floodWithConnections(ctx context.Context, addr string) error {
	d := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(floodAddress)}}
	for {
		c, err := d.DialContext(ctx, "tcp", addr)
		if err != nil {
			return err
		}
		_ = logIn(c) // the broker may refuse the connection
		_ = c.Close()
	}
}

// logIn logs in as the flooding user. If the broker refuses that, it closes the connection.
func logIn(c net.Conn) error {
	for _, req := range []kmsg.Request{
		&kmsg.SASLHandshakeRequest{Version: 1, Mechanism: "PLAIN"},
		&kmsg.SASLAuthenticateRequest{SASLAuthBytes: []byte("\x00" + floodUser + "\x00" + floodUser)},
	} {
		if _, err := frames.RoundTrip(c, 1, floodClient, req); err != nil {
			return err
		}
	}
	return nil
}
