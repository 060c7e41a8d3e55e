package partition_test

import (
	"bytes"
	"slices"
	"strings"

	"odradek/node/partition"
	"odradek/node/record"
)

// committedLog is all that was committed: the records below the largest high watermark that any
// replica ever had.
type committedLog struct {
	batches           []record.Batch
	end               int64
	deleted           int64 // records below may be deleted
	deletedEverywhere int64 // records below are deleted on all replicas that may become leader
}

// onDisk reads the log from the node's disk, up to the first gap. With durable, it reads what a
// power cut now would leave.
func (n *node) onDisk(durable bool) (all []record.Batch) {
	for _, path := range n.disk.Paths() {
		if !strings.HasSuffix(path, ".log") {
			continue
		}
		read := n.disk.Cached
		if durable {
			read = n.disk.Durable
		}
		file, _ := read(path)
		for b, err := range record.Batches(file) {
			if err != nil || record.Check(b) != nil ||
				(len(all) > 0 && b.BaseOffset() != all[len(all)-1].NextOffset()) {
				return all
			}
			all = append(all, b)
		}
	}
	return all
}

// firstDifference returns the first committed offset below end that a log does not have, or has
// with other records; -1: none.
func (w *committedLog) firstDifference(log []record.Batch, end int64) int64 {
	i := 0
	for _, b := range w.batches {
		if b.NextOffset() <= w.deleted {
			continue
		}
		if b.NextOffset() > end {
			break
		}
		for i < len(log) && log[i].BaseOffset() < b.BaseOffset() {
			i++
		}
		if i == len(log) || !bytes.Equal(log[i], b) {
			return b.BaseOffset()
		}
	}
	return -1
}

// addCommitted adds the records that a node newly considers committed.
func (c *cluster) addCommitted(n *node, hw int64) {
	for _, b := range n.onDisk(false) {
		if b.BaseOffset() == c.committed.end && b.NextOffset() <= hw {
			c.committed.batches = append(c.committed.batches, slices.Clone(b))
			c.committed.end = b.NextOffset()
		}
	}
	if c.committed.end != hw {
		c.fail("node %d has high watermark %d, but not all records from %d up to it", n.id, hw, c.committed.end)
	}
}

// check checks what must always be true.
func (c *cluster) check() {
	for _, n := range c.nodes {
		if n.ready() {
			c.checkNode(n)
		}
	}
	m := c.controller.current()
	for _, id := range m.ISR {
		n := c.node(id)
		if at := c.committed.firstDifference(n.onDisk(true), c.committed.end); at >= 0 {
			c.fail("offset %d is committed (all below %d are), but node %d of the ISR does not have it on disk",
				at, c.committed.end, id)
		}
		if n.ready() && n.p.Log().Start() < c.committed.deletedEverywhere {
			c.fail("records before %d were deleted, and node %d of the ISR begins at %d",
				c.committed.deletedEverywhere, id, n.p.Log().Start())
		}
	}
}

func (c *cluster) checkNode(n *node) {
	p, m := n.p, n.metadata()
	hw := p.HighWatermark()
	switch {
	case p.Follower().CommittedTruncations() > 0:
		c.fail("node %d truncated its log below its high watermark", n.id)
	case hw < n.seenHighWatermark:
		c.fail("node %d: high watermark %d after %d", n.id, hw, n.seenHighWatermark)
	case n.tasks.Len() == 0 && (hw < p.Log().Start() || hw > p.Log().End()):
		c.fail("node %d: high watermark %d, its log is [%d, %d)", n.id, hw, p.Log().Start(), p.Log().End())
	}
	if hw > c.committed.end {
		c.addCommitted(n, hw)
	}
	if n.tasks.Len() == 0 {
		if at := c.committed.firstDifference(n.onDisk(false), min(hw, p.Log().Written())); at >= 0 {
			c.fail("node %d has other records than the committed ones at offset %d", n.id, at)
		}
	}
	if p.Leads() {
		c.checkLeader(n, m, hw)
	}
	n.seenHighWatermark = hw
}

// checkLeader checks a replica that leads.
func (c *cluster) checkLeader(n *node, m metadata, hw int64) {
	if m.Leader != n.id || m.LeaderEpoch != n.p.State().LeaderEpoch {
		c.fail("node %d leads, the metadata that it knows has leader %d of epoch %d", n.id, m.Leader, m.LeaderEpoch)
	}
	if other, ok := c.leaders[m.LeaderEpoch]; ok && other != n.id {
		c.fail("nodes %d and %d lead in epoch %d", n.id, other, m.LeaderEpoch)
	}
	c.leaders[m.LeaderEpoch] = n.id
	if hw <= n.seenHighWatermark || n.seenHighWatermark < 0 {
		return
	}
	if len(m.ISR) < m.MinISR {
		c.fail("node %d moves the high watermark with ISR %v, which is below %d", n.id, m.ISR, m.MinISR)
	}
	for _, id := range m.ISR {
		if f := c.node(id); f.lostAt < n.applied && c.committed.firstDifference(f.onDisk(true), hw) >= 0 {
			c.fail("node %d moves the high watermark to %d, but node %d of its ISR %v lacks records below it",
				n.id, hw, id, m.ISR)
		}
	}
}

// checkFetch checks a fetch that a leader counts as an acknowledgement.
func (c *cluster) checkFetch(n *node, from int32, epoch int64, leaderEpoch int32) {
	switch m := n.metadata(); {
	case c.skipMessageChecks:
	case leaderEpoch != m.LeaderEpoch:
		c.fail("node %d counts a fetch of leader epoch %d, its own is %d", n.id, leaderEpoch, m.LeaderEpoch)
	case epoch < m.brokers[from].epoch:
		c.fail("node %d counts a fetch of node %d in epoch %d, it is registered with %d",
			n.id, from, epoch, m.brokers[from].epoch)
	}
}

// checkProposal checks that only brokers are proposed that may join the ISR, as far as the leader
// knows.
func (c *cluster) checkProposal(n *node, p partition.Proposal) {
	m, before := n.metadata(), n.proposed
	n.proposed = p
	// a repeated proposal may name a broker that was fenced since
	if c.skipMessageChecks || (slices.Equal(p.ISR, before.ISR) && p.PartitionEpoch == before.PartitionEpoch) {
		return
	}
	for _, x := range p.ISR {
		if b := m.brokers[x.ID]; !slices.Contains(m.ISR, x.ID) && (!b.active() || b.epoch != x.Epoch) {
			c.fail("node %d proposes node %d of epoch %d: %+v", n.id, x.ID, x.Epoch, b)
		}
	}
}

// pendingProduce is a batch that waits for its acknowledgement.
type pendingProduce struct {
	n     *node
	state partition.State
	last  int64
	batch record.Batch
}

// Done checks the result: an acknowledged batch is committed, and NOT_LEADER_OR_FOLLOWER is
// returned only if the leader has changed.
func (s *pendingProduce) Done(err error) {
	c := s.n.c
	now := s.n.p.State()
	switch {
	case err == nil:
		c.checkNode(s.n)
		c.coverage["acknowledged"]++
		i := slices.IndexFunc(c.committed.batches, func(b record.Batch) bool { return b.LastOffset() == s.last })
		if i < 0 || !bytes.Equal(c.committed.batches[i], s.batch) {
			c.fail("node %d acknowledges the batch up to %d, which is not committed", s.n.id, s.last)
		}
	case isNotLeader(err) && now.LeaderEpoch == s.state.LeaderEpoch && now.Leader == s.state.Leader:
		c.fail("node %d returns NOT_LEADER_OR_FOLLOWER in epoch %d, but it still leads", s.n.id, now.LeaderEpoch)
	}
}
