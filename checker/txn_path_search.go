package checker

import "slices"

// pathSearch finds shortest paths in a digraph by breadth-first search, within a strongly
// connected component.
type pathSearch struct {
	*digraph
	component []int32
	enteredBy []int32 // the edge by which a node was reached
	visitedIn []int32 // the last search that visited a node
	search    int32   // number of the current search
	queue     []int32
	stepsLeft int
}

func newPathSearch(g *digraph, component []int32, steps int) *pathSearch {
	n := len(component)
	return &pathSearch{
		digraph: g, component: component, enteredBy: make([]int32, n), visitedIn: make([]int32, n), stepsLeft: steps,
	}
}

// shortestPath returns the edges of a shortest path between two nodes, or nil if there is none
// with at most maxLength edges.
func (w *pathSearch) shortestPath(from, to int32, maxLength int) []int32 {
	w.search++
	w.queue = append(w.queue[:0], from)
	w.visitedIn[from] = w.search
	for depth, end, i := 0, 1, 0; i < len(w.queue); i++ {
		if i == end {
			depth, end = depth+1, len(w.queue)
		}
		switch {
		case depth > maxLength:
			return nil
		case w.queue[i] == to:
			return w.pathTo(from, to)
		}
		w.stepsLeft--
		w.expand(w.queue[i])
	}
	return nil
}

func (w *pathSearch) expand(n int32) {
	for _, i := range w.outgoing(n) {
		to := w.edges[i].to
		if w.visitedIn[to] != w.search && w.component[to] == w.component[n] {
			w.visitedIn[to], w.enteredBy[to] = w.search, i
			w.queue = append(w.queue, to)
		}
	}
}

func (w *pathSearch) pathTo(from, to int32) []int32 {
	path := []int32{}
	for to != from {
		path = append(path, w.enteredBy[to])
		to = w.edges[w.enteredBy[to]].from
	}
	slices.Reverse(path)
	return path
}
