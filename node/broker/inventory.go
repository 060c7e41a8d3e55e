package broker

import (
	"maps"
	"slices"

	"odradek/node/access/limit"
	"odradek/node/machine"
)

// TakeInventory is called by the simulator. It returns the usage of the limits as the ledger has it, which includes
// that of other shards, and as the parts of this shard count it.
func (s *shard) TakeInventory(v machine.Inventory) (kept, own *[limit.KindCount]limit.Usage) {
	own = new([limit.KindCount]limit.Usage)
	s.Machine.TakeInventory(v)
	s.conns.takeInventory(v, &own[limit.Connections])
	s.fetches.takeInventory(v, &own[limit.FetchSessions])
	s.replicas.TakeInventory(v, &own[limit.Producers])
	s.shareSessions.TakeInventory(v, &own[limit.ShareSessions])
	s.sharePartitions.TakeInventory(v)
	for _, c := range s.coordinators.sorted() {
		c.TakeInventory(v, &own[c.kind.limit])
		if state, ok := c.state.(interface{ TakeInventory(machine.Inventory) }); ok {
			state.TakeInventory(v)
		}
	}
	return s.limits.Usage(), own
}

func (cs *connections) takeInventory(v machine.Inventory, owners *limit.Usage) {
	unread := 0
	rest := map[*allowances]int{
		&cs.memory: cs.memory.total, &cs.fetchMemory: cs.fetchMemory.total, &cs.descriptions: cs.descriptions.total,
	}
	for _, id := range cs.sortedIDs() {
		c := cs.byID[id]
		unread += c.unread
		if c.owner != nil {
			owners.Add(*c.owner, 1)
		}
		for _, k := range c.calls.items() {
			rest[cs.memoryFor(k.req.Key)] -= k.memory.amount
			rest[&cs.descriptions] -= k.description.amount
		}
		c.takeInventory(v)
	}
	v.Account("the bytes of unread responses", cs.unread, unread)
	for i, all := range []*allowances{&cs.memory, &cs.fetchMemory, &cs.descriptions} {
		if rest[all] != 0 {
			v.Unfinished("the allowances of requests whose connections are closed", i)
		}
		if all.total == 0 && all.blocked.len() == 0 {
			v.Account("the clients that have an allowance", len(all.byClient), 0)
		}
	}
}

func (c *conn) takeInventory(v machine.Inventory) {
	if c.closed {
		return
	}
	var waitingBytes, runningBytes, running int
	for _, frame := range c.waiting.items() {
		waitingBytes += len(frame)
	}
	for _, k := range c.calls.items() {
		runningBytes += k.heldBytes
		if !k.finished {
			running++
		}
		if !k.finished && !waitsForMembers(k.req.Key) {
			v.Unfinished("a request of a connection", k)
		}
	}
	v.Account("the waiting bytes of a connection", c.waitingBytes, waitingBytes)
	v.Account("the running bytes of a connection", c.runningBytes, runningBytes)
	v.Account("the running requests of a connection", c.running, running)
	if c.arrivals.len() > 0 && running == 0 && c.unsent == 0 && c.throttle.remaining() == 0 {
		v.Unfinished("a request that waits for its start", [2]any{c.id, c.arrivals.items()[0]})
	}
}

func (fs *fetches) takeInventory(v machine.Inventory, slots *limit.Usage) {
	for _, id := range slices.Sorted(maps.Keys(fs.byID)) {
		v.Unfinished("a fetch", id)
	}
	for e := fs.sessions.byLastUse.Front(); e != nil; e = e.Next() {
		ses := e.Value.(*session)
		slots.Add(ses.owner, ses.slots)
		v.Account("the partitions of a fetch session", len(ses.index), len(ses.parts))
	}
	v.Account("the fetch sessions", len(fs.sessions.byID), fs.sessions.byLastUse.Len())
	v.Account("the waiting fetches", len(fs.byRemote), len(fs.byID))
}
