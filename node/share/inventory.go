package share

import "odradek/node/machine"

// TakeInventory counts the entries again, and reports a write that is not durable.
func (p *Partition) TakeInventory(v machine.Inventory) {
	var counts [phaseCount]int
	blockedStored := 0
	for i := range p.entries {
		e := &p.entries[i]
		counts[e.phase]++
		if e.phase == blocked && e.deliveries > 0 {
			blockedStored++
		}
	}
	for i, count := range counts {
		v.Account("the records of a share partition in one phase", p.counts[i], count)
	}
	v.Account("the blocked records with deliveries", p.blockedStored, blockedStored)
	if limit := p.Settings.MaxRanges; limit > 0 { // see IsStateFull; the last record may add two
		excess := 2*p.Unfinished() - counts[blocked] - (limit + 2)
		v.Account("the ranges of a share partition beyond its limit", 0, max(excess, 0))
	}
	if !p.IsDurable(p.writes.started) {
		v.Unfinished("a write of the state of a share partition", [2]any{p, p.writes.started})
	}
}
