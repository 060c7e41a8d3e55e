package scenario_test

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"odradek/faults"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/sim/world"
)

// newClusterWithRecord returns a cluster whose topic t has a record, and keeps its files for 20 s.
func newClusterWithRecord(t *testing.T) *rackCluster {
	c := newRackCluster(t, config.Setting{Key: "log.segment.delete.delay.ms", Value: "20000"},
		config.Setting{Key: "odradek.journal.bytes", Value: "65536"})
	c.create([]int32{1, 2, 3})
	c.produce("first")
	c.runFor(3 * time.Second)
	c.produce("precious")
	return c
}

// keptRecord returns whether a node has a directory of t-0, and whether that is renamed and has the record.
func keptRecord(n *world.Node) (hasDir, isKept bool) {
	for _, e := range n.Disk().Do(&env.Disk{Kind: env.List, Path: "/data"}).Entries {
		if strings.HasPrefix(e.Name, "t-0") {
			b, _ := n.Disk().Cached("/data/" + e.Name + "/00000000000000000000.log")
			return true, strings.HasSuffix(e.Name, "-delete") && bytes.Contains(b, []byte("precious"))
		}
	}
	return false, false
}

// checkKept checks for each node that it has the record of the deleted topic, or no directory.
func (c *rackCluster) checkKept(want ...bool) {
	c.t.Helper()
	for i, n := range c.w.Nodes() {
		if hasDir, isKept := keptRecord(n); hasDir != want[i] || isKept != want[i] {
			c.t.Errorf("at %v node %d: has a directory %v, keeps the record %v", c.w.Now(), i+1, hasDir, isKept)
		}
	}
}

func TestFilesOfADeletedTopicStayOverAPowerCutAndAJumpOfTheClock(t *testing.T) {
	c := newClusterWithRecord(t)
	c.deleteTopic()
	c.runFor(time.Second)
	c.w.ScheduleFaults(c.w.FromNow(faults.Plan{
		{Kind: faults.PowerCut, On: 1, Delay: time.Second}, {Kind: faults.Clock, On: 1, Delay: eightDays},
	}))
	c.runFor(18 * time.Second)
	c.checkKept(true, true, true)
	c.runFor(6 * time.Second)
	c.checkKept(false, false, false)
}

func TestTheDelayOfABrokerThatMissedTheDeletionBeginsAtItsStart(t *testing.T) {
	c := newClusterWithRecord(t)
	c.w.Nodes()[2].PowerCut()
	c.runFor(15 * time.Second)
	c.deleteTopic()
	c.runFor(22 * time.Second)
	c.w.Nodes()[2].Start()
	c.runFor(19 * time.Second)
	c.checkKept(false, false, true)
	c.runFor(8 * time.Second)
	c.checkKept(false, false, false)
}

// The replica leaves the manifest before its directory is renamed.
func TestAStartFinishesAnInterruptedDeletion(t *testing.T) {
	c := newClusterWithRecord(t)
	c.failOnce(2, "rename:directory") // the next attempt would follow after a second
	c.deleteTopic()
	c.runFor(900 * time.Millisecond)
	c.w.Nodes()[2].Kill()
	c.w.Nodes()[2].Start()
	c.runFor(10 * time.Second)
	c.checkKept(true, true, true)
}

func TestAStartFinishesADeletionDespiteAFault(t *testing.T) {
	for name, inject := range map[string]func(*rackCluster){
		"the rename fails": func(c *rackCluster) { c.failOnce(2, "rename:directory") },
		"the storage mark is lost": func(c *rackCluster) {
			c.w.Nodes()[2].Disk().Do(&env.Disk{Kind: env.Remove, Path: "/data/odradek-manifest"})
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newClusterWithRecord(t)
			c.failOnce(2, "rename:directory")
			c.deleteTopic()
			c.runFor(900 * time.Millisecond)
			c.w.Nodes()[2].Kill()
			inject(c)
			c.w.Nodes()[2].Start()
			c.runFor(10 * time.Second)
			c.checkKept(true, true, true)
		})
	}
}

// Seed 64200161: the power was cut before the new directory was synced, and before the manifest listed it.
func TestAStartFinishesADeletionIfOnlyTheJournalHasTheTopicID(t *testing.T) {
	c := newClusterWithRecord(t)
	n, journals := c.w.Nodes()[2], map[string][]byte{}
	for _, file := range n.Disk().Paths() {
		if data, _ := n.Disk().Cached(file); strings.Contains(file, "odradek-journal") {
			journals[file] = bytes.Clone(data)
		}
	}
	c.failOnce(2, "rename:directory")
	c.deleteTopic()
	c.runFor(900 * time.Millisecond)
	n.PowerCut()
	for file, data := range journals { // as if only the metadata log had got the deletion
		n.Disk().Edit(file, func([]byte) []byte { return data })
	}
	for _, file := range []string{"/data/odradek-manifest", "/data/t-0/partition.metadata"} {
		n.Disk().Do(&env.Disk{Kind: env.Remove, Path: file})
	}
	n.Start()
	c.runFor(10 * time.Second)
	c.checkKept(true, true, true)
}

// The journal has a record that does not fit into its segment any more.
func TestAStartOnAFullDiskFinishesAMissedDeletion(t *testing.T) {
	c := newClusterWithRecord(t)
	c.w.Nodes()[2].PowerCut()
	c.runFor(15 * time.Second)
	c.deleteTopic()
	full := faults.Fault{Kind: faults.DiskFull, On: 2, Trigger: "write:log", Until: 5 * time.Second}
	c.w.ScheduleFaults(c.w.FromNow(faults.Plan{full}))
	c.runFor(time.Millisecond)
	c.w.Nodes()[2].Start()
	c.runFor(30 * time.Second)
	c.checkKept(false, false, false)
}

func TestAMissedDeletionIsFinishedIfOtherBrokersHaveANewTopicWithTheName(t *testing.T) {
	c := newClusterWithRecord(t)
	c.w.Nodes()[2].Kill()
	c.runFor(5 * time.Second)
	c.deleteTopic()
	c.create([]int32{1, 2})
	c.w.Nodes()[2].Start()
	c.runFor(10 * time.Second)
	if _, isKept := keptRecord(c.w.Nodes()[2]); !isKept {
		t.Error("the directory of the deleted topic is not renamed")
	}
}

func TestAFullDiskDoesNotKeepFilesOfADeletedTopic(t *testing.T) {
	c := newClusterWithRecord(t)
	c.deleteTopic()
	c.runFor(time.Second)
	c.w.ScheduleFaults(c.w.FromNow(faults.Plan{{Kind: faults.DiskFull, On: 1, Until: time.Minute}}))
	c.runFor(2 * time.Second)
	c.checkKept(true, false, true)
}

func TestADeletedTopicIsRemovedAlthoughTheFirstRenameFails(t *testing.T) {
	c := newClusterWithRecord(t)
	c.failOnce(1, "rename:directory")
	c.deleteTopic()
	c.runFor(3 * time.Second)
	c.checkKept(true, true, true)
	c.runFor(22 * time.Second)
	c.checkKept(false, false, false)
}

func TestADeletedTopicIsRemovedAlthoughTheFirstRemovalFails(t *testing.T) {
	c := newClusterWithRecord(t)
	c.deleteTopic()
	c.runFor(time.Second)
	c.failOnce(1, "remove:directory")
	c.runFor(24 * time.Second)
	c.checkKept(false, true, false)
	c.runFor(10 * time.Second)
	c.checkKept(false, false, false)
}

// failOnce lets the next disk operation of a node fail that has a trigger.
func (c *rackCluster) failOnce(node int, trigger string) {
	c.w.ScheduleFaults(c.w.FromNow(faults.Plan{{Kind: faults.EIO, On: node, Trigger: trigger}}))
	c.runFor(time.Millisecond)
}

// Found by the check of directories, in seed 32 with --management.
func TestABrokerRemovesAReplicaThatWasMovedWhileItWasDown(t *testing.T) {
	c := newRackCluster(t)
	c.create([]int32{1, 2, 3})
	c.produce("record")
	c.runFor(5 * time.Second)
	down := c.w.Nodes()[2]
	down.Kill()
	c.assign(1, 2)
	c.runFor(15 * time.Second)
	down.Start()
	c.runFor(90 * time.Second)
	for _, name := range down.Disk().Paths() {
		if strings.Contains(name, "/t-0") {
			t.Fatalf("the broker has %s", name)
		}
	}
}
