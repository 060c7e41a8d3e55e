package scenario_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"odradek/node/adopt"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/recovery"
	"odradek/node/storage/segment"
	"odradek/sim/world"
)

// There is no Kafka in the simulator. These tests get its files from the way back, and do the work of its cleaner.

type planner func(*env.Task, *config.Broker, bool) (*adopt.Plan, error)

func applying(makePlan planner) func(*env.Task, *config.Broker) error {
	return func(t *env.Task, b *config.Broker) error {
		p, err := makePlan(t, b, false)
		if err != nil {
			return err
		}
		if err := p.Apply(t); err != nil {
			return fmt.Errorf("%w: %v", err, p.Findings)
		}
		return nil
	}
}

// adoptedCluster has the topic "t", with three records in each segment, and holes in all replicas.
type adoptedCluster struct {
	*accidentCluster
	values []string
	log    logCounter
}

// isHole selects whole segments, such as the first; batches at the beginning, in the middle and at the end of others;
// those around the change of the leader epoch; and one of the active segment.
func isHole(offset int64) bool {
	return slices.Contains([]int64{0, 1, 2, 3, 7, 11, 15, 16, 17, 20, 21, 29, 30, 31, 32, 33, 56, 58}, offset)
}

func newAdoptedCluster(t *testing.T, more ...config.Setting) *adoptedCluster {
	c := &adoptedCluster{accidentCluster: &accidentCluster{rackCluster: newRackCluster(t, append(more,
		config.Setting{Key: "log.scrub.interval.ms", Value: "5000"},
		config.Setting{Key: "log.cleaner.backoff.ms", Value: "500"})...)}}
	c.create(allReplicas)
	c.configure("internal.segment.bytes=1024")
	c.append(31)
	c.restart(func() {})
	c.append(29)
	c.restart(func() {
		for node, n := range c.w.Nodes() {
			c.runTool(node, applying(adopt.ToKafka))
			removeBatches(n)
			c.runTool(node, applying(adopt.FromKafka))
		}
		c.deleteObjects("")
		c.w.LogTo(&c.log)
	})
	return c
}

func (c *adoptedCluster) append(records int) {
	for range records {
		value := fmt.Sprintf("%-230d", c.written)
		b := record.NewBuilder(nil)
		b.Append(record.Record{Timestamp: c.w.WallClock(), Key: []byte(value[:3]), Value: []byte(value)})
		batch, err := b.Build()
		if err != nil || c.produceBatch(batch) != 0 {
			c.t.Fatalf("record %d was not produced: %v", c.written, err)
		}
		if !isHole(int64(c.written)) {
			c.values = append(c.values, value)
		}
		c.written++
	}
	c.runFor(time.Second)
}

func removeBatches(n *world.Node) {
	for _, file := range (accidentRow{patterns: "t-0/*.log"}).paths(n) {
		data, _ := n.Disk().Cached(file)
		var kept []byte
		for b := range record.Batches(data) {
			if !isHole(b.BaseOffset()) {
				kept = append(kept, b...)
			}
		}
		n.Disk().WriteFile(file, kept)
		n.Disk().RemoveAll(strings.TrimSuffix(file, ".log") + segment.TimeSuffix)
	}
}

// restart stops all nodes, and starts them after a change of their files.
func (c *adoptedCluster) restart(change func()) {
	c.t.Helper()
	each(c.w.Nodes(), (*world.Node).Hold, c.stop)
	change()
	c.startAll()
	c.runFor(15 * time.Second)
	if p := c.partition(); len(p.ISR) != 3 {
		c.t.Fatalf("%+v, %v\n%s", p, c.w.Crash(), &c.log.text)
	}
	c.conns = nil
	c.connect(3)
	c.findLeader()
}

// expectIntact checks the records on all disks and those that a consumer gets.
func (c *adoptedCluster) expectIntact() {
	c.t.Helper()
	c.expectValues(c.values)
	for node := range c.w.Nodes() {
		c.expectOnDisk(node, c.values...)
	}
}

func (c *adoptedCluster) expectNoErrors() {
	c.t.Helper()
	if c.log.count("ERROR")+c.log.count("are damaged")+c.log.count(segment.SummaryFile) > 0 {
		c.t.Errorf("the nodes have logged\n%s", &c.log.text)
	}
}

// expectCovered checks that a node has no hole below an offset.
func (c *adoptedCluster) expectCovered(node int, end int64) {
	c.t.Helper()
	n, next := c.w.Nodes()[node], int64(0)
	for _, file := range (accidentRow{patterns: "t-0/*.log"}).paths(n) {
		data, _ := n.Disk().Cached(file)
		for b := range record.Batches(data) {
			if b.BaseOffset() == next {
				next = b.NextOffset()
			}
		}
	}
	if next < end {
		c.t.Errorf("node %d has a hole at offset %d\n%s", node+1, next, &c.log.text)
	}
}

func TestAdoptedHolesAreNoDamage(t *testing.T) {
	c := newAdoptedCluster(t)
	c.expectIntact()
	for offset := range int64(60) {
		want := offset
		for isHole(want) {
			want++
		}
		got := c.fetch(c.leader, c.leader, 13, offset, -1, 0)
		if len(got.RecordBatches) == 0 || record.Batch(got.RecordBatches).BaseOffset() != want {
			t.Errorf("offset %d: %+v", offset, got)
		}
	}
	if got := c.lookUp(0); got.Offset != 4 {
		t.Errorf("the first record by time: %+v", got)
	}
	c.append(4)
	for _, lost := range []string{"none", "t-0/" + segment.AdoptedFile, "t-0/*.snapshot", "t-0/recovery-point"} {
		c.expectNoErrors()
		each(c.w.Nodes(), (*world.Node).PowerCut)
		c.restart(func() {
			for _, n := range c.w.Nodes() {
				for _, file := range (accidentRow{patterns: lost}).paths(n) {
					n.Disk().RemoveAll(file)
				}
			}
		})
		c.append(1)
		c.expectIntact()
	}
	if c.log.count("are damaged") > 0 {
		t.Errorf("without recovery points:\n%s", &c.log.text)
	}
}

func TestAnAdoptedLogIsCopiedAndRepaired(t *testing.T) {
	file := func(base int64) string { return "/data/t-0/" + segment.FileName(base, segment.LogSuffix) }
	c := newAdoptedCluster(t)
	d := c.w.Nodes()[0].Disk()
	for _, damage := range []func(){
		func() { d.RemoveAll(file(12)) }, // after a hole
		func() { d.RemoveAll(file(18)) }, // after an empty segment
		func() { d.WriteFile(file(27), nil) },
		func() { damageBatch(d, file(6), 1) },
		func() {
			d.RemoveAll("/data/t-0/" + segment.AdoptedFile)
			d.RemoveAll("/data/t-0/" + segment.AdoptedCopyFile)
		},
		func() { d.RemoveAll("/data/t-0") },
	} {
		c.restart(damage)
		c.expectIntact()
	}
	c.expectCovered(0, 60)
}

func TestTheCleanerCoversAdoptedHoles(t *testing.T) {
	c := newAdoptedCluster(t)
	c.configure("cleanup.policy=compact")
	c.runFor(5 * time.Second)
	c.expectCovered(0, 57)
	c.restart(func() {})
	c.expectIntact()
	c.expectNoErrors()
}

func TestAnAdoptedLogIsTiered(t *testing.T) {
	c := newAdoptedCluster(t, storeSettings...)
	c.configure("remote.storage.enable=true", "local.retention.ms=1")
	c.runFor(3 * uploadTime)
	c.expectTiers(0, 60, 59, -1)
	c.expectValues(c.values)
}

// convert runs "odradek adopt" on stopped nodes.
func (c *twoLogs) convert(nodes []*world.Node, makePlan planner) {
	c.t.Helper()
	c.runOnFiles(nodes, applying(makePlan))
}

func (c *twoLogs) runOnFiles(nodes []*world.Node, task func(*env.Task, *config.Broker) error) {
	c.t.Helper()
	for _, n := range nodes {
		var err error
		n.RunTool(recovery.NewJob(func(t *env.Task) error {
			err = task(t, c.config(n))
			return nil
		}))
		if !c.w.RunUntil(time.Minute, n.Down) || err != nil {
			c.t.Fatalf("node %d: %v", n.Index()+1, err)
		}
	}
}

// adoptAll stops and adopts a cluster whose first voter lacks the topic "late".
func (c *twoLogs) adoptAll() { c.adoptOnly(c.w.Nodes()) }

func (c *twoLogs) stopCleanly(n *world.Node) {
	n.Hold()
	n.Stop()
	c.w.RunUntil(time.Minute, n.Down)
}

// adoptOnly is adoptAll, but other nodes keep their files of Odradek.
func (c *twoLogs) adoptOnly(nodes []*world.Node) {
	c.w.Inspector = nil
	c.create("early")
	c.stopCleanly(c.voters[0])
	c.run(5 * time.Second)
	if code := c.tryCreate(c.brokers[1], "late", 2); code != 0 {
		c.t.Fatalf("error %d", code)
	}
	each(c.w.Nodes(), c.stopCleanly)
	c.convert(nodes, adopt.ToKafka)
	c.convert(nodes, adopt.FromKafka)
}

func TestAnAdoptedQuorumWaitsForAllVotersAndContinuesTheNewestLog(t *testing.T) {
	for _, layout := range []twoLogsLayout{{combined: true, snapshots: true}, {dynamic: true}} {
		c := newTwoLogs(t, layout)
		c.adoptAll()
		nodes := c.w.Nodes()
		each(nodes[:len(nodes)-1], (*world.Node).Release)
		c.run(11 * time.Second)
		if log := c.logs[c.voters[0]]; c.brokers[0].Up() || !strings.Contains(log, "adoption needs all voters") {
			t.Fatalf("%+v, without the last voter:\n%s", layout, log)
		}
		if log := c.logs[c.brokers[0]]; strings.Contains(log, "cluster recover") {
			t.Errorf("%+v: a waiting broker advises a recovery:\n%s", layout, log)
		}
		c.voters[2].Release()
		for uptime := range 40 {
			c.run(time.Duration(uptime) * 5 * time.Millisecond)
			each(c.voters, (*world.Node).PowerCut, (*world.Node).Start)
		}
		c.awaitReady(nodes...)
		for _, n := range nodes {
			if image := c.image(n); image.Topic("late") == nil || image.Level() != meta.LatestLevel {
				t.Errorf("%+v: node %d lacks the last topic, or has level %d", layout, n.Index()+1, image.Level())
			}
		}
		c.run(5 * time.Second)
		c.voters[1].Kill()
		c.run(10 * time.Second)
		if c.tryCreate(c.brokers[0], "new", 2) != 0 || !c.tryProduce(c.brokers, "early") {
			t.Errorf("%+v: the other voters cannot go on:\n%s", layout, c.logs[c.voters[0]])
		}
	}
}

func TestAdoptedBrokersNeedAMajorityOfAdoptedVoters(t *testing.T) {
	for empty := 1; empty <= 3; empty++ {
		c := newTwoLogs(t, twoLogsLayout{})
		c.adoptAll()
		for _, n := range c.voters[3-empty:] {
			n.Disk().Empty(world.DataDir)
		}
		each(c.w.Nodes(), (*world.Node).Release)
		c.run(15 * time.Second)
		if n := c.brokers[0]; n.Up() != (empty == 1) || len(c.files(n, "/early-0/")) == 0 {
			t.Errorf("with %d empty voters:\n%s", empty, c.logs[n])
		}
	}
}

func TestAdoptedVotersDoNotElectOneThatMissedTheWayBack(t *testing.T) {
	c := newTwoLogs(t, twoLogsLayout{combined: true})
	c.adoptOnly(c.voters[1:])
	each(c.voters, (*world.Node).Release)
	c.run(15 * time.Second)
	if log := c.logs[c.voters[1]]; c.voters[1].Up() || !strings.Contains(log, "older than the metadata of Kafka") {
		t.Fatalf("up: %v\n%s", c.voters[1].Up(), log)
	}
	c.stopCleanly(c.voters[0])
	c.convert(c.voters[:1], adopt.ToKafka)
	c.convert(c.voters[:1], adopt.FromKafka)
	c.voters[0].Release()
	c.awaitReady(c.voters...)
	if c.image(c.voters[0]).Topic("late") == nil {
		t.Error("the last topic is lost")
	}
}

// refusingTheWayBack returns an error if the way back is possible.
func refusingTheWayBack(t *env.Task, b *config.Broker) error {
	p, err := adopt.ToKafka(t, b, false)
	if err == nil && p.Check() == nil {
		return errors.New("the way back is not refused")
	}
	return nil
}

func TestAnAdoptedVoterThatLostItsLogDoesNotGetKafkasOldOne(t *testing.T) {
	c := newTwoLogs(t, twoLogsLayout{})
	c.adoptAll()
	each(c.w.Nodes(), (*world.Node).Release)
	c.run(15 * time.Second)
	c.stopCleanly(c.voters[0])
	c.voters[0].Disk().RemoveAll("/data/__cluster_metadata-0")
	c.runOnFiles(c.voters[:1], refusingTheWayBack)
}

func TestAnAdoptedLogGoesBackOnlyWithAllItsRecords(t *testing.T) {
	c := newAdoptedCluster(t)
	n := c.w.Nodes()[0]
	for _, lost := range []string{"t-0/*012.log", "t-0/*000.log", "t-0/*", ""} {
		c.restart(func() {
			for _, file := range (accidentRow{patterns: lost}).paths(n) {
				n.Disk().RemoveAll(file)
			}
			if lost == "" {
				n.Disk().RemoveAll("/data/t-0")
			}
			c.runTool(0, refusingTheWayBack)
		})
	}
	each(c.w.Nodes(), (*world.Node).Hold, c.stop)
	for _, n := range c.w.Nodes() {
		c.runTool(n.Index(), applying(adopt.ToKafka))
	}
}
