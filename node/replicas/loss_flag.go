package replicas

import "odradek/node/env"

// clearLossFlag removes the loss flag of the log, once the replica is in neither ISR nor ELR. The
// replica does not fetch before that, see loss.State.
func (r *Replica) clearLossFlag() {
	if r.removalReason != nil || r.s.stopping {
		return
	}
	state := r.partition.Loss()
	if !state.StartClearing() {
		return
	}
	r.s.Start(r.log.ClearLossFlag, func(err error) {
		state.EndClearing(err)
		if err != nil {
			r.s.Out.Logf(env.Warn, "%v", err)
			r.s.After(tickPeriod, r.clearLossFlag)
			return
		}
		r.FetchReady()
	})
}
