package scenario_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/faults"
	"odradek/node/record"
	"odradek/node/wire"
	"odradek/sim/workload/kafka"
)

// If each closed log wrapped the errors of the earlier ones, the text of the error would take quadratic time. The
// world refuses such a deeply nested message.
func TestTheErrorOfAShutdownIsNotNestedOnceForEachLog(t *testing.T) {
	const partitions = 64
	c := newRackCluster(t)
	c.create(slices.Repeat([][]int32{{1}}, partitions)...)
	b := record.NewBuilder(nil)
	b.Append(record.Record{Timestamp: 1_700_000_000_000, Value: []byte("x")})
	batch, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	for i := range int32(partitions) {
		req := produceRequest(batch)
		req.Topics[0].Partitions[0].Partition = i
		c.request(0, req)
	}
	var stopErr error
	node := c.w.Nodes()[0]
	node.OnStopped = func(err error) { stopErr = err }
	c.w.ScheduleFaults(faults.Plan{{Kind: faults.DiskFull, On: 0, At: c.w.Now(), Until: c.w.Now() + time.Minute}})
	node.Stop()
	c.runFor(40 * time.Second)
	if c.w.Crash() != nil || stopErr == nil {
		t.Errorf("the run ends with %v, and the node with %v", c.w.Crash(), stopErr)
	}
}

// Found by seed 65402019 with --adoption. A deleted log cannot be saved, and that error made the stop of the whole node
// unclean. Here the deletion is committed while the first of two logs is being saved.
func TestATopicThatIsDeletedDuringAStopLeavesItClean(t *testing.T) {
	c := newGrowingCluster(t, 1)
	c.w.Knobs.ParallelCloses = 1
	node, stopErr := c.w.Nodes()[0], errors.New("the node has not stopped")
	node.Restart()
	c.runFor(5 * time.Second)
	c.connect(1)
	c.create([]int32{1}, []int32{1})
	for i := range int32(2) {
		req := produceRequest(kafka.BuildBatch(record.NewBuilder(nil), []record.Record{{Timestamp: c.w.WallClock()}}))
		req.Topics[0].Partitions[0].Partition = i
		c.request(0, req)
	}
	node.OnStopped = func(err error) { stopErr = err }
	node.SetSyncTime(10 * time.Millisecond)
	deletion := &kmsg.DeleteTopicsRequest{Version: 5, TimeoutMillis: 1000, TopicNames: []string{"t"}}
	c.w.Dial(node, func([]byte) {}, func() {}).Send(wire.AppendRequest(nil, 1, "test", deletion))
	c.runFor(5 * time.Millisecond)
	node.Stop()
	c.runFor(10 * time.Second)
	if stopErr != nil || c.log.count("partition t-1 is deleted") == 0 {
		t.Errorf("the node stops with %v:\n%s", stopErr, &c.log.text)
	}
}
