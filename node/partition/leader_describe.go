package partition

import (
	"slices"
	"time"

	"odradek/node/env"
)

// ReplicaStatus is what a leader knows about one replica of its partition.
type ReplicaStatus struct {
	ID       int32
	End      int64         // all records below are durable on the replica; -1: not known in this leader epoch
	Start    int64         // log start offset; -1: not known
	Lag      int64         // records that the replica lacks; -1: not known
	LagTime  time.Duration // time since the replica last had all records; -1: never in this leader epoch
	InISR    bool          // member of the committed ISR
	Joining  bool          // a pending change of the ISR would add it
	Eligible bool          // its broker is active, and was not restarted since its last fetch
}

// DescribeReplicas returns the status of all replicas, in the order of the metadata. This replica
// must lead, and have a log.
func (l *Leader) DescribeReplicas(now env.Time) []ReplicaStatus {
	var all []ReplicaStatus
	for _, id := range l.local.state.Replicas {
		s := ReplicaStatus{ID: id, InISR: slices.Contains(l.local.state.ISR, id), Joining: l.pending.isJoining(id)}
		if f := l.follower(id); f != nil {
			s.setFollower(f, l.local.log.End(), now.Mono)
			s.Eligible = l.isEligible(f)
		} else {
			s.End, s.Start, s.Eligible = l.local.log.AckLimit(), l.local.log.Start(), true
			s.Lag = l.local.log.End() - s.End
		}
		all = append(all, s)
	}
	return all
}

// setFollower sets the offsets and the lag of a follower. end is the end of the leader's log.
func (s *ReplicaStatus) setFollower(f *progress, end int64, now time.Duration) {
	s.End, s.Start, s.Lag, s.LagTime = f.durableEnd, f.logStart, -1, -1
	if f.durableEnd >= 0 {
		s.Lag = max(end-f.durableEnd, 0)
	}
	if f.lastCaughtUp > neverCaughtUp {
		s.LagTime = now - f.lastCaughtUp
	}
}

// PendingISRChange returns the proposed change of the ISR that is not decided yet, and the replica
// that it would add (-1: none). ok is false if there is no such change.
func (l *Leader) PendingISRChange() (proposal Proposal, joining int32, ok bool) {
	if l.pending == nil {
		return Proposal{}, -1, false
	}
	return l.pending.proposal, l.pending.joining, true
}

// JoinStatus is what a leader knows about a follower that is not in the ISR.
type JoinStatus struct {
	IsActive   bool          // its broker is neither fenced nor shutting down
	HasFetched bool          // the present process of its broker has, in this leader epoch
	Silence    time.Duration // since its last fetch, if that is longer than replica.lag.time.max.ms; else 0
	Missing    int64         // records that it needs to join
	Undeleted  int64         // records that only the leader has deleted
}

// DescribeJoin returns how far a follower is from each condition of expandISR. This replica must lead, and have a log.
func (l *Leader) DescribeJoin(now env.Time, id int32) (s JoinStatus) {
	_, s.IsActive = l.local.state.BrokerStatus(id)
	f := l.follower(id)
	if f == nil || f.durableEnd < 0 || !l.isEligible(f) {
		return s
	}
	s.HasFetched = true
	if silence := now.Mono - f.lastFetch; silence > l.maxLag {
		s.Silence = silence
	}
	s.Missing, s.Undeleted = l.distanceToISR(f)
	return s
}
