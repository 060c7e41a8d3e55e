package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/java"
	"odradek/node/host/security"
)

// newClient returns a client for these addresses that has not connected yet.
func (c *Config) newClient(addrs []string, opts ...kgo.Opt) (*kgo.Client, error) {
	secure, err := security.NewClient(c.Properties)
	backoff := c.millis("retry.backoff.ms", 100)
	opts = append([]kgo.Opt{
		kgo.ClientID(c.text("client.id", "adminclient-1")),
		kgo.RequestRetries(math.MaxInt32), kgo.RetryTimeout(c.apiTimeout()),
		kgo.RetryBackoffFn(func(tries int) time.Duration { return backoff * time.Duration(min(tries, 50)) / 10 }),
		kgo.MetadataMaxAge(min(max(c.millis("metadata.max.age.ms", 300_000), time.Second), time.Hour)),
		kgo.WithHooks(&connectionWarner{warn: c.Warn}),
	}, opts...)
	if err := cmp.Or(c.invalid, err); err != nil {
		return nil, err
	}
	return cluster.NewClient(addrs, secure, opts...)
}

func (c *Config) apiTimeout() time.Duration { return c.millis("default.api.timeout.ms", 60_000) }

// bootstrapAddrs returns bootstrap.controllers or bootstrap.servers, without prefixes like PLAINTEXT://.
func (c *Config) bootstrapAddrs() (addrs []string, _ error) {
	list := c.text("bootstrap.controllers", c.text("bootstrap.servers", ""))
	for addr := range strings.SplitSeq(strings.Trim(list, ","), ",") {
		host, port, err := net.SplitHostPort(strings.TrimSpace(addr[strings.LastIndex(addr, "/")+1:]))
		if _, badPort := strconv.ParseUint(port, 10, 16); err != nil || badPort != nil {
			return nil, java.InputError("Invalid url in bootstrap.servers: " + addr)
		}
		addrs = append(addrs, net.JoinHostPort(cmp.Or(host, "localhost"), port))
	}
	return addrs, nil
}

// newBootstrapClient is newClient for the bootstrap servers.
func (c *Config) newBootstrapClient(opts ...kgo.Opt) (*kgo.Client, error) {
	addrs, err := c.bootstrapAddrs()
	if err != nil {
		return nil, err
	}
	return c.newClient(addrs, opts...)
}

// awaitBootstrap returns the first bootstrap server that responds before ctx is done.
func (c *Config) awaitBootstrap(ctx context.Context, cl *kgo.Client) (*kgo.Broker, error) {
	for {
		seed, err := firstToRespond(ctx, cl.SeedBrokers())
		if err == nil {
			return seed, nil
		}
		if refused := authenticationError(err); refused != nil {
			return nil, refused
		}
		if c.NoWait {
			return nil, err
		}
		if err := admin.Sleep(ctx, retryInterval); err != nil {
			return nil, java.Convert(err)
		}
	}
}

// firstToRespond sends a request to all seeds at once, so that a silent one does not delay the others. It returns at
// the first response or failed login, and otherwise with the last error.
func firstToRespond(ctx context.Context, seeds []*kgo.Broker) (*kgo.Broker, error) {
	type result struct {
		seed *kgo.Broker
		err  error
	}
	results := make(chan result, len(seeds))
	for _, seed := range seeds {
		go func() {
			_, err := seed.Request(ctx, NewAPIVersionsRequest())
			results <- result{seed, err}
		}()
	}
	var last result
	for range seeds {
		last = <-results
		if last.err == nil || authenticationError(last.err) != nil {
			break
		}
	}
	return last.seed, last.err
}

// authenticationError returns the exception for a failed login or TLS handshake, and nil for errors
// after which another attempt may succeed.
func authenticationError(err error) error {
	if _, ok := errors.AsType[*kerr.Error](err); ok {
		return java.Convert(err)
	}
	// most of these errors have no type
	if strings.Contains(err.Error(), "tls: ") || strings.Contains(err.Error(), "x509: ") {
		return &java.Exception{
			Class: java.ErrorsPackage + "SslAuthenticationException", Message: "SSL handshake failed",
		}
	}
	return nil
}

// NewAPIVersionsRequest returns a request with the fields that brokers require.
func NewAPIVersionsRequest() *kmsg.ApiVersionsRequest {
	req := kmsg.NewPtrApiVersionsRequest()
	req.ClientSoftwareName, req.ClientSoftwareVersion = "odradek-tools", "1"
	return req
}

// retryInterval is the pause between two attempts.
const retryInterval = 100 * time.Millisecond

// Retry repeats an attempt while it returns the transient error and ctx is not done. It returns the last result.
func Retry(ctx context.Context, transient error, attempt func() error) error {
	for {
		if err := attempt(); !errors.Is(err, transient) || admin.Sleep(ctx, retryInterval) != nil {
			return err
		}
	}
}

// Await repeats an operation while its coordinator or controller is starting, moving or unreachable, for at
// most default.api.timeout.ms.
func Await[T any](a *Admin, operation func(context.Context) (T, error)) (T, error) {
	transient := []error{
		kerr.CoordinatorNotAvailable, kerr.CoordinatorLoadInProgress, kerr.NotCoordinator, kerr.NotLeaderForPartition,
		kerr.ConcurrentTransactions,
	}
	for ctx := a.Context(); ; {
		result, err := operation(ctx)
		isTransient := slices.ContainsFunc(transient, func(code error) bool { return errors.Is(err, code) })
		if (!isTransient && !admin.IsUnreachable(err)) || admin.Sleep(ctx, retryInterval) != nil {
			return result, err
		}
	}
}

// connectionWarner reports each reason for a failed connection once.
type connectionWarner struct {
	warn     func(string)
	reported sync.Map
}

// OnBrokerConnect implements kgo.HookBrokerConnect.
func (w *connectionWarner) OnBrokerConnect(to kgo.BrokerMetadata, _ time.Duration, _ net.Conn, err error) {
	if err == nil || errors.Is(err, context.Canceled) || errors.Is(err, kgo.ErrClientClosed) {
		return
	}
	text := fmt.Sprintf("Connection to node %d (%s:%d) could not be established", max(to.NodeID, -1), to.Host, to.Port)
	if _, isRepeated := w.reported.LoadOrStore(fmt.Sprintf("%s %T", text, err), true); isRepeated {
		return
	}
	text += ": " + err.Error()
	if to.NodeID >= 0 {
		text += ". The address is from the node's advertised.listeners"
	}
	w.warn(text)
}
