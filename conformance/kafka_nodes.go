package conformance

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
)

// KafkaNodes is a Cluster of real Kafka nodes on this machine.
type KafkaNodes struct {
	ctx   context.Context
	nodes []*Kafka // node id - 1 is the index; a stopped node stays, with its address
}

// StartNodes starts a cluster of n Kafka nodes in subdirectories of dir. overrides replace the
// values of ClusterProperties. The processes end with KillAll, or when ctx is done.
func StartNodes(ctx context.Context, dir string, n int, overrides map[string]string) (*KafkaNodes, error) {
	all := ClusterProperties()
	// otherwise retention starts after 30 s regardless of its interval: see Properties
	all["log.initial.task.delay.ms"] = "86400000"
	maps.Copy(all, overrides)
	nodes, err := StartCluster(ctx, Setup{Dir: dir, Overrides: all}, n)
	return &KafkaNodes{ctx, nodes}, err
}

// Node returns the transport to one node.
func (k *KafkaNodes) Node(node int) Transport { return TCP{k.nodes[node-1].Addr()} }

// Dial connects to the first node that is running.
func (k *KafkaNodes) Dial() (Conn, error) {
	for _, n := range k.nodes {
		if n.node.IsRunning() {
			return TCP{n.Addr()}.Dial()
		}
	}
	return nil, errors.New("no node is running")
}

// Stop shuts a node down.
func (k *KafkaNodes) Stop(node int) error { return k.nodes[node-1].Stop() }

// Kill ends the process of a node with SIGKILL.
func (k *KafkaNodes) Kill(node int) error { return k.nodes[node-1].Kill() }

// Start starts a stopped or killed node again, with the same configuration and address.
func (k *KafkaNodes) Start(node int) error {
	was := k.nodes[node-1]
	if was.node.IsRunning() {
		return fmt.Errorf("node %d is running already", node)
	}
	now, err := launch(k.ctx, *was.node)
	if err != nil {
		return err
	}
	k.nodes[node-1] = now
	return now.node.AwaitReady(k.ctx)
}

// StartStopped starts every node that is not running. A script that ends early may leave some
// stopped.
func (k *KafkaNodes) StartStopped() error {
	for i, n := range k.nodes {
		if n.node.IsRunning() {
			continue
		}
		if err := k.Start(i + 1); err != nil {
			return err
		}
	}
	return nil
}

// Pause sleeps between two polls.
func (k *KafkaNodes) Pause() { time.Sleep(pollPause) }

// KillAll kills all nodes.
func (k *KafkaNodes) KillAll() error {
	return StopAll(k.nodes)
}

// WaitForMetadata implements MetadataWaiter like KafkaTCP, for all running nodes.
func (k *KafkaNodes) WaitForMetadata() error {
	var conns []Conn
	defer func() {
		for _, c := range conns {
			c.Close()
		}
	}()
	for _, n := range k.nodes {
		if !n.node.IsRunning() {
			continue
		}
		c, err := TCP{n.Addr()}.Dial()
		if err != nil {
			return err
		}
		conns = append(conns, c)
	}
	if err := changeMarker(conns, createMarkerRequest(), kerr.ErrorForCode(0)); err != nil {
		return err
	}
	return changeMarker(conns, deleteMarkerRequest(), kerr.UnknownTopicOrPartition)
}
