package scenario_test

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"odradek/node/config"
	"odradek/node/record"
	"odradek/node/storage/segment"
	"odradek/node/wire"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

const (
	thirdSegment = "/data/t-0/00000000000000000002.log"
	summaryFile  = "/data/t-0/" + segment.SummaryFile
)

// newSegmentedCluster returns a cluster without a scrub. Its partition has two replicas, and 20 segments.
func newSegmentedCluster(t *testing.T) *rackCluster {
	c := newRackCluster(t,
		config.Setting{Key: "log.scrub.bytes.per.second", Value: "0"},
		config.Setting{Key: "log.segment.bytes", Value: "1048576"},
		config.Setting{Key: "log.retention.ms", Value: "-1"})
	c.create([]int32{1, 2})
	for range 20 {
		c.addSegment()
	}
	return c
}

func (c *rackCluster) addSegment() {
	c.produce(strings.Repeat("a", 600_000))
	c.runFor(100 * time.Millisecond)
}

func TestAnOldSegmentThatWasCutShortIsRepairedWithoutARead(t *testing.T) {
	c := newSegmentedCluster(t)
	n := c.w.Nodes()[1]
	n.Kill()
	if _, exists := n.Disk().Cached(summaryFile); !exists {
		t.Fatal("the log has no summaries")
	}
	want, _ := c.w.Nodes()[0].Disk().Cached(thirdSegment)
	n.Disk().WriteFile(thirdSegment, bytes.Clone(want[:1000]))
	c.restart(n)
	if got, _ := n.Disk().Cached(thirdSegment); !bytes.Equal(got, want) {
		t.Errorf("the segment has %d of %d bytes", len(got), len(want))
	}
}

func TestASegmentThatAReadFindsMissingIsRepaired(t *testing.T) {
	c := newSegmentedCluster(t)
	for _, n := range c.w.Nodes()[:2] { // so that the file is not open
		n.Kill()
		c.restart(n)
	}
	n := c.w.Nodes()[c.leader]
	n.Disk().RemoveAll(thirdSegment)
	if p := c.fetch(c.leader, c.leader, 13, 2, -1, 0); p.ErrorCode == 0 {
		t.Fatalf("read %d bytes of a missing file", len(p.RecordBatches))
	}
	c.runFor(30 * time.Second)
	c.findLeader()
	if p := c.fetch(c.leader, c.leader, 13, 2, -1, 0); len(p.RecordBatches) == 0 {
		t.Errorf("the records cannot be read: error %d", p.ErrorCode)
	}
}

// segmentsWithoutIndex returns how many segments of a node no checkpoint has saved.
func segmentsWithoutIndex(n *world.Node) (count int) {
	for _, file := range n.Disk().Paths() {
		switch {
		case !strings.Contains(file, "/t-0/"):
		case strings.HasSuffix(file, segment.LogSuffix):
			count++
		case strings.HasSuffix(file, segment.IndexSuffix):
			count--
		}
	}
	return count
}

// The first replica gets the burst from a producer, and the second one from the leader, when it has started again.
func TestABurstOfSegmentsWaitsForTheirCheckpoints(t *testing.T) {
	const segments, limit = 600, 256 + 16 + 1
	c := newRackCluster(t, config.Setting{Key: "log.retention.ms", Value: "-1"})
	c.create([]int32{1, 2})
	c.configure("segment.ms=1")
	leader, follower := c.w.Nodes()[0], c.w.Nodes()[1]
	c.stop(follower)
	conn := c.w.Dial(leader, func([]byte) {}, func() {})
	for i := range int64(segments) {
		batch := kafka.BuildBatch(record.NewBuilder(nil), []record.Record{{Timestamp: 1_700_000_000_000 + 2*i}})
		req := produceRequest(batch)
		req.TimeoutMillis = 60_000
		conn.Send(wire.AppendRequest(nil, int32(i), "test", req))
	}
	for _, n := range []*world.Node{leader, follower} {
		if n.Down() {
			n.Start()
		}
		most, last := 0, "/data/t-0/"+segment.FileName(segments-1, segment.IndexSuffix)
		eventually(t, c.w, time.Minute, 20*time.Millisecond, "the last segment is saved", func() bool {
			most = max(most, segmentsWithoutIndex(n))
			_, exists := n.Disk().Cached(last)
			return exists
		})
		if most > limit {
			t.Errorf("node %d had %d segments that a start would have to recover", n.Index()+1, most)
		}
	}
}
