package diagram_test

import (
	"slices"
	"strings"
	"testing"

	"odradek/checker/report"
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
		plan, err := faults.Parse("at 500ms node 1 crash 300ms; from 300ms to 600ms node 2 pause; " +
			"from 200ms to 900ms link 0>2 block; at 100ms conn 3 reset")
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
		again := sim.Run(seed, o)
		if again.Hash != v.Hash || again.Outcome != v.Outcome || again.VirtualTime != v.VirtualTime {
			t.Errorf("%x, recorded %x", v.Hash, again.Hash)
		}
	}
}

func TestARecordingHasTheStateOfEveryNode(t *testing.T) {
	seed, o := cluster(t)
	var rec diagram.Recorder
	o.NewInspector = rec.WrapInspector(nil)
	v := sim.Run(seed, o)
	run := rec.Run(v)
	if len(run.Nodes) != v.Params.Cluster.Brokers || run.Failure != "" || len(run.Partitions) == 0 {
		t.Errorf("nodes %v, failure %q, %d states of partitions", run.Nodes, run.Failure, len(run.Partitions))
	}
	isTheCrash := func(x report.Downtime) bool { return x.Node == 2 && (x.To-x.From)/1e6 == 300 }
	if !slices.ContainsFunc(run.Downtimes, isTheCrash) {
		t.Errorf("downtimes: %v", run.Downtimes)
	}
	for _, role := range []report.Role{report.Leader, report.Follower, report.Closed} {
		if !slices.ContainsFunc(run.Replicas, func(s report.ReplicaState) bool { return s.Role == role && s.End > 0 }) {
			t.Errorf("no replica with records is %s", role)
		}
	}
	isSyncing := func(s report.ReplicaState) bool { return s.Synced > 0 && s.Synced < s.End }
	if !slices.ContainsFunc(run.Replicas, isSyncing) {
		t.Error("no replica has both synced records and others")
	}
	for _, text := range []string{"Produce", "Produce response"} {
		if !slices.ContainsFunc(run.Messages, func(m report.Message) bool { return m.Text == text }) {
			t.Errorf("no message %q", text)
		}
	}
	isElection := func(l report.LogLine) bool { return strings.HasPrefix(l.Text, "this node is the active controller") }
	if !slices.ContainsFunc(run.Logs, isElection) {
		t.Errorf("log lines: %v", run.Logs)
	}
}
