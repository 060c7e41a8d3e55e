package admin

import (
	"context"
	"errors"
	"fmt"
	"net"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// ErrSilent is the error of a dialer that has stopped waiting for a broker, so that the client can use another one.
// The broker may only be slow.
var ErrSilent error = silentError{}

type silentError struct{}

func (silentError) Error() string { return "no response" }

// Timeout and Temporary let franz-go repeat the request.
func (silentError) Timeout() bool   { return true }
func (silentError) Temporary() bool { return true }

// IsUnreachable reports whether a request was not sent, because there was no connection to its broker.
func IsUnreachable(err error) bool {
	failed, ok := errors.AsType[*net.OpError](err)
	return ok && failed.Op == "dial"
}

// Broker returns a requestor for one broker. Unlike kgo.Client.Broker it waits for a slow one until the context ends.
func Broker(cl *kgo.Client, id int32) kmsg.Requestor { return brokerRequestor{cl.Broker(int(id))} }

type brokerRequestor struct{ broker *kgo.Broker }

func (b brokerRequestor) Request(ctx context.Context, req kmsg.Request) (kmsg.Response, error) {
	for {
		resp, err := b.broker.Request(ctx, req)
		if !errors.Is(err, ErrSilent) || Sleep(ctx, retryBackoff) != nil {
			return resp, err
		}
	}
}

// whileUnreachable repeats an attempt while it cannot reach a broker. A broker that has stopped stays in the metadata
// until it is fenced, and then others take over.
func whileUnreachable(ctx context.Context, attempt func() error) error {
	for {
		if err := attempt(); !IsUnreachable(err) || Sleep(ctx, retryBackoff) != nil {
			return err
		}
	}
}

// noTopics returns a Metadata request for the brokers alone.
func noTopics() kmsg.Request { return &kmsg.MetadataRequest{Topics: []kmsg.MetadataRequestTopic{}} }

// sendToAll sends a request to each broker in service, and returns the responses by broker.
func sendToAll[Response kmsg.Response](
	ctx context.Context, cl *kgo.Client, req kmsg.Request,
) (all map[int32]Response, _ error) {
	err := whileUnreachable(ctx, func() error {
		listed, err := send[*kmsg.MetadataResponse](ctx, cl, noTopics())
		if err != nil {
			return err
		}
		all = map[int32]Response{}
		for _, b := range listed.Brokers {
			all[b.NodeID], err = sendWhenLoaded[Response](ctx, cl.Broker(int(b.NodeID)), req)
			if err != nil {
				return fmt.Errorf("broker %d: %w", b.NodeID, err)
			}
		}
		return nil
	})
	return all, err
}

// sendWhenLoaded is send, and waits for a coordinator that has just taken over.
func sendWhenLoaded[Response kmsg.Response](
	ctx context.Context, to kmsg.Requestor, req kmsg.Request,
) (Response, error) {
	for {
		resp, err := send[Response](ctx, to, req)
		isLoading := errors.Is(err, kerr.CoordinatorLoadInProgress) || errors.Is(err, kerr.CoordinatorNotAvailable)
		if !isLoading || Sleep(ctx, retryBackoff) != nil {
			return resp, err
		}
	}
}
