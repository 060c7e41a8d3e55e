package workload

import (
	"math"
	"strings"

	"odradek/checker"
	"odradek/sim/world"
)

// Check checks the history of all clients. It first adds the options of the checker to the history, so that
// "odradek check" judges a copy in the same way.
func (d *Driver) Check() *checker.Result {
	o := d.checkerOptions()
	text := o.String()
	if d.env.txns != nil {
		text += " markers=" + strings.Join(d.env.txns.topics, ",")
	}
	if o.HasGaps != nil {
		text += " gaps=" + queueTopic
	}
	d.env.history.Annotate(d.env.now(), checker.OptionsAnnotation, text)
	return checker.CheckWithPorcupine(d.env.history, o)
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
	k := d.env.params
	o := checker.Options{
		Retention: k.Retention > 0, RetentionBytes: k.Expiry.LogBytes, OffsetsExpire: k.Expiry.Offsets > 0,
	}
	o.OffsetsExpire = o.OffsetsExpire || k.lastsFor(defaultRetention) || (k.IsLong() && !d.env.hasExactClocks())
	if len(d.env.nodes) > 1 {
		o.CoordinatorMayBeDeposed = true
		o.AcksOneMayBeLost, o.EndMayLag, o.LeaderMayBeDeposed, o.MetadataLag = true, true, true, math.MaxInt64/2
	}
	o.HeartbeatsMayBeBlind = !d.env.undisturbed() || d.env.conditions.Restarts
	if d.env.outvotesWrongClocks() {
		o.RetentionMs, o.WallClock = k.Retention.Milliseconds(), world.WallStart
	}
	if d.env.txns != nil {
		o.HasTxnMarkers, o.Allow = IsTxnTopic, checker.AllowedByKafka()
	}
	o.Allow = append(o.Allow, d.allowed...)
	if k.HasShareGroups() {
		o.HasGaps = func(topic string) bool { return topic == queueTopic }
		o.ShareGroups = []checker.ShareGroup{d.env.checkedShareGroup()}
	}
	return o
}
