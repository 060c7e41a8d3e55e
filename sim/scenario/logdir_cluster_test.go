package scenario_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/faults"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/metrics"
	"odradek/node/record"
	"odradek/sim/cluster"
	"odradek/sim/production"
	"odradek/sim/world"
)

// dirCluster is a cluster of three nodes whose log directories fail or fill up.
type dirCluster struct {
	*rackCluster
	logs    logCounter
	logDirs [3]string // log.dirs of the next process, by node index
}

// dirPartitions is the number of partitions of createSpread. Each log directory gets some.
const dirPartitions = 12

func newDirCluster(t *testing.T, dirs int, more ...config.Setting) *dirCluster {
	c := &dirCluster{rackCluster: &rackCluster{t: t, w: world.NewWorld(3)}}
	c.w.LogTo(&c.logs)
	k := cluster.Params{Brokers: 3, Shards: []int{1, 2, 1}, LogDirs: dirs, SessionTimeout: 9 * time.Second,
		MaxReplicaLag: 30 * time.Second, MaxFetchWait: 500 * time.Millisecond, FetchBackoff: 50 * time.Millisecond}
	for node := range k.Brokers {
		c.logDirs[node] = strings.Join(k.Dirs(node), ",")
		c.w.AddNode(func(b world.Boot) []env.Machine {
			own := []config.Setting{
				{Key: "log.dirs", Value: c.logDirs[node]}, cluster.Millis("odradek.storage.mark.ms", time.Second),
			}
			return production.With(slices.Concat(k.Settings(node), own, more), nil, b)
		}, k.Dirs(node)...)
	}
	c.connect(k.Brokers)
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(c.logs.text.String())
		}
	})
	return c
}

// createSpread creates the topic "t" with dirPartitions partitions on some brokers, and a record in each.
func (c *dirCluster) createSpread(brokers ...int32) {
	c.create(slices.Repeat([][]int32{brokers}, dirPartitions)...)
	for p := range dirPartitions {
		c.mustWrite(p)
	}
}

// partition returns the newest metadata of a partition.
func (c *dirCluster) partition(index int) *meta.Partition {
	return c.w.NewestImage().Topic("t").Partition(int32(index))
}

// dirOf returns the log directory in which a node has a partition.
func (c *dirCluster) dirOf(node, partition int) string {
	return c.w.Nodes()[node].Disk().LogDirOf(fmt.Sprint("t-", partition))
}

// partitionsIn returns the partitions that a node has in a log directory, and the others. Neither list is empty.
func (c *dirCluster) partitionsIn(node int, dir string) (inside, outside []int) {
	for p := range dirPartitions {
		if c.dirOf(node, p) == dir {
			inside = append(inside, p)
		} else {
			outside = append(outside, p)
		}
	}
	if inside == nil || outside == nil {
		c.t.Fatalf("%s has the partitions %v", dir, inside)
	}
	return inside, outside
}

// write sends a record to the leader of a partition, and reports whether it is acknowledged.
func (c *dirCluster) write(partition int) bool {
	b := record.NewBuilder(nil)
	b.Append(record.Record{Timestamp: c.w.WallClock(), Value: []byte("value")})
	batch, err := b.Build()
	if err != nil {
		c.t.Fatal(err)
	}
	req, leader := produceRequest(batch), c.partition(partition).Leader
	req.TimeoutMillis, req.Topics[0].Partitions[0].Partition = 200, int32(partition)
	return leader > 0 && c.request(int(leader)-1, req).(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode == 0
}

// mustWrite fails the test unless a partition takes a record within five seconds.
func (c *dirCluster) mustWrite(partition int) {
	c.t.Helper()
	for end := c.w.Now() + 5*time.Second; !c.write(partition); c.runFor(50 * time.Millisecond) {
		if c.w.Now() > end {
			c.t.Fatalf("partition %d takes no record: %+v", partition, c.partition(partition))
		}
	}
}

// readable returns the start and the high watermark of a partition at its leader; -1 if it cannot be read.
func (c *dirCluster) readable(partition int, from int64) (start, end int64) {
	leader := c.partition(partition).Leader
	if leader < 0 {
		return -1, -1
	}
	req := c.fetchRequest(0, 11, from, -1, 0)
	req.Topics[0].Partitions[0].Partition = int32(partition)
	p := c.request(int(leader)-1, req).(*kmsg.FetchResponse).Topics[0].Partitions[0]
	return p.LogStartOffset, p.HighWatermark
}

// begin begins a fault of a log directory, which lasts until World.Heal.
func (c *dirCluster) begin(kind faults.Kind, node int, dir string) {
	number := uint64(slices.Index(world.LogDirs[:], dir))
	c.w.ScheduleFaults(c.w.FromNow(faults.Plan{{Kind: kind, On: node, Bit: number, Until: time.Hour}}))
	c.runFor(time.Microsecond)
}

// restart kills a node, changes its disks, starts it, and waits a few seconds after it serves.
func (c *dirCluster) restart(node int, change func()) {
	c.t.Helper()
	n := c.w.Nodes()[node]
	n.Kill()
	change()
	n.Start()
	conn, err := world.OracleTransport{World: c.w, Node: n}.Dial()
	if err != nil {
		c.t.Fatal(err)
	}
	c.conns[node] = conn
	c.runFor(4 * time.Second)
}

// unmount leaves an empty directory in the place of a log directory. mount undoes that.
func (c *dirCluster) unmount(node int, dir string) (mount func()) {
	disk := c.w.Nodes()[node].Disk()
	disk.Do(&env.Disk{Kind: env.Rename, Path: dir, To: "/unmounted"})
	disk.Do(&env.Disk{Kind: env.Mkdir, Path: dir})
	return func() {
		disk.RemoveAll(dir)
		disk.Do(&env.Disk{Kind: env.Rename, Path: "/unmounted", To: dir})
	}
}

// expectISR checks whether a node is in the ISR of partitions.
func (c *dirCluster) expectISR(node int, isMember bool, partitions ...int) {
	c.t.Helper()
	for _, p := range partitions {
		if slices.Contains(c.partition(p).ISR, int32(node)+1) != isMember {
			c.t.Fatalf("node %d and the ISR of partition %d: %+v", node+1, p, c.partition(p))
		}
	}
}

// metric returns the sum of the samples of a node's metric.
func (c *dirCluster) metric(node int, family *metrics.Family) (sum float64) {
	for _, s := range c.w.Nodes()[node].Metrics() {
		if s.Family == family {
			sum += s.Value
		}
	}
	return sum
}
