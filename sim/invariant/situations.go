package invariant

import (
	"fmt"
	"slices"

	"odradek/node/meta"
	"odradek/sim/world"
)

// divergence estimates which replicas of a partition have records that its leader lacks. It only
// guides a search.
type divergence struct {
	ends     []int64 // of the logs, by node index
	nodes    []int32 // ids of the nodes that had more records than a new leader, and have not truncated since
	appended bool    // the leader has appended records
}

// update notes a change of a replica, and reports whether it is the first append of a leader.
func (d *divergence) update(n *world.Node, was, now replicaView) (isFirstAppend bool) {
	for len(d.ends) <= n.Index() {
		d.ends = append(d.ends, 0)
	}
	elected := now.isLeader && !(was.isLeader && was.loaded)
	if elected || now.end < d.ends[n.Index()] {
		d.nodes = slices.DeleteFunc(d.nodes, func(node int32) bool { return node == id(n) })
	}
	d.ends[n.Index()] = now.end
	for i, end := range d.ends {
		if elected && end > now.end {
			d.nodes = append(d.nodes, int32(i)+1)
		}
	}
	isFirstAppend = !elected && now.isLeader && now.end > was.end && !d.appended
	d.appended = (d.appended && !elected) || isFirstAppend
	return isFirstAppend
}

// describe says whether a replica diverges, and whether it can be elected.
func (d *divergence) describe(s *meta.Partition) string {
	switch {
	case slices.ContainsFunc(d.nodes, func(node int32) bool {
		return slices.Contains(s.ISR, node) || slices.Contains(s.ELR, node)
	}):
		return " while an eligible replica diverges"
	case len(d.nodes) > 0:
		return " while a replica diverges"
	}
	return ""
}

// reportSituation reports a change of a replica to a guided search. There are few situations on
// purpose: the search divides its runs among them.
func (x *Checker) reportSituation(n *world.Node, was, now replicaView) {
	if x.w.OnSituation == nil || was.partitionKey != now.partitionKey || !now.loaded {
		return
	}
	p, event := x.partition(now.partitionKey, now.name), eventOf(was, now)
	if p.divergence.update(n, was, now) {
		event = "appends first"
	}
	switch {
	case event == "" || p.current == nil:
	case now.leaderEpoch < p.current.LeaderEpoch:
		x.w.OnSituation(n, "acts in an old leader epoch")
	default:
		x.w.OnSituation(n, event+p.divergence.describe(p.current))
		x.w.OnSituation(n, fmt.Sprintf("%s with ISR %d, ELR %d, proposing %t, committed end %t", event,
			len(p.current.ISR), len(p.current.ELR), now.proposing, now.highWatermark == now.end))
	}
}

// eventOf names the change of a replica; "" if it is an ordinary one.
func eventOf(was, now replicaView) string {
	switch {
	case now.end < was.end:
		return "truncates"
	case now.isLeader && !was.isLeader:
		return "begins to lead"
	case was.isLeader && !now.isLeader:
		return "ceases to lead"
	case now.expanding && !was.expanding:
		return "expands the ISR"
	case now.proposing && !was.proposing:
		return "shrinks the ISR"
	case was.loaded && now.start > was.start:
		return "deletes records"
	}
	return ""
}
