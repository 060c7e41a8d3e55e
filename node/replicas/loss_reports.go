package replicas

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/wire"
)

// sendLossReport reports to the controller that the replica of a partition lacks records. subject is
// a value of wire.ReplicaLostRequest.Leader. The response is not used: the metadata show the result.
func (s *shard) sendLossReport(key meta.PartitionKey, subject int32, done func()) {
	switch {
	case s.observer == nil || subject == wire.ReopenedLeader:
	case subject >= 0:
		s.observer.ReportsLoss(key, subject)
	default:
		s.observer.ReportsLoss(key, s.nodeID())
	}
	req := &wire.ReplicaLostRequest{TopicID: key.Topic, Partition: key.Index, Leader: subject}
	s.sendToController(req, func(kmsg.Response) { done() })
}

// reportLoss reports lost records to the controller, until the metadata show that the replica is in neither ISR nor
// ELR, and is not joining the ISR.
func (r *Replica) reportLoss() {
	r.clearLossFlag()
	if r.state.isRemoved() || r.s.shard.stopping || !r.partition.Loss().IsPending() {
		return
	}
	r.s.shard.sendLossReport(r.key, wire.LostReplica, func() { r.s.After(tickPeriod, r.reportLoss) })
}

// renewLeaderEpoch lets a leader whose log may have become shorter go on only in a new leader epoch. Otherwise
// followers and consumers could not detect that offsets are given out again. It repeats its request to the controller
// until the metadata have a new epoch.
func (r *Replica) renewLeaderEpoch() {
	r.partition.EndLeaderEpoch()
	var request func()
	request = func() {
		if !r.state.isRemoved() && !r.s.shard.stopping && r.partition.NeedsNewEpoch() {
			r.s.shard.sendLossReport(r.key, wire.ReopenedLeader, func() { r.s.After(tickPeriod, request) })
		}
	}
	request()
}

// reportDamage asks the controller to remove the replica from the ISR until its damaged records are
// repaired. The controller does so only while other replicas are in the ISR.
func (r *Replica) reportDamage() {
	isDamaged := r.log != nil && len(r.log.DamagedRanges()) > 0
	if r.state.isRemoved() || r.s.shard.stopping || !isDamaged || len(r.partition.State().Replicas) == 1 {
		return
	}
	r.s.shard.sendLossReport(r.key, wire.DamagedReplica, func() {
		if slices.Contains(r.partition.State().ISR, r.s.shard.nodeID()) {
			r.s.After(tickPeriod, r.reportDamage)
		}
	})
}

// LeaderLacksRecords reports to the controller that the leader lacks committed records, which this
// replica has.
func (r *Replica) LeaderLacksRecords(leader, epoch int32) {
	state := r.partition.State()
	if r.state.isRemoved() || r.s.shard.stopping || state.Leader != leader || state.LeaderEpoch != epoch {
		return
	}
	r.s.shard.sendLossReport(r.key, leader, func() {
		r.s.After(time.Second, func() { r.LeaderLacksRecords(leader, epoch) })
	})
}

// clearLossFlag removes the loss flag of the log, once the loss is no longer pending. The
// replica does not fetch before that, see loss.State.
func (r *Replica) clearLossFlag() {
	if r.state.isRemoved() || r.s.shard.stopping {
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
