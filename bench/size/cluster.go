package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/prometheus/procfs"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/conformance"
	"odradek/torture/local"
)

const (
	replicas  = 3 // of each partition, and the number of real nodes
	busyTopic = "busy"
)

// cluster is three real nodes, each a broker and a controller, and a client of them.
type cluster struct {
	*local.Cluster
	client    *kgo.Client
	exitedCPU float64 // seconds of the processes that were replaced
}

// withCluster calls use with a new cluster, and then removes the cluster. The context ends after the timeout.
func (o *options) withCluster(ctx context.Context, system string, use func(context.Context, *cluster) error) error {
	ctx, cancel := context.WithTimeout(ctx, o.timeout)
	defer cancel()
	dir, err := os.MkdirTemp(o.dir, "odradek-size.")
	if err != nil {
		return err
	}
	c, err := o.startCluster(ctx, system, dir)
	if err == nil {
		err = errors.Join(use(ctx, c), c.close())
	}
	return errors.Join(err, os.RemoveAll(dir))
}

// startCluster starts Odradek or Kafka with its default settings.
func (o *options) startCluster(ctx context.Context, system, dir string) (*cluster, error) {
	s := local.Setup{
		Binary: o.odradek, Dir: dir, Nodes: replicas, StartTimeout: o.timeout,
		Properties: map[string]string{"min.insync.replicas": "2"},
	}
	switch system {
	case "odradek":
		s.Debug = true
	case "kafka":
		jars, err := conformance.FetchKafka(ctx)
		if err != nil {
			return nil, err
		}
		s.Kafka = &local.Kafka{Jars: jars, JVM: []string{"-Xmx1g", "-Xms1g", "-XX:+UseG1GC"}} // as its start script
	default:
		return nil, errors.New("unknown system: must be odradek or kafka")
	}
	nodes, err := local.Start(ctx, s)
	if err != nil {
		return nil, err
	}
	client, err := kgo.NewClient(kgo.SeedBrokers(nodes.BootstrapServers()...), kgo.ProducerLinger(0),
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.MetadataMinAge(pollInterval),
		kgo.RetryBackoffFn(func(int) time.Duration { return pollInterval }))
	if err != nil {
		return nil, errors.Join(err, nodes.Close())
	}
	return &cluster{Cluster: nodes, client: client}, nil
}

// close kills the nodes.
func (c *cluster) close() error {
	c.client.Close()
	return c.Close()
}

// usage returns the CPU seconds of all processes that the nodes have had, and the resident bytes of the present ones.
func (c *cluster) usage() (cpu, resident float64, _ error) {
	cpu = c.exitedCPU
	for _, n := range c.Nodes {
		if !n.IsRunning() {
			cpu += exitedCPU(n)
			continue
		}
		process, err := procfs.NewProc(n.Pid())
		if err != nil {
			return 0, 0, err
		}
		stat, err := process.Stat()
		if err != nil {
			return 0, 0, err
		}
		cpu, resident = cpu+stat.CPUTime(), resident+float64(stat.ResidentMemory())
	}
	return cpu, resident, nil
}

// exitedCPU returns the CPU seconds of a node's process, which has exited.
func exitedCPU(n *local.Node) float64 {
	return (n.ExitStatus().UserTime() + n.ExitStatus().SystemTime()).Seconds()
}

// startAgain starts a node that has exited, and waits until it accepts clients and is in all its ISRs.
func (c *cluster) startAgain(ctx context.Context, n *local.Node, topics []string) error {
	c.exitedCPU += exitedCPU(n)
	if err := n.Start(); err != nil {
		return err
	}
	select {
	case <-n.Ready():
		return c.awaitTopics(ctx, topics, checkInSync)
	case <-n.Exited():
		return n.Err()
	case <-ctx.Done():
		return ctx.Err()
	}
}

// activeController returns the node that leads the metadata quorum.
func (c *cluster) activeController(ctx context.Context) (*local.Node, error) {
	req := kmsg.NewPtrDescribeQuorumRequest()
	req.Topics = []kmsg.DescribeQuorumRequestTopic{
		{Topic: "__cluster_metadata", Partitions: []kmsg.DescribeQuorumRequestTopicPartition{{}}},
	}
	resp, err := req.RequestWith(ctx, c.client)
	if err != nil {
		return nil, err
	}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			if p.ErrorCode == 0 && p.LeaderID >= 1 && int(p.LeaderID) <= len(c.Nodes) {
				return c.Nodes[p.LeaderID-1], nil
			}
		}
	}
	return nil, fmt.Errorf("no active controller: %+v", resp)
}

// running returns the nodes that have a process.
func (c *cluster) running() (nodes []*local.Node) {
	for _, n := range c.Nodes {
		if n.IsRunning() {
			nodes = append(nodes, n)
		}
	}
	return nodes
}
