package scenario_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"odradek/node/config"
	"odradek/node/record"
	"odradek/sim/workload/kafka"
)

// retentionTime is retention.ms or local.retention.ms in these tests.
const retentionTime = 100 * time.Second

var retentionMs = fmt.Sprint(retentionTime.Milliseconds())

// produceAt appends a record with a timestamp. It fills a segment of a tiered topic.
func (c *rackCluster) produceAt(timestamp int64) {
	c.t.Helper()
	records := []record.Record{{Timestamp: timestamp, Value: make([]byte, 600)}}
	if code := c.produceBatch(kafka.BuildBatch(record.NewBuilder(nil), records)); code != 0 {
		c.t.Fatalf("error code %d", code)
	}
}

// expectLocalRecords checks how many records the segments of each replica have.
func (c *rackCluster) expectLocalRecords(want int) {
	c.t.Helper()
	for _, n := range c.w.Nodes() {
		got := 0
		n.Disk().EachWritten("/data/t-0", func(file string, data []byte) {
			if strings.HasSuffix(file, ".log") {
				for range record.Batches(data) {
					got++
				}
			}
		})
		if got != want {
			c.t.Errorf("at %v node %d has %d records, want %d", c.w.Now(), n.Index()+1, got, want)
		}
	}
}

func TestSegmentsWithoutTimestampsExpireOnTime(t *testing.T) {
	for _, name := range []string{"open", "closed", "restarted"} {
		t.Run(name, func(t *testing.T) {
			idle := config.Setting{Key: "log.max.idle.ms", Value: "1000"}
			if name == "open" {
				idle.Value = "0"
			}
			c := newRackCluster(t, idle)
			c.create(allReplicas)
			c.configure("internal.segment.bytes=1024", "retention.ms="+retentionMs)
			start := c.w.Now()
			runUntil := func(at time.Duration) { c.runFor(start + at - c.w.Now()) }
			c.produceAt(record.NoTimestamp)
			c.produceAt(record.NoTimestamp)
			runUntil(retentionTime / 2)
			c.produceAt(record.NoTimestamp)
			c.runFor(time.Second)
			if name == "restarted" {
				c.stopAll()
				c.restart(c.w.Nodes()...)
			}
			runUntil(retentionTime - time.Second)
			c.expectLocalRecords(3)
			runUntil(retentionTime*3/2 - time.Second)
			c.expectLocalRecords(1)
			runUntil(retentionTime*3/2 + 4*time.Second)
			c.expectLocalRecords(0)
		})
	}
}

func TestASegmentWithoutTimestampsEndsAfterSegmentMs(t *testing.T) {
	c := newRackCluster(t)
	c.create(allReplicas)
	c.configure("segment.ms=2000", "retention.ms=3000")
	for range 8 {
		c.produceAt(record.NoTimestamp)
		c.runFor(time.Second)
	}
	if start := c.lookUp(-2).Offset; start == 0 || start > 6 {
		t.Errorf("the log begins at %d", start)
	}
}

func TestRemoteSegmentsWithoutTimestampsExpireOnTime(t *testing.T) {
	c := newTieredCluster(t, allReplicas, "local.retention.ms=1", "retention.ms="+retentionMs)
	c.produceAt(record.NoTimestamp)
	c.produceAt(record.NoTimestamp)
	c.runFor(retentionTime - time.Second)
	c.expectTiers(0, 2, 1, -1)
	c.runFor(uploadTime)
	if start := c.lookUp(-2).Offset; start != 2 {
		t.Errorf("the log begins at %d", start)
	}
}

func TestAFutureTimestampKeepsASegmentOnlyInTheStore(t *testing.T) {
	c := newTieredCluster(t, allReplicas, "local.retention.ms="+retentionMs, "retention.ms="+retentionMs,
		"remote.copy.lag.ms=1000")
	c.produceAt(c.w.WallClock() + (30 * time.Minute).Milliseconds())
	c.runFor(retentionTime - time.Second)
	c.expectLocalRecords(1)
	c.runFor(2 * uploadTime)
	c.expectLocalRecords(0)
	c.expectTiers(0, 1, 0, -1)
}
