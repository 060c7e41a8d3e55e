package partition_test

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/faults"
	"odradek/node/env"
	"odradek/node/partition"
	"odradek/node/record"
)

func isNotLeader(err error) bool { return err == kerr.NotLeaderForPartition }

// action is one kind of step; weight is its relative frequency.
type action struct {
	name   string
	weight int
	do     func(*cluster)
}

var actions = []action{
	{"produce", 30, (*cluster).produce},
	{"disk", 70, (*cluster).runDisk},
	{"drain", 45, (*cluster).drain},
	{"fetch", 50, (*cluster).fetch},
	{"arrive", 90, (*cluster).deliverMessages},
	{"lose", 4, func(c *cluster) { c.deliverSome(true) }},
	{"replay", 40, (*cluster).replay},
	{"tick", 10, (*cluster).tick},
	{"wait", 8, func(c *cluster) { c.advanceClock(time.Duration(c.draw(60, "seconds")) * time.Second) }},
	{"unfence", 24, (*cluster).unfence},
	{"fence", 2, func(c *cluster) { c.controller.fence(c.anyNode().id) }},
	{"stop", 1, func(c *cluster) { c.controller.stop(c.anyNode().id) }},
	{"prefer", 2, func(c *cluster) { c.controller.moveLeader(c.anyNode().id) }},
	{"min ISR", 1, func(c *cluster) { c.controller.setMinISR(min(1+c.draw(2, "min ISR"), len(c.nodes))) }},
	{"crash", 2, (*cluster).crash},
	{"lose a disk", 1, (*cluster).loseDisk},
	{"start", 20, (*cluster).restart},
	{"checkpoint", 3, (*cluster).checkpoint},
	{"delete", 1, (*cluster).deleteRecords},
	{"consume", 4, (*cluster).consume},
	{"full", 1, (*cluster).toggleDiskFull},
	{"device", 1, func(c *cluster) { c.anyNode().disk.FailNext(faults.EIOSync) }},
	{"give up", 2, func(c *cluster) { c.anyNode().fetching = false }},
}

// step carries out one action and checks everything.
func (c *cluster) step() {
	total := 0
	for _, a := range actions {
		total += a.weight
	}
	at := c.draw(total, "what happens")
	for _, a := range actions {
		if at < a.weight {
			a.do(c)
			break
		}
		at -= a.weight
	}
	c.stopFailed()
	c.check()
}

// produce appends a batch on the leader, or on a node that may have lost this role.
func (c *cluster) produce() {
	n := c.leader()
	if c.draw(2, "any leader") == 0 {
		n = c.anyRunning() // it may have lost its role
	}
	if n != nil && n.p.Leads() && (n.p.Log().End() < 60 || c.draw(10, "more") == 0) {
		n.produce(c.draw(2, "records"))
	}
}

// produce appends a batch of 1 + more records with acks=all.
func (n *node) produce(more int) {
	c := n.c
	b := record.NewBuilder(nil)
	b.ProducerID, b.ProducerEpoch, b.BaseSequence = c.pid, 0, c.seq
	for i := range 1 + more {
		b.Append(record.Record{
			Timestamp: c.now.Wall,
			Value:     []byte{byte(c.pid), byte(c.seq), byte(i), byte(len(c.events)), byte(len(c.events) >> 8)},
		})
	}
	batch, err := b.Build()
	if err != nil {
		c.fail("%v", err)
	}
	m := n.metadata()
	v := &record.Validated{
		Batch:      batch,
		Count:      int32(1 + more),
		Max:        record.TimestampOffset{Timestamp: c.now.Wall},
		AppendTime: record.NoTimestamp,
	}
	a, err := n.p.Append(c.now, v, partition.AcksAll, n.out)
	if err != nil {
		c.pid, c.seq = c.pid+1, 0
		return
	}
	c.seq += int32(1 + more)
	c.logf("node %d appends [%d, %d] in epoch %d", n.id, a.BaseOffset, a.LastOffset, n.p.State().LeaderEpoch)
	if len(m.ISR) < m.MinISR {
		c.fail("node %d takes records for ISR %v, which is below %d", n.id, m.ISR, m.MinISR)
	}
	n.p.AwaitAcks(a.LastOffset, partition.AcksAll, &pendingProduce{n, n.p.State(), a.LastOffset, slices.Clone(batch)})
}

func (c *cluster) runDisk() {
	n := c.anyNode()
	if !n.running {
		return
	}
	n.now = c.now
	for range 1 + c.draw(12, "operations") {
		n.step()
	}
}

// drain lets some node sync its log, as after a group of events.
func (c *cluster) drain() {
	if n := c.anyRunning(); n != nil {
		n.p.Log().Drained(c.now, n.out)
		if c.draw(2, "at once") == 0 {
			n.runDisk()
		}
	}
}

func (c *cluster) fetch() {
	for _, n := range c.nodes {
		if n.ready() && !n.fetching && c.draw(2, "fetches") == 0 {
			n.fetch(1 + c.draw(3, "size")*200)
		}
	}
}

func (c *cluster) deliverMessages() {
	for range 1 + c.draw(3, "messages") {
		c.deliverSome(false)
	}
}

// deliverSome delivers or loses some message of the network.
func (c *cluster) deliverSome(lose bool) {
	if len(c.network) > 0 {
		c.deliver(c.draw(len(c.network), "message"), lose)
	}
}

func (c *cluster) replay() {
	n := c.anyNode()
	if behind := len(c.controller.log) - max(n.applied, int(n.epoch)+1); n.running && behind >= 0 {
		if n.applied == 0 {
			// a broker begins to serve with its own registration
			n.replay(int(n.epoch) + 1 + c.draw(behind+1, "entries"))
		} else if behind > 0 {
			n.replay(min(n.applied+1+c.draw(2*behind, "entries"), len(c.controller.log)))
		}
	}
}

func (c *cluster) tick() {
	for _, n := range c.nodes {
		if n.ready() {
			n.p.Leader().Tick(c.now)
		}
	}
}

// unfence unfences a broker that has caught up with the metadata, as its heartbeat does.
func (c *cluster) unfence() {
	n := c.anyNode()
	b := c.controller.current().brokers[n.id]
	if n.ready() && n.applied > int(n.epoch) && b.epoch == n.epoch && !b.active() {
		c.controller.unfence(n.id)
	}
}

func (c *cluster) crash() {
	n := c.anyNode()
	if !n.running {
		return
	}
	n.stop()
	if c.draw(2, "power") == 0 {
		c.logf("node %d is killed", n.id)
		n.disk.Crash()
	} else {
		c.logf("node %d loses its power", n.id)
		n.disk.PowerCut()
	}
}

func (c *cluster) loseDisk() {
	if n := c.anyNode(); c.controller.canLoseDisk(n.id) {
		n.stop()
		c.logf("node %d loses its disk", n.id)
		fresh := newNode(c, n.id, uint64(len(c.events)))
		n.disk, n.savedHighWatermark, n.lostAt = fresh.disk, 0, len(c.controller.log)
		n.start(c.controller.register(n.id, true))
	}
}

func (c *cluster) restart() {
	if n := c.anyNode(); !n.running {
		c.logf("node %d starts", n.id)
		n.start(c.controller.register(n.id, false))
	}
}

// toggleDiskFull fills a disk, or frees space.
func (c *cluster) toggleDiskFull() {
	n, full := c.anyNode(), c.draw(3, "full") > 0
	n.disk.SetFull(full)
	c.logf("node %d has a full disk: %v", n.id, full)
}

// stopFailed ends the processes whose log has stopped.
func (c *cluster) stopFailed() {
	for _, n := range c.nodes {
		if n.ready() && n.p.Failure() != nil {
			c.logf("node %d ends: %v", n.id, n.p.Failure())
			n.stop()
			n.disk.Crash()
		}
	}
}

func (c *cluster) checkpoint() {
	if n := c.anyRunning(); n != nil {
		l := n.p.Log()
		n.save([]func(*env.Task) error{l.SaveHighWatermark, l.Checkpoint}[c.draw(2, "all of it")])
	}
}

func (c *cluster) deleteRecords() {
	n := c.leader()
	if n == nil || n.p.HighWatermark() <= n.p.Log().Start() {
		return
	}
	to := n.p.Log().Start() + 1 + int64(c.draw(int(n.p.HighWatermark()-n.p.Log().Start()), "deleted"))
	c.committed.deleted = max(c.committed.deleted, to)
	c.logf("node %d deletes records before %d", n.id, to)
	n.p.Log().Retention().AdvanceStart(c.now, to, n.out, func(_ env.Time, err error, _ *env.Outbox) {
		if err == nil {
			n.p.Leader().AwaitLogStart(to, &deletion{c, to})
		}
	})
}

// deletion waits until no replica that may become leader has records before an offset.
type deletion struct {
	c  *cluster
	to int64
}

func (d *deletion) Done(err error) {
	if err == nil {
		d.c.committed.deletedEverywhere = max(d.c.committed.deletedEverywhere, d.to)
	}
}

// consume reads as a consumer does: below the high watermark.
func (c *cluster) consume() {
	n := c.anyRunning()
	if n == nil || n.p.HighWatermark() <= n.p.Log().Start() {
		return
	}
	hw, from := n.p.HighWatermark(), n.p.Log().Start()
	from += int64(c.draw(int(hw-from), "from"))
	n.read(from, 1<<20, hw, func(records []byte, err error) {
		for b, broken := range record.Batches(records) {
			if err == nil && broken == nil && b.LastOffset() >= hw {
				c.fail("node %d: a consumer reads offset %d, the high watermark was %d", n.id, b.LastOffset(), hw)
			}
		}
	})
}

// heal repairs all faults. All replicas must then get into the ISR, with equal logs.
func (c *cluster) heal() {
	c.healing = true
	c.logf("all faults are repaired")
	for _, n := range c.nodes {
		n.disk.SetFull(false)
	}
	for range 60 {
		c.stopFailed()
		for _, n := range c.nodes {
			c.healNode(n)
		}
		for len(c.network) > 0 {
			c.deliver(0, false)
			c.runAllDisks()
		}
		c.advanceClock(2 * time.Second)
		c.tick()
		c.check()
		if c.isHealthy() {
			return
		}
	}
	c.fail("the cluster does not recover: ISR %v, records committed up to %d",
		c.controller.current().ISR, c.committed.end)
}

// healNode starts a node if necessary, and lets it catch up.
func (c *cluster) healNode(n *node) {
	if !n.running {
		n.start(c.controller.register(n.id, false))
	}
	c.runAllDisks()
	n.replay(len(c.controller.log))
	if !c.controller.current().brokers[n.id].active() {
		c.controller.unfence(n.id)
		n.replay(len(c.controller.log))
	}
	n.fetching = false
	if n.ready() {
		n.fetch(1000)
	}
	c.runAllDisks()
}

// runAllDisks completes the disk operations of all nodes.
func (c *cluster) runAllDisks() {
	for _, n := range c.nodes {
		if n.running {
			n.now = c.now
			n.runDisk()
			if n.ready() {
				n.p.Log().Drained(c.now, n.out)
				n.runDisk()
			}
		}
	}
}

// isHealthy reports whether all replicas are in the ISR, and all records are committed everywhere.
func (c *cluster) isHealthy() bool {
	m := c.controller.current()
	if len(m.ISR) < len(c.nodes) || len(c.network) > 0 ||
		slices.ContainsFunc(c.nodes, func(n *node) bool { return !n.ready() }) {
		return false
	}
	end := c.node(m.Leader).p.Log().End()
	for _, n := range c.nodes {
		l := n.p.Log()
		if n.applied < len(c.controller.log) || l.End() != end || n.p.HighWatermark() != end ||
			c.committed.firstDifference(n.onDisk(true), end) >= 0 {
			return false
		}
	}
	return end == c.committed.end
}
