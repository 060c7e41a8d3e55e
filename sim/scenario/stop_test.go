package scenario_test

import (
	"slices"
	"testing"
	"time"

	"odradek/faults"
	"odradek/node/record"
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
