package broker

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access/quota"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/wire"
)

// Steps take no time in the simulator, so this test chooses the times.
func TestTheDurationOfAStepCountsAsRequestTime(t *testing.T) {
	s := newShard(&node{config: &config.Broker{}, shards: 1, limits: wire.DefaultLimits}, 1,
		rand.New(rand.NewPCG(1, 1)))
	s.image.Quotas().Set(quota.Entity{User: quota.Name{IsSet: true}}, quota.Request, 1) // 100 ms at once
	out := env.NewOutbox(1)
	s.Step(env.Time{}, env.ConnOpened{Conn: 1}, out)
	s.Step(env.Time{},
		&env.Request{Conn: 1, Frame: wire.AppendRequest(nil, 1, "test", kmsg.NewPtrApiVersionsRequest())[4:]}, out)
	s.Step(env.Time{Mono: 105 * time.Millisecond}, env.Wake{}, out)
	if got := s.conns.byID[1].throttle.remaining(); got != 500*time.Millisecond {
		t.Errorf("the connection is throttled for %v", got)
	}
}
