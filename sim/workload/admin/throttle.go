package admin

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// throttleState is what the admin client knows about replication throttles (KIP-73). They must delay only replicas
// outside the ISR, and only until they are removed: the checks of progress and of the ISRs apply as in any run.
type throttleState struct {
	isSet     bool
	mayBeLate bool // a request that sets it has had no response
}

// longestThrottle is the time after which the admin client begins to remove a throttle, at most.
const longestThrottle = 600 * time.Millisecond

// setThrottle throttles the leaders or the followers of the first topic, or both, and removes that after a while.
func (a *Workload) setThrottle(s *client.Script) {
	rng := a.World.Rand
	sides := world.OneOf(rng, []string{"leader"}, []string{"follower"}, []string{"leader", "follower"})
	rate := world.OneOf(rng, "500", "20000") // bytes per second
	a.throttle.isSet = true
	resp, err := s.Call(a.Client, a.RandomNode(), a.throttleRequest(sides, &rate))
	a.throttle.mayBeLate = a.throttle.mayBeLate || err != nil || len(kafka.ErrorCodes(resp)) > 0
	a.StartScript(func(s *client.Script) {
		s.SleepBetween(0, longestThrottle)
		a.removeThrottle(s)
	})
}

// removeThrottle removes all throttles. It repeats the request until that succeeds.
func (a *Workload) removeThrottle(s *client.Script) {
	for ; ; s.SleepFor(client.RetryAfter) {
		req := a.throttleRequest([]string{"leader", "follower"}, nil)
		resp, err := s.Call(a.Client, a.RandomNode(), req)
		if err == nil && len(kafka.ErrorCodes(resp)) == 0 {
			a.throttle.isSet = false
			return
		}
	}
}

// throttleRequest returns a request that sets the rate of all brokers and the throttled replicas of the first topic.
// Without a rate it deletes both.
func (a *Workload) throttleRequest(sides []string, rate *string) kmsg.Request {
	op, all := kmsg.IncrementalAlterConfigOpSet, new("*")
	if rate == nil {
		op, all = kmsg.IncrementalAlterConfigOpDelete, nil
	}
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	req.Version = a.RandomVersion(req, 0)
	req.Resources = []kmsg.IncrementalAlterConfigsRequestResource{
		{ResourceType: kmsg.ConfigResourceTypeBroker},
		{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: a.partitions[0].Topic},
	}
	brokers, topic := &req.Resources[0], &req.Resources[1]
	for _, side := range sides {
		prefix := side + ".replication.throttled."
		brokers.Configs = append(brokers.Configs, kafka.ConfigOp{Name: prefix + "rate", Op: op, Value: rate})
		topic.Configs = append(topic.Configs, kafka.ConfigOp{Name: prefix + "replicas", Op: op, Value: all})
	}
	return req
}
