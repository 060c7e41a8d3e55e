package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/node/host/security"
)

// Flags are the connection flags of all client commands, to be embedded for kong.
type Flags struct {
	BootstrapServer []string      `short:"b" help:"Bootstrap servers, host:port, separated by commas." default:"127.0.0.1:9092" placeholder:"HOST:PORT"`
	RequestTimeout  time.Duration `help:"Timeout of a request." default:"10s"`
	CommandConfig   string        `help:"Properties file of a Kafka client with the settings for TLS and SASL." env:"ODRADEK_COMMAND_CONFIG" placeholder:"FILE"`
}

const (
	dialTimeout    = 3 * time.Second
	retryBackoff   = 20 * time.Millisecond
	metadataMinAge = 10 * time.Millisecond // time between two metadata requests; the least that kgo allows
	defaultPort    = "9092"
	clientID       = "odradek-cli"
)

// RequestContext returns a context with the request timeout.
func (f Flags) RequestContext() (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.Background(), f.RequestTimeout)
}

// WithClient connects and calls do, both within the request timeout.
func (f Flags) WithClient(do func(context.Context, *kgo.Client) error) error {
	ctx, cancel := f.RequestContext()
	defer cancel()
	cl, err := f.Dial(ctx)
	if err != nil {
		return err
	}
	defer cl.Close()
	return do(ctx, cl)
}

// Dial returns a client whose seed is the first bootstrap server that responds. If none does, the error
// names the reason for each of them.
func (f Flags) Dial(ctx context.Context, opts ...kgo.Opt) (*kgo.Client, error) {
	secure, err := f.Security()
	if err != nil {
		return nil, err
	}
	d := newDialer(secure, max(f.RequestTimeout, probeTimeout))
	addr, err := f.findServer(ctx, d, secure)
	if err != nil {
		return nil, err
	}
	// The default number of retries is used up while a coordinator loads its log.
	retries := []kgo.Opt{kgo.RetryTimeout(f.RequestTimeout), kgo.RequestRetries(int(f.RequestTimeout / retryBackoff))}
	return newClient([]string{addr}, d, secure, append(retries, opts...))
}

// NewClient returns a client that has not connected yet. opts replace the defaults.
func NewClient(addrs []string, secure security.Client, opts ...kgo.Opt) (*kgo.Client, error) {
	return newClient(addrs, newDialer(secure, probeTimeout), secure, opts)
}

func newClient(addrs []string, d *dialer, secure security.Client, opts []kgo.Opt) (*kgo.Client, error) {
	all := append([]kgo.Opt{
		kgo.SeedBrokers(addrs...),
		kgo.ClientID(clientID),
		kgo.Dialer(d.dial),
		kgo.RetryBackoffFn(func(int) time.Duration { return retryBackoff }),
		kgo.MetadataMinAge(metadataMinAge),
		kgo.DisableClientMetrics(),
	}, append(securityOptions(secure), opts...)...)
	cl, err := kgo.NewClient(all...)
	if err != nil {
		return nil, fmt.Errorf("client: %w", err)
	}
	return cl, nil
}

// Addrs returns the addresses of all bootstrap servers.
func (f Flags) Addrs() (addrs []string) {
	for _, s := range f.BootstrapServer {
		addrs = append(addrs, withDefaultPort(s))
	}
	return addrs
}

// findServer returns the address of the first bootstrap server that responds. It also tries the login there, whose
// errors franz-go explains less well.
func (f Flags) findServer(ctx context.Context, d *dialer, secure security.Client) (string, error) {
	addrs := f.Addrs()
	if len(addrs) == 0 {
		return "", errors.New("--bootstrap-server is empty: give HOST:PORT")
	}
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(f.RequestTimeout, probeTimeout))
	defer cancel()
	addr, failed := d.firstToRespond(ctx, addrs)
	if addr == "" {
		return "", fmt.Errorf("no bootstrap server is reachable: %w", errors.Join(failed...))
	}
	if secure.SASL == nil {
		return addr, nil
	}
	if err := tryConnect(ctx, secure, addr); err != nil {
		return "", fmt.Errorf("no bootstrap server is reachable: %w", err)
	}
	return addr, nil
}

func withDefaultPort(s string) string {
	if _, _, err := net.SplitHostPort(s); err != nil {
		return net.JoinHostPort(s, defaultPort)
	}
	return s
}

func tryConnect(ctx context.Context, secure security.Client, addr string) error {
	c, err := secure.Dial(ctx, addr, dialTimeout)
	if err != nil {
		return err
	}
	return c.Close()
}
