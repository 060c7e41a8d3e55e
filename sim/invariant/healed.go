package invariant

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
	if err := x.checkGarbage(); err != nil {
		return err
	}
	return x.compareLogs()
}
