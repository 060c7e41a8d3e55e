package streams

import (
	"fmt"
	"slices"

	"odradek/streams/internal/core"
)

// A task processes all of its inputs in one order. If one of them came from the task's own stage, each
// record would have to wait for the results of the one before it. So where an operator would join a
// stream with something that was repartitioned from it, the earlier input is repartitioned, too.

// separate returns the input for an operator with a store.
func separate[K, V any](in *node[K, V], store string) *node[K, V] {
	if in.scattered != "" || !in.app.topology().WouldFeedBack(in.sources) {
		return in
	}
	return movedStream(in, store+"-input")
}

func movedStream[K, V any](in *node[K, V], name string) *node[K, V] {
	out := repartition(in, in.app.unusedName(name), "a stream")
	t := in.app.topology()
	t.Finishers = append(t.Finishers, func() {
		if in.late != nil {
			in.app.mistake(in.late.op,
				"this stream meets records that were repartitioned from it: call Repartition before Late")
		}
	})
	return out
}

func movedTable[K, V any](tb Table[K, V]) Table[K, V] {
	name := tb.node.app.unusedName(tb.name + "-copy")
	if tb.input != nil { // this copy can be filled like the original
		return Stream[K, V]{tb.input}.Codec(Codec[K]{}, tb.values).Repartition(name).ToTable(NewStore[K, V](name))
	}
	return tb.Changes().Repartition(name).ToTable(NewStore[K, V](name))
}

// side is an input of a join, which move replaces by a repartitioned copy.
type side[K any] struct {
	placement func() placement[K]
	move      func()
}

func streamSide[K, V any](n **node[K, V], name string) side[K] {
	return side[K]{func() placement[K] { return (*n).placement }, func() { *n = movedStream(*n, name) }}
}

func tableSide[K, V any](tb *Table[K, V]) side[K] {
	return side[K]{func() placement[K] { return tb.node.placement }, func() { *tb = movedTable(*tb) }}
}

// separateSides moves as few inputs of a join as possible.
func separateSides[K any](t *core.Topology, left, right side[K]) {
	hasCycle := func() bool {
		return t.WouldFeedBack(slices.Concat(left.placement().sources, right.placement().sources))
	}
	fit := func() bool { return left.placement().hashing() == right.placement().hashing() }
	if left.placement().scattered != "" || right.placement().scattered != "" || !fit() || !hasCycle() {
		return
	}
	if t.Feeds(right.placement().sources, left.placement().sources) {
		left, right = right, left
	}
	left.move()
	if hasCycle() || !fit() {
		right.move()
	}
}

// unusedName returns a name for a store or a repartitioning that the library adds.
func (a *App) unusedName(wanted string) string {
	schemas, prefix := a.topology().Schemas(), a.topology().Name+"-"
	name := wanted
	for n := 2; schemas[prefix+name+"-changelog"].Name+schemas[prefix+name+"-repartition"].Name != ""; n++ {
		name = fmt.Sprint(wanted, "-", n)
	}
	return name
}
