package diagram_test

import (
	"strings"
	"testing"

	"odradek/checker"
	"odradek/faults"
	"odradek/sim"
	"odradek/sim/campaign"
	"odradek/sim/diagram"
	"odradek/sim/invariant"
	"odradek/sim/production"
	"odradek/sim/world"
)

// cluster returns a seed with at least three nodes, and options with a fixed plan.
func cluster(t *testing.T) (uint64, sim.RunOptions) {
	for seed := uint64(0); ; seed++ {
		k := campaign.Default.DrawBase(seed)
		if k.Cluster.Brokers < 3 || k.Cluster.Controllers > 0 {
			continue
		}
		plan, err := faults.Parse("at 500ms node 1 crash 300ms; from 300ms to 600ms node 2 pause; from 200ms to 900ms link 0>2 block; at 100ms conn 3 reset")
		if err != nil {
			t.Fatal(err)
		}
		return seed, sim.RunOptions{New: production.New, Params: &k, Plan: plan}
	}
}

func TestARecordedRunIsTheSameRun(t *testing.T) {
	seed, o := cluster(t)
	for _, watch := range []func(*world.World) world.Inspector{nil, invariant.New(false)} {
		o.NewInspector = watch
		v := sim.Run(seed, o)
		var rec diagram.Recorder
		o.NewInspector = rec.WrapInspector(watch)
		if again := sim.Run(seed, o); again.Hash != v.Hash || again.Outcome != v.Outcome || again.VirtualTime != v.VirtualTime {
			t.Errorf("%x, recorded %x", v.Hash, again.Hash)
		}
	}
}

func TestStoryDescribesTheRun(t *testing.T) {
	seed, o := cluster(t)
	var rec diagram.Recorder
	o.NewInspector = rec.WrapInspector(nil)
	v := sim.Run(seed, o)
	c := rec.Case(v, "odradek sim")
	s := c.Diagram
	if len(s.Lanes) != v.Params.Cluster.Brokers+1 || s.End != int64(v.VirtualTime) || len(c.Faults) != 4 {
		t.Errorf("%v, %d, %v", s.Lanes, s.End, c.Faults)
	}
	kinds := map[string]int{}
	for _, x := range s.Spans {
		kinds[x.Kind]++
		if x.From > x.To || x.Lane < 0 || x.Lane >= len(s.Lanes) {
			t.Errorf("%+v", x)
		}
	}
	for _, p := range s.Points {
		kinds[p.Kind]++
	}
	for _, a := range s.Messages {
		kinds[a.Kind]++
		if a.Arrived != checker.Unknown && a.Arrived < a.Sent || strings.Contains(a.Text, "Unknown") {
			t.Errorf("%+v", a)
		}
	}
	for _, kind := range []string{checker.SpanDown, checker.SpanPause, checker.SpanFault, checker.SpanLeader, checker.SpanFollower,
		checker.PointFault, checker.PointElected, checker.PointHighWatermark, "", "answer", "raft"} {
		if kinds[kind] == 0 {
			t.Errorf("nothing of the kind %q", kind)
		}
	}
}
