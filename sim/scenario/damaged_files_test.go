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
	"odradek/node/record"
	"odradek/node/wire"
	"odradek/sim/world"
)

const firstSegment = "/data/t-0/00000000000000000000.log"

// restart starts nodes again, and connects to all when the cluster has had time to elect a leader.
func (c *rackCluster) restart(nodes ...*world.Node) {
	for _, n := range nodes {
		n.Start()
	}
	c.runFor(30 * time.Second)
	c.conns = nil
	c.connect(3)
	c.findLeader()
}

// stop shuts a node down.
func (c *rackCluster) stop(n *world.Node) {
	n.Stop()
	eventually(c.t, c.w, time.Minute, 100*time.Millisecond, "the node stops", n.Down)
}

// Found by seed 119 of the campaign damage-files with transactions. The index of aborted transactions was
// rebuilt while the segment was missing, and not again after its repair.
func TestARepairedReplicaKnowsItsAbortedTransactions(t *testing.T) {
	if wrong := repairAbortedTransaction(t); wrong != "" {
		t.Error(wrong)
	}
}

func repairAbortedTransaction(t *testing.T) (wrong string) {
	c := newRackCluster(t, config.Setting{Key: "transaction.partition.verification.enable", Value: "false"},
		config.Setting{Key: "log.segment.bytes", Value: "1048576"}, config.Setting{
			Key: "log.retention.ms", Value: "-1",
		},
		config.Setting{Key: "log.roll.ms", Value: "9000000000000"}) // the timestamps of the records are years apart
	c.create([]int32{1, 2})
	c.hang()
	abort := kmsg.NewPtrWriteTxnMarkersRequest()
	abort.Version = 1
	abort.Markers = []kmsg.WriteTxnMarkersRequestMarker{{
		ProducerID: 5, Topics: []kmsg.WriteTxnMarkersRequestMarkerTopic{{Topic: "t", Partitions: []int32{0}}},
	}}
	c.request(0, abort)
	c.produce(strings.Repeat("a", 600_000))
	c.produce(strings.Repeat("b", 600_000)) // in a second segment
	leader, follower := c.w.Nodes()[0], c.w.Nodes()[1]
	c.stop(follower)
	follower.Disk().RemoveAll(firstSegment)
	follower.Disk().RemoveAll(strings.TrimSuffix(firstSegment, ".log") + ".txnindex")
	c.restart(follower)
	c.stop(leader)
	c.restart(leader)
	req := c.fetchRequest(1, 13, 0, -1, time.Second)
	req.IsolationLevel = 1
	p := c.request(1, req).(*kmsg.FetchResponse).Topics[0].Partitions[0]
	if c.leader != 1 || len(p.RecordBatches) == 0 {
		t.Fatalf("node %d leads; the repaired one returns no records, error %d", c.leader, p.ErrorCode)
	}
	if len(p.AbortedTransactions) != 1 {
		return fmt.Sprintf("the aborted transactions are %v", p.AbortedTransactions)
	}
	return ""
}

// Found by seed 55 of the campaign damage-files with transactions. A log that is closed when it is idle saves its high
// watermark first.
func TestAPartitionThatVanishesBeforeItIsClosedDoesNotStopTheNode(t *testing.T) {
	if wrong := removeIdlePartition(t); wrong != "" {
		t.Error(wrong)
	}
}

func removeIdlePartition(t *testing.T) (wrong string) {
	c := newRackCluster(t, config.Setting{Key: "log.max.idle.ms", Value: "40000"},
		config.Setting{Key: "log.scrub.bytes.per.second", Value: "0"})
	c.create([]int32{1})
	c.produce("lost")
	n := c.w.Nodes()[0]
	n.Kill()
	c.restart(n) // the checkpoint of the recovery has no high watermark
	n.OnStopped = func(err error) { wrong = fmt.Sprint("the node has stopped: ", err) }
	n.Disk().RemoveAll("/data/t-0")
	c.runFor(time.Minute)
	if wrong == "" {
		c.produce("stored")
	}
	return wrong
}

// A segment that is open can still be read, but the next process would not find it.
func TestASegmentThatIsDeletedWhileOpenIsWrittenBack(t *testing.T) {
	if wrong := removeOpenSegments(t); wrong != "" {
		t.Error(wrong)
	}
}

func removeOpenSegments(t *testing.T) (wrong string) {
	c := newRackCluster(t, config.Setting{Key: "log.scrub.interval.ms", Value: "2000"},
		config.Setting{Key: "odradek.journal.bytes", Value: "0"})
	c.create([]int32{1, 2, 3})
	c.produce("a")
	for _, n := range c.w.Nodes() {
		n.Disk().RemoveAll(firstSegment)
	}
	c.produce("b")
	c.runFor(5 * time.Second)
	for _, n := range c.w.Nodes() {
		if _, exists := n.Disk().Cached(firstSegment); !exists {
			return fmt.Sprintf("node %d still lacks the file", n.Index())
		}
		n.PowerCut()
	}
	c.restart(c.w.Nodes()...)
	c.produce("c")
	if got := c.readValues(); !slices.Equal(got, []string{"a", "b", "c"}) {
		return fmt.Sprintf("these records are left: %q", got)
	}
	return ""
}

// A fetch from before the cut loses its connection. Nothing else reads the end of the file.
func TestAFetchThatReachesTheEndOfACutSegmentStartsItsRepair(t *testing.T) {
	c := newRackCluster(t, config.Setting{Key: "log.scrub.bytes.per.second", Value: "0"})
	c.create([]int32{1, 2, 3})
	want := []string{"a", "b", "c", "d"}
	for _, value := range want {
		c.produce(value)
	}
	c.runFor(5 * time.Second)
	c.w.Nodes()[0].Disk().Edit(firstSegment, func(data []byte) []byte { return data[:len(data)/2] })
	req := wire.AppendRequest(nil, 1, "test", c.fetchRequest(0, 13, 0, -1, time.Second))
	if frame, _, _ := c.conns[0].RoundTrip(req[4:], true); frame != nil {
		t.Fatal("the fetch has got a response")
	}
	c.restart()
	c.expectValues(want)
}

// Found by seed 59046407. A start does not read the records before the recovery point, but the truncation does. The
// replica is in the ELR, so it kept its files each time.
func TestAReplicaThatFailsAfterEachRecoveryCopiesTheLog(t *testing.T) {
	c := newRackCluster(t, config.Setting{Key: "log.scrub.bytes.per.second", Value: "0"},
		config.Setting{Key: "min.insync.replicas", Value: "3"})
	c.create([]int32{1, 2, 3})
	c.produce("a")
	c.produce("b")
	plan, err := faults.Parse("from 0s to 100s link 0>1 block; from 0s to 100s link 0>2 block")
	if err != nil {
		t.Fatal(err)
	}
	c.w.ScheduleFaults(c.w.FromNow(plan))
	for range 4 {
		c.tryProduce(strings.Repeat("only on the leader", 300))
	}
	c.stop(c.w.Nodes()[0])
	c.runFor(100*time.Second - c.w.Now())
	c.w.Nodes()[0].Disk().Edit(firstSegment, func(data []byte) []byte {
		clear(data[:record.HeaderSize])
		return data
	})
	c.restart(c.w.Nodes()[0])
	c.waitForISR(3)
	c.expectValues([]string{"a", "b"})
}

// The copy is longer than the log, but its last records were truncated after it was made.
func TestARestoredPartitionWithTruncatedRecordsIsNotElected(t *testing.T) {
	for _, when := range []string{"while stopped", "before a stop", "before a checkpoint", "before a scrub"} {
		if wrong := restoreTruncatedRecords(t, when); wrong != "" {
			t.Errorf("restored %s: %s", when, wrong)
		}
	}
}

func restoreTruncatedRecords(t *testing.T, when string) (wrong string) {
	c := newRackCluster(t, config.Setting{Key: "log.scrub.interval.ms", Value: "20000"},
		config.Setting{Key: "log.retention.ms", Value: "-1"})
	c.create([]int32{1, 2})
	c.produce("committed")
	first, second := c.w.Nodes()[0], c.w.Nodes()[1]
	second.Stall(1) // the shards of the node
	second.Stall(2)
	for range 5 {
		b := record.NewBuilder(nil)
		b.Append(record.Record{Timestamp: 1_700_000_000_000, Value: []byte("truncated")})
		batch, _ := b.Build()
		req := produceRequest(batch)
		req.Acks = 1
		c.request(0, req)
	}
	c.runFor(100 * time.Millisecond)
	first.Kill()
	second.EndStall(1)
	second.EndStall(2)
	backup := map[string][]byte{}
	first.Disk().EachWritten("/data/t-0", func(name string, data []byte) { backup[name] = slices.Clone(data) })
	restore := func() {
		first.Disk().RemoveAll("/data/t-0")
		for name, data := range backup {
			first.Disk().WriteFile("/data/t-0/"+name, data)
		}
	}
	c.runFor(20 * time.Second)
	c.restart(first)
	c.produce("replacing")
	c.runFor(10 * time.Second)
	want := c.readValues()
	if len(want) > 4 {
		t.Fatalf("too few records were truncated: %q", want)
	}
	switch when {
	case "while stopped":
		c.stop(first)
		restore()
	case "before a stop":
		restore()
		first.Kill()
	case "before a checkpoint":
		restore()
		c.stop(first)
	case "before a scrub":
		restore()
		c.runFor(time.Minute)
		c.stop(first)
	}
	c.restart(first)
	c.stop(second)
	c.restart(second)
	if c.leader != 0 {
		return "the replica does not come back into the ISR"
	}
	if got := c.readValues(); !slices.Equal(got, want) {
		return fmt.Sprintf("the leader has %q, want %q", got, want)
	}
	return ""
}
