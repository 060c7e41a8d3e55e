package streams

import (
	"bytes"

	"odradek/streams/internal/core"
)

// JoinForeignKey returns a table with a row for each row of this one whose foreign key is in the other
// table. It changes when either row does. The results are kept in store, and further topics have its
// name as their prefix.
func (tb Table[K, V]) JoinForeignKey[F, R, V2 any](
	store Store[K, V2], other Table[F, R], key func(V) F, f func(V, R) V2,
) Table[K, V2] {
	return joinForeignKey(store, tb, other, key, innerJoiner(f))
}

// LeftJoinForeignKey is JoinForeignKey with a row for each row of this table. An absent row is nil.
func (tb Table[K, V]) LeftJoinForeignKey[F, R, V2 any](
	store Store[K, V2], other Table[F, R], key func(V) F, f func(V, *R) V2,
) Table[K, V2] {
	return joinForeignKey(store, tb, other, key, leftJoiner(f))
}

// foreignKeyJoin keeps a copy of each left row in the task of its foreign key, which joins it:
//
//	left table --subscriptions, by foreign key--> right table --results, by left key--> store
//
// Both messages are fields: the version of the left row, and then
//
//	subscription    left key, value; without a value it ends, and a further field means "moved"
//	result          value, which is absent for a deletion
//
// The results for one left key come from several tasks, in the order of their positions. The version
// decides among those with the same position.
type foreignKeyJoin[K, F, L, R, V any] struct {
	joiner[L, R, V]
	name        string
	keys        Codec[K]
	foreignKeys Codec[F]
	leftValues  Codec[L]
	values      Codec[V]
}

const foreignKeyKind = "a part of a foreign-key join"

func joinForeignKey[K, F, L, R, V any](
	store Store[K, V], left Table[K, L], right Table[F, R], key func(L) F, f joiner[L, R, V],
) Table[K, V] {
	f.name += "ForeignKey"
	subscriptions := withNewKeys[F, []byte](left.node, f.name)
	a, op := subscriptions.app, subscriptions.op
	j := &foreignKeyJoin[K, F, L, R, V]{
		f, store.name, left.node.keys.checked(a, op), right.node.keys.checked(a, op),
		left.values.checked(a, op), store.values.checked(a, op),
	}
	subscriptions.keys, subscriptions.values = j.foreignKeys, defaultCodec[[]byte]()
	j.subscribe(left, key, subscriptions)
	results := j.joinRows(repartition(subscriptions, store.name+"-subscriptions", foreignKeyKind), right)
	return j.storeResults(repartition(results, store.name+"-results", foreignKeyKind), store)
}

func (j *foreignKeyJoin[K, F, L, R, V]) subscribe(left Table[K, L], foreignKey func(L) F, out *node[F, []byte]) {
	left.requireOld()
	versions := bind(NewStore[K, []byte](j.name+"-versions"),
		&node[K, L]{app: out.app, op: out.op, placement: left.node.placement}, foreignKeyKind)
	counter := newClock(0)
	encodedKey := func(t *core.Task, row L) []byte { return j.foreignKeys.encode(t, foreignKey(row)) }
	left.node.subscribe(out.op, func(t *core.Task, e event[K, change[L]]) {
		c, key := e.value, j.keys.encode(t, e.key)
		var value []byte
		if c.new.ok {
			value = j.leftValues.encode(t, c.new.value)
		}
		if key == nil || (c.new.ok && value == nil) {
			return
		}
		version := appendTime(nil, counter.increment(t.State(versions.spec)))
		send := func(to L, fields ...[]byte) {
			out.send(t, event[F, []byte]{foreignKey(to), appendFields(nil, fields...), e.at(e.time)})
		}
		switch {
		case !c.old.ok:
		case !c.new.ok:
			send(c.old.value, version, key, nil)
		case !bytes.Equal(encodedKey(t, c.old.value), encodedKey(t, c.new.value)):
			send(c.old.value, version, key, nil, []byte("moved"))
		}
		if c.new.ok {
			send(c.new.value, version, key, value)
		}
	})
}

// joinRows stores subscriptions under their foreign key and their left key.
func (j *foreignKeyJoin[K, F, L, R, V]) joinRows(in *node[F, []byte], right Table[F, R]) *node[K, []byte] {
	if in.hashing() != right.node.hashing() {
		right = movedTable(right)
	}
	separateSides(in.app.topology(), streamSide(&in, j.name+"-input"), tableSide(&right))
	both := withTwoInputs[[]byte](in, right.node, j.joiner.name)
	spec := bind(NewStore[F, []byte](j.name+"-subscriptions"), both, foreignKeyKind).spec
	out := &node[K, []byte]{app: both.app, op: both.op, values: defaultCodec[[]byte]()}
	out.sources, out.lag, out.keys = both.sources, both.lag, j.keys
	in.subscribe(out.op, func(t *core.Task, e event[F, []byte]) {
		fields := fieldReader{rest: e.value}
		_, key, value := fields.next(), fields.next(), fields.next()
		entry := append(appendField(nil, j.foreignKeys.encode(t, e.key)), key...)
		if value == nil {
			t.State(spec).Put(entry, nil)
		} else if t.Fits(spec, len(entry)+len(e.value)) {
			t.State(spec).Put(entry, e.value)
		}
		if isMoved := len(fields.rest) > 0; !isMoved {
			var partner row[R]
			if value != nil {
				partner = right.lookup(t, e.key, present)
			}
			j.sendResult(t, spec, out, e.value, partner.optional, e.at(partner.latest(e.time)))
		}
	})
	right.node.subscribe(out.op, func(t *core.Task, e event[F, change[R]]) {
		prefix := appendField(nil, j.foreignKeys.encode(t, e.key))
		for _, entry := range t.State(spec).Keys(prefix, prefixEnd(prefix)) {
			if subscription := t.State(spec).Get(entry); subscription != nil {
				j.sendResult(t, spec, out, subscription, e.value.new, e.at(e.time))
			}
		}
	})
	return out
}

func (j *foreignKeyJoin[K, F, L, R, V]) sendResult(
	t *core.Task, spec *core.StoreSpec, out *node[K, []byte], subscription []byte, right optional[R], a attributes,
) {
	fields := fieldReader{rest: subscription}
	version, key, value := fields.next(), fields.next(), fields.next()
	var left optional[L]
	if value != nil {
		left = some(decodeStored(t, spec, &j.leftValues, value))
	}
	var encoded []byte
	if v := j.result(left, right); v.ok {
		encoded = j.values.encode(t, v.value)
		if encoded == nil {
			return
		}
	}
	out.send(t, event[K, []byte]{decodeStored(t, spec, &j.keys, key), appendFields(nil, version, encoded), a})
}

// storeResults keeps the highest version of each key, until the time of the position has passed.
func (j *foreignKeyJoin[K, F, L, R, V]) storeResults(in *node[K, []byte], store Store[K, V]) Table[K, V] {
	stored := newStoredTable(in, j.joiner.name, store)
	spec := bind(NewStore[K, []byte](j.name+"-results"), stored.out, foreignKeyKind).spec
	in.subscribe(stored.out.op, func(t *core.Task, e event[K, []byte]) {
		fields, state := fieldReader{rest: e.value}, t.State(spec)
		version, value := fields.next(), fields.next()
		for range 2 { // more than are added
			state.TakeExpired(0, t.Origin.At.Time)
		}
		entry := timedKey(t, 0, t.Origin.At.Time, j.keys.encode(t, e.key))
		switch highest := state.Get(entry); {
		case highest == nil:
			state.Insert(entry, version)
		case bytes.Compare(version, highest) < 0:
			return
		default:
			state.Put(entry, version)
		}
		r := row[V]{time: e.time}
		if value != nil {
			r.optional = some(decodeStored(t, spec, &j.values, value))
		}
		if r.ok || stored.lookup(t, e.key).ok {
			stored.update(t, e.key, e.attributes, func([]byte) row[V] { return r })
		}
	})
	return stored.table()
}

// prefixEnd returns the first key after all with a prefix. That has a byte other than 0xff.
func prefixEnd(prefix []byte) []byte {
	end := bytes.Clone(prefix)
	for end[len(end)-1] == 0xff {
		end = end[:len(end)-1]
	}
	end[len(end)-1]++
	return end
}
