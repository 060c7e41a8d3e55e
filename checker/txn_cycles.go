package checker

import (
	"fmt"
	"strings"
)

// cycleKind is a kind of cycle: an edge of the kind through, and a path back.
type cycleKind struct {
	name     string
	through  edgeKind
	back     edgeKind // kinds of edges that the path back may have
	excluded edgeKind // an edge does not count if it is on a cycle of these kinds alone
}

// cycleKinds lists what to search for. Kinds in one row share their components, and a component
// with the first kind is not searched for the second: G2 means that there is no G-single.
var cycleKinds = [][]cycleKind{
	{{"G0", ww, ww, 0}},
	{{"G1c", wr, wr, 0}},
	{{"G1c-realtime", wr, wr | realtime, wr}},
	{{"G1c-ww", wr, ww | wr, wr}},
	{{"G-single", rw, ww | wr, 0}, {"G2", rw, ww | wr | rw, 0}},
}

// maxCycleSearchSteps limits the search for the shortest cycles of one kind, in visited nodes.
// At least one cycle is found in each component regardless of it.
const maxCycleSearchSteps = 1 << 22

// checkCycles looks for cycles in the graph of transactions. Without transactions there is
// nothing to do: single operations cannot cause a cycle, because linearizability is local. If
// each partition has a linearization, so have all of them together.
func (c *checkRun) checkCycles() {
	if len(c.txns.list) == 0 {
		return
	}
	u := c.newTxnGraph()
	for _, kinds := range cycleKinds {
		all := kinds[len(kinds)-1]
		component := newDigraph(u.nodeCount, u.edges, all.through|all.back).components()
		done := map[int32]bool{}
		for _, k := range kinds {
			u.findCycles(k, component, done)
		}
	}
}

// findCycles reports the shortest cycle of a kind that it finds in each component. It leaves out
// the components in done, and adds those where it found one.
func (u *txnGraph) findCycles(k cycleKind, component []int32, done map[int32]bool) {
	var excluded []int32
	if k.excluded != 0 {
		excluded = newDigraph(u.nodeCount, u.edges, k.excluded).components()
	}
	w := newPathSearch(newDigraph(u.nodeCount, u.edges, k.back), component, maxCycleSearchSteps)
	best := map[int32][]int32{}
	var order []int32
	for i := range u.edges {
		e := &u.edges[i]
		number := component[e.from]
		if e.kind&k.through == 0 || number != component[e.to] ||
			(excluded != nil && excluded[e.from] == excluded[e.to]) || done[number] {
			continue
		}
		known := best[number]
		if w.stepsLeft <= 0 && known != nil {
			continue
		}
		maxLength := u.nodeCount
		if known != nil {
			maxLength = len(known) - 2
		}
		if path := w.shortestPath(e.to, e.from, maxLength); path != nil {
			if known == nil {
				order = append(order, number)
			}
			best[number] = append([]int32{int32(i)}, path...)
		}
	}
	for _, number := range order {
		done[number] = true
		u.reportCycle(k.name, best[number])
	}
}

// reportCycle reports a cycle, given as indexes of edges, with the operations that show it. It
// describes only the beginning of a long one.
func (u *txnGraph) reportCycle(name string, path []int32) {
	var ops []ID
	var text strings.Builder
	for n, i := range path {
		e := &u.edges[i]
		if n > 2*maxShownValues {
			fmt.Fprintf(&text, "... (%d edges in all) ... ", len(path))
			break
		}
		if e.from < int32(len(u.nodes)) {
			text.WriteString(u.nodeText(e.from) + u.edgeText(e))
		}
		ops = append(ops, e.ops[0], e.ops[1])
	}
	u.reportAt(name, TP{}, ops, "%s%s", text.String(), u.nodeText(u.edges[path[0]].from))
}

func (u *txnGraph) nodeText(n int32) string {
	if t := u.nodes[n].txn; t != 0 {
		return fmt.Sprintf("transaction %d", t)
	}
	return fmt.Sprintf("operation %d", u.nodes[n].op)
}

// edgeText describes an edge, to be put between the texts of its two nodes.
func (u *txnGraph) edgeText(e *edge) string {
	if e.kind == realtime {
		return " ended before "
	}
	tp := u.history.tps.values[u.row(e.ops[0]).tp]
	return map[edgeKind]string{ww: " wrote before ", wr: " was read by ", rw: " did not see "}[e.kind] +
		fmt.Sprintf("(%s-%d) ", tp.Topic, tp.Partition)
}
