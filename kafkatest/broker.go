package kafkatest

import (
	"context"
	"errors"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/node/broker"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/host"
	"odradek/node/host/memory"
)

// defaults let groups and transactions start at once.
var defaults = []string{
	"node.id=1", "process.roles=broker,controller", "log.dirs=data", "odradek.reserve.bytes=0",
	"offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1",
	"group.initial.rebalance.delay.ms=0", "group.min.session.timeout.ms=100",
}

// Broker is a cluster of one node.
type Broker struct {
	Addr string // host:port, without TLS and SASL
	t    testing.TB
}

// Start returns a broker that accepts clients on a free port. It stops at the end of the test.
// properties are lines of a server.properties file, such as "num.partitions=3". The broker's
// warnings and errors go to the log of the test.
func Start(t testing.TB, properties ...string) *Broker {
	t.Helper()
	b := &Broker{t: t}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	b.check(err)
	t.Cleanup(func() { _ = listener.Close() }) // a node that has run has closed it
	b.Addr = listener.Addr().String()
	machines, err := b.newMachines(properties)
	b.check(err)
	b.run(listener, machines)
	return b
}

func (b *Broker) newMachines(properties []string) ([]env.Machine, error) {
	settings, settingsErr := config.Parse(strings.Join(defaults, "\n") + "\nlisteners=PLAINTEXT://" + b.Addr)
	overrides, overridesErr := config.Parse(strings.Join(properties, "\n"))
	if err := errors.Join(settingsErr, overridesErr); err != nil {
		return nil, err
	}
	if slices.ContainsFunc(overrides, func(s config.Setting) bool { return s.Key == "listeners" }) {
		return nil, errors.New("remove the property listeners: the broker listens at Broker.Addr")
	}
	c, warnings, err := config.Load(settings, overrides)
	if err != nil {
		return nil, err
	}
	for _, w := range warnings {
		b.log(env.Warn, w.String())
	}
	return broker.New(c, rand.New(rand.NewPCG(rand.Uint64(), rand.Uint64())))
}

func (b *Broker) run(listener net.Listener, machines []env.Machine) {
	b.t.Helper()
	ready, stopped := make(chan struct{}), make(chan error, 1)
	ctx, stop := context.WithCancel(context.Background())
	go func() {
		defer close(stopped)
		stopped <- host.Run(ctx, host.Config{
			Listeners: []host.Listener{{Name: "PLAINTEXT", Addr: b.Addr}}, Network: boundNetwork{listener},
			FileSystem: memory.New(), Log: b.log, OnReady: func([]net.Addr) { close(ready) },
		}, machines)
	}()
	b.t.Cleanup(func() {
		stop()
		b.check(<-stopped)
	})
	select {
	case <-ready:
	case err := <-stopped:
		b.t.Fatalf("kafkatest: the broker did not start: %v", err)
	}
}

func (b *Broker) log(level env.Level, text string) {
	if level >= env.Warn {
		b.t.Log("broker:", text)
	}
}

func (b *Broker) check(err error) {
	b.t.Helper()
	if err != nil {
		b.t.Fatalf("kafkatest: %v", err)
	}
}

// Client returns a franz-go client that is closed at the end of the test.
func (b *Broker) Client(opts ...kgo.Opt) *kgo.Client {
	b.t.Helper()
	client, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(b.Addr)}, opts...)...)
	b.check(err)
	b.t.Cleanup(client.Close)
	return client
}

// CreateTopics creates topics with a number of partitions.
func (b *Broker) CreateTopics(partitions int32, topics ...string) {
	b.t.Helper()
	created, err := kadm.NewClient(b.Client()).CreateTopics(b.t.Context(), partitions, 1, nil, topics...)
	b.check(errors.Join(err, created.Error()))
}

// boundNetwork is a host.Network with an open listener. The node must know its port before it
// starts, and no other process may take the port meanwhile.
type boundNetwork struct{ listener net.Listener }

func (n boundNetwork) Listen(context.Context, string) (net.Listener, error) { return n.listener, nil }

func (boundNetwork) Dial(ctx context.Context, addr string) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, "tcp", addr)
}
