package sim_test

import (
	"testing"

	"odradek/sim/campaign"
)

func TestNothingIsLostWithMostVoters(t *testing.T) { checkCampaign(t, campaign.LoseQuorum, 0, 1, 2, 3) }

func TestNothingIsLostWithOldCopiesOfAllVoters(t *testing.T) {
	checkCampaign(t, campaign.RestoreQuorum, 0, 1, 2, 3)
}
