package delivery

import (
	"cmp"
	"maps"
	"slices"

	"odradek/node/access/limit"
	"odradek/node/machine"
	"odradek/node/meta"
)

// TakeInventory counts the memory of the share partitions again, and reports their unfinished work.
func (ps *Partitions) TakeInventory(v machine.Inventory) {
	var leaders, deposed, records, cached, letters int
	for _, key := range slices.SortedFunc(maps.Keys(ps.leaders), meta.PartitionKey.Compare) {
		for _, l := range ps.leadersOf(key) {
			leaders, records, letters = leaders+1, records+l.records, letters+l.deadLetters.bytes
			if p := l.replica.Partition(); !p.Leads() || l.epoch != p.State().LeaderEpoch {
				deposed++
			}
			for _, c := range l.reader.cache.chunks {
				cached += c.bytes
			}
			l.takeInventory(v)
		}
	}
	v.Account("the share partitions", ps.leaderCount, leaders)
	v.Account("the share partitions of past leader epochs", 0, deposed)
	v.Account("the records of share partitions", ps.records, records)
	v.Account("the bytes of the caches of share partitions", ps.memory.bytes, cached)
	v.Account("the bytes of dead letters", ps.letterMemory.total, letters)
	v.Account("the bytes of kept backoffs", ps.backoffMemory.total, ps.countBackoffBytes())
	if ps.visitBytes != 0 {
		v.Unfinished("the memory of visits to share partitions", nil)
	}
}

func (ps *Partitions) countBackoffBytes() (bytes int) {
	for _, key := range slices.SortedFunc(maps.Keys(ps.backoffs), meta.PartitionKey.Compare) {
		for _, group := range slices.Sorted(maps.Keys(ps.backoffs[key])) {
			bytes += ps.backoffs[key][group].bytes()
		}
	}
	return bytes
}

func (l *leader) takeInventory(v machine.Inventory) {
	if l.state == nil {
		v.Unfinished("the load of a share partition", l)
	} else {
		l.state.TakeInventory(v)
	}
	for _, id := range l.queue {
		v.Unfinished("a place in the queue of a share partition", id)
	}
}

// TakeInventory counts the sessions again, and reports their calls. It adds their slots to a usage.
func (ss *Sessions) TakeInventory(v machine.Inventory, slots *limit.Usage) {
	byName := func(a, b Member) int { return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(a.ID, b.ID)) }
	var parts, withoutConn int
	for _, m := range slices.SortedFunc(maps.Keys(ss.byMember), byName) {
		s := ss.byMember[m]
		parts += len(s.parts)
		slots.Add(s.client.Owner(), s.slots)
		if !slices.Contains(ss.byConn[s.conn], s) {
			withoutConn++
		}
		for _, c := range s.calls {
			v.Unfinished("a request of a share session", c.id)
		}
	}
	v.Account("the partitions of share sessions", ss.parts, parts)
	v.Account("the share sessions without a connection", 0, withoutConn)
	if len(ss.calls) == 0 && ss.bytes != 0 {
		v.Unfinished("the memory of requests of share sessions", nil)
	}
}
