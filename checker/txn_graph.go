package checker

import (
	"math"
	"slices"
)

// txnGraph is the graph of dependencies between transactions (Adya's notation).
//
//	T1 sends a            a, b in one log          T1 --ww--> T2
//	T2 sends b            T3 reads a               T1 --wr--> T3
//	T3 reads a as the last record                  T3 --rw--> T2
//
// Edges that follow from others are left out: a record has an edge only to the next one in its
// log, and a read only to the first record behind its end.
type txnGraph struct {
	*checkRun
	nodes     []txnNode
	nodeCount int // nodes, and the points in time of addRealtimeEdges
	edges     []edge
	byTxn     map[int64]int32 // node of each transaction
	byProduce map[ID]int32    // node of each produce outside of transactions
}

// txnNode is a transaction, or a produce outside of any.
type txnNode struct {
	txn         int64
	op          ID
	invoke, ret int64
}

func (c *checkRun) newTxnGraph() *txnGraph {
	u := &txnGraph{checkRun: c, byTxn: map[int64]int32{}, byProduce: map[ID]int32{}}
	for _, p := range c.logs {
		u.addPartition(p)
	}
	u.nodeCount = len(u.nodes)
	u.addRealtimeEdges()
	return u
}

// addPartition adds the edges that follow from one partition.
func (u *txnGraph) addPartition(p *partitionLog) {
	var log []endClaim
	for _, s := range p.claims {
		if r := u.rowOrEmpty(s.id); s.kind == appendedBatch && r.outcome != Fail && u.isCommitted(r) {
			log = append(log, s)
		}
	}
	for i := 1; i < len(log); i++ {
		u.addEdge(u.nodeOf(log[i-1].id), u.nodeOf(log[i].id), ww, log[i-1].id, log[i].id)
	}
	for _, id := range p.fetches {
		if r := u.row(id); r.txn != 0 && fetchSucceeded(r) && r.has(ReadCommitted) && u.txns.of(r).outcome != Fail {
			u.addFetchEdges(id, r, log)
		}
	}
}

// rowOrEmpty returns the row of an operation, or an empty one for the ID -1.
func (u *txnGraph) rowOrEmpty(id ID) *row {
	if id < 0 {
		return &row{}
	}
	return u.row(id)
}

// addFetchEdges adds the edges of one fetch: from the transactions whose records it returned,
// and to the first one that it did not see. log holds the committed batches of the partition.
func (u *txnGraph) addFetchEdges(id ID, r *row, log []endClaim) {
	reader := u.nodeOf(id)
	for _, rec := range u.history.recordsOf(r) {
		from, ok := u.sent.unique(rec.Value)
		if ok && u.row(from.produce).tp == r.tp && u.isCommitted(u.row(from.produce)) {
			u.addEdge(u.nodeOf(from.produce), reader, wr, from.produce, id)
		}
	}
	if r.highWatermark() == Unknown {
		return
	}
	i, _ := slices.BinarySearchFunc(log, r.highWatermark(), func(s endClaim, end int64) int {
		return compare(s.start, end)
	})
	if i < len(log) {
		u.addEdge(reader, u.nodeOf(log[i].id), rw, id, log[i].id)
	}
}

// addEdge adds an edge, unless it is the same as the last one. The operations a and b show it.
func (u *txnGraph) addEdge(from, to int32, kind edgeKind, a, b ID) {
	n := len(u.edges)
	if from == to || (n > 0 && u.edges[n-1].from == from && u.edges[n-1].to == to && u.edges[n-1].kind == kind) {
		return
	}
	u.edges = append(u.edges, edge{from, to, kind, [2]ID{a, b}})
}

// nodeOf returns the node of an operation.
func (u *txnGraph) nodeOf(id ID) int32 {
	r := u.row(id)
	if r.txn == 0 {
		return internNode(u, u.byProduce, id, txnNode{op: id, invoke: r.invoke, ret: r.ret}, r.outcome == OK)
	}
	t := u.txns.of(r)
	if t.id < 0 {
		return internNode(u, u.byTxn, r.txn, txnNode{txn: r.txn, op: id, invoke: math.MinInt64}, false)
	}
	end := u.row(t.id)
	return internNode(u, u.byTxn, r.txn, txnNode{txn: r.txn, op: t.id, invoke: end.invoke, ret: end.ret},
		end.outcome == OK)
}

// internNode returns the node with the key k, which it adds if it is new. If hasEnded is false,
// the node never returns.
func internNode[K comparable](u *txnGraph, known map[K]int32, k K, node txnNode, hasEnded bool) int32 {
	if n, ok := known[k]; ok {
		return n
	}
	if !hasEnded {
		node.ret = never
	}
	known[k] = int32(len(u.nodes))
	u.nodes = append(u.nodes, node)
	return known[k]
}

// addRealtimeEdges adds the order of time. Instead of an edge for every pair of nodes there is a
// chain of points in time, one for each end of a node. A node leads to the point of its own end,
// and the last point before its beginning leads to it.
//
//	nodes      A     B          C
//	            \     \        ^
//	points       a --> b -----/
func (u *txnGraph) addRealtimeEdges() {
	var ends []int32
	for n := range u.nodes {
		if u.nodes[n].ret != never {
			ends = append(ends, int32(n))
		}
	}
	slices.SortStableFunc(ends, func(a, b int32) int { return compare(u.nodes[a].ret, u.nodes[b].ret) })
	for i, n := range ends {
		point := int32(len(u.nodes) + i)
		u.edges = append(u.edges, edge{n, point, realtime, [2]ID{u.nodes[n].op, -1}})
		if i > 0 {
			u.edges = append(u.edges, edge{point - 1, point, realtime, [2]ID{-1, -1}})
		}
	}
	u.nodeCount = len(u.nodes) + len(ends)
	for n := range u.nodes {
		i, _ := slices.BinarySearchFunc(ends, u.nodes[n].invoke, func(e int32, at int64) int {
			return compare(u.nodes[e].ret, at)
		})
		if i > 0 {
			u.edges = append(u.edges, edge{int32(len(u.nodes) + i - 1), int32(n), realtime, [2]ID{-1, u.nodes[n].op}})
		}
	}
}
