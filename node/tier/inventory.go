package tier

import "odradek/node/machine"

// TakeInventory counts the cache again, and reports the loads and uploads.
func (c *Client) TakeInventory(v machine.Inventory) {
	bytes := 0
	for e := c.loaded.Front(); e != nil; e = e.Next() {
		bytes += int(e.Value.(*item).bytes)
	}
	v.Account("the bytes of the cache of the store", int(c.bytes), bytes)
	v.Account("the items of the cache of the store", len(c.items), c.loaded.Len()+len(c.queue)+c.loads)
	if len(c.queue)+c.loads > 0 {
		v.Unfinished("a load from the store", nil)
	} else {
		v.Account("the bytes that were read ahead", int(c.unusedBytes), c.countUnused())
	}
	if c.uploads > 0 {
		v.Unfinished("an upload", nil)
	}
	if c.pack != nil {
		v.Unfinished("a pack of tails", c.pack)
	}
}

// countUnused returns the bytes of the loaded items that no reader has used.
func (c *Client) countUnused() (bytes int) {
	for e := c.loaded.Front(); e != nil; e = e.Next() {
		if x := e.Value.(*item); x.isUnused {
			bytes += int(x.bytes)
		}
	}
	return bytes
}
