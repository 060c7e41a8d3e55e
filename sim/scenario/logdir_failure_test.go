package scenario_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/faults"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/metrics"
	"odradek/sim/cluster"
	"odradek/sim/production"
	"odradek/sim/world"
)

// eachDir runs a test for the first of two log directories, which has the metadata log, and for the second.
func eachDir(t *testing.T, test func(c *dirCluster, dir string)) {
	for _, dir := range world.LogDirs[:2] {
		t.Run(dir[1:], func(t *testing.T) {
			test(newDirCluster(t, 2, cluster.Number("odradek.journal.bytes", 1<<16)), dir)
		})
	}
}

// expectOffline checks that all APIs and metrics show exactly these replicas of a node as offline.
func (c *dirCluster) expectOffline(node int, dir string, partitions []int) {
	c.t.Helper()
	req := kmsg.NewPtrMetadataRequest()
	req.Version = 12
	for i, p := range c.request((node+1)%3, req).(*kmsg.MetadataResponse).Topics[0].Partitions {
		isOffline, isInSync := slices.Contains(p.OfflineReplicas, int32(node)+1), slices.Contains(p.ISR, int32(node)+1)
		if isOffline != slices.Contains(partitions, i) || isOffline == isInSync {
			c.t.Errorf("%v are in the failed directory: %+v", partitions, p)
		}
	}
	describe := kmsg.NewPtrDescribeLogDirsRequest()
	describe.Version = 4
	for _, d := range c.request(node, describe).(*kmsg.DescribeLogDirsResponse).Dirs {
		hasFailed := d.ErrorCode == kerr.KafkaStorageError.Code && d.Topics == nil && d.UsableBytes == -1
		isHealthy := d.ErrorCode == 0 && d.TotalBytes > 0 && len(d.Topics) == 1 &&
			len(d.Topics[0].Partitions) == dirPartitions-len(partitions)
		if hasFailed != (d.Dir == dir) || hasFailed == isHealthy {
			c.t.Errorf("DescribeLogDirs: %+v", d)
		}
	}
	for family, want := range map[*metrics.Family]int{
		metrics.OfflineReplicas: len(partitions), metrics.OfflineDirs: 1, metrics.IsDirOffline: 1,
	} {
		if got := c.metric(node, family); got != float64(want) {
			c.t.Errorf("%s is %v, not %d", family.Name, got, want)
		}
	}
}

func TestOnlyTheReplicasOfAFailedDirectoryGoOffline(t *testing.T) {
	eachDir(t, func(c *dirCluster, dir string) {
		c.runFor(3 * time.Second)
		node := c.controller(0)
		c.createSpread(int32(node)+1, int32(node+1)%3+1)
		failed, healthy := c.partitionsIn(node, dir)
		c.begin(faults.DirFail, node, dir)
		for p := range dirPartitions {
			c.mustWrite(p)
		}
		c.runFor(10 * time.Second)
		c.expectOffline(node, dir, failed)
		for _, p := range healthy {
			if c.partition(p).LeaderEpoch != 0 {
				c.t.Errorf("a partition in the healthy directory had an election: %+v", c.partition(p))
			}
		}
		c.restart(node, func() {})
		c.expectOffline(node, dir, failed)
		c.expectReadiness(node, ready)
		c.restart(node, c.w.Heal)
		c.expectISR(node, true, slices.Concat(failed, healthy)...)
		if c.logs.count("not a voter")+c.logs.count("older copy") > 0 {
			c.t.Error("the directory is not trusted when it is back")
		}
	})
}

func TestADirectoryMayFailBeforeTheControllerKnowsItsReplicas(t *testing.T) {
	c := newDirCluster(t, 2)
	c.runFor(3 * time.Second)
	active := c.controller(0)
	node := 1 + active%2
	c.w.ScheduleFaults(c.w.FromNow(faults.Plan{
		{Kind: faults.DelayLink, On: node, To: active, Until: 4 * time.Second, Delay: 3500 * time.Millisecond},
	}))
	c.create(slices.Repeat([][]int32{{int32(node) + 1, int32(active) + 1}}, dirPartitions)...)
	if _, isKnown := c.partition(0).DirOf(int32(node) + 1); isKnown {
		t.Fatal("the controller knows the directories")
	}
	c.w.Nodes()[node].Disk().RemoveAll("/data2")
	c.runFor(20 * time.Second)
	var failed []int
	for p := range dirPartitions {
		c.mustWrite(p)
		if c.partition(p).LeaderEpoch > 0 {
			failed = append(failed, p)
		}
	}
	if len(failed) == 0 || len(failed) == dirPartitions {
		t.Fatalf("the partitions %v have another leader", failed)
	}
	c.expectOffline(node, "/data2", failed)
}

// absences are the ways in which a log directory can be absent at a start. Each returns how it comes back.
var absences = map[string]func(c *dirCluster, node int, dir string) (undo func()){
	"failed": func(c *dirCluster, node int, dir string) func() {
		c.begin(faults.DirFail, node, dir)
		return c.w.Heal
	},
	"unmounted": (*dirCluster).unmount,
	"removed": func(c *dirCluster, node int, dir string) func() {
		before := c.logDirs[node]
		c.logDirs[node] = strings.Trim(strings.Replace(before+",", dir+",", "", 1), ",")
		return func() { c.logDirs[node] = before }
	},
}

func TestTheLastCopyOfAPartitionIsUsedWhenItsDirectoryReturns(t *testing.T) {
	for _, absence := range []string{"failed", "unmounted", "removed"} {
		t.Run(absence, func(t *testing.T) {
			eachDir(t, func(c *dirCluster, dir string) {
				if wrong := c.returnWithLastCopy(absence, dir); wrong != "" {
					c.t.Error(wrong)
				}
			})
		})
	}
}

// returnWithLastCopy starts a node without the directory that has the only complete replicas of some partitions, and
// then with it. It returns what went wrong, or "".
func (c *dirCluster) returnWithLastCopy(absence, dir string) string {
	c.createSpread(1, 2)
	absent, healthy := c.partitionsIn(0, dir)
	c.w.Nodes()[1].Kill()
	c.runFor(5 * time.Second)
	for p := range dirPartitions {
		c.mustWrite(p)
	}
	var undo func()
	c.restart(0, func() {
		undo = absences[absence](c, 0, dir)
		c.w.Nodes()[1].Start()
	})
	c.restart(1, func() {})
	c.mustWrite(healthy[0])
	if p := c.partition(absent[0]); p.Leader >= 0 {
		return fmt.Sprintf("a replica without the records leads: %+v", p)
	}
	c.restart(0, undo)
	for _, p := range absent {
		if _, end := c.readable(p, 0); end != 2 || len(c.partition(p).ISR) != 2 {
			return fmt.Sprintf("the partition ends at %d: %+v", end, c.partition(p))
		}
	}
	return ""
}

func TestReplicasOfAReplacedOrRemovedDirectoryAreCopied(t *testing.T) {
	for _, absence := range []string{"unmounted", "removed"} {
		t.Run(absence, func(t *testing.T) {
			eachDir(t, func(c *dirCluster, dir string) {
				c.createSpread(1, 2)
				absent, _ := c.partitionsIn(0, dir)
				c.restart(0, func() { c.begin(faults.DirFail, 0, dir) })
				c.expectISR(0, false, absent...)
				c.restart(0, func() {
					c.w.Nodes()[0].Disk().RemoveAll(dir)
					absences[absence](c, 0, dir)
					c.w.Heal()
					c.w.Nodes()[0].Kill() // Heal has started it
				})
				c.expectISR(0, true, absent...)
				c.restart(1, func() {})
				if _, end := c.readable(absent[0], 0); end != 1 || c.partition(absent[0]).Leader != 1 {
					c.t.Errorf("the partition ends at %d: %+v", end, c.partition(absent[0]))
				}
			})
		})
	}
}

func TestASoleReplicaOfAReplacedDirectoryBeginsEmptyOnlyOnRequest(t *testing.T) {
	c := newDirCluster(t, 2)
	c.createSpread(1)
	absent, _ := c.partitionsIn(0, "/data2")
	elect := kmsg.NewPtrElectLeadersRequest()
	elect.Version, elect.ElectionType = 2, 1
	c.restart(0, func() { c.begin(faults.DirFail, 0, "/data2") })
	c.request(1, elect)
	if p := c.partition(absent[0]); p.Leader >= 0 {
		t.Fatalf("a replica in an offline directory leads: %+v", p)
	}
	c.w.Heal()
	c.restart(0, func() { c.unmount(0, "/data2") })
	if p := c.partition(absent[0]); p.Leader >= 0 || c.logs.count("and are missing") != 1 {
		t.Fatalf("a replica in a missing directory leads, or is not logged: %+v", p)
	}
	c.request(1, elect)
	c.mustWrite(absent[0])
	if _, end := c.readable(absent[0], 0); end != 1 {
		t.Errorf("the partition ends at %d", end)
	}
}

func TestANodeStopsWithoutALogDirectoryOrItsOnlyMetadataLog(t *testing.T) {
	reasons := map[int]string{1: "/data has the metadata log", 2: "all log directories are offline: /data: "}
	for failed, want := range reasons {
		w := world.NewWorld(1)
		t.Cleanup(w.Close)
		k := cluster.Params{Brokers: 1, Shards: []int{1}, LogDirs: 2, SeparateMetadataDir: failed == 2}
		n := w.AddNode(func(b world.Boot) []env.Machine { return production.With(k.Settings(0), nil, b) }, k.Dirs(0)...)
		var reason error
		n.OnStopped = func(err error) { reason = err }
		for dir := range uint64(failed) {
			w.ScheduleFaults(faults.Plan{{Kind: faults.DirFail, Bit: dir, Until: time.Hour}})
		}
		w.RunFor(time.Second)
		if !strings.Contains(fmt.Sprint(reason), want) {
			t.Errorf("it stopped with %v, not with %q", reason, want)
		}
	}
}

func TestNoClusterIsFoundedWhenAllFirstDirectoriesFail(t *testing.T) {
	c := newDirCluster(t, 2, config.Setting{Key: "min.insync.replicas", Value: "2"})
	c.createSpread(1, 2, 3)
	elections := c.logs.count("this node is the active controller")
	for node, n := range c.w.Nodes() {
		n.Kill()
		c.begin(faults.DirFail, node, "/data")
		n.Start()
	}
	c.runFor(20 * time.Second)
	if c.logs.count("this node is the active controller") != elections {
		t.Fatal("there is an active controller")
	}
	c.w.Heal()
	c.w.Nodes()[1].Kill()
	c.restart(0, c.w.Nodes()[1].Start)
	c.restart(2, func() {})
	c.restart(1, func() {})
	for p := range dirPartitions {
		if _, end := c.readable(p, 0); end != 1 {
			t.Errorf("the partition ends at %d: %+v", end, c.partition(p))
		}
	}
}

func TestANodeWaitsForFileDescriptors(t *testing.T) {
	c := newRackCluster(t)
	c.w.ScheduleFaults(c.w.FromNow(faults.Plan{{Kind: faults.FileLimit, On: 0, Until: 4 * time.Second}}))
	c.create([]int32{1})
	c.produce("needs new files")
	if n := c.w.Nodes()[0]; n.Down() || n.Incarnation() > 0 {
		t.Error("the node has stopped")
	}
}
