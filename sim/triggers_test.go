package sim_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"odradek/faults"
	"odradek/sim"
	"odradek/sim/campaign"
	"odradek/sim/invariant"
	"odradek/sim/production"
	"odradek/sim/world"
)

// faultLog keeps the faults that have happened, and the longest time that a message has taken.
type faultLog struct {
	faults  faults.Plan
	longest time.Duration
}

func (l *faultLog) RecordFault(f faults.Fault) { l.faults = append(l.faults, f) }

func (l *faultLog) RecordMessage(m world.Message) { l.longest = max(l.longest, m.Arrived-m.Sent) }

// runSmallPlan runs three nodes that have no reason of their own to change leaders.
func runSmallPlan(t *testing.T, text string) (sim.Verdict, *faultLog) {
	t.Helper()
	plan, err := faults.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	var k campaign.Params
	for seed := uint64(0); k.Cluster.Nodes() != 3 || k.Cluster.Replicas != 3; seed++ {
		k = campaign.Crashes.Draw(seed, campaign.Forced{Small: true})
	}
	k.Workload.Admin.ReassignEvery, k.Workload.SlowReaders, k.Cluster.PreferredLeaders, k.Ending = 0, 0, false, ""
	log := &faultLog{}
	v := sim.Run(1,
		sim.RunOptions{New: production.New, Params: &k, Plan: plan, NewInspector: func(w *world.World) world.Inspector {
			w.Recorder = log
			return invariant.New(false)(w)
		}})
	if v.Outcome != sim.Passed {
		t.Fatalf("%v: %s", v.Outcome, v.Reason)
	}
	return v, log
}

func TestRequestsAcknowledgementsAndMessagesTriggerFaults(t *testing.T) {
	triggers := []string{
		"request:Produce", "ack:Produce", "ack:Fetch", "ack:ReplicaFetch", "send:ReplicaFetch", "ack:BrokerHeartbeat",
		"send:RaftAppend", "send:RaftAppended", "send:RaftVote", "ack:BrokerRegistration", "message:3",
		"disk:5",
	}
	text := "at 300ms on ack:Produce node all crash 1ms; at 0s on ack:EndTxn node any crash 1ms"
	for _, trigger := range triggers {
		text += fmt.Sprintf("; at 0s on %s node any clock 1ms", trigger)
	}
	_, log := runSmallPlan(t, text)
	for _, trigger := range triggers {
		if !slices.ContainsFunc(log.faults, func(f faults.Fault) bool { return f.Trigger == trigger && f.On >= 0 }) {
			t.Errorf("%s has not occurred", trigger)
		}
	}
	if crashes := strings.Count(log.faults.String(), "crash"); crashes != 3 {
		t.Errorf("%d crashes instead of one of each node:\n%v", crashes, log.faults)
	}
}

func TestALagAndAStallDelayReplication(t *testing.T) {
	const delay = 200 * time.Millisecond
	for text, isDelayed := range map[string]bool{
		"from 0s to 1s on request:EndTxn node all lag 200ms":           false,
		"from 0s to 1s on request:Produce node all lag 200ms":          true,
		"from 0s to 1s node 1 lag-metadata 200ms":                      true,
		"from 100ms to 300ms on ack:ReplicaFetch node any stall alone": true,
	} {
		if _, log := runSmallPlan(t, text); (log.longest >= delay) != isDelayed {
			t.Errorf("%s: the slowest message took %v", text, log.longest)
		}
	}
}

func TestLeadersChangeDuringAStall(t *testing.T) {
	alone, _ := runSmallPlan(t, "from 500ms to 700ms on sync:log node any stall alone")
	fenced, _ := runSmallPlan(t, "from 500ms to 700ms on sync:log node any stall leaders")
	if alone.Coverage["ISR shrank"] > 0 || fenced.Coverage["ISR shrank"] == 0 {
		t.Errorf("alone: %v\nwith a change of leaders: %v", alone.Coverage, fenced.Coverage)
	}
}
