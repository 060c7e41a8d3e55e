package sim_test

import (
	"testing"
	"time"

	"odradek/checker/report"
	"odradek/sim"
	"odradek/sim/campaign"
	"odradek/sim/diagram"
	"odradek/sim/invariant"
	"odradek/sim/production"
)

// runLayout runs a cluster with a number of brokers and a number of nodes that are only
// controllers.
func runLayout(t *testing.T, brokers, controllers int) (sim.Verdict, *diagram.Recorder) {
	k := campaign.HeavyLoad(2 * time.Second)
	k.Cluster.Brokers, k.Cluster.Controllers, k.Cluster.Shards = brokers, controllers, k.Cluster.Shards[:brokers]
	k.Cluster.Replicas, k.Ending = int16(brokers), campaign.EndByPowerCut
	var rec diagram.Recorder
	v := sim.Run(1,
		sim.RunOptions{New: production.New, Params: &k, NewInspector: rec.WrapInspector(invariant.New(false))})
	if v.Outcome != sim.Passed || v.Result.Stats.Acked == 0 {
		t.Fatalf("%d brokers, %d controllers: %v: %s", brokers, controllers, v.Outcome, v.Reason)
	}
	return v, &rec
}

func TestALoneControllerServesBrokersThatHaveNoVote(t *testing.T) { runLayout(t, 2, 1) }

func TestClientsTalkToBrokersOnly(t *testing.T) {
	v, rec := runLayout(t, 3, 3)
	controllers, brokers := 0, 0
	for _, a := range rec.Run(v).Messages {
		switch side := max(a.From, a.To); {
		case min(a.From, a.To) != report.Clients:
		case side > 3:
			controllers++
		default:
			brokers++
		}
	}
	if controllers > 0 || brokers == 0 {
		t.Errorf("%d messages with controllers, %d with brokers", controllers, brokers)
	}
}

func TestLayoutsOfAllSortsAreDrawn(t *testing.T) {
	most, apart := 0, map[int]int{}
	for seed := range uint64(2000) {
		k := campaign.Default.DrawBase(seed)
		most = max(most, k.Cluster.Brokers+k.Cluster.Controllers)
		apart[k.Cluster.Controllers]++
		if c := k.Cluster; (c.Brokers == 1 && c.Controllers > 0) || len(c.Shards) != c.Brokers || c.Controllers < 0 {
			t.Fatalf("seed %d: %v", seed, k)
		}
	}
	if most != 7 || apart[1] == 0 || apart[2] == 0 || apart[3] == 0 {
		t.Errorf("%d computers at most; controllers alone %v", most, apart)
	}
}
