package core

import (
	"slices"
	"strings"
)

// graph follows records backwards through the operators and the repartition topics of a topology.
type graph struct {
	*Topology
	sourceOf map[*Operator]*Source    // of the readers
	storeOf  map[*Operator]*StoreSpec // the first one of an operator; further ones only support it
	writerOf map[string]*Operator     // by topic
}

func newGraph(t *Topology) *graph {
	g := &graph{t, map[*Operator]*Source{}, map[*Operator]*StoreSpec{}, map[string]*Operator{}}
	for _, s := range t.Sources {
		for _, r := range s.Readers {
			g.sourceOf[r.Operator] = s
		}
	}
	for _, store := range slices.Backward(t.Stores) {
		for _, op := range store.Operators {
			g.storeOf[op] = store
		}
	}
	for _, sink := range t.Sinks {
		g.writerOf[sink.Topic] = sink.Operator
	}
	return g
}

// parents returns the operators that affect the results of one.
func (g *graph) parents(op *Operator) []*Operator {
	if s := g.sourceOf[op]; s != nil && s.IsInternal() {
		return []*Operator{g.writerOf[s.Topic]}
	}
	return op.Parents
}

// senders returns the parents that send records to an operator. A table that it looks up does not.
func (g *graph) senders(op *Operator) []*Operator {
	return slices.DeleteFunc(slices.Clone(g.parents(op)), func(parent *Operator) bool { return parent == op.Table })
}

// receivers returns the number of operators to which one sends records.
func (g *graph) receivers(op *Operator) (n int) {
	for _, other := range g.Operators {
		if slices.Contains(g.senders(other), op) {
			n++
		}
	}
	return n
}

// upstream returns some operators, and all that repeated steps reach from them.
func upstream(step func(*Operator) []*Operator, from ...*Operator) []*Operator {
	reached := slices.Clone(from)
	for i := 0; i < len(reached); i++ {
		for _, op := range step(reached[i]) {
			if !slices.Contains(reached, op) {
				reached = append(reached, op)
			}
		}
	}
	return reached
}

// sources returns the input and repartition topics from which records reach some operators.
func (g *graph) sources(ops ...*Operator) (sources []*Source) {
	for _, op := range upstream(g.senders, ops...) {
		if s := g.sourceOf[op]; s != nil && !slices.Contains(sources, s) {
			sources = append(sources, s)
		}
	}
	return sources
}

// updatesJoin reports whether the changes of a table reach a join with two inputs whose results are used.
func (g *graph) updatesJoin(table *Operator) bool {
	return slices.ContainsFunc(g.Operators, func(op *Operator) bool {
		return strings.Contains(op.Name, "Join") && len(g.senders(op)) > 1 &&
			slices.Contains(upstream(g.senders, op), table) && g.receivers(op) > 0
	})
}

// repeatableOperators may get the records of a topic a second time: they have no state, and their functions
// get no context with which to call other services.
var repeatableOperators = []string{
	"Stream", "Map", "FlatMap", "Filter", "Branch", "DropDeletions", "Codec", "Repartition",
}

// fillPath returns the operators from a table back to its input topic, or nil if the table cannot be filled
// from that. A task cannot recognize repeated records in a repartition topic, so behind one they must reach
// nothing but the table.
func (g *graph) fillPath(store *StoreSpec) []*Operator {
	if len(store.Operators) != 1 || store.Operators[0].Name != "ToTable" || store.NeedsNoPast {
		return nil
	}
	path := upstream(g.senders, store.Operators[0])
	isOnlyUse := g.receivers(path[0]) == 0
	for _, op := range path[1:] {
		isOnlyUse = isOnlyUse && g.receivers(op) == 1
		isRepartitioned := g.sourceOf[op] != nil && g.sourceOf[op].IsInternal()
		if !slices.Contains(repeatableOperators, op.Name) || (isRepartitioned && !isOnlyUse) {
			return nil
		}
	}
	return path
}
