package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/torture/local"
)

const (
	topic        = "failover"
	awaitTimeout = 2 * time.Minute
	pollInterval = 50 * time.Millisecond
	// minClientAge is the minimum age of the client when the leader fails. franz-go refreshes
	// metadata at most every 5 s, including after its start. A younger client would add its own
	// delay to the outage.
	minClientAge = 11 * time.Second
)

// signals maps kinds of failure to signals.
var signals = map[string]syscall.Signal{"kill": syscall.SIGKILL, "term": syscall.SIGTERM, "stop": syscall.SIGSTOP}

// blackHole is a failure of the network instead of the process: see network.
const blackHole = "hole"

// experiment is a sequence of failures of one kind. At the start of each round, partition i is
// led by node i+1.
type experiment struct {
	options *options
	net     *network // nil for loopback
	c       *local.Cluster
	client  *kgo.Client
	admin   *kadm.Client
}

func newExperiment(ctx context.Context, o *options, c *local.Cluster, net *network) (*experiment, error) {
	cl, err := kgo.NewClient(kgo.SeedBrokers(c.BootstrapServers()...), kgo.MetadataMinAge(pollInterval),
		kgo.DialTimeout(time.Second))
	if err != nil {
		return nil, err
	}
	s := &experiment{o, net, c, cl, kadm.NewClient(cl)}
	req := kmsg.NewPtrCreateTopicsRequest()
	t := kmsg.NewCreateTopicsRequestTopic()
	t.Topic, t.NumPartitions, t.ReplicationFactor = topic, -1, -1
	for p := range int32(len(c.Nodes)) {
		a := kmsg.NewCreateTopicsRequestTopicReplicaAssignment()
		a.Partition = p
		for i := range int32(len(c.Nodes)) {
			a.Replicas = append(a.Replicas, (p+i)%int32(len(c.Nodes))+1)
		}
		t.ReplicaAssignment = append(t.ReplicaAssignment, a)
	}
	req.TimeoutMillis, req.Topics = 10_000, append(req.Topics, t)
	resp, err := req.RequestWith(ctx, cl)
	if err == nil {
		err = kerr.ErrorForCode(resp.Topics[0].ErrorCode)
	}
	if err != nil {
		return nil, fmt.Errorf("create the topic: %w", err)
	}
	return s, nil
}

func (s *experiment) close() { s.client.Close() }

// outage describes the effect of one failure.
type outage struct {
	gaps         []time.Duration // longest time without an acknowledgement, by producer
	leaderChange time.Duration   // time until the metadata showed a new leader
}

// round lets one node fail and returns the effect.
func (s *experiment) round(ctx context.Context, how string, controller bool) (o outage, err error) {
	if err := s.await(ctx, "normal operation", s.isStable); err != nil {
		return o, err
	}
	victim, err := s.chooseVictim(ctx, controller)
	if err != nil {
		return o, err
	}
	all, err := startProbes(s.options, s.c.BootstrapServers(), victim.ID-1)
	defer all.close()
	if err != nil {
		return o, err
	}
	if err := s.await(ctx, "acknowledgements", func(context.Context) bool {
		return all.allSteady(time.Time{}) && time.Since(all[0].started) > minClientAge
	}); err != nil {
		return o, err
	}
	start := time.Now()
	if err := s.injectFault(victim, how); err != nil {
		return o, err
	}
	var moved time.Time
	if err := s.await(ctx, "another leader", func(ctx context.Context) bool {
		if moved.IsZero() && s.movedFrom(ctx, victim) {
			moved = time.Now()
		}
		return !moved.IsZero() && all.allSteady(moved)
	}); err != nil {
		return o, err
	}
	if err := s.heal(ctx, victim, how); err != nil {
		return o, err
	}
	o.leaderChange = moved.Sub(start)
	for _, p := range all {
		gap, end, err := p.longestGap(start)
		if err != nil {
			return o, err
		}
		o.gaps = append(o.gaps, gap)
		if p.log != nil && gap > s.options.explain {
			fmt.Printf("%s of node %d: outage %v, %v of it without a leader\n", how, victim.ID, gap, o.leaderChange)
			p.log.print(os.Stdout, start, end)
		}
	}
	return o, nil
}

func (s *experiment) injectFault(victim *local.Node, how string) error {
	if how == blackHole {
		return s.net.disconnect(victim.ID)
	}
	return victim.Signal(signals[how])
}

// heal ends the failure how of a node: it reconnects it, continues it, or starts it again and waits
// until it is ready.
func (s *experiment) heal(ctx context.Context, victim *local.Node, how string) error {
	switch how {
	case blackHole:
		return s.net.reconnect(victim.ID)
	case "stop":
		return victim.Signal(syscall.SIGCONT)
	}
	if err := victim.Wait(); err != nil {
		return err
	}
	if err := victim.Start(); err != nil {
		return err
	}
	return victim.AwaitReady(ctx)
}

// chooseVictim returns the active controller, or a node that is not.
func (s *experiment) chooseVictim(ctx context.Context, controller bool) (*local.Node, error) {
	req := kmsg.NewPtrDescribeQuorumRequest()
	t := kmsg.NewDescribeQuorumRequestTopic()
	t.Topic, t.Partitions = "__cluster_metadata", append(t.Partitions, kmsg.NewDescribeQuorumRequestTopicPartition())
	req.Topics = append(req.Topics, t)
	resp, err := req.RequestWith(ctx, s.client)
	if err != nil {
		return nil, err
	}
	if len(resp.Topics) == 0 || len(resp.Topics[0].Partitions) == 0 {
		return nil, fmt.Errorf("describe the quorum: no partition in the response, error code %d", resp.ErrorCode)
	}
	for _, n := range s.c.Nodes {
		if (int32(n.ID) == resp.Topics[0].Partitions[0].LeaderID) == controller {
			return n, nil
		}
	}
	return nil, errors.New("no node is the active controller")
}

// isStable reports whether all replicas are in the ISR and the preferred leaders lead. Otherwise
// it requests a preferred leader election.
func (s *experiment) isStable(ctx context.Context) bool {
	all := s.partitions(ctx)
	stable := len(all) > 0
	for _, p := range all {
		if len(p.ISR) < len(s.c.Nodes) {
			return false
		}
		stable = stable && p.Leader == p.Replicas[0]
	}
	if !stable {
		_, _ = s.admin.ElectLeaders(ctx, kadm.ElectPreferredReplica, nil) // checked again by the next call
	}
	return stable
}

// movedFrom reports whether another broker leads the partition whose preferred leader is victim.
func (s *experiment) movedFrom(ctx context.Context, victim *local.Node) bool {
	all := s.partitions(ctx)
	return len(all) >= victim.ID && all[victim.ID-1].Leader > 0 && all[victim.ID-1].Leader != int32(victim.ID)
}

// partitions returns the partitions of the topic, or nil if no broker answers.
func (s *experiment) partitions(ctx context.Context) []kadm.PartitionDetail {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	found, err := s.admin.ListTopics(ctx, topic)
	if err != nil {
		return nil
	}
	return found[topic].Partitions.Sorted()
}

func (s *experiment) await(ctx context.Context, condition string, holds func(context.Context) bool) error {
	for start := time.Now(); ; {
		if holds(ctx) {
			return nil
		}
		if time.Since(start) > awaitTimeout {
			return fmt.Errorf("no %s within %v: %+v", condition, awaitTimeout, s.partitions(ctx))
		}
		select {
		case <-time.After(pollInterval):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
