package kafkatest

import (
	"context"
	"fmt"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/kafkatest/inprocess"
	"odradek/kafkatest/internal/watchdog"
	"odradek/node/env"
)

// Cluster is a running cluster. Its nodes are numbered from 0; the number is also the broker id.
type Cluster struct {
	Addrs []string // host:port of each node, without TLS and SASL
	Addr  string   // Addrs[0]

	t     testing.TB
	nodes *inprocess.Cluster

	interceptions []interception
	endTest       func() // ends the faults, so that clients can close; only the first call counts
}

// Start starts a cluster of one node. See StartCluster.
func Start(t testing.TB, properties ...string) *Cluster {
	t.Helper()
	return StartCluster(t, 1, properties...)
}

// StartCluster starts a cluster that stops at the end of the test. Each node is a broker and a controller.
// properties are lines of a server.properties file, such as "num.partitions=3". With three or more nodes, topics
// have three replicas and min.insync.replicas=2.
//
// Faults, and the warnings and errors of the nodes, go to the log of the test.
func StartCluster(t testing.TB, nodes int, properties ...string) *Cluster {
	t.Helper()
	c := &Cluster{t: t}
	isVirtual := isInSynctest()
	if isVirtual {
		t.Cleanup(watchdog.Watch(t.Name()))
	}
	var err error
	c.nodes, err = inprocess.Start(context.Background(), inprocess.Config{
		Nodes: nodes, Properties: properties, NoSockets: isVirtual,
		Log: c.log,
		NodeLog: func(node int, level env.Level, text string) {
			if level >= env.Warn {
				c.log(fmt.Sprintf("node %d: %s", node, text))
			}
		},
		OnError: func(err error) { t.Errorf("kafkatest: %v", err) },
	})
	c.check("start", err)
	c.Addrs = c.nodes.Addrs()
	c.Addr = c.Addrs[0]
	c.endTest = sync.OnceFunc(func() {
		c.reportUnusedInterceptions()
		_ = c.nodes.EndFaults() // at worst, clients take longer to close
	})
	t.Cleanup(func() {
		c.reportUnusedInterceptions()
		c.nodes.Close()
		c.reportHits()
	})
	return c
}

// isInSynctest reports whether the clock is that of testing/synctest, which starts in the year 2000 and has no
// monotonic reading.
func isInSynctest() bool {
	now := time.Now()
	return now == now.Round(0) && now.Year() < 2020
}

// log writes to the log of the test, without a place in the code.
func (c *Cluster) log(text string) { fmt.Fprintln(c.t.Output(), text) }

// check ends the test if an action has failed.
func (c *Cluster) check(action string, err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatalf("kafkatest: %s: %v", action, err)
	}
}

// ClientOptions returns the options with which a franz-go client reaches the cluster, also inside testing/synctest.
func (c *Cluster) ClientOptions() []kgo.Opt { return c.nodes.ClientOptions() }

// Dial connects to a node without a socket, like net.Dialer.DialContext. Inside testing/synctest, a client of
// another library has to use it for all its connections.
func (c *Cluster) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	return c.nodes.Dial(ctx, address)
}

// Client returns a franz-go client that is closed at the end of the test. All faults apply to it.
func (c *Cluster) Client(opts ...kgo.Opt) *kgo.Client {
	c.t.Helper()
	client, err := kgo.NewClient(append(c.ClientOptions(), opts...)...)
	c.check("Client", err)
	c.t.Cleanup(func() {
		c.endTest()
		client.CloseAllowingRebalance()
	})
	return client
}

// Run runs an application in a goroutine. If it returns an error, Run logs it and calls it again after a second, as
// a supervisor would restart a process. stop cancels the context and waits until the application has returned.
// The end of the test does that, too.
//
// The fault "app kill", which Chaos has, cancels the context, refuses all writes and commits until the application
// has returned, and calls it again. So the function should create its clients and its state itself.
func (c *Cluster) Run(application func(context.Context) error) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { c.nodes.Supervise(ctx, application) })
	stop = func() {
		cancel()
		running.Wait()
	}
	c.t.Cleanup(func() {
		c.endTest()
		stop()
	})
	return stop
}

// CreateTopics creates topics with a number of partitions.
func (c *Cluster) CreateTopics(partitions int32, topics ...string) {
	c.t.Helper()
	for _, topic := range topics {
		c.check("create topic "+topic, c.nodes.CreateTopic(context.Background(), topic, partitions))
	}
}

// Produce writes records to a topic exactly once, and waits until they are committed. Records with the same key go
// to the same partition. It waits for up to a minute while the partition has too few replicas. Faults of clients
// and requests do not apply to it.
func (c *Cluster) Produce(topic string, records ...*kgo.Record) {
	c.t.Helper()
	c.check("produce to "+topic, c.nodes.Produce(context.Background(), topic, records))
}

// Records returns what a consumer with read_committed finds in a topic now, ordered by partition and offset.
func (c *Cluster) Records(topic string) []*kgo.Record {
	c.t.Helper()
	records, err := c.nodes.Records(context.Background(), topic)
	c.check("read "+topic, err)
	return records
}
