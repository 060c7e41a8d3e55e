//go:build interop

package interop

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// cluster is a set of nodes with ids from 1, each broker and controller.
type cluster struct {
	t       *testing.T
	nodes   []*server
	admin   *kadm.Client
	options []kgo.Opt // of all new clients
}

// fastFailureDetection shortens the broker session timeout (9 s by default), so that a test can
// have many failures.
var fastFailureDetection = []string{"broker.session.timeout.ms=2000", "broker.heartbeat.interval.ms=300"}

// startCluster starts n nodes on loopback, which are stopped at the end of the test.
func startCluster(t *testing.T, n int, properties ...string) *cluster {
	t.Helper()
	var addrs, controllers []string
	for range n {
		addrs, controllers = append(addrs, freeAddr(t)), append(controllers, freeAddr(t))
	}
	return startClusterAt(t, addrs, controllers, nil, properties)
}

// startClusterAt is like startCluster with given addresses. wrapper returns a command that runs
// the binary of a node; it may be nil.
func startClusterAt(
	t *testing.T, addrs, controllers []string, wrapper func(i int) []string, properties []string,
) *cluster {
	t.Helper()
	c := &cluster{t: t}
	var voters []string
	for i, addr := range controllers {
		voters = append(voters, fmt.Sprintf("%d@%s", i+1, addr))
	}
	for i := range addrs {
		s := newServer(t, int32(i+1), addrs[i], controllers[i], strings.Join(voters, ","), properties...)
		if wrapper != nil {
			s.Wrapper = wrapper(i)
		}
		c.nodes = append(c.nodes, s)
		s.start()
	}
	t.Cleanup(c.stopAll)
	for _, s := range c.nodes {
		s.awaitReady()
	}
	c.admin = kadm.NewClient(c.client())
	return c
}

// stopAll sends SIGTERM to all nodes. The cleanup of each node waits for its exit.
func (c *cluster) stopAll() {
	for _, s := range c.nodes {
		s.resume()
		_ = s.Signal(syscall.SIGTERM) // it may have exited
	}
}

func (c *cluster) addrs() (all []string) {
	for _, s := range c.nodes {
		all = append(all, s.addr)
	}
	return all
}

// client returns a franz-go client of the cluster, which is closed at the end of the test.
func (c *cluster) client(opts ...kgo.Opt) *kgo.Client {
	c.t.Helper()
	opts = slices.Concat(c.options, opts)
	cl, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(c.addrs()...), kgo.MetadataMinAge(100 * time.Millisecond),
		kgo.DialTimeout(time.Second),
		kgo.RetryBackoffFn(func(int) time.Duration { return 20 * time.Millisecond })}, opts...)...)
	must(c.t, err)
	c.t.Cleanup(cl.Close)
	return cl
}

// create creates a topic with replicas on the given nodes, and waits until all are in the ISR.
func (c *cluster) create(topic string, partitions, minISR int, nodes ...int32) {
	c.t.Helper()
	req := kmsg.NewPtrCreateTopicsRequest()
	req.TimeoutMillis = 10_000
	x := kmsg.NewCreateTopicsRequestTopic()
	x.Topic, x.NumPartitions, x.ReplicationFactor = topic, -1, -1
	for p := range partitions {
		a := kmsg.NewCreateTopicsRequestTopicReplicaAssignment()
		a.Partition = int32(p)
		for i := range nodes {
			a.Replicas = append(a.Replicas, nodes[(p+i)%len(nodes)])
		}
		x.ReplicaAssignment = append(x.ReplicaAssignment, a)
	}
	o := kmsg.NewCreateTopicsRequestTopicConfig()
	value := fmt.Sprint(minISR)
	o.Name, o.Value = "min.insync.replicas", &value
	x.Configs = append(x.Configs, o)
	req.Topics = append(req.Topics, x)
	resp, err := req.RequestWith(testContext(c.t), c.client())
	must(c.t, err)
	must(c.t, kerr.ErrorForCode(resp.Topics[0].ErrorCode))
	c.awaitPartitions("a full ISR of "+topic, func(all []kadm.PartitionDetail) bool {
		return !slices.ContainsFunc(all, func(p kadm.PartitionDetail) bool { return len(p.ISR) < len(nodes) })
	}, topic)
}

// partitions returns the current metadata of a topic, or nil if no broker answers.
func (c *cluster) partitions(topic string) (all []kadm.PartitionDetail) {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	found, err := c.admin.ListTopicsWithInternal(ctx, topic)
	if err != nil {
		return nil
	}
	return found[topic].Partitions.Sorted()
}

const awaitTimeout = time.Minute

// awaitPartitions waits until the topic's metadata fulfils a condition.
func (c *cluster) awaitPartitions(condition string, holds func([]kadm.PartitionDetail) bool, topic string) {
	c.t.Helper()
	var last []kadm.PartitionDetail
	for start := time.Now(); time.Since(start) < awaitTimeout; time.Sleep(50 * time.Millisecond) {
		last = c.partitions(topic)
		if len(last) > 0 && holds(last) {
			return
		}
	}
	c.t.Fatalf("no %s within %v; there is %+v", condition, awaitTimeout, last)
}

// leader returns the node that leads a partition, or nil.
func (c *cluster) leader(topic string, partition int) *server {
	all := c.partitions(topic)
	if partition >= len(all) || all[partition].Leader < 1 {
		return nil
	}
	return c.nodes[all[partition].Leader-1]
}

// suspend stops a process with SIGSTOP, which simulates a long pause of the machine.
func (s *server) suspend() {
	s.t.Helper()
	must(s.t, s.Signal(syscall.SIGSTOP))
}

func (s *server) resume() { _ = s.Signal(syscall.SIGCONT) } // it may have exited
