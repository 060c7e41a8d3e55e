package broker

import (
	"math/rand/v2"
	"testing"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/message"
)

// A node that is stopped before it has any metadata (seed 900125 of the campaign lose-voter).
func TestAShardWithoutMetadataStops(t *testing.T) {
	s := newShard(&node{config: &config.Broker{}, shards: 1}, 1, rand.New(rand.NewPCG(0, 0)))
	var sender machine.Machine
	sender.Out = env.NewOutbox(0)
	ended := false
	machine.SendRequest(&sender, 1, machine.NoVersion, message.StopRequest{}, func(r message.StopReport) {
		ended = r.Err == nil
	})
	out := env.NewOutbox(1)
	s.Step(env.Time{}, env.Message{Body: sender.Out.Take()[0].(env.Send).Body}, out)
	for _, e := range out.Take() {
		e.(env.Send).Body.(machine.Message[*machine.Machine]).Receive(&sender, 1)
	}
	if !ended {
		t.Error("there is no response")
	}
}
