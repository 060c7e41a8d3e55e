package cluster

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/node/host/security"
)

// Source is the diagnosis.Source of a real cluster. It has a client for each broker, because franz-go does not know
// the fenced ones.
type Source struct {
	Client *kgo.Client // for other requests

	bootstrap string // the address of the server that has responded
	secure    security.Client
	timeout   time.Duration

	mu   sync.Mutex
	idle map[string]*kgo.Client // by address
}

// WithSource connects and calls do. Each request has a timeout of its own.
func (f Flags) WithSource(do func(*Source) error) error {
	secure, err := f.Security()
	if err != nil {
		return err
	}
	return f.WithClient(func(_ context.Context, cl *kgo.Client) error {
		s := &Source{Client: cl, secure: secure, timeout: f.RequestTimeout, idle: map[string]*kgo.Client{}}
		s.bootstrap = cl.OptValue(kgo.SeedBrokers).([]string)[0]
		defer s.close()
		return do(s)
	})
}

func (s *Source) close() {
	for _, cl := range s.idle {
		cl.Close()
	}
}

// Request sends a request to a broker, or with nil to the bootstrap server. After an error it closes the connection,
// on which later requests would wait for the missing response.
func (s *Source) Request(to *admin.Node, req kmsg.Request, timeout time.Duration) (kmsg.Response, error) {
	addr := s.bootstrap
	if to != nil {
		addr = net.JoinHostPort(to.Host, fmt.Sprint(to.Port))
	}
	cl, err := s.take(addr)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), cmp.Or(timeout, s.timeout))
	defer cancel()
	resp, err := cl.SeedBrokers()[0].Request(ctx, req)
	if err != nil {
		cl.Close()
		return nil, err
	}
	s.putBack(addr, cl)
	return resp, nil
}

// take returns the idle client of an address, or a new one.
func (s *Source) take(addr string) (*kgo.Client, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if cl := s.idle[addr]; cl != nil {
		delete(s.idle, addr)
		return cl, nil
	}
	return NewClient([]string{addr}, s.secure)
}

func (s *Source) putBack(addr string, cl *kgo.Client) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if other := s.idle[addr]; other != nil { // a fenced broker may have had the address of another one
		other.Close()
	}
	s.idle[addr] = cl
}

// Each calls do with the numbers below n, all at once.
func (*Source) Each(n int, do func(i int)) {
	var all sync.WaitGroup
	for i := range n {
		all.Go(func() { do(i) })
	}
	all.Wait()
}
