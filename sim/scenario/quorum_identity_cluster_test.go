package scenario_test

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/controller"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/metrics"
	"odradek/node/record"
	"odradek/node/wire"
	"odradek/sim/cluster"
	"odradek/sim/invariant"
	"odradek/sim/production"
	"odradek/sim/world"
)

// twoLogs is a cluster in which a second metadata log may come into being. invariant.Lineage checks all its steps.
type twoLogs struct {
	t       *testing.T
	w       *world.World
	layout  twoLogsLayout
	params  cluster.Params
	brokers []*world.Node
	voters  []*world.Node

	clusterID string // with which voters are formatted from now on; "": the first one

	machines map[*world.Node][]env.Machine
	logs     map[*world.Node]string // with the errors that ended its processes
}

// twoLogsLayout are the variants of a twoLogs cluster. It has three brokers and three voters.
type twoLogsLayout struct {
	combined  bool // the brokers are the voters
	dynamic   bool // every empty voter is formatted with the same --initial-controllers
	snapshots bool // are frequent
}

const recoverCommand = "odradek cluster recover --config FILE"

func newTwoLogs(t *testing.T, layout twoLogsLayout) *twoLogs {
	c := &twoLogs{t: t, w: world.NewWorld(5), layout: layout, machines: map[*world.Node][]env.Machine{},
		logs: map[*world.Node]string{}}
	t.Cleanup(c.w.Close)
	c.params = cluster.Params{Brokers: 3, Controllers: 3, Shards: []int{1, 1, 1}, Replicas: 3, MinISR: 1,
		SessionTimeout: 9 * time.Second, MaxReplicaLag: 30 * time.Second,
		MaxFetchWait: 5 * time.Second, FetchBackoff: time.Second}
	if layout.combined {
		c.params.Controllers = 0
	}
	if layout.snapshots {
		c.params.SnapshotBytes = 300
	}
	c.w.Inspector = &invariant.Lineage{}
	c.w.OnLog = func(n *world.Node, line string) { c.logs[n] += line + "\n" }
	for range c.params.Nodes() {
		n := c.w.AddNode(c.boot, world.DataDir)
		n.OnStopped = func(err error) { c.logs[n] += fmt.Sprintf("stopped: %v\n", err) }
	}
	c.brokers, c.voters = c.w.Nodes()[:3], c.w.Nodes()[c.params.Controllers:]
	c.awaitReady(c.w.Nodes()...)
	return c
}

func (c *twoLogs) settings(n *world.Node) []config.Setting {
	all := append(c.params.Settings(n.Index()), cluster.Millis(cluster.RetentionCheckKey, time.Minute))
	if !c.layout.dynamic {
		return all
	}
	var addresses []string
	for _, i := range c.params.Voters() {
		addresses = append(addresses, world.Addr(i, world.Controller))
	}
	all = slices.DeleteFunc(all, func(s config.Setting) bool { return s.Key == "controller.quorum.voters" })
	return append(all, config.Setting{Key: "controller.quorum.bootstrap.servers", Value: strings.Join(addresses, ",")})
}

func (c *twoLogs) config(n *world.Node) *config.Broker {
	b, _, err := config.Load(c.settings(n), nil)
	if err != nil {
		c.t.Fatal(err)
	}
	return b
}

func (c *twoLogs) boot(b world.Boot) []env.Machine {
	n := c.w.Nodes()[b.Node]
	if c.layout.dynamic && slices.Contains(c.params.Voters(), b.Node) && len(c.files(n, "")) == 0 {
		c.format(n)
	}
	c.machines[n] = production.With(c.settings(n), nil, b)
	return c.machines[n]
}

// format does what the start script of a container does.
func (c *twoLogs) format(n *world.Node) {
	options := controller.FormatOptions{ClusterID: cmp.Or(c.clusterID, "c")}
	for _, i := range c.params.Voters() {
		options.InitialControllers = append(options.InitialControllers,
			fmt.Sprintf("%d@%s:%v", i+1, world.Addr(i, world.Controller), env.UUID{0: byte(i + 1)}))
	}
	files, err := controller.Format(c.config(n), options, c.w.WallClock(), rand.New(rand.NewPCG(1, 1)))
	if err != nil {
		c.t.Fatal(err)
	}
	for _, f := range files {
		n.Disk().WriteFile(f.Path, f.Data)
	}
}

// files returns a copy of the files of a node whose path contains a text.
func (c *twoLogs) files(n *world.Node, text string) map[string][]byte {
	all := map[string][]byte{}
	for _, path := range n.Disk().Paths() {
		if data, ok := n.Disk().Cached(path); ok && strings.Contains(path, text) {
			all[path] = slices.Clone(data)
		}
	}
	return all
}

// backUp copies the files whose path contains a text. The result kills the nodes and restores these files.
func (c *twoLogs) backUp(nodes []*world.Node, text string) (restore func()) {
	var copies []map[string][]byte
	for _, n := range nodes {
		copies = append(copies, c.files(n, text))
	}
	return func() {
		for i, n := range nodes {
			n.Kill()
			for _, path := range n.Disk().Paths() {
				if strings.Contains(path, text) && path != world.DataDir {
					n.Disk().RemoveAll(path)
				}
			}
			for _, path := range slices.Sorted(maps.Keys(copies[i])) {
				n.Disk().WriteFile(path, copies[i][path])
			}
		}
	}
}

func each(nodes []*world.Node, actions ...func(*world.Node)) {
	for _, action := range actions {
		for _, n := range nodes {
			action(n)
		}
	}
}

// run runs the world, and fails at a panic. A violated invariant is left to expectNoMixing.
func (c *twoLogs) run(d time.Duration) {
	c.t.Helper()
	c.w.RunFor(d)
	if err := c.w.Crash(); err != nil {
		c.t.Fatal(err)
	}
}

func (c *twoLogs) expectNoMixing() {
	c.t.Helper()
	if err := c.w.Violation(); err != nil {
		c.t.Fatal(err)
	}
}

func (c *twoLogs) awaitReady(nodes ...*world.Node) {
	c.t.Helper()
	for _, n := range nodes {
		for end := c.w.Now() + time.Minute; n.Down() || n.Readiness() != nil; c.run(200 * time.Millisecond) {
			c.expectNoMixing()
			if c.w.Now() > end {
				c.t.Fatalf("node %d is not ready:\n%s", n.Index()+1, c.logs[n])
			}
		}
	}
}

func (c *twoLogs) image(n *world.Node) *meta.Image {
	return c.machines[n][0].(*controller.Controller).Image()
}

func (c *twoLogs) request(to *world.Node, req kmsg.Request) (kmsg.Response, error) {
	var frame []byte
	conn := c.w.Dial(to, func(b []byte) { frame = slices.Clone(b) }, func() {})
	conn.Send(wire.AppendRequest(nil, 1, "test", req))
	c.w.RunUntil(5*time.Second, func() bool { return frame != nil })
	resp, _, err := wire.ParseResponse(frame, req)
	return resp, err
}

// tryProduce reports whether one of the brokers acknowledges a record.
func (c *twoLogs) tryProduce(brokers []*world.Node, topic string) bool {
	b := record.NewBuilder(record.NewCompressor())
	b.Append(record.Record{Timestamp: c.w.WallClock(), Value: []byte("v")})
	batch, err := b.Build()
	if err != nil {
		c.t.Fatal(err)
	}
	req := produceRequest(batch)
	req.Topics[0].Topic = topic
	return slices.ContainsFunc(brokers, func(n *world.Node) bool {
		resp, err := c.request(n, req)
		return err == nil && resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode == 0
	})
}

// tryCreate creates a topic through a broker, and returns the error code.
func (c *twoLogs) tryCreate(through *world.Node, name string, replicas int16) int16 {
	req := kmsg.NewPtrCreateTopicsRequest()
	req.Version, req.TimeoutMillis = 7, 3000
	req.Topics = []kmsg.CreateTopicsRequestTopic{{Topic: name, NumPartitions: 1, ReplicationFactor: replicas}}
	resp, err := c.request(through, req)
	if err != nil {
		return -1
	}
	return resp.(*kmsg.CreateTopicsResponse).Topics[0].ErrorCode
}

// create creates topics with three replicas and a record, and waits until the history files have them.
func (c *twoLogs) create(names ...string) {
	c.t.Helper()
	for _, name := range names {
		if code := c.tryCreate(c.brokers[0], name, 3); code != 0 {
			c.t.Fatalf("topic %s: error %d", name, code)
		}
	}
	c.run(2 * time.Second)
	for _, name := range names {
		if !c.tryProduce(c.brokers, name) {
			c.t.Fatalf("topic %s takes no record", name)
		}
	}
}

// expectReport checks that nodes run, are not ready, and have logged a text and the command that helps.
func (c *twoLogs) expectReport(nodes []*world.Node, text string) {
	c.t.Helper()
	for _, n := range nodes {
		log := c.logs[n]
		isReported := strings.Contains(log, text) && strings.Contains(log, recoverCommand)
		if n.Down() || !isReported || strings.Contains(log, "add-voter") {
			c.t.Fatalf("node %d must run and log %q and the recovery, but not add-voter:\n%s", n.Index()+1, text, log)
		}
		if reason := fmt.Sprint(n.Readiness()); !strings.Contains(reason, recoverCommand) {
			c.t.Errorf("readiness of node %d: %s", n.Index()+1, reason)
		}
	}
}

// expectConflict is expectReport for nodes that have met another log.
func (c *twoLogs) expectConflict(nodes []*world.Node, text string) {
	c.t.Helper()
	c.expectNoMixing()
	c.expectReport(nodes, text)
	for _, n := range nodes {
		if sumMetrics(n)[metrics.QuorumConflicts] == 0 {
			c.t.Errorf("node %d counts no conflict", n.Index()+1)
		}
	}
}

// expectTopics checks that nodes have topics in their metadata log or image, and have kept their partitions.
func (c *twoLogs) expectTopics(nodes []*world.Node, names ...string) {
	c.t.Helper()
	for _, n := range nodes {
		var metadata []byte
		for _, data := range c.files(n, "__cluster_metadata-0/") {
			metadata = append(metadata, data...)
		}
		for _, name := range names {
			if !strings.Contains(string(metadata), name) {
				c.t.Errorf("the metadata log of node %d has lost the topic %s", n.Index()+1, name)
			}
			if slices.Contains(c.brokers, n) && len(c.files(n, "/"+name+"-0/")) == 0 {
				c.t.Errorf("node %d has lost its partition of %s", n.Index()+1, name)
			}
		}
	}
}
