package broker

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/wire"
)

// identifyNode moves the connection of another broker out of the budget of clients. Without an authorizer any client
// can claim the client id of nodes, so the budget of followers also needs the current epoch of a registered broker.
func (cs *connections) identifyNode(k *call) {
	c := k.conn
	if k.req.ClientID != wire.NodeClientID || c.budget == env.NodeBudget || c.needsLogin {
		return
	}
	budget := env.ForwardingBudget
	if req, ok := k.req.Body.(*kmsg.FetchRequest); ok && isRegistered(cs.image, req.ReplicaState) {
		budget = env.NodeBudget
	}
	if budget > c.budget && cs.isOtherBroker(c, k.req.ClientID) {
		c.budget = budget
		cs.machine.Out.Emit(env.SetBudget{Conn: c.id, Budget: budget})
	}
}

// isRegistered reports whether the sender of a fetch is a broker in its current epoch.
func isRegistered(image *meta.Image, sender kmsg.FetchRequestReplicaState) bool {
	b := image.Broker(sender.ID)
	return b != nil && b.Epoch == sender.Epoch
}

// isOtherBroker reports whether a request comes from another broker. Without ACLs any client can claim
// that, so it never lifts the quotas of producers and consumers.
func (cs *connections) isOtherBroker(c *conn, clientID string) bool {
	return clientID == wire.NodeClientID && c.listener == cs.node.config.InterBrokerListener &&
		cs.authorizer.IsNode(wire.Sender{Principal: c.principal, Host: c.host})
}
