package scenario_test

import (
	"testing"
	"time"

	"odradek/faults"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/storage/checkpoint"
	"odradek/sim/cluster"
	"odradek/sim/production"
	"odradek/sim/world"
)

// separateController is the index of the only controller of newClusterWithController.
const separateController = 3

// newClusterWithController returns three brokers in service and a separate controller, with the default settings.
func newClusterWithController(t *testing.T) *rackCluster {
	c := &rackCluster{t: t, w: world.NewWorld(1)}
	k := cluster.Params{Brokers: 3, Controllers: 1, Shards: []int{1, 1, 1}}
	for range k.Nodes() {
		c.w.AddNode(func(b world.Boot) []env.Machine {
			return production.With(k.IdentitySettings(b.Node), nil, b)
		}, world.DataDir)
	}
	c.connect(k.Brokers)
	c.runFor(5 * time.Second)
	return c
}

// With 100,000 partitions a failover can take longer than a session. The heartbeats of the other brokers wait in the
// controller's queue meanwhile. Here a slow disk takes the place of the many partitions.
func TestASlowFailoverFencesNoOtherBroker(t *testing.T) {
	c := newClusterWithController(t)
	var log logCounter
	c.w.LogTo(&log)
	controller := c.w.Nodes()[separateController]
	controller.SetSyncTime(10 * time.Second)
	c.w.Nodes()[0].Kill()
	c.runFor(time.Second)
	controller.SetSyncTime(0)
	c.runFor(15 * time.Second)
	if log.count("broker 1 is fenced") != 1 || log.count(" is fenced. ") != 1 {
		t.Errorf("want only broker 1 to be fenced:\n%s", &log.text)
	}
}

// newWatchedCluster returns a cluster with the topic t, which closes idle logs at once, and what it has opened.
func newWatchedCluster(t *testing.T) (*rackCluster, *openLogs) {
	c := newRackCluster(t, config.Setting{Key: "log.max.idle.ms", Value: "100"})
	seen := &openLogs{everOpen: map[int]bool{}, openNow: map[int]bool{}}
	c.w.Inspector = seen
	c.create()
	return c, seen
}

func TestALeaderIsIdleWhileAFollowerIsFencedButReportsIt(t *testing.T) {
	c, seen := newWatchedCluster(t)
	var log logCounter
	c.w.LogTo(&log)
	c.produce("value")
	follower, now := (c.leader+1)%3, c.w.Now()
	c.w.ScheduleFaults(faults.Plan{{Kind: faults.Pause, On: follower, At: now, Until: now + 40*time.Second}})
	c.runFor(15 * time.Second)
	c.produce("another value")
	c.runFor(24 * time.Second)
	if seen.openNow[c.leader] {
		t.Error("the leader keeps its log open")
	}
	if n := log.count("stays out of the ISR: its broker is fenced"); n != 1 {
		t.Errorf("the follower is reported %d times", n)
	}
	c.runFor(2 * time.Second)
	c.waitForISR(3)
}

// The follower continues to fetch while its heartbeats are missing. It is at the end of the log, so its leader reads
// the partition for it again only after a tick.
func TestAFollowerWithNothingToFetchJoinsTheISRAfterAFence(t *testing.T) {
	c := newClusterWithController(t)
	c.create()
	follower, now := (c.leader+1)%3, c.w.Now()
	c.w.ScheduleFaults(faults.Plan{
		{Kind: faults.Block, On: follower, To: separateController, At: now, Until: now + 15*time.Second},
	})
	c.waitForISR(2)
	if d := c.waitForISR(3); d > 15*time.Second {
		t.Errorf("the follower was out of the ISR for %v", d)
	}
}

func TestTheScrubDoesNotOpenLogsWithoutRecords(t *testing.T) {
	c, seen := newWatchedCluster(t)
	c.runFor(70 * time.Second)
	for node, wasOpen := range seen.everOpen {
		if wasOpen {
			t.Errorf("node %d has opened the log", node+1)
		}
	}
}

func TestTheHighWatermarkOfAnIdleReplicaIsSaved(t *testing.T) {
	c := newRackCluster(t)
	c.create()
	c.produce("value")
	c.runFor(7 * time.Second)
	file, _ := c.w.Nodes()[c.leader].Disk().Durable("/data/t-0/" + checkpoint.PointFile)
	if point, _, _ := checkpoint.Parse(file); point.HighWatermark != 1 {
		t.Errorf("the saved high watermark is %d", point.HighWatermark)
	}
}
