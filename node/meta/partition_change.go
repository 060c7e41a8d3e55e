package meta

import (
	"slices"

	"odradek/node/env"
)

// partitionState is the intended state of a partition. A decision sets replicas or ISR;
// draft.changePartition derives the rest (Kafka's PartitionChangeBuilder):
//
//	ISR, replicas --> reassignment complete? --> ELR --> election --> PartitionChangeRecord
type partitionState struct {
	replicas, adding, removing []int32
	dirs                       []env.UUID // of each replica
	isr, elr, lastKnownLeader  []int32
	leader                     int32
	recoveryState              int8
	lostReplicas               []int32 // brokers whose replica may lack committed records
	election                   electionMode
	newLeaderEpoch             bool // even if the leader stays the same
	electedUncleanly           bool // the leader may lack committed records
}

// Values of LeaderRecoveryState (KIP-704).
const (
	recovered  int8 = 0
	recovering int8 = 1 // after an unclean election
)

// stateOf returns the present state of a partition.
func stateOf(p *Partition) *partitionState {
	return &partitionState{
		replicas: p.Replicas, adding: p.Adding, removing: p.Removing, dirs: p.Directories, isr: p.ISR, elr: p.ELR,
		lastKnownLeader: p.LastKnownELR, leader: p.Leader, recoveryState: p.LeaderRecoveryState,
	}
}

// changePartition completes the intended state of a partition and adds the record that
// changes p to it. It returns false if nothing changes.
func (d *draft) changePartition(t *Topic, p *Partition, next *partitionState) bool {
	inSync := next.isr
	next.completeReassignment()
	next.isr = d.withoutFullReplicas(t, next, next.isr)
	d.updateELR(t, p, next)
	d.elect(t, p, next)
	d.relocateMissingReplicas(next)
	next.updateLastKnownLeader(p, d.image.elrEnabled())
	next.assertSafe(t, p, inSync)
	r := next.record(t, p)
	if r == nil {
		return false
	}
	d.addPartitionChange(t, p, r)
	return true
}

// completeReassignment ends a reassignment if all target replicas are in the ISR.
func (s *partitionState) completeReassignment() {
	if len(s.adding)+len(s.removing) == 0 {
		return
	}
	target := difference(s.replicas, s.removing)
	if len(target) == 0 || len(difference(target, s.isr)) > 0 {
		return
	}
	s.isr = difference(s.isr, s.removing)
	s.setReplicas(target)
	s.adding, s.removing = nil, nil
}

// setReplicas changes the replicas. Replicas that stay keep their directories; those of new
// ones are zero.
func (s *partitionState) setReplicas(replicas []int32) {
	dirs := make([]env.UUID, len(replicas))
	for i, id := range replicas {
		dirs[i] = s.dirOf(id)
	}
	s.replicas, s.dirs = replicas, dirs
}

// updateELR computes the ELR (KIP-966). While the ISR is smaller than min.insync.replicas,
// nothing is committed. A replica that leaves the ISR then still has all committed records,
// and is eligible to lead. With a larger ISR, no replica outside is known to have them.
//
// If the feature is disabled, the last members stay in the ISR instead, unless their
// storage is lost.
func (d *draft) updateELR(t *Topic, p *Partition, next *partitionState) {
	all := difference(slices.Concat(p.ELR, p.ISR), next.lostReplicas)
	next.isr = difference(next.isr, next.lostReplicas)
	if !d.image.elrEnabled() {
		next.elr = nil
		if len(next.isr) == 0 {
			next.isr = intersection(difference(p.ISR, next.lostReplicas), next.replicas)
		}
		return
	}
	next.elr = intersection(difference(all, next.isr), next.replicas)
	slices.Sort(next.elr)
	next.elr = slices.Compact(next.elr)
	d.clearELRIfISRSuffices(t, next)
}

// clearELRIfISRSuffices clears the ELR if the ISR is large enough to commit records.
func (d *draft) clearELRIfISRSuffices(t *Topic, next *partitionState) {
	if len(next.isr) >= d.minISR(t, next.replicas) {
		next.elr = nil
	}
}

// minISR returns the size of the ISR that is needed to commit records.
func (d *draft) minISR(t *Topic, replicas []int32) int {
	return min(d.topicSettings(t.Name).MinInsyncReplicas, len(replicas))
}

// updateLastKnownLeader records the last leader while the partition has neither a leader
// nor an ISR.
func (s *partitionState) updateLastKnownLeader(p *Partition, elrOn bool) {
	switch {
	case !elrOn:
	case s.leader != NoLeader:
		s.lastKnownLeader = nil
	case len(s.isr) == 0 && p.Leader != NoLeader:
		s.lastKnownLeader = []int32{p.Leader}
	}
}

// record returns the record that changes p to this state; nil if nothing changes.
func (s *partitionState) record(t *Topic, p *Partition) *PartitionChangeRecord {
	r := &PartitionChangeRecord{PartitionID: p.Index, TopicID: t.ID, Leader: LeaderUnchanged, LeaderRecoveryState: -1}
	// A removed replica must not count in the present leader epoch.
	if s.leader != p.Leader || s.newLeaderEpoch || len(difference(p.Replicas, s.replicas)) > 0 {
		r.Leader = s.leader
	}
	if s.recoveryState != p.LeaderRecoveryState || (s.electedUncleanly && r.Leader != LeaderUnchanged) {
		r.LeaderRecoveryState = s.recoveryState
	}
	changed := setIfChanged(&r.ISR, p.ISR, s.isr)
	changed = setIfChanged(&r.ELR, p.ELR, s.elr) || changed
	changed = setIfChanged(&r.LastKnownELR, p.LastKnownELR, s.lastKnownLeader) || changed
	changed = setIfChanged(&r.Replicas, p.Replicas, s.replicas) || changed
	changed = setIfChanged(&r.Adding, p.Adding, s.adding) || changed
	changed = setIfChanged(&r.Removing, p.Removing, s.removing) || changed
	changed = setIfChanged(&r.Directories, p.Directories, s.dirs) || changed
	if !changed && r.Leader == LeaderUnchanged && r.LeaderRecoveryState == -1 {
		return nil
	}
	return r
}

// setIfChanged sets a field of a record to the new value if that differs from the old one,
// and reports whether it does. An empty value is not nil, because nil means no change.
func setIfChanged[T comparable](field *[]T, was, is []T) bool {
	if slices.Equal(was, is) {
		return false
	}
	*field = append(make([]T, 0, len(is)), is...)
	return true
}
