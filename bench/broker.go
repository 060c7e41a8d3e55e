package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/conformance"
	"odradek/torture/local"
)

// The names of the brokers. Any other name is the path of another build of Odradek.
const (
	own        = "odradek"
	kafka      = "kafka"
	kafkaFsync = "kafka-fsync" // syncs before each acknowledgement
)

// broker is a system under test: a single broker or a cluster.
type broker struct {
	*local.Cluster
	name   string
	dir    string
	addr   string // of all nodes, separated by commas
	secure secureListeners
	isUsed bool // it has had some load
}

func (b *broker) isKafka() bool { return b.name == kafka || b.name == kafkaFsync }

// brokerNames returns our own broker, and those of -peer that are other builds of it or are among kafkas.
func (o *options) brokerNames(kafkas []string) []string {
	names := []string{own}
	for name := range strings.SplitSeq(o.peer, ",") {
		isKafka := name == kafka || name == kafkaFsync
		if name != "" && (!isKafka || slices.Contains(kafkas, name)) {
			names = append(names, name)
		}
	}
	return names
}

// commonProperties returns what differs from the defaults in all brokers. Deleted topics free their disk space soon,
// and the members of a share group get their partitions soon.
func commonProperties(nodes int) map[string]string {
	replicas, inSync := fmt.Sprint(nodes), fmt.Sprint(min(nodes, 2))
	return map[string]string{
		"default.replication.factor":                       replicas,
		"offsets.topic.replication.factor":                 replicas,
		"transaction.state.log.replication.factor":         replicas,
		"share.coordinator.state.topic.replication.factor": replicas,
		"min.insync.replicas":                              inSync,
		"transaction.state.log.min.isr":                    inSync,
		"share.coordinator.state.topic.min.isr":            inSync,
		"log.segment.delete.delay.ms":                      "500",
		"group.share.min.heartbeat.interval.ms":            "500",
		"group.share.heartbeat.interval.ms":                "500",
		"group.share.assignment.interval.ms":               "0",
	}
}

// startBroker starts the broker with this name. Kafka gets the heap and the garbage collector of its start script.
func (s *session) startBroker(ctx context.Context, name string, nodes int, more map[string]string) (*broker, error) {
	s.logProgress("starting %s with %d nodes", name, nodes)
	dir, err := os.MkdirTemp(s.tempDir, "broker.")
	if err != nil {
		return nil, err
	}
	b := &broker{name: name, dir: dir}
	setup := local.Setup{
		Binary: name, Dir: dir, Nodes: nodes, Properties: commonProperties(nodes), Debug: !b.isKafka(),
		StartTimeout: workTimeout,
	}
	maps.Copy(setup.Properties, more)
	switch name {
	case own:
		setup.Binary = s.odradek
	case kafkaFsync:
		setup.Properties["log.flush.interval.messages"] = "1"
	}
	if b.isKafka() {
		setup.Properties["log.initial.task.delay.ms"] = "500" // until the first deletion
		setup.Kafka = &local.Kafka{JVM: []string{"-Xmx1g", "-Xms1g", "-XX:+UseG1GC"}}
		setup.Kafka.Jars, err = conformance.FetchKafka(ctx)
	} else {
		maps.Copy(setup.Properties, s.properties)
	}
	if err == nil && nodes == 1 {
		b.secure, err = newSecureListeners(dir, setup.Properties)
		setup.Listener = b.secure.listeners
	}
	if err == nil {
		b.Cluster, err = local.Start(ctx, setup)
	}
	if err != nil {
		return nil, fmt.Errorf("start %s: %w", name, err)
	}
	b.addr = strings.Join(b.BootstrapServers(), ",")
	return b, nil
}

// sharedBroker returns the shared broker with this name and size, and starts it if necessary.
func (s *session) sharedBroker(ctx context.Context, name string, nodes int) (*broker, error) {
	if len(s.shared) > 0 && len(s.shared[0].Nodes) != nodes {
		if err := s.stopShared(); err != nil {
			return nil, err
		}
	}
	if i := slices.IndexFunc(s.shared, func(b *broker) bool { return b.name == name }); i >= 0 {
		return s.shared[i], nil
	}
	b, err := s.startBroker(ctx, name, nodes, nil)
	if err == nil {
		s.shared = append(s.shared, b)
	}
	return b, err
}

func (s *session) stopShared() (err error) {
	for _, b := range s.shared {
		err = errors.Join(err, b.stop())
	}
	s.shared = nil
	return err
}

// stop kills the nodes and deletes their data.
func (b *broker) stop() error { return errors.Join(b.Close(), os.RemoveAll(b.dir)) }

func (b *broker) newClient(opts ...kgo.Opt) (*kgo.Client, error) {
	opts = append(opts, kgo.SeedBrokers(strings.Split(b.addr, ",")...), kgo.MetadataMinAge(metadataMinAge))
	return kgo.NewClient(opts...)
}

// hasFiles reports whether a node has a directory of the topic, also one that waits for its removal.
func (b *broker) hasFiles(topic string) bool {
	return slices.ContainsFunc(b.Nodes, func(n *local.Node) bool {
		found, _ := filepath.Glob(filepath.Join(n.Data, topic+"-*")) // the pattern is valid
		return len(found) > 0
	})
}
