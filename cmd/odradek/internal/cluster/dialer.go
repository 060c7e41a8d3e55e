package cluster

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/node/host/security"
)

// dialer keeps a client away from servers that accept connections and then stay silent. franz-go chooses any broker
// for most requests, and would wait for a silent one longer than a command does. So before its first connection to an
// address, the dialer probes it with an ApiVersions request on a connection of its own.
type dialer struct {
	secure  security.Client // without a login
	timeout time.Duration   // of a probe

	hasResponse atomic.Bool // a probe has succeeded
	mu          sync.Mutex
	probes      map[string]*probe // the last one of each address
}

// probe is an attempt to get a response from an address.
type probe struct {
	start time.Time
	done  chan struct{}
	err   error // valid after done
}

// probeTimeout is the default of dialer.timeout. It is as long as franz-go waits for the first response.
const probeTimeout = 10 * time.Second

func newDialer(secure security.Client, timeout time.Duration) *dialer {
	return &dialer{secure: security.Client{TLS: secure.TLS}, timeout: timeout, probes: map[string]*probe{}}
}

// dial connects to an address. As long as no server has responded it waits and fails as any dialer does, since the
// client has no other choice. After that, it gives a server admin.BrokerTimeout from the start of its probe.
func (d *dialer) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	p := d.probe(addr)
	for wait := time.Until(p.start.Add(admin.BrokerTimeout)); !p.isDone(); wait = retryBackoff {
		select {
		case <-p.done:
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(wait):
			if d.hasResponse.Load() {
				return nil, dialError(network, addr, admin.ErrSilent)
			}
		}
	}
	switch {
	case p.err == nil || !d.hasResponse.Load():
		return d.secure.Dial(ctx, addr, dialTimeout)
	case admin.IsUnreachable(p.err):
		return nil, p.err
	}
	return nil, dialError(network, addr, p.err)
}

// dialError returns an error after which franz-go tries another broker.
func dialError(network, addr string, cause error) error {
	return &net.OpError{Op: "dial", Net: network + " " + addr, Err: cause}
}

// probe returns the probe of an address that has succeeded or is in progress, or else starts one.
func (d *dialer) probe(addr string) *probe {
	d.mu.Lock()
	defer d.mu.Unlock()
	if p := d.probes[addr]; p != nil && (!p.isDone() || p.err == nil) {
		return p
	}
	p := &probe{start: time.Now(), done: make(chan struct{})}
	d.probes[addr] = p
	go func() {
		defer close(p.done)
		p.err = d.requestVersions(addr)
		if p.err == nil {
			d.hasResponse.Store(true)
		}
	}()
	return p
}

func (p *probe) isDone() bool {
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}

// requestVersions returns nil if the server at an address responds to ApiVersions, which needs no login.
func (d *dialer) requestVersions(addr string) error {
	conn, err := d.secure.Dial(context.Background(), addr, dialTimeout)
	if errors.Is(err, context.DeadlineExceeded) { // franz-go would take it for the end of its own context
		return dialError("tcp", addr, admin.ErrSilent)
	}
	if err != nil {
		return err
	}
	defer conn.Close()
	frame := kmsg.NewRequestFormatter(kmsg.FormatterClientID(clientID)).
		AppendRequest(nil, &kmsg.ApiVersionsRequest{}, 0)
	if err := conn.SetDeadline(time.Now().Add(d.timeout)); err != nil {
		return err
	}
	if _, err = conn.Write(frame); err == nil {
		err = skipResponse(conn)
	}
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded):
		return dialError("tcp", addr, admin.ErrSilent)
	case err != nil:
		return fmt.Errorf("%s accepts connections, but does not serve them (%v). "+
			"If it is a broker, check whether it needs TLS, or has too many connections", addr, err)
	}
	return nil
}

// maxVersionsBytes is far more than a response to ApiVersions has.
const maxVersionsBytes = 1 << 20

// skipResponse reads a whole response, so that the server sees the connection closed and not reset.
func skipResponse(conn net.Conn) error {
	var size uint32
	if err := binary.Read(conn, binary.BigEndian, &size); err != nil {
		return err
	}
	if size > maxVersionsBytes {
		return errors.New("the response is not of Kafka's protocol")
	}
	_, err := io.CopyN(io.Discard, conn, int64(size))
	return err
}

// firstToRespond probes all addresses at once, and returns the first that responds. If none does, it returns "" and the
// error of each.
func (d *dialer) firstToRespond(ctx context.Context, addrs []string) (string, []error) {
	errs, ended := make([]error, len(addrs)), make(chan int, len(addrs))
	probes := make([]*probe, len(addrs))
	for i, addr := range addrs {
		probes[i], errs[i] = d.probe(addr), dialError("tcp", addr, admin.ErrSilent)
		go func() {
			<-probes[i].done
			ended <- i
		}()
	}
	for range addrs {
		select {
		case <-ctx.Done():
			return "", errs
		case i := <-ended:
			errs[i] = probes[i].err
			if errs[i] == nil {
				return addrs[i], nil
			}
		}
	}
	return "", errs
}
