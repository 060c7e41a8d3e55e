package admin

import (
	"context"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Reassignment is a change of a partition's replicas that is in progress (KIP-455).
type Reassignment = kmsg.ListPartitionReassignmentsResponseTopicPartition

// OldReplicas returns the replicas that a partition had before its reassignment.
func OldReplicas(r Reassignment) []int32 { return Without(r.Replicas, r.AddingReplicas) }

// TargetReplicas returns the replicas that a partition has after its reassignment.
func TargetReplicas(r Reassignment) []int32 { return Without(r.Replicas, r.RemovingReplicas) }

// Without returns the ids that are not among others.
func Without(ids, others []int32) []int32 {
	return slices.DeleteFunc(slices.Clone(ids), func(id int32) bool { return slices.Contains(others, id) })
}

// Reassignments returns all reassignments that are in progress. It needs an active controller.
func Reassignments(ctx context.Context, to kmsg.Requestor) (map[Partition]Reassignment, error) {
	req := kmsg.NewPtrListPartitionReassignmentsRequest()
	resp, err := send[*kmsg.ListPartitionReassignmentsResponse](ctx, to, req)
	if err != nil {
		return nil, err
	}
	all := map[Partition]Reassignment{}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			all[Partition{t.Topic, p.Partition}] = p
		}
	}
	return all, nil
}

// Reassign starts to move partitions to new replicas; nil replicas cancel a reassignment. It returns the
// errors of the partitions that were refused.
func Reassign(
	ctx context.Context, to kmsg.Requestor, replicas map[Partition][]int32, allowFactorChange bool,
) (refused map[Partition]error, _ error) {
	req := kmsg.NewPtrAlterPartitionAssignmentsRequest()
	req.AllowReplicationFactorChange = allowFactorChange
	for _, p := range Sorted(replicas) {
		if n := len(req.Topics); n == 0 || req.Topics[n-1].Topic != p.Topic {
			req.Topics = append(req.Topics, kmsg.AlterPartitionAssignmentsRequestTopic{Topic: p.Topic})
		}
		t := &req.Topics[len(req.Topics)-1]
		move := kmsg.AlterPartitionAssignmentsRequestTopicPartition{Partition: p.Index, Replicas: replicas[p]}
		t.Partitions = append(t.Partitions, move)
	}
	resp, err := send[kmsg.Response](ctx, to, req)
	if err != nil {
		return nil, err
	}
	refused = partitionErrors(resp)
	maps.DeleteFunc(refused, func(_ Partition, err error) bool { return err == nil })
	return refused, nil
}
