package controller

import (
	"cmp"
	"maps"
	"slices"

	"odradek/node/machine"
	"odradek/node/wire"
)

// TakeInventory counts the backlog again, and reports all unfinished requests.
func (c *Controller) TakeInventory(v machine.Inventory) {
	c.Machine.TakeInventory(v)
	c.active.TakeInventory(v)
	c.forwarder.backlog.takeInventory(v)
}

func (b *backlog) takeInventory(v machine.Inventory) {
	byName := func(x, y wire.Sender) int {
		return cmp.Or(cmp.Compare(x.Principal, y.Principal), cmp.Compare(x.Host, y.Host))
	}
	bytes := 0
	for _, client := range slices.SortedFunc(maps.Keys(b.byClient), byName) {
		bytes += b.byClient[client].bytes
		v.Unfinished("the backlog of a client", b.byClient[client])
	}
	v.Account("the bytes of the backlog", b.total, bytes)
}
