package meta

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/probe"
)

// AlterPartition decides on the ISR that a leader proposes (API key 56, v2 and v3; KIP-497,
// KIP-841, KIP-903). When all target replicas of a reassignment are in the ISR, the
// reassignment is complete. The response has the new state; the leader must not act on it
// before it has replayed the records.
//
// Errors of the request: STALE_BROKER_EPOCH. Errors of a partition: UNKNOWN_TOPIC_ID,
// UNKNOWN_TOPIC_OR_PARTITION, NOT_CONTROLLER (the leader has newer metadata than this
// controller), FENCED_LEADER_EPOCH, INVALID_REQUEST, INVALID_UPDATE_VERSION,
// INELIGIBLE_REPLICA, NEW_LEADER_ELECTED (the change was made, and another broker leads
// now).
//
// Unlike in Kafka, a replica can join the ISR only if the request has its broker epoch
// (v3). Without it, a broker that has restarted with lost storage could not be told from
// the process that had caught up.
func (c *Controller) AlterPartition(req *kmsg.AlterPartitionRequest) ([]Record, *kmsg.AlterPartitionResponse) {
	resp := req.ResponseKind().(*kmsg.AlterPartitionResponse)
	if b := c.image.Broker(req.BrokerID); b == nil || b.Epoch != req.BrokerEpoch {
		resp.ErrorCode = kerr.StaleBrokerEpoch.Code
		return nil, resp
	}
	d := c.draft()
	for i := range req.Topics {
		from := &req.Topics[i]
		to := kmsg.AlterPartitionResponseTopic{Topic: from.Topic, TopidID: from.TopicID}
		t := c.image.TopicByID(from.TopicID)
		for j := range from.Partitions {
			to.Partitions = append(to.Partitions, d.alterPartition(t, req.BrokerID, &from.Partitions[j]))
		}
		resp.Topics = append(resp.Topics, to)
	}
	return d.records, resp
}

// alterPartition changes the ISR of one partition as the leader requests, and returns its
// row of the response.
func (d *draft) alterPartition(
	t *Topic, leader int32, want *kmsg.AlterPartitionRequestTopicPartition,
) kmsg.AlterPartitionResponseTopicPartition {
	to := kmsg.NewAlterPartitionResponseTopicPartition()
	to.Partition, to.LeaderID, to.LeaderEpoch, to.PartitionEpoch = want.Partition, 0, 0, 0
	isr := requestedISR(want)
	p, err := d.checkAlterPartition(t, leader, want, isr)
	if err != nil {
		to.ErrorCode = err.Code
		return to
	}
	next := stateOf(p)
	next.isr, next.recoveryState, next.election = brokerIDs(isr), want.LeaderRecoveryState, d.automaticElection(t)
	if !d.changePartition(t, p, next) {
		// An unchanged ISR still gets a new partition epoch. It fences earlier
		// requests of the leader that got no response.
		d.addPartitionChange(t, p, &PartitionChangeRecord{
			PartitionID:         p.Index,
			TopicID:             t.ID,
			Leader:              LeaderUnchanged,
			LeaderRecoveryState: -1,
			ISR:                 slices.Clone(p.ISR),
		})
	}
	p = d.partition(t, p)
	if p.Leader != leader {
		probe.Reach("meta: a change of the ISR completes a reassignment that removes the leader")
		to.ErrorCode = kerr.NewLeaderElected.Code
		return to
	}
	to.LeaderID, to.LeaderEpoch, to.PartitionEpoch = p.Leader, p.LeaderEpoch, p.PartitionEpoch
	to.ISR, to.LeaderRecoveryState = p.ISR, p.LeaderRecoveryState
	return to
}

// isrMember is a broker in a proposed ISR, and its epoch as the leader knows it; -1 if the
// request has none.
type isrMember struct {
	id    int32
	epoch int64
}

// requestedISR returns the ISR that the request proposes, in the old form or in that with
// broker epochs.
func requestedISR(want *kmsg.AlterPartitionRequestTopicPartition) (isr []isrMember) {
	for _, id := range want.NewISR {
		isr = append(isr, isrMember{id, -1})
	}
	for i := range want.NewEpochISR {
		isr = append(isr, isrMember{want.NewEpochISR[i].BrokerID, want.NewEpochISR[i].BrokerEpoch})
	}
	return isr
}

// brokerIDs returns the ids of the members.
func brokerIDs(isr []isrMember) (ids []int32) {
	for _, m := range isr {
		ids = append(ids, m.id)
	}
	return ids
}

// checkAlterPartition returns the partition, or the error with which the proposal is
// refused.
func (d *draft) checkAlterPartition(
	t *Topic, leader int32, want *kmsg.AlterPartitionRequestTopicPartition, isr []isrMember,
) (*Partition, *kerr.Error) {
	if t == nil {
		return nil, kerr.UnknownTopicID
	}
	p := t.Partition(want.Partition)
	if p == nil {
		return nil, kerr.UnknownTopicOrPartition
	}
	p = d.partition(t, p)
	switch {
	case want.LeaderEpoch > p.LeaderEpoch || want.PartitionEpoch > p.PartitionEpoch:
		return nil, kerr.NotController
	case want.LeaderEpoch < p.LeaderEpoch:
		return nil, kerr.FencedLeaderEpoch
	case leader != p.Leader:
		return nil, kerr.InvalidRequest
	case want.PartitionEpoch < p.PartitionEpoch:
		probe.When(len(isr) > len(p.ISR), "meta: a join arrives after another change of the partition")
		return nil, kerr.InvalidUpdateVersion
	case !isValidISR(p, brokerIDs(isr), want.LeaderRecoveryState):
		return nil, kerr.InvalidRequest
	case slices.ContainsFunc(isr, func(m isrMember) bool { return !d.isEligibleForISR(p, m) }):
		return nil, kerr.IneligibleReplica
	case d.addsFullReplica(t, p, brokerIDs(isr)):
		probe.Reach("meta: a replica asks to join the ISR while its disk is full")
		return nil, kerr.IneligibleReplica
	}
	return p, nil
}

// addsFullReplica reports whether a replica would join the ISR that has to leave it because its disk is full.
func (d *draft) addsFullReplica(t *Topic, p *Partition, isr []int32) bool {
	return len(difference(difference(isr, p.ISR), d.withoutFullReplicas(t, stateOf(p), isr))) > 0
}

// isValidISR reports whether the ISR contains the leader and only replicas, each once. A
// leader that recovers from an unclean election is alone in the ISR.
func isValidISR(p *Partition, isr []int32, recovery int8) bool {
	for i, id := range isr {
		if slices.Contains(isr[:i], id) || !slices.Contains(p.Replicas, id) {
			return false
		}
	}
	switch recovery {
	case recovered:
	case recovering:
		if len(isr) > 1 || p.LeaderRecoveryState == recovered {
			return false
		}
	default:
		return false
	}
	return slices.Contains(isr, p.Leader)
}

// isEligibleForISR reports whether a replica may be in the ISR: it is available, and its
// process is the one that the leader means.
func (d *draft) isEligibleForISR(p *Partition, m isrMember) bool {
	b := d.broker(m.id)
	if b == nil {
		return false
	}
	if !d.isAvailable(stateOf(p), m.id) {
		return false
	}
	return m.epoch == b.Epoch || (m.epoch == -1 && slices.Contains(p.ISR, m.id))
}

// defaultDirOf returns the defaultDir of a broker; dirMigrating if the broker is unknown.
func (d *draft) defaultDirOf(id int32) env.UUID {
	if b := d.broker(id); b != nil {
		return b.defaultDir()
	}
	return dirMigrating
}
