package txn

import "odradek/node/machine"

// TakeInventory counts the transactions again, and reports those whose markers are being written.
func (c *Coordinator) TakeInventory(v machine.Inventory) {
	unfinished := 0
	for e := c.byUpdate.Front(); e != nil; e = e.Next() {
		t := e.Value.(*transaction)
		if t.isEnding() {
			v.Unfinished("the end of a transaction", [2]any{t.id, t.updated})
		}
		if t.isEnding() || t.state == stateOngoing {
			unfinished++
		}
	}
	v.Account("the transactional ids", len(c.transactions), c.byUpdate.Len())
	v.Account("the unfinished transactions", len(c.unfinished), unfinished)
}
