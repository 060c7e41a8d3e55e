package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/admin"
	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/transcript"
	"odradek/conformance"
	"odradek/internal/testpki"
	"odradek/node/config"
	"odradek/node/host/security"
)

// toolNode is a node of Odradek or Kafka, which is both broker and controller.
type toolNode struct {
	addr, controller string
	stop             func() error
}

// nodeStarter starts nodes that run until the end of the test. A single node has a dynamic quorum and
// its files in dir. Several have controller.quorum.voters, and subdirectories 1, 2, ...
type nodeStarter func(t *testing.T, count int, setup conformance.Setup) []toolNode

// toolSession is the surroundings of the commands in a transcript.
type toolSession struct {
	t          *testing.T
	dir        string
	run        toolRunner
	nodes      []toolNode
	client     *kgo.Client // its seed brokers are the nodes
	background []func()    // ends the commands of "start"
}

func newToolSession(t *testing.T, count int, start nodeStarter, run toolRunner) *transcript.Player {
	s := &toolSession{t: t, dir: t.TempDir(), run: run}
	requireNoError(t, os.CopyFS(s.dir, os.DirFS("testdata/tools/files")))
	variables := map[string]string{"DIR": s.dir}
	if count > 0 {
		s.nodes = start(t, count, s.nodeSetup(count, variables))
		variables["B"] = "--bootstrap-server " + s.nodes[0].addr
		variables["CONTROLLER"] = cmp.Or(s.nodes[0].controller, "unknown controller")
		var addrs []string
		for i, n := range s.nodes {
			variables[fmt.Sprint("NODE", i+1)], addrs = n.addr, append(addrs, n.addr)
		}
		s.client = s.connect(kgo.SeedBrokers(addrs...))
		s.awaitMetadata()
	}
	t.Cleanup(s.stopBackground)
	return &transcript.Player{Run: s.execute, Variables: variables}
}

// nodeSetup gives a single node ACLs, and a second listener with TLS and SCRAM.
func (s *toolSession) nodeSetup(count int, variables map[string]string) conformance.Setup {
	setup := conformance.Setup{Dir: s.dir, Overrides: map[string]string{
		"group.initial.rebalance.delay.ms":     "0",
		"offsets.topic.num.partitions":         "1",
		"transaction.state.log.num.partitions": "1",
		"auto.leader.rebalance.enable":         "false",
	}}
	if count > 1 {
		setup.Overrides["offsets.topic.replication.factor"] = "3"
		return setup
	}
	ca := testpki.NewCA("ca")
	testpki.WriteFile(s.dir, "ca.pem", ca.CertificatePEM())
	variables["SECURE"] = freeAddr(s.t)
	setup.Listeners = []string{"SASL_SSL://" + variables["SECURE"]}
	maps.Copy(setup.Overrides, map[string]string{
		"listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_SSL:SASL_SSL",
		"ssl.keystore.type":              "PEM",
		"ssl.keystore.location":          testpki.WriteFile(s.dir, "node.pem", ca.Issue("node").PEM()),
		"sasl.enabled.mechanisms":        "SCRAM-SHA-256",
		"authorizer.class.name":          config.StandardAuthorizer,
		"super.users":                    "User:ANONYMOUS",
		"listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config": "org.apache.kafka.common.security.scram.ScramLoginModule required;",

		"share.coordinator.state.topic.num.partitions":     "1",
		"share.coordinator.state.topic.replication.factor": "1",
		"share.coordinator.state.topic.min.isr":            "1",
		"group.share.min.heartbeat.interval.ms":            "100",
		"group.share.heartbeat.interval.ms":                "100",
		"group.share.assignment.interval.ms":               "0",
	})
	return setup
}

func (s *toolSession) connect(opts ...kgo.Opt) *kgo.Client {
	cl, err := cluster.NewClient([]string{s.nodes[0].addr}, security.Client{}, opts...)
	requireNoError(s.t, err)
	s.t.Cleanup(cl.Close)
	return cl
}

// execute runs a tool, or one of the commands that prepare something for the tools.
func (s *toolSession) execute(words []string, stdin string) (r transcript.Result) {
	ctx, cancel := context.WithTimeout(s.t.Context(), 2*time.Minute)
	defer cancel()
	switch words[0] {
	case "write": // FILE
		testpki.WriteFile(s.dir, words[1], stdin)
	case "start": // TOOL ARGUMENTS; always our tool
		s.startBackground(words[1:])
	case "stop":
		s.stopBackground()
	case "stop-last-node":
		requireNoError(s.t, s.nodes[len(s.nodes)-1].stop())
		s.nodes = s.nodes[:len(s.nodes)-1]
	case "open-transaction": // ID TOPIC
		cl := s.connect(kgo.TransactionalID(words[1]), kgo.TransactionTimeout(10*time.Minute))
		requireNoError(s.t, cl.BeginTransaction())
		requireNoError(s.t, cl.ProduceSync(ctx,
			&kgo.Record{Topic: words[2], Value: []byte("open"), Timestamp: time.UnixMilli(1000)}).FirstErr())
	default:
		r = s.run(ctx, words, stdin)
	}
	s.awaitMetadata()
	return r
}

func (s *toolSession) startBackground(words []string) {
	ctx, cancel := context.WithCancel(s.t.Context())
	var running sync.WaitGroup
	running.Go(func() { runOurTool(ctx, words, "") })
	s.background = append(s.background, cancel, running.Wait)
}

func (s *toolSession) stopBackground() {
	for _, stop := range s.background {
		stop()
	}
}

// awaitMetadata waits until all brokers have applied the metadata that is committed, so that the next
// command sees the changes of the last one.
func (s *toolSession) awaitMetadata() {
	ctx, cancel := context.WithTimeout(s.t.Context(), time.Minute)
	defer cancel()
	for len(s.nodes) > 0 && !s.hasMetadata(ctx) {
		requireNoError(s.t, admin.Sleep(ctx, 2*time.Millisecond))
	}
}

func (s *toolSession) hasMetadata(ctx context.Context) bool {
	seeds := s.client.SeedBrokers()[:len(s.nodes)]
	quorum, err := admin.DescribeQuorum(ctx, seeds[0])
	return err == nil && !slices.ContainsFunc(seeds, func(b *kgo.Broker) bool {
		resp, err := client.NewAPIVersionsRequest().RequestWith(ctx, b)
		return err != nil || resp.FinalizedFeaturesEpoch < quorum.Topics[0].Partitions[0].HighWatermark-1
	})
}

// startOdradekNodes is a nodeStarter that uses kafka-storage and kafka-server-start.
func startOdradekNodes(t *testing.T, count int, setup conformance.Setup) []toolNode {
	nodes, voters := make([]toolNode, count), make([]string, count)
	for i := range nodes {
		nodes[i].addr, nodes[i].controller = freeAddr(t), freeAddr(t)
		voters[i] = fmt.Sprintf("%d@%s", i+1, nodes[i].controller)
	}
	for i, n := range nodes {
		dir, quorum, mode := setup.Dir, "bootstrap.servers="+n.controller, "--standalone"
		if count > 1 {
			dir = filepath.Join(dir, fmt.Sprint(i+1))
			quorum = "voters=" + strings.Join(voters, ",")
			mode = "--no-initial-controllers"
		}
		properties := conformance.Properties()
		maps.Copy(properties, setup.Overrides)
		maps.Copy(properties, map[string]string{
			"node.id": fmt.Sprint(i + 1), "log.dirs": dir + "/logs", "controller.listener.names": "CONTROLLER",
			"listeners": strings.Join(append([]string{"PLAINTEXT://" + n.addr, "CONTROLLER://" + n.controller},
				setup.Listeners...), ","),
		})
		requireNoError(t, os.MkdirAll(dir, 0o755))
		nodes[i].stop = formatAndStart(t, testpki.WriteFile(dir, "server.properties",
			strings.Join(sortedPairs(properties), "\n")+"\ncontroller.quorum."+quorum), mode)
	}
	return nodes
}

func formatAndStart(t *testing.T, file, mode string) (stop func() error) {
	r := runOurTool(t.Context(),
		[]string{"kafka-storage", "format", "-t", "b2RyYWRlay1vcmFjbGUtMQ", "-c", file, mode}, "")
	if r.Code != 0 {
		t.Fatal(r)
	}
	server := command("tools", "kafka-server-start", file)
	var log strings.Builder
	server.Stderr = &log
	requireNoError(t, server.Start())
	t.Cleanup(func() {
		_, _ = server.Process.Kill(), server.Wait() // it may have been stopped
		if t.Failed() {
			t.Log("output of the node:\n", log.String())
		}
	})
	return func() error { return errors.Join(server.Process.Signal(syscall.SIGTERM), server.Wait()) }
}
