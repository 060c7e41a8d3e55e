package sim_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"odradek/faults"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/sim"
	"odradek/sim/campaign"
	"odradek/sim/invariant"
	"odradek/sim/production"
	"odradek/sim/world"
)

func TestNothingIsLostWithDamagedFiles(t *testing.T) {
	checkCampaign(t, campaign.DamageFiles, 0, 1, 2, 3)
}

// Seed 2015 restores a partition under a running node. In 2971 a snapshot of the metadata arrives while the log
// recovers from a full disk. 143 empties the segment of an idle leader. In 307 only a journal shows a loss.
func TestSeedsWithDamagedFilesThatOnceFailedPass(t *testing.T) {
	checkCampaign(t, campaign.DamageFiles, 2015, 2971, 143, 307)
}

func TestASeedWithDamagedFilesIsTheSameAgain(t *testing.T) {
	if a, b := runCampaign(t, campaign.DamageFiles, 1), runCampaign(t, campaign.DamageFiles, 1); a.Hash != b.Hash {
		t.Errorf("%016x and %016x", a.Hash, b.Hash)
	}
}

// healthyNodeInspector fails at the step in which a partition's ISR and ELR first lack the node
// that keeps its storage.
type healthyNodeInspector struct {
	world.Inspector
	spared int32
}

func (x healthyNodeInspector) Stepped(n *world.Node, m env.Machine) error {
	c, is := m.(interface{ Image() *meta.Image })
	if !is {
		return nil
	}
	for t := range c.Image().Topics() {
		for _, p := range t.Partitions {
			if !slices.Contains(p.ISR, x.spared) && !slices.Contains(p.ELR, x.spared) {
				return errors.New("left: the last node with its storage is no member")
			}
		}
	}
	return nil
}

// The other nodes have lost their identities, which they notice only at their next start, and
// form the ISR.
func TestARunIsBeyondItsBudgetOnceTheLastHealthyReplicaIsNoMember(t *testing.T) {
	k := campaign.LoseAllButOne.DrawBase(3)
	k.Campaign = campaign.DamageFiles
	k.Losses.DamagedFiles = true
	k.Cluster.MinISR = 1
	k.Workload.Admin.ReassignEvery = 0
	k.Workload.Admin.ChangeTopicsEvery = 0
	plan := faults.Plan{{Kind: faults.Crash, On: k.Losses.HealthyNode - 1, At: 2 * time.Second, Delay: time.Minute}}
	for node := range k.Cluster.Brokers {
		if node != k.Losses.HealthyNode-1 {
			plan = append(plan, faults.Fault{
				Kind: faults.FileDamage, On: node, At: time.Second, File: faults.Damage{Target: faults.Properties},
			})
		}
	}
	v := sim.Run(3,
		sim.RunOptions{New: production.New, Params: &k, Plan: plan, NewInspector: func(w *world.World) world.Inspector {
			return healthyNodeInspector{invariant.New(true)(w), int32(k.Losses.HealthyNode)}
		}})
	if !v.FoundInside || v.StorageLosses == 0 || v.OverBudget == "" {
		t.Errorf("%v after %d losses, beyond: %q: %s", v.Outcome, v.StorageLosses, v.OverBudget, v.Reason)
	}
	if !v.IsFailure() {
		t.Errorf("the budget excuses %q, which is no loss of data", v.Reason)
	}
}

// Entries that a voter acknowledges after its log was replaced under its process are lost when
// the process ends. Here another voter lacks the entry, and the third one is down during the
// election.
func TestAVoterDoesNotGoOnWithAReplacedLog(t *testing.T) {
	plan, err := faults.Parse(`at 500ms node 0 damage restore metadata-dir 0 100ms
at 600ms node 2 crash 1.4s
at 1.9s node 0 crash 300ms
at 1.95s node 1 crash 3.7s`)
	if err != nil {
		t.Fatal(err)
	}
	v := sim.Run(263, sim.RunOptions{
		New:          production.New,
		Campaign:     campaign.DamageFiles,
		Plan:         plan,
		NewInspector: invariant.ForCampaign(campaign.DamageFiles),
	})
	if v.Outcome != sim.Passed || v.Params.Cluster.Brokers != 3 || v.Params.Cluster.Controllers != 0 {
		t.Errorf("%v: %s\nparams %v", v.Outcome, v.Reason, v.Params)
	}
}
