package scenario_test

import (
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/metrics"
	"odradek/node/wire"
	"odradek/sim/world"
)

// newSlowBackupCluster returns a cluster with the default intervals of uploads, and a tiered topic. All is saved.
func newSlowBackupCluster(t *testing.T) *rackCluster {
	c := newRackCluster(t, append(slices.Clone(storeSettings),
		config.Setting{Key: "odradek.remote.upload.interval.ms", Value: "300000"},
		config.Setting{Key: "remote.log.manager.task.interval.ms", Value: "30000"})...)
	c.create(allReplicas)
	c.configure("remote.storage.enable=true")
	c.flush()
	c.expectLag(0, 0)
	return c
}

// flush sends the requests of "odradek backup flush" for two seconds, and returns the last status of the partition.
func (c *rackCluster) flush() (last wire.PartitionBackup) {
	for range 4 {
		for node := range 3 {
			status := wire.BackupStatusOf(c.request(node, wire.NewBackupRequest(true)).(*kmsg.DescribeLogDirsResponse))
			for _, p := range status.Partitions {
				if p.Topic == "t" {
					last = p
				}
			}
		}
		c.runFor(500 * time.Millisecond)
	}
	return last
}

// expectLag checks the largest lag of the nodes that run, in seconds.
func (c *rackCluster) expectLag(least, most float64) {
	c.t.Helper()
	lag := 0.0
	for i, n := range c.w.Nodes() {
		if n.Up() {
			lag = max(lag, float64(c.readMetrics(i)[metrics.RemoteBackupLag]))
		}
	}
	if lag < least || lag > most {
		c.t.Errorf("at %v the lag is %v s, want %v to %v", c.w.Now(), lag, least, most)
	}
}

func TestTheLagShowsRecordsOfTheActiveSegmentUntilAFlush(t *testing.T) {
	c := newSlowBackupCluster(t)
	c.configure("remote.copy.lag.ms=3600000")
	c.flush()
	c.produce("value")
	c.runFor(5 * time.Second)
	c.expectLag(5, 7)
	if p := c.flush(); p.SavedEnd != 1 {
		t.Errorf("after a flush: %+v", p)
	}
	c.expectLag(0, 0)
	c.stopAll()
	c.restore(false).expectValues([]string{"value"})
}

func TestTheLagShowsOffsetsAndMetadata(t *testing.T) {
	c := newSlowBackupCluster(t)
	c.commitOffset("group", 1, 0)
	c.runFor(2 * time.Minute) // the metadata of the new topic of the offsets are saved
	c.expectLag(120, 150)
	c.flush()
	c.expectLag(0, 0)
	c.w.Store.Outage = world.ErrStoreUnavailable
	c.configure("retention.ms=1000000")
	c.runFor(time.Minute)
	c.expectLag(60, 90)
}

func TestTheLagOutlivesALeader(t *testing.T) {
	c := newSlowBackupCluster(t)
	c.produce("value")
	c.runFor(100 * time.Second)
	c.w.Nodes()[c.leader].Hold()
	c.w.Nodes()[c.leader].Kill()
	c.runFor(20 * time.Second)
	c.expectLag(120, 150)
}

func TestAFlushWaitsForAnOpenTransaction(t *testing.T) {
	c := newSlowBackupCluster(t)
	c.produce("before")
	end := c.beginTransaction("open")
	c.produce("after")
	if p := c.flush(); p.SavedEnd > 1 || p.OpenFrom != 1 || p.ProducerID < 0 {
		t.Errorf("while it is open: %+v", p)
	}
	end(true)
	if p := c.flush(); p.SavedEnd < 3 {
		t.Errorf("after its end: %+v", p)
	}
}
