package invariant

import (
	"fmt"
	"slices"
	"time"

	"odradek/node/meta"
	"odradek/sim/workload/tiered"
)

// checkHistory checks the checkpoints that a new head has dropped. See "The backup in an object store" in
// docs/operate/backup.md; a delay of less than four hours has four periods instead of hours. old are those of the
// last head.
func (x *Checker) checkHistory(old []checkpointView) error {
	const fastestClock = 1.15 // two faults of the kind drift
	delay, kept := x.w.Store.History.Milliseconds(), x.store.checkpoints
	period := max(min(delay/4, time.Hour.Milliseconds()), 1)
	x.noteWrongClocks() // no broker may have run since a clock has jumped
	if x.wrongClocks != 0 || x.store.hasLostCheckpoint {
		return nil
	}
	for i, c := range old {
		if slices.ContainsFunc(kept, func(k checkpointView) bool { return k.Key == c.Key }) || c.Key == "" {
			continue
		}
		replacedAt := kept[len(kept)-1].Time
		if i+1 < len(old) {
			replacedAt = old[i+1].Time
		}
		age := int64(float64(x.w.WallClock()-replacedAt+1) * fastestClock)
		isNear := func(k checkpointView) bool { return c.Time <= k.Time && k.Time < c.Time+period }
		switch {
		case age >= delay:
		case age < period || !slices.ContainsFunc(kept, isNear):
			return fmt.Errorf("history-too-short: the head drops %s, which was replaced %d ms ago",
				c.Key, x.w.WallClock()-replacedAt)
		default:
			if err := checkRecordsStay(c, kept); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkRecordsStay checks that other checkpoints have all records of one that is thinned out.
func checkRecordsStay(dropped checkpointView, kept []checkpointView) error {
	var others []meta.RemoteDamage
	for _, c := range kept {
		others = append(others, rangesOf(c.image)...)
	}
	for _, r := range rangesOf(dropped.image) {
		if !tiered.Covers(others, r) {
			return fmt.Errorf("history-too-short: the head drops %s, the only checkpoint with some of %+v",
				dropped.Key, r)
		}
	}
	return nil
}

// rangesOf returns the offsets of the remote logs in an image.
func rangesOf(image *meta.Image) (all []meta.RemoteDamage) {
	for t := range image.Topics() {
		for _, p := range t.Partitions {
			key, l := meta.PartitionKey{Topic: t.ID, Index: p.Index}, t.RemoteLog(p.Index)
			all = append(all, meta.RemoteDamage{Partition: key, From: l.Start, To: l.End()})
		}
	}
	return all
}
