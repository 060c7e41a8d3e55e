package sim_test

import (
	"testing"

	"odradek/sim"
	"odradek/sim/campaign"
	"odradek/sim/invariant"
	"odradek/sim/production"
)

func runCampaign(t *testing.T, c campaign.Campaign, seed uint64) sim.Verdict {
	return sim.Run(seed, sim.RunOptions{New: production.New, Campaign: c, NewInspector: invariant.ForCampaign(c)})
}

// checkCampaign runs seeds of a campaign and expects that no committed record is lost.
func checkCampaign(t *testing.T, c campaign.Campaign, seeds ...uint64) {
	lost := 0
	for _, seed := range seeds[:shortened(len(seeds))] {
		v := runCampaign(t, c, seed)
		lost += v.StorageLosses
		if v.Outcome != sim.Passed || v.OverBudget != "" {
			t.Errorf("seed %d: %v: %s %s\nparams %v\n%v", v.Seed, v.Outcome, v.Reason, v.OverBudget, v.Params, v.Plan)
		}
	}
	if c.LosesStorage() == (lost == 0) {
		t.Errorf("storage was lost %d times", lost)
	}
}

func TestNothingIsLostWhileAllKeepTheirStorage(t *testing.T) {
	checkCampaign(t, campaign.Crashes, 0, 1, 2, 3)
}

func TestNothingIsLostWithFewerDisksThanTheMinimum(t *testing.T) {
	checkCampaign(t, campaign.LoseDisks, 0, 1, 2, 3)
}

func TestNothingIsLostWithAllDisksButOne(t *testing.T) {
	checkCampaign(t, campaign.LoseAllButOne, 0, 1, 2, 3)
}

func TestNothingIsLostWithAVote(t *testing.T) { checkCampaign(t, campaign.LoseVoter, 0, 1, 2) }

// With seed 3 a node dies again after it has found its loss and before it has reported it.
func TestNothingIsLostWithTheEndsOfLogs(t *testing.T) {
	checkCampaign(t, campaign.TruncateTail, 0, 1, 2, 3)
}

func TestMoreThanIsPromisedIsLost(t *testing.T) {
	for _, c := range []campaign.Campaign{campaign.ExceedTwoDisks, campaign.ExceedOutsideISR} {
		found := false
		for seed := range uint64(5) {
			found = found || runCampaign(t, c, seed).LosesData
		}
		if !found {
			t.Errorf("%s: nothing was lost", c)
		}
	}
}

// No Inspector is needed to find the loss.
func TestLossesBeyondTheGuaranteesAreFoundByClients(t *testing.T) {
	for seed := range uint64(5) {
		v := sim.Run(seed, sim.RunOptions{New: production.New, Campaign: campaign.ExceedTwoDisks})
		if v.Outcome == sim.Violation {
			t.Log(v.Result)
			return
		}
		t.Logf("seed %d: %v: %s", seed, v.Outcome, v.Reason)
	}
	t.Error("no client missed anything")
}
