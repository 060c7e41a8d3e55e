package invariant

import "fmt"

// checkVersion checks that the version of the metadata follows from the applied batches, whatever they contain. It may
// be higher after a log was opened again.
func (p *quorumProcess) checkVersion() error {
	version := p.controller.Image().Version()
	if p.progress.Applied <= p.progress.Base || version < 0 || !p.node.Up() {
		return nil
	}
	if last := p.batch(p.progress.Applied).End - 1; version < last {
		return fmt.Errorf("metadata-behind-log: node %d has applied the offset %d, but has version %d",
			id(p.node), last, version)
	}
	return nil
}

// maxSilentTicks is for how long a leader may hear from no majority: it looks once in each election timeout.
const maxSilentTicks = 2*10 + 1

// checkMajority checks that a leader resigns when it is cut off.
func (p *quorumProcess) checkMajority() error {
	if p.view.IsHandingOver() { // raft's timer has begun again, and the leader looks once more after it has expired
		p.handOverTick = p.progress.Ticks()
	}
	if p.handOverTick > 0 && p.progress.Ticks()-p.handOverTick <= maxSilentTicks/2+1 {
		return nil
	}
	voters, heard := p.view.Voters(), 0
	for _, v := range voters {
		if v.ID == id(p.node) || p.progress.Ticks()-p.lastMessageTick[v.ID] <= maxSilentTicks {
			heard++
		}
	}
	if 2*heard <= len(voters) && p.view.IsLeading() {
		return fmt.Errorf("leads-without-majority: node %d has heard from only %d of %d voters in %d ticks",
			id(p.node), heard, len(voters), maxSilentTicks)
	}
	return nil
}
