package campaign

import (
	"math/rand/v2"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/faults"
	"odradek/node/wire"
	"odradek/sim/cluster"
	"odradek/sim/workload"
	"odradek/sim/world"
)

// Workloads change the set of voters once or twice in a run, and so hardly ever during an election or a truncation.
// A new endpoint of a voter is such a change, too, and can be made at any time: it leaves the majorities as they are.

const (
	voterUpdateInterval = 200 * time.Millisecond
	deposedTime         = 3 * time.Second // of a stall in which the other voters elect a controller
)

// drawVoterUpdates selects updates of voters in a third of the runs that have faults, keep their storage, and can
// replace a controller. A run with an administrator or an operator has their changes of voters instead.
func (k *Params) drawVoterUpdates(rng *rand.Rand) {
	hasOtherChanges := k.Workload.Management.Steps > 0 || k.Workload.Scaling != (workload.ScalingParams{}) ||
		k.Workload.HasRestores()
	if !k.Faults || !k.Conditions().KeepsStorage() || len(k.Cluster.Voters()) < 3 || hasOtherChanges {
		return
	}
	if rng.IntN(3) == 0 {
		k.VoterUpdates = true
		k.Workload.Length = max(k.Workload.Length, deposedTime+time.Second)
	}
}

// withTruncatingVoter cuts the active controller off when it has accepted an update, and lets the next voter that
// truncates its log fail. In half of the runs the faults of the plan begin only when a successor is elected.
func withTruncatingVoter(rng *rand.Rand, k Params, plan faults.Plan) faults.Plan {
	at := world.RandomBelow(rng, k.Workload.Length-deposedTime-time.Second/2)
	failure := faults.Fault{
		Kind: world.OneOf(rng, faults.Crash, faults.PowerCut), On: faults.AnyNode, Trigger: "truncate:metadata-log",
		Delay: time.Millisecond + world.RandomBelow(rng, 100*time.Millisecond),
	}
	depose := faults.Fault{
		Kind: faults.Stall, On: faults.AnyNode, Change: faults.ChangeController,
		Trigger: world.AckTrigger + "UpdateRaftVoter", Until: deposedTime,
	}
	elected := at + deposedTime*2/3
	if rng.IntN(2) == 0 {
		plan = withoutFaultsBefore(plan, elected)
	}
	return append(plan, depose.Later(at), failure.Later(elected))
}

// updateVoters regularly gives a voter a new port for a listener that no node uses, until the faults end.
func (c *Changer) updateVoters() {
	if c.w.IsHealed() {
		return
	}
	c.w.After(voterUpdateInterval, c.updateVoters)
	n := c.w.Nodes()[world.OneOf(c.w.Rand, c.voters...)]
	host, _, _ := strings.Cut(n.Addr(world.Controller), ":")
	req := kmsg.UpdateRaftVoterRequest{
		CurrentLeaderEpoch: -1, VoterID: int32(n.Index()) + 1, VoterDirectoryID: cluster.VoterDirectory(n),
		Listeners: []kmsg.UpdateRaftVoterRequestListener{
			{Name: world.Controller, Host: host, Port: 9093},
			{Name: "UNUSED", Host: host, Port: uint16(10_000 + c.w.Rand.IntN(10_000))},
		},
	}
	req.KRaftVersionFeature.MaxSupportedVersion = 1
	for _, index := range c.voters {
		c.sendUpdate(c.w.Nodes()[index], req)
	}
}

// sendUpdate sends a request to a voter. If that leads, it names its epoch and gets the request again.
func (c *Changer) sendUpdate(voter *world.Node, req kmsg.UpdateRaftVoterRequest) {
	c.sendToVoter(voter, &req, func(frame []byte) {
		resp, _, err := wire.ParseResponse(frame, &req)
		if err != nil || req.CurrentLeaderEpoch >= 0 || c.w.IsHealed() {
			return
		}
		leader := resp.(*kmsg.UpdateRaftVoterResponse).CurrentLeader
		if int(leader.LeaderID) == voter.Index()+1 && leader.LeaderEpoch >= 0 {
			req.CurrentLeaderEpoch = leader.LeaderEpoch
			c.sendUpdate(voter, req)
		}
	})
}
