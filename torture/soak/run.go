package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/internal/ports"
	"odradek/torture"
	"odradek/torture/local"
)

const (
	nodeCount = 3
	// killedNode is the only node that is killed. A restart would hide the leaks of the others.
	killedNode = 3

	requestTimeout  = 10 * time.Second
	recoveryTimeout = 5 * time.Minute
)

var faultKinds = []string{local.Kill, local.Pause, local.Partition, local.Isolate, local.Delay, local.Stall}

// nodeProperties make all that a node keeps for days, or up to a large size, reach its limit within minutes.
func nodeProperties(store string) map[string]string {
	return map[string]string{
		"num.shards":                                   "2",
		"min.insync.replicas":                          "2",
		"auto.create.topics.enable":                    "false",
		"group.initial.rebalance.delay.ms":             "0",
		"leader.imbalance.check.interval.seconds":      "20",
		"offsets.topic.num.partitions":                 "3",
		"transaction.state.log.num.partitions":         "3",
		"share.coordinator.state.topic.num.partitions": "3",

		"odradek.remote.url":                  "file://" + store,
		"odradek.remote.cache.bytes":          "524288",
		"odradek.remote.upload.interval.ms":   "10000",
		"odradek.remote.delete.delay.ms":      "60000",
		"remote.log.manager.task.interval.ms": "5000",

		"log.roll.ms":                     "60000",
		"log.retention.check.interval.ms": "5000",
		"log.segment.delete.delay.ms":     "10000",
		"log.cleaner.backoff.ms":          "5000",
		"log.cleaner.delete.retention.ms": "180000",
		"log.scrub.interval.ms":           "300000",
		"odradek.journal.bytes":           "1048576",
		"odradek.reserve.bytes":           "0",

		"max.incremental.fetch.session.cache.slots": "50",

		"metadata.log.max.record.bytes.between.snapshots": "262144",
		"internal.metadata.log.segment.bytes":             "65536",

		"offsets.retention.minutes":                                  "3",
		"offsets.retention.check.interval.ms":                        "20000",
		"producer.id.expiration.ms":                                  "180000",
		"producer.id.expiration.check.interval.ms":                   "20000",
		"transactional.id.expiration.ms":                             "180000",
		"transaction.remove.expired.transaction.cleanup.interval.ms": "20000",

		"share.coordinator.state.topic.prune.interval.ms":       "30000",
		"share.coordinator.cold.partition.snapshot.interval.ms": "30000",
	}
}

// run starts a cluster, and samples it while rounds of torture follow one another. An error means that it has
// ended early.
func run(ctx context.Context, o options) (err error) {
	store, err := filepath.Abs(filepath.Join(o.dir, "store"))
	if err != nil {
		return err
	}
	if err := os.MkdirAll(store, 0o755); err != nil {
		return err
	}
	samples, err := createSamples(filepath.Join(o.dir, samplesFile))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, samples.close()) }()
	monitoring, err := ports.ReserveAddrs(nodeCount)
	if err != nil {
		return err
	}
	cluster, err := local.Start(ctx, local.Setup{
		Binary: o.binary, Dir: o.dir, Nodes: nodeCount, Properties: nodeProperties(store), Debug: true,
		Faults: faultKinds, StartTimeout: recoveryTimeout, Monitoring: monitoring,
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, cluster.Close()) }()
	seeds := kgo.SeedBrokers(cluster.BootstrapServers()...)
	if err := createLastingTopics(ctx, seeds); err != nil {
		return err
	}
	probe, err := newProbe(seeds)
	if err != nil {
		return err
	}
	defer probe.client.Close()

	nodes := &sharedCluster{cluster: cluster}
	s := &sampler{nodes: nodes, monitoring: monitoring, store: store, probe: probe, samples: samples}
	var background sync.WaitGroup
	defer background.Wait()
	running, stop := context.WithCancel(ctx)
	defer stop()
	background.Go(func() { probe.run(running) })
	background.Go(func() { runVisitors(running, seeds, samples) })
	background.Go(func() { s.run(running) })

	for round := 0; samples.elapsed() < o.length; round++ {
		problem := runRound(ctx, o, nodes, round)
		if err := errors.Join(context.Cause(ctx), cluster.Err()); err != nil {
			return err
		}
		outcome := validRound
		if problem != nil {
			outcome = failedRound
			log.Printf("round %d has failed: %v", round, problem)
		}
		samples.add(noNode, outcome, 1)
	}
	return nil
}

// runRound runs torture with one fault, on new topics, groups and transactional ids, and with a new client id.
func runRound(ctx context.Context, o options, nodes *sharedCluster, round int) error {
	config := torture.Config{
		Client: []kgo.Opt{kgo.SeedBrokers(nodes.cluster.BootstrapServers()...)}, Brokers: nodeCount,
		Rate: o.rate, Prefix: fmt.Sprint("round-", round), Strict: true, Health: nodes.cluster.Err,
		RequestTimeout: requestTimeout, RecoveryTimeout: recoveryTimeout,
		TieringConfigs: map[string]string{
			"remote.storage.enable": "true", "local.retention.ms": "15000", "segment.ms": "15000",
		},
		Log: func(text string) { log.Printf("round %d: %s", round, text) },
	}
	plan, err := torture.ParsePlan(planOf(round))
	if err != nil {
		return err
	}
	result, err := torture.Run(ctx, config, torture.Faults{Nemesis: nodes, Plan: plan})
	switch {
	case result == nil:
		return err
	case !result.Valid():
		return errors.Join(err, errors.New(result.String()))
	case len(result.Workloads) < len(torture.WorkloadNames()):
		return errors.Join(err, fmt.Errorf("not all workloads have run: %q", result.Notes))
	}
	log.Printf("round %d: %s", round, result.Verdict())
	return err
}

// planOf returns the plan of a round. Some faults outlast the session of a broker.
func planOf(round int) string {
	kind, node := faultKinds[round%len(faultKinds)], 1+rand.IntN(nodeCount)
	if kind == local.Kill {
		node = killedNode
	}
	return fmt.Sprintf("wait 15s; %s %d; wait %ds; heal %[2]d; recover; wait 20s", kind, node, 1+rand.IntN(15))
}

// sharedCluster is a torture.Nemesis that lets the sampler see the processes while faults replace them.
type sharedCluster struct {
	mu      sync.Mutex
	cluster *local.Cluster
	paused  []int32
}

// Inject implements torture.Nemesis.
func (c *sharedCluster) Inject(ctx context.Context, kind string, ids []int32) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if kind == local.Pause {
		c.paused = ids
	}
	return c.cluster.Inject(ctx, kind, ids)
}

// Heal implements torture.Nemesis.
func (c *sharedCluster) Heal(ctx context.Context, kind string, id int32) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.paused = nil
	return c.cluster.Heal(ctx, kind, id)
}

// pid returns the process of a node, unless that is killed or paused.
func (c *sharedCluster) pid(n *local.Node) (_ int, isRunning bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return n.Pid(), n.IsRunning() && !slices.Contains(c.paused, int32(n.ID))
}
