package invariant

import "odradek/node/replicas"

// CheckHealed checks a cluster in which all faults have ended and all replicas are in sync: all
// replicas of all existing partitions must have all committed records, and the same ones.
func (x *Checker) CheckHealed() error {
	x.healed = true
	for _, p := range x.inOrder {
		if p.current == nil || !x.topicExists(p) || len(p.current.ISR) < len(p.current.Replicas) {
			continue
		}
		if err := x.checkCommitted(p); err != nil {
			return err
		}
	}
	if im := x.w.NewestImage(); im != nil {
		if err := checkSnapshot(im); err != nil {
			return err
		}
	}
	if err := x.checkRepaired(); err != nil {
		return err
	}
	if err := x.checkGarbage(); err != nil {
		return err
	}
	return x.compareLogs()
}

// checkRepaired checks that no open log still has records that a damage of its files has destroyed.
func (x *Checker) checkRepaired() (err error) {
	if x.w.IsDamaged == nil {
		return nil
	}
	var r replicas.State
	for _, n := range x.w.Nodes() {
		for _, l := range x.processView(n).shards {
			l.shard.Inspect(&r, func() {
				p := x.partitions[partitionKey{r.Topic, r.Index}]
				if err != nil || r.Log == nil || p == nil || p.mayLoseCommitted {
					return
				}
				if damaged := r.Log.DamagedRanges(); len(damaged) > 0 {
					err = p.violation("damage-remains", "node %d has not repaired the records %v", id(n), damaged)
				}
			})
		}
	}
	return err
}
