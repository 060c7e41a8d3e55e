package streams

import (
	"slices"

	"odradek/streams/internal/core"
)

// GlobalTable is a table of which each task that joins it has all rows. So a stream can look up any
// key without a repartitioning. It suits small tables: each update is sent to all of these tasks,
// through the topic APP-store-repartition, and each of them stores it.
type GlobalTable[K, V any] struct{ *globalCopies[K, V] }

// globalCopies has a copy of a table for each stage that joins it.
type globalCopies[K, V any] struct {
	updates  *node[K, V]
	store    Store[K, V]
	copies   []Table[K, V]
	isJoined bool
}

// GlobalTable returns the latest value of each key of a topic, with any partitioner. Get, Range and All
// read the store on every instance that runs a task of its first join.
func (a *App) GlobalTable[K, V any](topic Topic[K, V], store Store[K, V]) GlobalTable[K, V] {
	g := &globalCopies[K, V]{updates: a.Stream(topic).node, store: store}
	g.addCopy()
	return GlobalTable[K, V]{g}
}

func (g *globalCopies[K, V]) addCopy() Table[K, V] {
	a, store := g.updates.app, g.store
	if len(g.copies) > 0 {
		store.name = a.unusedName(store.name)
	}
	all := repartition(g.updates, store.name, "a global table")
	a.topology().Sinks[len(a.topology().Sinks)-1].Broadcasts = true
	g.copies = append(g.copies, Stream[K, V]{all}.ToTable(store))
	a.stores[store.name].(*binding[K, V]).spec.IsGlobal = true
	return g.copies[len(g.copies)-1]
}

// copyFor returns the copy for the stage of some sources.
func (g *globalCopies[K, V]) copyFor(sources []*core.Source) Table[K, V] {
	if !g.isJoined {
		g.isJoined = true
		return g.copies[0]
	}
	for _, table := range g.copies {
		if slices.Contains(g.updates.app.topology().SameStage(sources), table.node.sources[0]) {
			return table
		}
	}
	return g.addCopy()
}

// JoinGlobal is Join with the row whose key is taken from each record. Results keep the key of the
// record, which may be null.
func (s Stream[K, V]) JoinGlobal[G, R, V2 any](
	table GlobalTable[G, R], key func(K, V) G, f func(V, R) V2, grace ...Grace,
) Stream[K, V2] {
	return joinGlobal(s.node, table, key, innerJoiner(f), grace)
}

// LeftJoinGlobal is JoinGlobal, but calls f with nil for a record without a row.
func (s Stream[K, V]) LeftJoinGlobal[G, R, V2 any](
	table GlobalTable[G, R], key func(K, V) G, f func(V, *R) V2, grace ...Grace,
) Stream[K, V2] {
	return joinGlobal(s.node, table, key, leftJoiner(f), grace)
}

func joinGlobal[K, G, L, R, V any](
	in *node[K, L], g GlobalTable[G, R], key func(K, L) G, j joiner[L, R, V], grace []Grace,
) Stream[K, V] {
	t := in.app.topology()
	if t.WouldFeedBack(in.sources) || t.Feeds(in.sources, g.updates.sources) {
		in = movedStream(in, g.store.name+"-input")
	}
	table := g.copyFor(in.sources)
	out := withSameKeys[V](in, j.name+"Global")
	if in.app != table.node.app {
		in.app.mistake(out.op, "the inputs belong to different applications")
		return Stream[K, V]{out}
	}
	t.Links = append(t.Links, core.Link{Operator: out.op, Sources: slices.Concat(in.sources, table.node.sources)})
	lookup := asOfLookup(out, in.placement, table, grace)
	in.subscribe(out.op, func(t *core.Task, e event[K, L]) {
		if dropNull(t, e.deleted) {
			return
		}
		if v := j.result(some(e.value), lookup(t, key(e.key, e.value), e.time)); v.ok {
			out.send(t, event[K, V]{e.key, v.value, e.attributes})
		}
	})
	return Stream[K, V]{out}
}
