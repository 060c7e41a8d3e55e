package replicas

import (
	"iter"
	"slices"
)

// activeReplicas are the replicas that periodic work has to look at. Most replicas of a large node
// are idle and cost it nothing, also while another broker is down:
//
//	written to, opened, new metadata, -> active -- all on disk, no follower lags --> idle
//	a follower could join the ISR                  or could join
type activeReplicas struct {
	list   []*Replica // in the order of their keys if sorted
	sorted bool
}

// add includes a replica, unless it is active already.
func (a *activeReplicas) add(r *Replica) {
	if !r.jobs.has(jobPeriodic) {
		r.jobs.add(jobPeriodic)
		a.list, a.sorted = append(a.list, r), false
	}
}

// addIfNeeded includes an idle leader that needs its ticks again, for instance because a follower could join the ISR.
func (a *activeReplicas) addIfNeeded(r *Replica) {
	if !r.jobs.has(jobPeriodic) && r.hasLogBounds() && r.Leads() && !r.partition.IsIdle() {
		a.add(r)
	}
}

// all returns the active replicas in the order of their keys.
func (a *activeReplicas) all() []*Replica {
	if !a.sorted {
		slices.SortFunc(a.list, func(x, y *Replica) int { return x.key.Compare(y.key) })
		a.sorted = true
	}
	return a.list
}

// openLogs returns the active replicas whose logs are open and work, in the order of their keys.
func (a *activeReplicas) openLogs() iter.Seq[*Replica] { return withOpenLogs(a.all()) }

// removeIdle removes the replicas that are idle, and calls removed for each.
func (a *activeReplicas) removeIdle(removed func(*Replica)) {
	a.list = slices.DeleteFunc(a.list, func(r *Replica) bool {
		if !r.isIdle() {
			return false
		}
		r.jobs.remove(jobPeriodic)
		removed(r)
		return true
	})
}

// isIdle reports whether periodic work has nothing to do until something happens to the replica.
func (r *Replica) isIdle() bool {
	p, l := r.partition, r.log
	isAlone := len(p.State().Replicas) == 1 && !p.NeedsRestore() // periodic work repeats a restore that has failed
	switch {
	case !r.state.isInService():
		return true
	case r.state != stateOpen:
		return !r.jobs.has(jobOpen|jobClose) && (r.state == stateUnopened || isAlone || p.IsIdle())
	}
	isDurable := r.stall.ackLimit == l.End() && l.Durable() == l.End()
	if !isDurable || len(l.DamagedRanges()) > 0 || r.files.isManifestOutdated(p, l) {
		return false
	}
	return isAlone || p.IsIdle()
}

// lacksFollowers reports whether a replica is the leader, and another one is not in the ISR.
func lacksFollowers(r *Replica) bool {
	state := r.partition.State()
	return len(state.ISR) < len(state.Replicas) && state.Leader == r.s.shard.nodeID()
}
