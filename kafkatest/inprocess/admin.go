package inprocess

import (
	"context"
	"errors"
	"fmt"
	"net"
	"reflect"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/kafkatest/internal/network"
)

const (
	adminTimeout   = time.Minute // for an operation with all its attempts
	attemptTimeout = 5 * time.Second
	maxRetryDelay  = 200 * time.Millisecond
)

// adminClientID is exempt from the faults of requests, also if a test uses it.
const adminClientID = "kafkatest"

// admin is the cluster's own client. Its requests are never intercepted, and it uses only available nodes.
type admin struct {
	endpoint   *network.Endpoint
	client     *kgo.Client
	tools      *kadm.Client
	producing  chan struct{} // holds a value during Produce
	topicNames sync.Map      // by id
}

func (c *Cluster) connectAdmin() (err error) {
	a := &c.admin
	a.client, err = kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.ClientID(adminClientID),
		kgo.Dialer(func(ctx context.Context, _, addr string) (net.Conn, error) {
			return c.dialFrom(ctx, a.endpoint, addr)
		}),
		kgo.AlwaysRetryEOF(), kgo.DisableClientMetrics(), kgo.ProducerLinger(0), kgo.UnknownTopicRetries(20),
		kgo.MetadataMinAge(maxRetryDelay/2), kgo.RetryBackoffFn(retryDelay))
	if err != nil {
		return err
	}
	a.tools, a.producing = kadm.NewClient(a.client), make(chan struct{}, 1)
	return nil
}

func (a *admin) close() {
	if a.client != nil {
		a.client.Close()
	}
	a.endpoint.Close()
}

// isAvailable reports whether a node responds and can know the current metadata. The caller holds c.mu.
func (c *Cluster) isAvailable(n *node) bool {
	if !n.isUp() || !isClosed(n.process.ready) {
		return false
	}
	isPaused, _ := n.process.state()
	return !isPaused && c.countReachable(n) > len(c.nodes)/2
}

// availableNodes returns the numbers of the available nodes.
func (c *Cluster) availableNodes() (ids []int32) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, n := range c.nodes {
		if c.isAvailable(n) {
			ids = append(ids, int32(n.id))
		}
	}
	return ids
}

// disconnectAdmin saves the admin from waiting for nodes that are not available. The caller holds c.mu.
func (c *Cluster) disconnectAdmin() {
	for _, n := range c.nodes {
		if !c.isAvailable(n) {
			c.admin.endpoint.Disconnect(n.id)
		}
	}
}

// finalError is an error that another attempt cannot cure.
type finalError struct{ error }

func (e finalError) Unwrap() error { return e.error }

func finalf(format string, args ...any) error { return finalError{fmt.Errorf(format, args...)} }

func retryDelay(failures int) time.Duration {
	return min(time.Millisecond<<min(failures, 10), maxRetryDelay)
}

// retry calls attempt until it succeeds, returns a finalError, or the time is over.
func retry(ctx context.Context, attempt func(context.Context) error) error {
	start := time.Now()
	ctx, cancel := context.WithTimeout(ctx, adminTimeout)
	defer cancel()
	for failures := 0; ; failures++ {
		attemptCtx, cancel := context.WithTimeout(ctx, attemptTimeout)
		err := attempt(attemptCtx)
		cancel()
		if _, isFinal := errors.AsType[finalError](err); isFinal || err == nil {
			return err
		}
		if !sleep(ctx, retryDelay(failures)) {
			return fmt.Errorf("no success within %v: %w", time.Since(start).Round(time.Second), err)
		}
	}
}

// metadata is the state of the cluster.
type metadata struct {
	brokers int
	topics  map[string]topicState
}

type topicState struct {
	id         [16]byte
	partitions map[int32]partitionState
}

type partitionState struct {
	leader        int32 // -1: none
	replicas, isr []int32
}

// metadata returns the metadata if all available nodes have the same. So a client that comes afterwards sees
// no older state.
func (c *Cluster) metadata(ctx context.Context) (agreed metadata, _ error) {
	ids, seeds := c.availableNodes(), c.admin.client.SeedBrokers()
	if len(ids) == 0 {
		return agreed, errors.New("no node is up and connected to a majority of the nodes")
	}
	for i, id := range ids {
		resp, err := kmsg.NewPtrMetadataRequest().RequestWith(ctx, seeds[id])
		if err != nil {
			return agreed, fmt.Errorf("metadata of node %d: %w", id, err)
		}
		m := newMetadata(resp)
		if i > 0 && !reflect.DeepEqual(m, agreed) {
			return agreed, fmt.Errorf("nodes %d and %d have different metadata", ids[0], id)
		}
		agreed = m
	}
	return agreed, nil
}

// awaitMetadata waits until all available nodes have the same metadata.
func (c *Cluster) awaitMetadata(ctx context.Context) (m metadata, err error) {
	err = retry(ctx, func(ctx context.Context) (err error) {
		m, err = c.metadata(ctx)
		return err
	})
	return m, err
}

func newMetadata(resp *kmsg.MetadataResponse) metadata {
	m := metadata{len(resp.Brokers), map[string]topicState{}}
	for _, t := range resp.Topics {
		topic := topicState{t.TopicID, map[int32]partitionState{}}
		for _, p := range t.Partitions {
			topic.partitions[p.Partition] = partitionState{p.Leader, p.Replicas, p.ISR}
		}
		m.topics[*t.Topic] = topic
	}
	return m
}

// topic returns a topic, or a finalError.
func (m metadata) topic(name string) (topicState, error) {
	t, exists := m.topics[name]
	if !exists {
		return t, finalf("there is no topic %q", name)
	}
	return t, nil
}

// topicName returns the name of a topic, or "".
func (c *Cluster) topicName(id [16]byte) string {
	if name, isKnown := c.admin.topicNames.Load(id); isKnown {
		return name.(string)
	}
	ctx, cancel := context.WithTimeout(context.Background(), attemptTimeout)
	defer cancel()
	resp, err := kmsg.NewPtrMetadataRequest().RequestWith(ctx, c.admin.client)
	if err != nil {
		return ""
	}
	for _, t := range resp.Topics {
		if t.TopicID == id {
			c.admin.topicNames.Store(id, *t.Topic)
			return *t.Topic
		}
	}
	return ""
}

// AwaitHealthy waits until all nodes are ready, and all replicas are in sync.
func (c *Cluster) AwaitHealthy(ctx context.Context) error {
	return retry(ctx, func(ctx context.Context) error {
		err := c.checkReady()
		if err != nil {
			return err
		}
		m, err := c.metadata(ctx)
		if err != nil {
			return err
		}
		if m.brokers < len(c.nodes) {
			return fmt.Errorf("only %d brokers are in service", m.brokers)
		}
		for name, t := range m.topics {
			for index, p := range t.partitions {
				if p.leader < 0 || len(p.isr) < len(p.replicas) {
					return fmt.Errorf("%s:%d has the replicas %v and the ISR %v", name, index, p.replicas, p.isr)
				}
			}
		}
		return nil
	})
}

// checkReady returns an error unless all nodes are available.
func (c *Cluster) checkReady() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	var errs []error
	for _, n := range c.nodes {
		if !n.isEnding && isClosed(n.process.exited) {
			return finalf("node %d has exited: %v", n.id, n.process.err)
		}
		if !c.isAvailable(n) {
			errs = append(errs, fmt.Errorf("node %d is not ready", n.id))
		}
	}
	return errors.Join(errs...)
}
