package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"time"

	"odradek/checker/report"
	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/console"
	"odradek/conformance"
	"odradek/torture"
	"odradek/torture/local"
)

// runLocal tests a cluster in a temporary directory, which it keeps if the run is invalid or fails.
func (c *tortureCmd) runLocal(ctx context.Context, config torture.Config, f torture.Faults) (*torture.Result, error) {
	setup, err := c.localSetup(ctx, f)
	if err != nil {
		return nil, err
	}
	setup.Dir, err = os.MkdirTemp("", "odradek-torture-")
	if err != nil {
		return nil, err
	}
	logTorture(fmt.Sprintf("starting %d nodes of %s in %s", c.Nodes, c.Local, setup.Dir))
	nodes, err := local.Start(ctx, setup)
	if err != nil {
		return nil, errors.Join(cmp.Or(context.Cause(ctx), err), os.RemoveAll(setup.Dir))
	}
	f.Nemesis, config.Health, config.Brokers = nodes, nodes.Err, c.Nodes
	config.Strict, config.KeepTopics = setup.Kafka == nil, true
	result, err := runTorture(ctx, cluster.Flags{BootstrapServer: nodes.BootstrapServers()}, config, f)
	if closeErr := nodes.Close(); closeErr != nil {
		return result, errors.Join(err, closeErr)
	}
	if (result != nil && !result.Valid()) || (err != nil && ctx.Err() == nil) {
		logTorture("the logs and data of the nodes stay in " + setup.Dir)
		return result, err
	}
	return result, errors.Join(err, os.RemoveAll(setup.Dir))
}

func (c *tortureCmd) localSetup(ctx context.Context, f torture.Faults) (s local.Setup, err error) {
	s = local.Setup{Nodes: c.Nodes, Properties: c.localProperties(), Faults: f.Kinds, StartTimeout: c.RecoveryTimeout}
	s.OnFault = func(text string) { logTorture("         " + text) } // below the text of the step
	for _, step := range f.Plan {
		if torture.IsFault(step.Verb) && !slices.Contains(s.Faults, step.Verb) {
			s.Faults = append(s.Faults, step.Verb)
		}
	}
	overrides, err := console.ParseProperties(c.Set)
	if err != nil {
		return s, fmt.Errorf("--set: %w", err)
	}
	maps.Copy(s.Properties, overrides)
	if c.Report != "" {
		c.logs = &nodeLogs{}
		s.OnLog = c.logs.add
	}
	if c.Local == "odradek" {
		s.Binary, err = os.Executable()
		return s, err
	}
	if _, err := exec.LookPath("java"); err != nil {
		return s, fmt.Errorf("--local kafka needs Java 17 or later: %w", err)
	}
	s.Kafka = &local.Kafka{Jars: c.KafkaLibs, JVM: conformance.SmallJVM, Features: c.Feature}
	if c.KafkaLibs == "" {
		s.Kafka.Jars, err = conformance.FetchKafka(ctx)
		if err != nil {
			return s, fmt.Errorf("cannot download Kafka; install Maven, or name its jars with --kafka-libs: %w", err)
		}
	}
	return s, nil
}

// localProperties returns settings with which a cluster of this size loses nothing while a minority fails.
func (c *tortureCmd) localProperties() map[string]string {
	replicas := fmt.Sprint(min(c.Nodes, 3))
	minISR := fmt.Sprint(min(c.Nodes, 2))
	properties := map[string]string{
		"min.insync.replicas":                      minISR,
		"offsets.topic.replication.factor":         replicas,
		"offsets.topic.num.partitions":             "3",
		"transaction.state.log.replication.factor": replicas,
		"transaction.state.log.min.isr":            minISR,
		"transaction.state.log.num.partitions":     "3",

		"share.coordinator.state.topic.replication.factor": replicas,
		"share.coordinator.state.topic.min.isr":            minISR,
		"share.coordinator.state.topic.num.partitions":     "3",
		"group.initial.rebalance.delay.ms":                 "0",
		"log.cleaner.backoff.ms":                           "2000",
	}
	if c.Local == "kafka" {
		properties["log.cleaner.dedupe.buffer.size"] = "8388608"         // the default takes a third of the heap
		properties["initial.broker.registration.timeout.ms"] = "3600000" // otherwise it exits without a quorum
	}
	return properties
}

// nodeLogs collects the log lines of local nodes for the report page.
type nodeLogs struct {
	mu    sync.Mutex
	lines []report.LogLine // with Unix times
}

// maxLogLines keeps the page of a long run small. Beyond it, lines of the level INFO are dropped.
const maxLogLines = 50_000

func (l *nodeLogs) add(node int, line string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	isContinuation := line == "" || line[0] == '\t' // Kafka's configuration and stack traces
	if isContinuation || (len(l.lines) >= maxLogLines && strings.Contains(line, " INFO ")) {
		return
	}
	l.lines = append(l.lines, report.LogLine{At: time.Now().UnixNano(), Node: int32(node), Text: line})
}

// during returns the lines of a time that begins at start, with times that count from there. The nodes must have
// exited.
func (l *nodeLogs) during(start time.Time, length time.Duration) (lines []report.LogLine) {
	if l == nil {
		return nil
	}
	for _, line := range l.lines {
		line.At -= start.UnixNano()
		if line.At >= 0 && line.At <= int64(length) {
			lines = append(lines, line)
		}
	}
	return lines
}
