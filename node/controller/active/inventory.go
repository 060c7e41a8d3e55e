package active

import (
	"slices"

	"odradek/node/machine"
)

// TakeInventory reports the changes that are not complete.
func (c *Controller) TakeInventory(v machine.Inventory) {
	if c.queue == nil {
		return
	}
	sessions, brokers := c.decisions.CountSessions(c.node.ID())
	v.Account("the sessions of the brokers in service", sessions, brokers)
	for _, p := range slices.Concat(c.queue.ofNodes, c.queue.ofClients, []*proposal{c.queue.current}) {
		if p != nil {
			v.Unfinished("a change of the metadata", p)
		}
	}
}
