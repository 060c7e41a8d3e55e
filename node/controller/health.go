package controller

import (
	"cmp"

	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/wire"
)

// DescribeHealth replies with the reason why the node does not work. On request it first contacts each voter, for
// which it uses the request that reads a clock: every running node responds to that, whatever its state.
func (c *Controller) DescribeHealth(q message.HealthRequest, reply func(wire.Health)) {
	h := wire.Health{Version: c.node.Image.Version()}
	if err := cmp.Or(c.log.CheckHealth(), c.registration.checkInService(true)); err != nil {
		h.Failure = err.Error()
	}
	voters := c.log.Replica.KnownVoters()
	if !q.ContactsVoters || len(voters) == 0 {
		reply(h)
		return
	}
	h.Voters = make([]wire.VoterContact, len(voters))
	left := len(voters)
	for i, v := range voters {
		finish := func(r machine.ClockReading) {
			h.Voters[i] = wire.VoterContact{ID: v.ID, Address: v.Address(), Responds: r.HasClock}
			left--
			if left == 0 {
				reply(h)
			}
		}
		if v.ID == c.node.ID() {
			finish(machine.ClockReading{HasClock: true})
			continue
		}
		machine.ClockRequest{Address: v.Address()}.Serve(&c.Machine, machine.ControllerIndex, finish)
	}
}
