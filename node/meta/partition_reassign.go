package meta

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// AlterPartitionReassignments decides on new replicas for partitions (API key 45, v0 and
// v1; KIP-455, KIP-860). New replicas are added to the old ones. When all target replicas
// are in the ISR, the others are removed (see AlterPartition):
//
//	replicas [1 2 3], target [3 4]:  [3 4 1 2] adding [4] removing [1 2]  -->  [3 4]
//
// A null target cancels the reassignment. Errors of a partition:
// UNKNOWN_TOPIC_OR_PARTITION, INVALID_REPLICA_ASSIGNMENT, INVALID_REPLICATION_FACTOR (v1),
// NO_REASSIGNMENT_IN_PROGRESS.
func (c *Controller) AlterPartitionReassignments(
	req *kmsg.AlterPartitionAssignmentsRequest,
) ([]Record, *kmsg.AlterPartitionAssignmentsResponse) {
	resp := req.ResponseKind().(*kmsg.AlterPartitionAssignmentsResponse)
	resp.Topics = []kmsg.AlterPartitionAssignmentsResponseTopic{}
	if len(req.Topics) == 0 {
		resp.ErrorMessage = new("") // Kafka's response has an empty message, not null
		return nil, resp
	}
	resp.AllowReplicationFactorChange = req.AllowReplicationFactorChange
	sameFactor := req.Version >= 1 && !req.AllowReplicationFactorChange
	d := c.draft()
	for i := range req.Topics {
		from := &req.Topics[i]
		to := kmsg.NewAlterPartitionAssignmentsResponseTopic()
		to.Topic, to.Partitions = from.Topic, []kmsg.AlterPartitionAssignmentsResponseTopicPartition{}
		for j := range from.Partitions {
			p := kmsg.AlterPartitionAssignmentsResponseTopicPartition{Partition: from.Partitions[j].Partition}
			d.reassign(from.Topic, &from.Partitions[j], sameFactor).fill(&p.ErrorCode, &p.ErrorMessage)
			to.Partitions = append(to.Partitions, p)
		}
		resp.Topics = append(resp.Topics, to)
	}
	return d.records, resp
}

// reassign starts, changes or cancels the reassignment of one partition.
func (d *draft) reassign(
	topic string, want *kmsg.AlterPartitionAssignmentsRequestTopicPartition, sameFactor bool,
) *responseError {
	if len(d.records) >= maxItemsPerRequest {
		return errTooManyItems
	}
	t := d.image.Topic(topic)
	if t == nil || t.Partition(want.Partition) == nil {
		return errUnknownPartition
	}
	p := d.partition(t, t.Partition(want.Partition))
	if want.Replicas == nil {
		return d.cancelReassignment(t, p)
	}
	if err := checkReplicas(d.image, want.Replicas, p.Replicas, -1); err != nil {
		return err
	}
	if now := len(difference(p.Replicas, p.Removing)); sameFactor && len(want.Replicas) != now {
		return errorf(kerr.InvalidReplicationFactor, "the replication factor would change from %d to %d",
			now, len(want.Replicas))
	}
	next := stateOf(p)
	next.setTarget(want.Replicas)
	d.setNewDirs(p, next)
	d.changePartition(t, p, next)
	return nil
}

// setTarget starts a reassignment to the target replicas. The replicas to be removed are
// last in the list.
func (s *partitionState) setTarget(target []int32) {
	before := difference(s.replicas, s.adding)
	s.removing = difference(s.replicas, target)
	s.adding = difference(target, before)
	slices.Sort(s.removing)
	slices.Sort(s.adding)
	s.setReplicas(slices.Concat(target, s.removing))
}

// setNewDirs sets the directory of each added replica to the one that its broker will use, as far
// as the controller knows it.
func (d *draft) setNewDirs(p *Partition, next *partitionState) {
	for i, id := range next.replicas {
		if !slices.Contains(p.Replicas, id) {
			next.dirs[i] = d.defaultDirOf(id)
		}
	}
}

// cancelReassignment restores the replicas as they were before the reassignment. Unless the topic allows unclean
// elections, it is refused if none of them is in the ISR, or if too few of them have all committed records. Kafka
// checks only the first.
func (d *draft) cancelReassignment(t *Topic, p *Partition) *responseError {
	if len(p.Adding)+len(p.Removing) == 0 {
		return &responseError{code: kerr.NoReassignmentInProgress}
	}
	next := stateOf(p)
	next.isr = difference(p.ISR, p.Adding)
	next.election = d.automaticElection(t)
	if len(next.isr) == 0 && next.election != electUnclean {
		return errorf(kerr.InvalidReplicaAssignment,
			"the reassignment of %s-%d cannot be cancelled: none of its original replicas is in sync", t.Name, p.Index)
	}
	next.setReplicas(difference(p.Replicas, p.Adding))
	complete := slices.Concat(p.ISR, p.ELR)
	kept := len(difference(complete, p.Adding))
	if kept < min(len(complete), d.minISR(t, next.replicas)) && next.election != electUnclean {
		return errorf(
			kerr.InvalidReplicaAssignment,
			"the reassignment of %s-%d cannot be cancelled: committed records "+
				"would be left on fewer than min.insync.replicas. It can be reassigned to brokers that run",
			t.Name,
			p.Index,
		)
	}
	next.adding, next.removing = nil, nil
	d.changePartition(t, p, next)
	return nil
}

// ListPartitionReassignments returns the reassignments in progress (API key 46, v0;
// KIP-455). Topics nil means all.
func (c *Controller) ListPartitionReassignments(
	req *kmsg.ListPartitionReassignmentsRequest,
) *kmsg.ListPartitionReassignmentsResponse {
	resp := req.ResponseKind().(*kmsg.ListPartitionReassignmentsResponse)
	resp.Topics = []kmsg.ListPartitionReassignmentsResponseTopic{}
	list := func(t *Topic, indexes []int32) {
		to := kmsg.ListPartitionReassignmentsResponseTopic{Topic: t.Name}
		for _, index := range indexes {
			if p := t.Partition(index); p != nil && len(p.Adding)+len(p.Removing) > 0 {
				to.Partitions = append(to.Partitions, p.reassignment())
			}
		}
		if len(to.Partitions) > 0 {
			resp.Topics = append(resp.Topics, to)
		}
	}
	if req.Topics == nil {
		for _, all := range c.allPartitions() {
			list(c.image.Topic(all.Topic), all.Partitions)
		}
	}
	for _, requested := range req.Topics {
		if t := c.image.Topic(requested.Topic); t != nil {
			list(t, slices.Compact(slices.Sorted(slices.Values(requested.Partitions))))
		}
	}
	return resp
}

// reassignment returns the partition's row of ListPartitionReassignments.
func (p *Partition) reassignment() kmsg.ListPartitionReassignmentsResponseTopicPartition {
	return kmsg.ListPartitionReassignmentsResponseTopicPartition{
		Partition:        p.Index,
		Replicas:         p.Replicas,
		AddingReplicas:   p.Adding,
		RemovingReplicas: p.Removing,
	}
}
