package broker

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/wire"
)

// identifyNode moves the connection of another broker out of the budget of clients. Without an authorizer any client
// can claim the client id of nodes, so the budget of followers also needs the current epoch of a registered broker.
func (s *shard) identifyNode(k *call) {
	c := k.conn
	if k.req.ClientID != wire.NodeClientID || c.budget == env.NodeBudget || c.needsLogin {
		return
	}
	budget := env.ForwardingBudget
	if req, ok := k.req.Body.(*kmsg.FetchRequest); ok && s.isRegistered(req.ReplicaState) {
		budget = env.NodeBudget
	}
	if budget > c.budget && s.isOtherBroker(c, k.req.ClientID) {
		c.budget = budget
		s.Out.Emit(env.SetBudget{Conn: c.id, Budget: budget})
	}
}

// isRegistered reports whether the sender of a fetch is a broker in its current epoch.
func (s *shard) isRegistered(sender kmsg.FetchRequestReplicaState) bool {
	b := s.image.Broker(sender.ID)
	return b != nil && b.Epoch == sender.Epoch
}
