package campaign

import (
	"math/rand/v2"
	"time"

	"odradek/faults"
	"odradek/sim/world"
)

// drawShareFaults draws faults that follow the responses to a share group, and stalls of its reads and writes of state.
func drawShareFaults(rng *rand.Rand, k Params) (plan faults.Plan) {
	if !k.Workload.HasShareGroups() || k.Campaign == BitRot { // the intact replica must stay in the ISR
		return nil
	}
	for _, name := range []string{"ShareFetch", "ShareAcknowledge", "WriteShareGroupState", "ShareGroupHeartbeat"} {
		if rng.IntN(3) > 0 {
			continue
		}
		at := world.RandomBelow(rng, k.Workload.Length)
		delay, failure := k.drawDelay(rng, faults.Lag), k.drawFailure(rng, true)
		delay.Trigger, failure.Trigger = world.RequestTrigger+name, world.AckTrigger+name
		plan = append(plan, delay.Later(at), failure.Later(at))
	}
	if k.Cluster.Brokers > 1 && k.Campaign.AllowsMoreFaults() && k.Losses.HealthyNode == 0 && rng.IntN(2) == 0 {
		stall := faults.Fault{
			Kind:   faults.Stall,
			On:     faults.AnyNode,
			Change: faults.ChangeLeaders,
			Until:  20*time.Millisecond + world.RandomBelow(rng, time.Second),
			Trigger: world.OneOf(
				rng,
				"send:WriteShareGroupState",
				"ack:WriteShareGroupState",
				"ack:ReadShareGroupState",
			),
		}
		plan = append(plan, stall.Later(world.RandomBelow(rng, k.Workload.Length*3/4)))
	}
	return plan
}
