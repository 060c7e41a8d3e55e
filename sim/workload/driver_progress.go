package workload

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/faults"
	"odradek/node/logdir"
	"odradek/node/meta"
)

// A cluster that waits for the end of each fault would pass all other checks. So progress is checked during a fault
// that does not end, when all replicas are in sync and nothing else can explain a delay:
//
//	a record in each partition -> a log directory fails or fills up -> records with acks=all, again and again
//
// Each partition with min.insync.replicas replicas outside that directory must acknowledge one.

// Outage is the fault during which progress is checked. The zero value means that there is no such check.
type Outage struct {
	Node     int  // index of a broker, modulo their count
	Dir      int  // number of its log directory, from 1, modulo their count
	IsFull   bool // the directory fills up; otherwise it fails
	Restarts bool // the process of the node is replaced during the fault
}

// Times since the begin of an outage.
const (
	outageRestart   = 1200 * time.Millisecond
	outageNoticed   = 1500 * time.Millisecond // only later records count: nodes check their disks every second
	progressTimeout = 20 * time.Second        // less than the longest replica.lag.time.max.ms
)

// progressPause is the time between two records for a partition.
const progressPause = 200 * time.Millisecond

// CheckProgress begins an outage, and reports partitions that could take records and do not. It returns an error if
// a partition takes none before the outage. The history has no operations of this phase.
func (d *Driver) CheckProgress(o Outage) error {
	if o.Dir == 0 {
		return nil
	}
	if len(d.env.nodes) == 1 { // no earlier phase may have waited, and the history must not get the records of this one
		d.env.w.RunFor(lastFetches)
	}
	acked := map[topicPartition]time.Duration{} // when the last acknowledged record was sent
	waitsFor := func(all []topicPartition, since time.Duration) []topicPartition {
		return slices.DeleteFunc(slices.Clone(all), func(t topicPartition) bool { return acked[t] >= since })
	}
	begin := d.env.w.Now()
	for _, t := range d.env.partitions {
		d.env.newClient("progress").keepWriting(t, acked)
	}
	if !d.env.w.RunUntil(setupTimeout, func() bool { return len(waitsFor(d.env.partitions, begin)) == 0 }) {
		return fmt.Errorf("before the outage, no record was acknowledged in %v", waitsFor(d.env.partitions, begin))
	}
	o.Node %= len(d.env.nodes)
	plan := o.plan()
	expected, since := d.writableDuring(o), d.env.w.Now()+outageNoticed
	d.env.w.ScheduleFaults(d.env.w.FromNow(plan))
	if !d.env.w.RunUntil(progressTimeout, func() bool { return len(waitsFor(expected, since)) == 0 }) {
		t := waitsFor(expected, since)[0]
		d.env.reportError(
			"no-progress: %s-%d has enough healthy in-sync replicas, but took no record for %v during %q: %s",
			t.topic, t.index, progressTimeout, plan.OneLine(), d.leaderAndISR(t))
	}
	return nil
}

// leaderAndISR describes a partition according to the newest metadata.
func (d *Driver) leaderAndISR(t topicPartition) string {
	im := d.env.w.NewestImage()
	if im == nil {
		return "no node runs"
	}
	p := im.Partition(meta.PartitionKey{Topic: t.topicID, Index: t.index})
	return fmt.Sprintf("leader %d, ISR %v", p.Leader, p.ISR)
}

// plan returns the faults of the outage.
func (o Outage) plan() faults.Plan {
	plan := faults.Plan{{Kind: faults.DirFail, On: o.Node, Bit: uint64(o.Dir - 1), Until: time.Hour}}
	if o.IsFull {
		plan[0].Kind = faults.DirFull
	}
	if o.Restarts {
		plan = append(plan, faults.Fault{Kind: faults.Crash, On: o.Node, At: outageRestart, Delay: time.Millisecond})
	}
	return plan
}

// keepWriting sends records to a partition until the run ends, and notes the time of acknowledged ones.
func (c *client) keepWriting(t topicPartition, acked map[topicPartition]time.Duration) {
	again := func() { c.w.After(progressPause, func() { c.keepWriting(t, acked) }) }
	node, _, isKnown := c.leader(t)
	if !isKnown {
		again()
		return
	}
	sent := c.w.Now()
	c.send(node, c.admin.recordFor(t.topicID, t.index), false, func(resp kmsg.Response, err error) {
		if err == nil && resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode == 0 {
			acked[t] = sent
		} else {
			c.setLeaderStale(t)
		}
		again()
	})
}

// writableDuring returns the partitions that must take records during an outage.
func (d *Driver) writableDuring(o Outage) []topicPartition {
	im, k, disk := d.env.w.NewestImage(), d.env.conditions.Cluster, d.env.nodes[o.Node].Disk()
	dir := disk.LogDirs()[(o.Dir-1)%len(disk.LogDirs())]
	losesVoter := !o.IsFull && dir == disk.LogDirs()[0] && k.Controllers == 0
	if im == nil || (losesVoter && k.Brokers < 3) {
		return nil // the quorum has no majority
	}
	return slices.DeleteFunc(slices.Clone(d.env.partitions), func(t topicPartition) bool {
		p := im.Partition(meta.PartitionKey{Topic: t.topicID, Index: t.index})
		assigned, _ := p.DirOf(int32(o.Node) + 1)
		healthy := len(p.ISR)
		isInDir := disk.AssignedLogDirOf(logdir.DirName(t.topic, t.index), assigned) == dir
		if isInDir && slices.Contains(p.ISR, int32(o.Node)+1) {
			healthy--
		}
		text, _ := im.Configs(meta.ResourceTopic, t.topic).Get("min.insync.replicas")
		minISR, _ := strconv.Atoi(text) // a single broker has none
		return healthy < max(min(minISR, len(p.Replicas)), 1)
	})
}
