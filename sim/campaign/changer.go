package campaign

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/node/wire"
	"odradek/sim/workload/admin"
	"odradek/sim/workload/driver"
	"odradek/sim/world"
)

// Changer moves leaders and creates topics again when a fault needs that. It implements world.Changer.
type Changer struct {
	*admin.Recreator
	w         *world.World
	voters    []int
	sendToAny driver.Sender
}

// NewChanger returns the Changer of a run whose topics exist. It starts the run's updates of voters.
func NewChanger(w *world.World, k Params, clients *driver.Driver) *Changer {
	c := &Changer{
		Recreator: clients.NewRecreator(), w: w, voters: k.Cluster.Voters(), sendToAny: clients.NewSender("changer"),
	}
	if k.VoterUpdates {
		c.updateVoters()
	}
	return c
}

// Fence sends heartbeats in the name of a broker: one that asks for a fence, and after d one that does not. The
// effect is that of an expired session, which would take longer than most workloads.
func (c *Changer) Fence(n *world.Node, d time.Duration) {
	im := c.w.NewestImage()
	if im == nil || !n.Up() || n.HasOtherLog {
		return
	}
	b := im.Broker(int32(n.Index()) + 1)
	if b == nil || !b.Active() {
		return
	}
	registration, incarnation := *b, n.Incarnation()
	c.sendHeartbeat(registration, true)
	c.w.After(d, func() {
		if n.Incarnation() == incarnation && !c.w.IsHealed() {
			c.sendHeartbeat(registration, false)
		}
	})
}

// sendHeartbeat sends a heartbeat to all voters. The responses are ignored.
func (c *Changer) sendHeartbeat(b meta.Broker, wantFence bool) {
	req := kmsg.NewPtrBrokerHeartbeatRequest()
	req.Version = 1
	req.BrokerID = b.ID
	req.BrokerEpoch = b.Epoch
	req.CurrentMetadataOffset = b.Epoch
	req.WantFence = wantFence
	b.FullDirs.AddTo(req)
	meta.AddLogEnds(req, nil)
	for _, index := range c.voters {
		c.sendToVoter(c.w.Nodes()[index], req, func([]byte) {})
	}
}

// sendToVoter sends a request as a node does. If a response arrives, done gets its frame.
func (c *Changer) sendToVoter(voter *world.Node, req kmsg.Request, done func(frame []byte)) {
	if voter.HasOtherLog {
		return
	}
	var conn *world.Conn
	receive := func(frame []byte) {
		conn.Close()
		done(frame)
	}
	conn = c.w.DialAs(world.Origin{Host: "changer", Listener: world.Controller}, voter, receive, func() {})
	conn.Send(wire.AppendRequest(nil, 1, wire.NodeClientID, req))
}

// FollowerOutsideISR returns a running node that is missing in the ISR of a partition of a leader, or nil.
func (c *Changer) FollowerOutsideISR(leader *world.Node) *world.Node {
	im := c.w.NewestImage()
	if im == nil {
		return nil
	}
	for t := range im.Topics() {
		for _, p := range t.Partitions {
			for _, n := range c.w.Nodes() {
				id := int32(n.Index()) + 1
				isMissing := slices.Contains(p.Replicas, id) && !slices.Contains(p.ISR, id)
				if int(p.Leader) == leader.Index()+1 && isMissing && n.Up() {
					return n
				}
			}
		}
	}
	return nil
}

// ElectPreferred requests the election of all preferred leaders. The response is ignored.
func (c *Changer) ElectPreferred() {
	req := kmsg.NewPtrElectLeadersRequest()
	req.Version, req.TimeoutMillis = 2, 1000
	c.sendToAny(req, func(kmsg.Response, error) {})
}
