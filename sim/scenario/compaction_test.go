package scenario_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/internal/wholebatch"
	"odradek/node/config"
	"odradek/node/metrics"
	"odradek/node/record"
	"odradek/sim"
	"odradek/sim/campaign"
	"odradek/sim/invariant"
	"odradek/sim/production"
)

func TestRunsCompactLogsAndRemoveTombstones(t *testing.T) {
	for seed := range uint64(5) {
		v := sim.Run(seed, sim.RunOptions{
			New:          production.New,
			Forced:       campaign.Forced{Workloads: []string{"compaction"}},
			NewInspector: invariant.ForCampaign(""),
		})
		if v.Outcome != sim.Passed {
			t.Fatalf("seed %d: %v: %s", seed, v.Outcome, v.Reason)
		}
		if v.Coverage[invariant.Compactions] > 0 && v.Coverage[invariant.Purges] > 0 {
			return
		}
	}
	t.Fatal("no run removed a tombstone")
}

// newCompactingCluster returns a cluster whose topic t has the values 1 and 2 of one key. Records are
// compacted after 30 seconds.
func newCompactingCluster(t *testing.T) *rackCluster {
	c := newRackCluster(t,
		[]config.Setting{{Key: "log.cleanup.policy", Value: "compact"}, {Key: "log.max.idle.ms", Value: "100"},
			{Key: "log.cleaner.backoff.ms", Value: "500"}, {Key: "log.cleaner.max.compaction.lag.ms", Value: "30000"},
			{Key: "log.cleaner.delete.retention.ms", Value: "4000"},
			{Key: "log.scrub.bytes.per.second", Value: "0"}}...)
	c.create([]int32{1, 2, 3})
	c.put([]byte("1"))
	c.put([]byte("2"))
	return c
}

func (c *rackCluster) put(value []byte) {
	b := record.NewBuilder(nil)
	b.Append(record.Record{Timestamp: c.w.WallClock(), Key: []byte("k"), Value: value})
	batch, err := b.Build()
	if err != nil || c.produceBatch(batch) != 0 {
		c.t.Fatalf("%q was not produced: %v", value, err)
	}
}

// expectOnDisk compares the values in the segments of a node, without opening its log.
func (c *rackCluster) expectOnDisk(node int, want ...string) {
	c.t.Helper()
	var got []string
	c.w.Nodes()[node].Disk().EachWritten("/data/t-0", func(name string, data []byte) {
		if !strings.HasSuffix(name, ".log") {
			return
		}
		for b := range record.Batches(data) {
			for r := range wholebatch.Records(b, nil, 0) {
				got = append(got, string(r.Value))
			}
		}
	})
	if !slices.Equal(got, want) {
		c.t.Fatalf("node %d has the values %q, want %q", node, got, want)
	}
}

func TestAnIdleLogIsOpenedOnlyWhenItsCompactionIsDue(t *testing.T) {
	c := newCompactingCluster(t)
	c.runFor(10 * time.Second)
	seen := &openLogs{everOpen: map[int]bool{}, openNow: map[int]bool{}}
	c.w.Inspector = seen
	c.w.Nodes()[2].PowerCut()
	c.w.Nodes()[2].Start()
	c.runFor(18 * time.Second)
	if seen.everOpen[2] {
		t.Fatal("the log was opened early")
	}
	c.runFor(10 * time.Second)
	c.expectOnDisk(2, "2")
	clear(seen.everOpen)
	c.runFor(10 * time.Second)
	if seen.everOpen[2] {
		t.Fatal("the clean log is open")
	}
}

func TestAFollowerThatMissedATombstoneDoesNotKeepItsKey(t *testing.T) {
	c := newCompactingCluster(t)
	c.w.Nodes()[2].Stop()
	c.runFor(10 * time.Second)
	c.put(nil)
	c.runFor(40 * time.Second)
	c.expectOnDisk(0)
	c.expectOnDisk(2, "1", "2")
	c.w.Nodes()[2].Start()
	c.waitForISR(3)
	c.expectOnDisk(2)
}

func TestAnUncleanablePartitionIsReportedAndTriedAgain(t *testing.T) {
	gauge := metrics.UncleanablePartitions
	c := newCompactingCluster(t)
	c.runFor(10 * time.Second)
	damageBatch(c.w.Nodes()[2].Disk(), "/data/t-0/00000000000000000000.log", 1)
	c.awaitMetric(2, gauge)
	c.runFor(20 * time.Second)
	if c.readMetrics(2)[gauge] != 0 {
		t.Error("the partition stays uncleanable after its repair")
	}
	c.expectOnDisk(2, "2")
}

// setClusterConfig sets a property of all brokers.
func (c *rackCluster) setClusterConfig(key, value string) {
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	req.Resources = []kmsg.IncrementalAlterConfigsRequestResource{{ResourceType: kmsg.ConfigResourceTypeBroker,
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: key, Value: &value}}}}
	if code := c.request(0, req).(*kmsg.IncrementalAlterConfigsResponse).Resources[0].ErrorCode; code != 0 {
		c.t.Fatalf("%s=%s: error %d", key, value, code)
	}
}

func TestTheRateLimitOfARunningCleaningCanBeRaised(t *testing.T) {
	c := newCompactingCluster(t)
	c.setClusterConfig("log.cleaner.io.max.bytes.per.second", "1")
	c.runFor(40 * time.Second)
	c.expectOnDisk(0, "1", "2")
	c.setClusterConfig("log.cleaner.io.max.bytes.per.second", "1000")
	c.runFor(2 * time.Second)
	c.expectOnDisk(0, "2")
}

func TestAnEmptyPolicyKeepsAllRecordsUntilItIsChanged(t *testing.T) {
	c := newCompactingCluster(t)
	c.setClusterConfig("log.cleanup.policy", "")
	c.setClusterConfig("log.retention.ms", "1")
	c.runFor(40 * time.Second)
	c.expectOnDisk(0, "1", "2")
	c.setClusterConfig("log.cleanup.policy", "compact")
	c.runFor(2 * time.Second)
	c.expectOnDisk(0, "2")
	c.setClusterConfig("log.cleanup.policy", "compact,delete")
	c.runFor(2 * time.Second)
	c.expectOnDisk(0)
}
