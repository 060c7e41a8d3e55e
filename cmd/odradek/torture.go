package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"syscall"
	"time"

	"github.com/alecthomas/kong"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/console"
	"odradek/torture"
)

// tortureCmd tests a real cluster: torture_local.go starts one, and torture_results.go writes the files.
type tortureCmd struct {
	BootstrapServer []string `group:"cluster" short:"b" help:"Test the running cluster with these brokers." placeholder:"HOST:PORT"`
	CommandConfig   string   `group:"cluster" help:"Properties file of a Kafka client with the settings for TLS and SASL." env:"ODRADEK_COMMAND_CONFIG" placeholder:"FILE"`
	Local           string   `group:"cluster" help:"Start a cluster on this machine, and test it: odradek or kafka." placeholder:"BROKER"`
	Nodes           int      `group:"cluster" help:"Nodes of the local cluster." default:"3"`
	Set             []string `group:"cluster" help:"A property of the local nodes. May be repeated." placeholder:"KEY=VALUE" sep:"none"`
	Feature         []string `group:"cluster" help:"A feature level of the local Kafka, such as transaction.version=1." placeholder:"NAME=LEVEL"`
	KafkaLibs       string   `group:"cluster" help:"Directory with the jars of the local Kafka. Default: download 4.4.0 with Maven." placeholder:"DIR"`

	For               time.Duration `group:"load" help:"Length of the run." default:"1m" placeholder:"TIME"`
	Workloads         []string      `group:"load" help:"Any of log, classic, consumer, transactions, compaction, share, key-order. Default: all." placeholder:"NAME"`
	Rate              int           `group:"load" help:"Most records per second, of all workloads together. A record has about 120 bytes." default:"200"`
	Acks              string        `group:"load" help:"Acks of the workload log: all or 1. A lost record is an anomaly with both." enum:"all,1" default:"all"`
	Prefix            string        `group:"load" help:"Start of the names of all topics, groups and transactional ids." default:"odradek-torture"`
	Partitions        int32         `group:"load" help:"Partitions of each topic." default:"3"`
	ReplicationFactor int16         `group:"load" help:"Replicas of each partition. Default: 3, or all brokers if there are fewer." placeholder:"N"`
	TopicConfig       []string      `group:"load" help:"A config of each topic. May be repeated." placeholder:"KEY=VALUE" sep:"none"`
	RequestTimeout    time.Duration `group:"load" help:"Timeout of a request." default:"5s"`

	Faults          []string      `group:"faults" help:"Inject these kinds of faults in turn, into random nodes." placeholder:"KIND"`
	Nemesis         string        `group:"faults" help:"Program that injects and heals faults. Without --faults it gets kill." placeholder:"FILE"`
	AtOnce          int           `group:"faults" help:"Most nodes that one fault affects." default:"1"`
	FaultLength     time.Duration `group:"faults" help:"Longest time from a fault to its healing." default:"15s"`
	Seed            *uint64       `group:"faults" help:"Draw the nodes and times of the faults from this seed. Default: a random one." placeholder:"N"`
	Plan            string        `group:"faults" help:"Follow these steps instead of drawing faults." placeholder:"STEPS"`
	RecoveryTimeout time.Duration `group:"faults" help:"Time for the start, and for the recovery from each fault." default:"3m"`

	Report  string `group:"output" help:"Write an HTML page with the timeline." placeholder:"FILE"`
	JUnit   string `group:"output" name:"junit" help:"Write the result as JUnit XML." placeholder:"FILE"`
	JSON    string `group:"output" help:"Write the result as JSON, with the unavailability after each fault." placeholder:"FILE"`
	History string `group:"output" help:"Write the client operations, for odradek check." placeholder:"FILE"`

	logs *nodeLogs // nil unless a page shows the lines of local nodes
}

// tortureFlagGroups are the headings of its flags, besides those of simFlagGroups.
var tortureFlagGroups = []kong.Group{
	{Key: "cluster", Title: "Which cluster:"}, {Key: "load", Title: "Load:"}, {Key: "faults", Title: "Faults:"},
}

// Help returns the text of --help above the flags.
func (*tortureCmd) Help() string {
	return `Clients write and read topics of their own, through faults if you name any. Then everything is
read again, and the history is checked: no acknowledged record or offset may be lost, repeated or reordered. See
docs/evaluate/torture.md.

Examples:

  odradek torture --bootstrap-server HOST:9092 --for 2m            any broker with Kafka's protocol; no faults
  odradek torture --local odradek --faults kill,pause,partition
  odradek torture --local kafka --faults kill                      needs Java and Maven
  odradek torture --bootstrap-server HOST:9092 --nemesis ./script  runs "script kill 2", then "script heal 2 kill"
  odradek torture --local odradek --plan 'wait 3s; kill 1,2; wait 5s; heal 1,2; recover; wait 3s'

Faults of a local cluster:

  kill, pause    SIGKILL, SIGSTOP
  partition      cut the node off from the other nodes
  isolate        cut it off from clients as well
  delay          add 300 ms to all its traffic, in each direction
  stall          hold back the open connections of its clients; new ones work
  power-cut      kill it, and lose what it has not synced, on ext4 (needs root)

These need root and FUSE:

  lose-unsynced  kill it, and lose all data and names that it has not synced
  tear-writes    the same, but keep a random part of them
  fail-sync      fail its syncs for a moment; restart it when the fault is healed
  flip-bit       flip one bit in one of its segments

Exit codes:

  0  the run is valid
  1  it is invalid: an anomaly, no recovery, or almost no success
  2  it could not run to its end, or could not clean up`
}

// Exit codes of the torture command besides 0.
const (
	exitTortureInvalid  = 1
	exitTortureUnusable = 2
)

// maxLocalNodes is the limit of "odradek dev". Each node takes a process and up to five ports.
const maxLocalNodes = 100

// Run runs the test and prints its result.
func (c *tortureCmd) Run(parsed *kong.Context) error {
	// Signals stay caught until the end: a second Ctrl-C, or a closed pipe, must not leave a fault in place.
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	defer context.AfterFunc(ctx, func() { logTorture("interrupted: healing and cleaning up") })()
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)

	started := time.Now()
	result, err := c.run(ctx, flagsOf(parsed))
	if result != nil && (err == nil || !result.Valid()) {
		fmt.Println(result)
	}
	if result != nil {
		err = errors.Join(err, c.writeFiles(result, err, started))
	}
	switch {
	case result != nil && !result.Valid() && err != nil:
		return exitError{exitTortureInvalid, err.Error()}
	case result != nil && !result.Valid():
		return exitError{code: exitTortureInvalid}
	case err != nil:
		return exitError{exitTortureUnusable, err.Error()}
	}
	return nil
}

func logTorture(text string) { fmt.Fprintln(os.Stderr, text) }

func (c *tortureCmd) run(ctx context.Context, flags flagSet) (*torture.Result, error) {
	if err := c.checkFlags(flags); err != nil {
		return nil, err
	}
	faults, err := c.faults()
	if err != nil {
		return nil, err
	}
	config, err := c.config()
	if err := errors.Join(err, checkWritable(c.Report, c.JUnit, c.JSON, c.History)); err != nil {
		return nil, err
	}
	if c.Local != "" {
		return c.runLocal(ctx, config, faults)
	}
	connection := cluster.Flags{BootstrapServer: c.BootstrapServer, CommandConfig: c.CommandConfig}
	return runTorture(ctx, connection, config, faults)
}

func runTorture(ctx context.Context, to cluster.Flags, c torture.Config, f torture.Faults) (*torture.Result, error) {
	to.RequestTimeout = c.RequestTimeout
	cl, err := to.Dial(ctx)
	if err != nil {
		return nil, err
	}
	c.Client = append(cl.Opts(), kgo.SeedBrokers(to.Addrs()...)) // a fault may hit the server that has responded
	cl.Close()
	return torture.Run(ctx, c, f)
}

// checkFlags returns an error for flags that contradict each other, or would have no effect.
func (c *tortureCmd) checkFlags(flags flagSet) error {
	has := func(names ...string) bool { return slices.ContainsFunc(names, flags.has) }
	drawsFaults := c.Plan == "" && has("faults", "nemesis")
	for _, rule := range []struct {
		isBroken bool
		text     string
	}{
		{has("local") == has("bootstrap-server"), "name the cluster with either --bootstrap-server or --local"},
		{has("local") && c.Local != "odradek" && c.Local != "kafka", "--local must be odradek or kafka"},
		{has("local") && has("nemesis"), "--nemesis is for --bootstrap-server; a local cluster needs only --faults"},
		{has("local") && has("command-config"), "--command-config is for --bootstrap-server"},
		{!has("local") && has("nodes", "set"), "--nodes and --set need --local"},
		{c.Local != "kafka" && has("feature", "kafka-libs"), "--feature and --kafka-libs need --local kafka"},
		{!has("local", "nemesis") && has("faults", "plan"), "faults in a running cluster need --nemesis"},
		{has("plan") && has("faults", "for"), "--plan sets the faults and the length: remove --faults and --for"},
		{(has("plan") && c.Plan == "") || (has("faults") && len(c.Faults) == 0) || (has("nemesis") && c.Nemesis == ""),
			"--plan, --faults and --nemesis must not be empty; leave them out for a run without faults"},
		{!drawsFaults && has("seed", "at-once", "fault-length"), "--seed, --at-once and --fault-length need --faults"},
		{min(c.Nodes, c.Rate, c.AtOnce, int(c.Partitions)) < 1,
			"--nodes, --rate, --at-once and --partitions must be 1 or more"},
		{c.Nodes > maxLocalNodes, fmt.Sprintf("--nodes must be %d or less", maxLocalNodes)},
		{min(c.For, c.FaultLength, c.RequestTimeout, c.RecoveryTimeout) <= 0, "times must be positive"},
		{slices.ContainsFunc(c.Faults, func(kind string) bool { return !torture.IsFault(kind) }),
			"heal, wait and recover are steps of a plan, not faults"},
	} {
		if rule.isBroken {
			return errors.New(rule.text)
		}
	}
	return nil
}

func (c *tortureCmd) faults() (f torture.Faults, err error) {
	f = torture.Faults{For: c.For, Kinds: c.Faults, AtOnce: c.AtOnce, MaxLength: c.FaultLength}
	if c.Nemesis != "" {
		path, err := exec.LookPath(c.Nemesis)
		if err != nil {
			return f, fmt.Errorf("--nemesis needs the path of a program, such as ./script: %w", err)
		}
		f.Nemesis = torture.Script{Path: path, Output: os.Stderr}
		if len(f.Kinds) == 0 {
			f.Kinds = []string{"kill"}
		}
	}
	if c.Plan != "" {
		f.Kinds = nil
		f.Plan, err = torture.ParsePlan(c.Plan)
		if err != nil {
			return f, fmt.Errorf("--plan: %w", err)
		}
	}
	if c.Seed == nil && len(f.Kinds) > 0 {
		c.Seed = new(rand.Uint64N(1_000_000))
	}
	if c.Seed != nil {
		f.Seed = *c.Seed
	}
	return f, nil
}

func (c *tortureCmd) config() (torture.Config, error) {
	topicConfigs, err := console.ParseProperties(c.TopicConfig)
	if err != nil {
		return torture.Config{}, fmt.Errorf("--topic-config: %w", err)
	}
	config := torture.Config{
		Workloads: c.Workloads, Rate: c.Rate, LeaderAck: c.Acks == "1",
		Prefix: c.Prefix, Partitions: c.Partitions, ReplicationFactor: c.ReplicationFactor,
		TopicConfigs:   topicConfigs,
		RequestTimeout: c.RequestTimeout, RecoveryTimeout: c.RecoveryTimeout, Log: logTorture,
	}
	return config, config.Validate()
}
