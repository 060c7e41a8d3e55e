package scenario_test

import (
	"testing"
	"time"

	"odradek/node/env"
	"odradek/node/wire"
	"odradek/sim/world"
)

// Consumers and a producer on one host are one client of a shard. The fetches use more than its part of memory.
func TestAProduceDoesNotWaitForFetches(t *testing.T) {
	w := world.NewWorld(3)
	w.Knobs = env.Knobs{RunningBytes: 8000}
	c := newRackClusterIn(t, w)
	c.create([]int32{1})
	c.produce("first")
	responses := 0
	for range 20 {
		conn := w.Dial(w.Nodes()[0], func([]byte) { responses++ }, func() {})
		conn.Send(wire.AppendRequest(nil, 1, "consumer", c.fetchRequest(0, 12, 1, -1, time.Minute)))
	}
	c.runFor(100 * time.Millisecond)
	if responses > 0 {
		t.Fatalf("%d fetches did not wait", responses)
	}
	sent := w.Now()
	c.produce("second")
	if took := w.Now() - sent; took > 100*time.Millisecond {
		t.Errorf("the Produce took %v", took)
	}
}
