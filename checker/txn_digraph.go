package checker

// edgeKind is the reason why one node comes before another.
type edgeKind uint8

const (
	ww       edgeKind = 1 << iota // the first wrote a record before the second, in one log
	wr                            // the second read a record of the first
	rw                            // the first read to the end of a log below a record of the second
	realtime                      // the first had ended when the second began
)

// edge leads from one node to another. The two operations ops show it.
type edge struct {
	from, to int32
	kind     edgeKind
	ops      [2]ID
}

// digraph selects the edges of some kinds and groups them by the node that they leave:
//
//	first  [0, 2, 3, ...]       edges out[first[n]:first[n+1]] leave node n
type digraph struct {
	edges []edge
	first []int32
	out   []int32 // indexes into edges
}

func newDigraph(nodes int, edges []edge, kinds edgeKind) *digraph {
	g := &digraph{edges: edges, first: make([]int32, nodes+2)}
	for i := range edges {
		if edges[i].kind&kinds != 0 {
			g.first[edges[i].from+2]++
		}
	}
	for n := range nodes {
		g.first[n+2] += g.first[n+1]
	}
	g.out = make([]int32, g.first[nodes+1])
	for i := range edges {
		if e := &edges[i]; e.kind&kinds != 0 {
			g.out[g.first[e.from+1]] = int32(i)
			g.first[e.from+1]++
		}
	}
	return g
}

func (g *digraph) outgoing(n int32) []int32 { return g.out[g.first[n]:g.first[n+1]] }

// tarjan finds strongly connected components by depth-first search (Tarjan, 1972). It has its
// own stack instead of recursion, because a path may have a million nodes.
type tarjan struct {
	*digraph
	component []int32 // by node; 0: not known yet
	order     []int32 // when a node was visited, from 1; 0: not yet
	low       []int32 // the earliest node on the stack that the node leads back to
	next      []int32 // how many of its edges were followed
	path      []int32
	stack     []int32
	met, last int32
}

// components returns the number of the strongly connected component of each node, from 1.
func (g *digraph) components() []int32 {
	n := len(g.first) - 2
	t := tarjan{
		digraph: g, component: make([]int32, n), order: make([]int32, n), low: make([]int32, n), next: make([]int32, n),
	}
	for v := range int32(n) {
		if t.order[v] == 0 {
			t.search(v)
		}
	}
	return t.component
}

func (t *tarjan) search(root int32) {
	t.enter(root)
	for len(t.path) > 0 {
		v := t.path[len(t.path)-1]
		if out := t.outgoing(v); int(t.next[v]) < len(out) {
			t.followEdge(v, t.edges[out[t.next[v]]].to)
			t.next[v]++
			continue
		}
		t.leave(v)
	}
}

func (t *tarjan) enter(v int32) {
	t.met++
	t.order[v], t.low[v] = t.met, t.met
	t.path, t.stack = append(t.path, v), append(t.stack, v)
}

func (t *tarjan) followEdge(v, to int32) {
	switch {
	case t.order[to] == 0:
		t.enter(to)
	case t.component[to] == 0:
		t.low[v] = min(t.low[v], t.order[to])
	}
}

// leave returns from a node to its predecessor. If the node leads back to none before it, it
// completes a component.
func (t *tarjan) leave(v int32) {
	t.path = t.path[:len(t.path)-1]
	if len(t.path) > 0 {
		up := t.path[len(t.path)-1]
		t.low[up] = min(t.low[up], t.low[v])
	}
	if t.low[v] != t.order[v] {
		return
	}
	t.last++
	for {
		w := t.stack[len(t.stack)-1]
		t.stack = t.stack[:len(t.stack)-1]
		t.component[w] = t.last
		if w == v {
			return
		}
	}
}
