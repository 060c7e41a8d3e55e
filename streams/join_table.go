package streams

import "odradek/streams/internal/core"

// joiner is the function of an inner, left or outer join.
type joiner[L, R, V any] struct {
	name                  string
	keepsLeft, keepsRight bool // a value of this side has a result without a partner
	join                  func(optional[L], optional[R]) V
}

func innerJoiner[L, R, V any](f func(L, R) V) joiner[L, R, V] {
	return joiner[L, R, V]{"Join", false, false, func(l optional[L], r optional[R]) V { return f(l.value, r.value) }}
}

func leftJoiner[L, R, V any](f func(L, *R) V) joiner[L, R, V] {
	return joiner[L, R, V]{"LeftJoin", true, false, func(l optional[L], r optional[R]) V {
		return f(l.value, r.pointer())
	}}
}

func outerJoiner[L, R, V any](f func(*L, *R) V) joiner[L, R, V] {
	return joiner[L, R, V]{"OuterJoin", true, true, func(l optional[L], r optional[R]) V {
		return f(l.pointer(), r.pointer())
	}}
}

// swapped returns the same join with the sides exchanged.
func (j joiner[L, R, V]) swapped() joiner[R, L, V] {
	return joiner[R, L, V]{j.name, j.keepsRight, j.keepsLeft, func(r optional[R], l optional[L]) V {
		return j.join(l, r)
	}}
}

func (j joiner[L, R, V]) result(l optional[L], r optional[R]) (v optional[V]) {
	if (l.ok && (r.ok || j.keepsLeft)) || (r.ok && j.keepsRight) {
		return some(j.join(l, r))
	}
	return v
}

// Join combines each record with the row that its key had at the record's time, and drops records
// without one. Updates of the table have no results. A result has the time of the record.
//
// Records may be out of order by the longest grace period of the application, including the one given
// here. For them, and for results of windows, the table keeps replaced rows in the store NAME-history.
// An older record gets the oldest row that is known, and is counted in Counts.NewerRows.
func (s Stream[K, V]) Join[R, V2 any](table Table[K, R], f func(V, R) V2, grace ...Grace) Stream[K, V2] {
	return joinStreamTable(s.node, table, innerJoiner(f), grace)
}

// LeftJoin is Join, but calls f with nil for a record without a row or without a key.
func (s Stream[K, V]) LeftJoin[R, V2 any](table Table[K, R], f func(V, *R) V2, grace ...Grace) Stream[K, V2] {
	return joinStreamTable(s.node, table, leftJoiner(f), grace)
}

func joinStreamTable[K, L, R, V any](in *node[K, L], table Table[K, R], j joiner[L, R, V], grace []Grace) Stream[K, V] {
	separateSides(in.app.topology(), streamSide(&in, table.name+"-input"), tableSide(&table))
	out := withTwoInputs[V](in, table.node, j.name)
	out.lag = in.lag
	out.requireOneTaskPerKey()
	lookup := asOfLookup(out, in.placement, table, grace)
	in.subscribe(out.op, func(t *core.Task, e event[K, L]) {
		if dropNull(t, e.deleted || (e.noKey && !j.keepsLeft)) {
			return
		}
		var partner optional[R]
		if !e.noKey {
			partner = lookup(t, e.key, e.time)
		}
		if v := j.result(some(e.value), partner); v.ok {
			out.send(t, event[K, V]{e.key, v.value, e.attributes})
		}
	})
	return Stream[K, V]{out}
}

// asOfLookup returns the function with which the operator of out finds rows for the records of a stream.
func asOfLookup[K, V, G, R any](
	out *node[K, V], stream placement[K], table Table[G, R], grace []Grace,
) func(*core.Task, G, int64) optional[R] {
	topology := out.app.topology()
	out.op.Parents, out.op.Table = append(out.op.Parents, table.node.op), table.node.op
	out.gracePeriod(grace...)
	topology.PreferTable(table.node.sources, stream.sources)
	topology.Finishers = append(topology.Finishers, func() {
		if retention := stream.lag.most() + topology.LongestGrace; retention > 0 {
			table.keepHistory(retention + 1)
		}
	})
	return func(t *core.Task, key G, time int64) optional[R] {
		r := table.lookup(t, key, time)
		if r.ok && r.time > time {
			t.WarnOfNewerRow()
		}
		return r.optional
	}
}

// Join returns a view with a row for each key that both tables have. It has the later time of the two.
func (tb Table[K, V]) Join[R, V2 any](other Table[K, R], f func(V, R) V2) Table[K, V2] {
	return joinTables(tb, other, innerJoiner(f))
}

// LeftJoin returns a view with a row for each key of this table. An absent row is nil.
func (tb Table[K, V]) LeftJoin[R, V2 any](other Table[K, R], f func(V, *R) V2) Table[K, V2] {
	return joinTables(tb, other, leftJoiner(f))
}

// OuterJoin returns a view with a row for each key of either table. An absent row is nil.
func (tb Table[K, V]) OuterJoin[R, V2 any](other Table[K, R], f func(*V, *R) V2) Table[K, V2] {
	return joinTables(tb, other, outerJoiner(f))
}

func joinTables[K, L, R, V any](left Table[K, L], right Table[K, R], j joiner[L, R, V]) Table[K, V] {
	separateSides(left.node.app.topology(), tableSide(&left), tableSide(&right))
	out := Table[K, V]{node: withTwoInputs[change[V]](left.node, right.node, j.name), name: left.name}
	sendsOld := new(bool)
	out.node.requireOneTaskPerKey()
	out.requireOld = func() {
		*sendsOld = true
		left.requireOld()
		right.requireOld()
	}
	out.keepHistory = func(retention int64) {
		left.keepHistory(retention)
		right.keepHistory(retention)
	}
	out.lookup = func(t *core.Task, key K, asOf int64) row[V] {
		l, r := left.lookup(t, key, asOf), right.lookup(t, key, asOf)
		return row[V]{j.result(l.optional, r.optional), l.latest(r.latest(0))}
	}
	joinChanges(left, right, j, out.node, sendsOld)
	joinChanges(right, left, j.swapped(), out.node, sendsOld)
	return out
}

// latest returns the later of a time and that of the row, if it exists.
func (r row[V]) latest(time int64) int64 {
	if r.ok {
		return max(time, r.time)
	}
	return time
}

// joinChanges joins the changes of the left table with the rows of the right one.
func joinChanges[K, L, R, V any](
	left Table[K, L], right Table[K, R], j joiner[L, R, V], out *node[K, change[V]], sendsOld *bool,
) {
	if j.keepsLeft {
		left.requireOld()
	}
	left.node.subscribe(out.op, func(t *core.Task, e event[K, change[L]]) {
		partner := right.lookup(t, e.key, present)
		if !partner.ok && !(j.keepsLeft && (e.value.old.ok || e.value.new.ok)) {
			return
		}
		c := change[V]{new: j.result(e.value.new, partner.optional)}
		if *sendsOld {
			c.old = j.result(e.value.old, partner.optional)
		}
		out.send(t, event[K, change[V]]{e.key, c, e.at(partner.latest(e.time))})
	})
}
