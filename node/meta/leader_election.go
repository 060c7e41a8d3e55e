package meta

import (
	"slices"

	"odradek/node/env"
	"odradek/node/probe"
)

// electionMode is the way in which a leader is chosen when a partition changes.
type electionMode int

const (
	// electOnline keeps the leader. If it is not available, the first available replica of the ISR
	// leads, or, if the ISR is empty, of the ELR.
	electOnline electionMode = iota
	// electPreferred chooses the first replica if it is eligible, otherwise like electOnline.
	electPreferred
	// electUnclean chooses any available replica if none is eligible. Committed records may be lost.
	electUnclean
)

// elect sets the leader of next, or NoLeader. A leader that was not in the ISR becomes its
// only member.
func (d *draft) elect(t *Topic, p *Partition, next *partitionState) {
	leader := d.eligibleLeader(p, next)
	if leader == NoLeader && next.election == electUnclean {
		leader = d.uncleanLeader(t, p, next)
		next.electedUncleanly = leader != NoLeader
	}
	probe.When(next.electedUncleanly && len(p.Adding) > 0, "meta: an unclean election happens during a reassignment")
	next.leader = leader
	switch {
	case next.electedUncleanly:
		next.isr, next.elr, next.recoveryState = []int32{leader}, nil, recovering
	case leader != NoLeader && !slices.Contains(next.isr, leader):
		probe.When(len(p.Adding) > 0, "meta: a member of the ELR is elected during a reassignment")
		next.isr, next.elr = []int32{leader}, difference(next.elr, []int32{leader})
		d.clearELRIfISRSuffices(t, next)
	}
}

// eligibleLeader returns an available replica that has all committed records, or NoLeader.
func (d *draft) eligibleLeader(p *Partition, next *partitionState) int32 {
	from := next.isr
	if len(from) == 0 {
		from = next.elr
	}
	order := next.replicas
	if next.election != electPreferred {
		order = append([]int32{p.Leader}, order...)
	} else if len(order) > 0 {
		order = append([]int32{order[0], p.Leader}, order[1:]...)
	}
	for _, id := range order {
		if slices.Contains(from, id) && d.isAvailable(next, id) {
			return id
		}
	}
	return NoLeader
}

// uncleanLeader returns the available replica that has reported the longest log, or NoLeader. Among
// equals, the last known leader and replicas with lost storage are the last choice. Replicas in
// missing directories begin empty, and are elected only if no other is available.
func (d *draft) uncleanLeader(t *Topic, p *Partition, next *partitionState) int32 {
	leader, longest := int32(NoLeader), LogEnd{}
	lastChoices := slices.Concat(next.lastKnownLeader, next.lostReplicas)
	for _, id := range slices.Concat(difference(next.replicas, lastChoices), intersection(next.replicas, lastChoices)) {
		end, _ := d.sessions.reportedEnd(id, t, p)
		isLonger := end.compare(longest) > 0
		if d.isAvailable(next, id) && (leader == NoLeader || isLonger) {
			leader, longest = id, end
		}
	}
	if leader != NoLeader {
		return leader
	}
	for _, id := range next.replicas {
		if d.isInMissingDir(next, id) && d.broker(id).Active() {
			return id
		}
	}
	return NoLeader
}

// isAvailable reports whether a replica can serve: its broker is active, and its log
// directory is online as far as the controller knows.
func (d *draft) isAvailable(s *partitionState, id int32) bool {
	at := slices.Index(s.replicas, id)
	b := d.broker(id)
	return at >= 0 && b != nil && b.Active() && (at >= len(s.dirs) || b.mayHaveDir(s.dirs[at]))
}

// mayHaveDir reports whether the log directory is online or unknown.
func (b *Broker) mayHaveDir(dir env.UUID) bool {
	return isUnknownDir(dir) || slices.Contains(b.LogDirs, dir)
}

// IsInOfflineDir reports whether the broker's replica of the partition is in a log directory that the
// controller knows to be offline.
func (p *Partition) IsInOfflineDir(b *Broker) bool {
	dir, _ := p.DirOf(b.ID)
	return !b.mayHaveDir(dir)
}

// automaticElection returns the mode of elections without a request: unclean if the
// topic's configs allow it.
func (d *draft) automaticElection(t *Topic) electionMode {
	if d.topicSettings(t.Name).UncleanElection {
		return electUnclean
	}
	return electOnline
}

// IsUncleanElection reports whether a record elects a leader that may lack committed records.
func IsUncleanElection(r Record) bool {
	change, ok := r.(*PartitionChangeRecord)
	return ok && change.Leader >= 0 && change.LeaderRecoveryState == recovering
}
