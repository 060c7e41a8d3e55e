package driver

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/faults"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// A cluster that waits for the end of each fault would pass all other checks. So progress is checked during a fault
// that does not end, when all replicas are in sync and nothing else can explain a delay:
//
//	a record in each partition -> a log directory fails, hangs or fills up -> records with acks=all, again and again
//
// Each partition with min.insync.replicas replicas outside that directory must acknowledge one. A directory
// that hangs must not cost its broker the others.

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
func (d *Driver) CheckProgress(o workload.Outage) error {
	if o.Dir == 0 {
		return nil
	}
	if len(d.env.Nodes) == 1 { // no earlier phase may have waited, and the history must not get the records of this one
		d.env.World.RunFor(client.LastFetches)
	}
	acked := map[kafka.Partition]time.Duration{} // when the last acknowledged record was sent
	waitsFor := func(all []kafka.Partition, since time.Duration) []kafka.Partition {
		return slices.DeleteFunc(slices.Clone(all), func(t kafka.Partition) bool { return acked[t] >= since })
	}
	begin := d.env.World.Now()
	for _, t := range d.env.Partitions {
		d.env.StartScript(func(s *client.Script) { keepWriting(s, d.env.NewClient("progress"), t, acked) })
	}
	if !d.env.World.RunUntil(client.SetupTimeout, func() bool { return len(waitsFor(d.env.Partitions, begin)) == 0 }) {
		return fmt.Errorf("before the outage, no record was acknowledged in %v", waitsFor(d.env.Partitions, begin))
	}
	o.Node %= len(d.env.Nodes)
	plan := outagePlan(o)
	expected, since := d.writableDuring(o), d.env.World.Now()+outageNoticed
	d.env.World.ScheduleFaults(d.env.World.FromNow(plan))
	if o.Hangs && expected != nil {
		d.checkOtherDirsStayOnline(o, plan)
	}
	if !d.env.World.RunUntil(progressTimeout, func() bool { return len(waitsFor(expected, since)) == 0 }) {
		t := waitsFor(expected, since)[0]
		d.env.ReportError(
			"no-progress: %s-%d has enough healthy in-sync replicas, but took no record for %v during %q: %s",
			t.Topic, t.Index, progressTimeout, plan.OneLine(), d.leaderAndISR(t))
	}
	return nil
}

// checkOtherDirsStayOnline waits until a directory that hangs is offline in the metadata. Its broker must not be fenced
// in the meantime, unless it restarts.
func (d *Driver) checkOtherDirsStayOnline(o workload.Outage, plan faults.Plan) {
	w, k := d.env.World, d.env.Conditions.Cluster
	if k.LogDirs < 2 || o.Restarts {
		return
	}
	broker := func() *meta.Broker { return w.NewestImage().Broker(int32(o.Node) + 1) }
	before, inUse := len(broker().LogDirs), d.env.Nodes[o.Node].Disk().LogDirs()[(o.Dir-1)%k.LogDirs]
	w.RunUntil(progressTimeout, func() bool { return broker().Fenced || len(broker().LogDirs) < before })
	switch {
	case broker().Fenced:
		d.env.ReportError("hung-dir-fences-broker: broker %d was fenced during %q", o.Node+1, plan.OneLine())
	case len(broker().LogDirs) == before && d.env.Nodes[o.Node].IsStalled(inUse):
		d.env.ReportError("hung-dir-stays-online: broker %d still has %s after %v of %q",
			o.Node+1, inUse, progressTimeout, plan.OneLine())
	}
}

// leaderAndISR describes a partition according to the newest metadata.
func (d *Driver) leaderAndISR(t kafka.Partition) string {
	im := d.env.World.NewestImage()
	if im == nil {
		return "no node runs"
	}
	p := im.Partition(meta.PartitionKey{Topic: t.TopicID, Index: t.Index})
	return fmt.Sprintf("leader %d, ISR %v", p.Leader, p.ISR)
}

// outagePlan returns the faults of the outage.
func outagePlan(o workload.Outage) faults.Plan {
	plan := faults.Plan{{Kind: faults.DirFail, On: o.Node, Bit: uint64(o.Dir - 1), Until: time.Hour}}
	if o.IsFull {
		plan[0].Kind = faults.DirFull
	}
	if o.Hangs {
		plan[0].Kind = faults.DirHang
	}
	if o.Restarts {
		plan = append(plan, faults.Fault{Kind: faults.Crash, On: o.Node, At: outageRestart, Delay: time.Millisecond})
	}
	return plan
}

// keepWriting sends records to a partition until the run ends, and notes the time of acknowledged ones.
func keepWriting(s *client.Script, c *client.Client, t kafka.Partition, acked map[kafka.Partition]time.Duration) {
	for ; ; s.SleepFor(progressPause) {
		node, _, isKnown := c.Leader(t)
		if !isKnown {
			continue
		}
		sent := c.World.Now()
		resp, err := s.Call(c, node, c.RecordFor(t.TopicID, t.Index))
		if err == nil && resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode == 0 {
			acked[t] = sent
		} else {
			c.SetLeaderStale(t)
		}
	}
}

// writableDuring returns the partitions that must take records during an outage.
func (d *Driver) writableDuring(o workload.Outage) []kafka.Partition {
	im, k, disk := d.env.World.NewestImage(), d.env.Conditions.Cluster, d.env.Nodes[o.Node].Disk()
	dir := disk.LogDirs()[(o.Dir-1)%len(disk.LogDirs())]
	losesVoter := !o.IsFull && dir == disk.LogDirs()[0] && k.Controllers == 0
	if im == nil || (losesVoter && k.Brokers < 3) {
		return nil // the quorum has no majority
	}
	return slices.DeleteFunc(slices.Clone(d.env.Partitions), func(t kafka.Partition) bool {
		p := im.Partition(meta.PartitionKey{Topic: t.TopicID, Index: t.Index})
		assigned, _ := p.DirOf(int32(o.Node) + 1)
		healthy := len(p.ISR)
		isInDir := disk.AssignedLogDirOf(logdir.DirName(t.Topic, t.Index), assigned) == dir
		if isInDir && slices.Contains(p.ISR, int32(o.Node)+1) {
			healthy--
		}
		text, _ := im.Configs(meta.ResourceTopic, t.Topic).Get("min.insync.replicas")
		minISR, _ := strconv.Atoi(text) // a single broker has none
		return healthy < max(min(minISR, len(p.Replicas)), 1)
	})
}
