package driver

import (
	"math"
	"slices"
	"strings"
	"time"

	"odradek/checker"
	"odradek/faults"
	"odradek/sim/exemption"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/world"
)

// Check checks the history of all clients. It first adds the options of the checker to the history, so that
// "odradek check" judges a copy in the same way.
func (d *Driver) Check() *checker.Result {
	o := d.checkerOptions()
	text := o.String()
	if d.env.TxnTopics != nil {
		text += " markers=" + strings.Join(d.env.TxnTopics, ",")
	}
	if o.HasGaps != nil {
		text += " gaps=" + workload.QueueTopic
	}
	d.env.History.Annotate(d.env.Now(), checker.OptionsAnnotation, text)
	return checker.CheckWithPorcupine(d.env.History, o)
}

// AllowDeletedRecords lets deleted records of a partition come back, as the plan of a recovery has announced.
func (d *Driver) AllowDeletedRecords(topic string, partition int32) {
	where := "@" + checker.TP{Topic: topic, Partition: partition}.String()
	d.allowed = append(d.allowed, "log-start-went-back"+where, "read-below-log-start"+where)
}

// checkerOptions returns which anomalies are allowed in the history of this run. In a cluster leaders change, and
// therefore: records acknowledged with acks=1 may be lost, a new leader may report an older high watermark, a
// deposed leader may still answer, and a node that is cut off may have old metadata.
func (d *Driver) checkerOptions() checker.Options {
	k := d.env.Params
	o := checker.Options{
		Retention: k.Retention > 0, RetentionBytes: k.Expiry.LogBytes, OffsetsExpire: k.Expiry.Offsets > 0,
	}
	o.OffsetsExpire = o.OffsetsExpire || k.LastsFor(workload.DefaultRetention) ||
		(k.IsLong() && !d.env.OutvotesWrongClocks())
	if d.env.MayBeDeposed() {
		o.CoordinatorMayBeDeposed = true
		o.AcksOneMayBeLost = true
		d.env.Exempts(exemption.AcksOne, slices.ContainsFunc(k.Log.Producers, hasAcksOne))
		o.EndMayLag, o.LeaderMayBeDeposed, o.MetadataLag = true, true, math.MaxInt64/2
	}
	// A coordinator that is loading accepts every heartbeat, as Kafka's GroupCoordinatorService.heartbeat does.
	o.HeartbeatsMayBeBlind = !d.env.HasStableLeaders() || d.env.Conditions.Restarts
	if d.env.OutvotesWrongClocks() {
		o.RetentionMs, o.WallClock = k.Retention.Milliseconds(), world.WallStart
	}
	if d.env.TxnTopics != nil { // KIP-98 makes transactions atomic, not serializable: see checker/README.md
		o.HasTxnMarkers, o.Allow = workload.IsTxnTopic, checker.AllowedByKafka()
	}
	o.Allow = append(o.Allow, d.allowed...)
	if d.env.Exempts(exemption.LostRecoveryPoint, d.mayHaveLostDeletion()) {
		o.Allow = append(o.Allow, "log-start-went-back", "read-below-log-start")
	}
	if k.HasShareGroups() {
		o.HasGaps = func(topic string) bool { return topic == workload.QueueTopic }
		o.ShareGroups = []checker.ShareGroup{checkedShareGroup(d.env)}
	}
	return o
}

// mayHaveLostDeletion reports whether records are deleted, and a fault removes or replaces a recovery point.
func (d *Driver) mayHaveLostDeletion() bool {
	targets := []faults.Target{faults.RecoveryPoint, faults.PartitionDir, faults.LogDir}
	hitsPoint := func(f faults.Fault) bool { return f.Kind.DamagesFiles() && slices.Contains(targets, f.File.Target) }
	k := d.env.Params
	return (k.Retention > 0 || k.Admin.DeleteRecordsEvery > 0) && slices.ContainsFunc(d.env.Plan, hitsPoint)
}

func hasAcksOne(k workload.ProducerParams) bool { return k.Acks == 1 }

// checkedShareGroup returns the group with the shortest times that the clocks of the nodes allow.
func checkedShareGroup(e *client.Env) checker.ShareGroup {
	g, second := e.Params.ShareGroups.Group, time.Second
	for _, f := range e.Plan {
		if f.Kind == faults.Drift {
			second += max(f.Delay, 0)
		}
	}
	for _, d := range []*time.Duration{&g.Lock, &g.Backoff, &g.MaxBackoff} {
		*d = time.Duration(float64(*d) / second.Seconds())
	}
	return g
}
