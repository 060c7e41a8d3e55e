package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/torture/local"
)

const maxNodes = 3

// commonProperties keep the files small, and the starts fast.
var commonProperties = []string{
	"log.dirs={node}/a", "odradek.reserve.bytes=0", "odradek.journal.bytes=65536", "odradek.journal.batch.bytes=4096",
	"broker.heartbeat.interval.ms=50", "log.index.interval.bytes=1", "auto.create.topics.enable=false",
	"offsets.topic.num.partitions=1", "offsets.topic.replication.factor=1",
	"transaction.state.log.num.partitions=1", "transaction.state.log.replication.factor=1",
	"transaction.state.log.min.isr=1", "share.coordinator.state.topic.num.partitions=1",
	"share.coordinator.state.topic.replication.factor=1", "share.coordinator.state.topic.min.isr=1",
}

// alarmPattern matches what a node must not log after a mere power cut.
var alarmPattern = regexp.MustCompile(
	`\b(ERROR|FATAL)\b|\bWARN\b.*(damage|\blost\b|\bloss\b|missing|rebuilt|older copy)`,
)

// cluster is the nodes of a script, with all their files below one directory.
type cluster struct {
	dir    string
	nodes  []*local.Node
	client *kgo.Client
	admin  *kadm.Client

	mu     sync.Mutex
	alarms []string // lines of the logs
}

// newCluster writes the configurations to scratch. addrs has two addresses for each node.
func newCluster(s *script, binary, dir, scratch string, addrs []string) (c *cluster, err error) {
	c = &cluster{dir: dir}
	var voters, seeds []string
	for i := range max(s.voters, 1) {
		voters = append(voters, fmt.Sprintf("%d@%s", i+1, addrs[2*i+1]))
	}
	for i := range len(voters) + s.otherBrokers {
		id := local.Identity{ID: i + 1, Addr: addrs[2*i], Controller: addrs[2*i+1], Voters: strings.Join(voters, ",")}
		lines := slices.Concat(commonProperties, s.properties)
		if i >= len(voters) {
			lines = append(lines, "process.roles=broker", "listeners=PLAINTEXT://"+id.Addr)
		}
		values := strings.NewReplacer(
			"{node}", c.path(nodeDir(id.ID)), "{store}", c.storeURL(), "{controller}", addrs[1])
		text := values.Replace(strings.Join(lines, "\n"))
		n, err := local.NewNode(binary, filepath.Join(scratch, fmt.Sprint("node", id.ID)), id, text)
		if err != nil {
			return nil, err
		}
		n.OnLog = c.noteAlarm
		c.nodes, seeds = append(c.nodes, n), append(seeds, id.Addr)
	}
	c.client, err = c.dial(kgo.SeedBrokers(seeds...))
	c.admin = kadm.NewClient(c.client)
	return c, err
}

// nodeDir returns the parent of a node's log directories. The node has to create it.
func nodeDir(id int) string { return fmt.Sprint("disk/node", id) }

const storeDir = "backup/store"

func (c *cluster) path(name string) string { return filepath.Join(c.dir, name) }

func (c *cluster) storeURL() string { return "file://" + c.path(storeDir) }

func (c *cluster) dial(options ...kgo.Opt) (*kgo.Client, error) {
	return kgo.NewClient(append([]kgo.Opt{
		kgo.SeedBrokers(c.nodes[0].Addr), kgo.MetadataMinAge(10 * time.Millisecond), kgo.DisableClientMetrics(),
		kgo.RetryBackoffFn(func(int) time.Duration { return pollInterval }), kgo.ProducerLinger(0),
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchCompression(kgo.NoCompression()),
	}, options...)...)
}

func (c *cluster) noteAlarm(id int, line string) {
	if alarmPattern.MatchString(line) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.alarms = append(c.alarms, fmt.Sprintf("node %d logs: %s", id, line))
	}
}

// alarm returns the first line of a log that reports damage or an error, except for those that match allowed.
func (c *cluster) alarm(allowed *regexp.Regexp) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, line := range c.alarms {
		if allowed == nil || !allowed.MatchString(line) {
			return errors.New(line)
		}
	}
	return nil
}

// start starts some nodes, and waits until they accept clients.
func start(ctx context.Context, nodes ...*local.Node) error {
	for _, n := range nodes {
		if err := n.Start(); err != nil {
			return err
		}
	}
	for _, n := range nodes {
		if err := n.AwaitReady(ctx); err != nil {
			return err
		}
	}
	return nil
}

// command returns a command of odradek. Its arguments may contain {config}, {broker} and {store}, of a node.
func (c *cluster) command(ctx context.Context, id int, line string) *exec.Cmd {
	n := c.nodes[id-1]
	replacer := strings.NewReplacer("{config}", n.Config, "{broker}", n.Addr, "{store}", c.storeURL(), "{dir}", c.dir)
	args := strings.Fields(line)
	for i := range args {
		args[i] = replacer.Replace(args[i])
	}
	cmd := exec.CommandContext(ctx, n.Binary, args...)
	cmd.Env = append(os.Environ(), n.Env...)
	return cmd
}

// run runs a command. Its error has the output.
func (c *cluster) run(ctx context.Context, id int, line string) error {
	if output, err := c.command(ctx, id, line).CombinedOutput(); err != nil {
		return fmt.Errorf("odradek %s: %w: %s", line, err, output)
	}
	return nil
}

func (c *cluster) close() (err error) {
	c.client.Close()
	for _, n := range c.nodes {
		err = errors.Join(err, n.Kill())
	}
	return err
}

const pollInterval = 10 * time.Millisecond

// errWrong marks a result that a later attempt cannot make right.
var errWrong = errors.New("wrong")

// eventually calls try until it succeeds, or fails with errWrong.
func eventually(ctx context.Context, try func() error) error {
	for pause := pollInterval; ; pause = min(pause+pause/4, 20*pollInterval) {
		err := try()
		if err == nil || errors.Is(err, errWrong) {
			return err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", context.Cause(ctx), err)
		case <-time.After(pause):
		}
	}
}
