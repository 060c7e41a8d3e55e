package tracing

import (
	"testing"

	"odradek/node/partition"
	"odradek/node/replicas"
	"odradek/sim/world"
)

func TestMetadataIsAppliedAfterATruncation(t *testing.T) {
	x := &replica{up: true, loaded: true, end: 7, durable: 7, highWatermark: 5, joining: -1}
	p := &partitionTrace{brokers: []int32{1}, metalogIndex: []int{1, 2}, replicas: []*replica{x}}
	s := replicas.State{
		Loaded:        true,
		End:           5,
		AckLimit:      5,
		Written:       5,
		HighWatermark: 5,
		Truncating:    true,
		State:         partition.State{PartitionEpoch: 1, Leader: -1},
	}
	p.observe(0, &world.Node{}, &s)
	if len(p.lines) > 0 {
		t.Fatalf("it is looked at while it is cut: %+v", p.lines[0])
	}
	s.Truncating = false
	p.observe(1, &world.Node{}, &s)
	if len(p.lines) != 1 || len(p.lines[0].acts) != 2 || p.lines[0].acts[0].name != "Truncate" ||
		p.lines[0].acts[1].name != "Apply" {
		t.Errorf("%+v", p.lines)
	}
}

func TestALogThatIsNotOpenedYetIsNotAnEmptyOne(t *testing.T) {
	x := &replica{end: 3, durable: 3, highWatermark: 2, joining: -1, reopened: &reopenedLog{durable: 3, end: 3}}
	p := &partitionTrace{brokers: []int32{1}, metalogIndex: []int{1}, replicas: []*replica{x}}
	p.observe(0, &world.Node{}, &replicas.State{})
	if x.end != 3 || x.durable != 3 || x.highWatermark != 2 {
		t.Errorf("%+v", x)
	}
}
