package meta

import (
	"math/rand/v2"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
)

// replicaAssigner decides which brokers hold new partitions.
type replicaAssigner struct {
	image  *Image
	config *config.Broker // has the default numbers of partitions and replicas
	random *rand.Rand
}

// assign chooses the replicas of a new topic's partitions, or checks those in the
// request.
func (a *replicaAssigner) assign(t *kmsg.CreateTopicsRequestTopic) ([][]int32, *responseError) {
	switch {
	case len(t.ReplicaAssignment) > 0 && t.ReplicationFactor != -1:
		return nil, errorf(kerr.InvalidRequest, "the replication factor must be -1 if the request assigns the replicas")
	case len(t.ReplicaAssignment) > 0 && t.NumPartitions != -1:
		return nil, errorf(kerr.InvalidRequest,
			"the number of partitions must be -1 if the request assigns the replicas")
	case len(t.ReplicaAssignment) > 0:
		return a.checkManualAssignment(t.ReplicaAssignment)
	case t.ReplicationFactor < -1 || t.ReplicationFactor == 0:
		return nil, errorf(kerr.InvalidReplicationFactor, "the replication factor must be positive or -1, not %d",
			t.ReplicationFactor)
	case t.NumPartitions < -1 || t.NumPartitions == 0:
		return nil, errorf(kerr.InvalidPartitions, "the number of partitions must be positive or -1, not %d",
			t.NumPartitions)
	}
	partitions, replicas := t.NumPartitions, t.ReplicationFactor
	if partitions == -1 {
		partitions = a.config.NumPartitions
	}
	if replicas == -1 {
		replicas = a.config.ReplicationFactor
	}
	return a.place(int(partitions), replicas)
}

// place chooses replicas for new partitions.
func (a *replicaAssigner) place(partitions int, replicas int16) ([][]int32, *responseError) {
	lists, err := placeReplicas(a.image, a.random, partitions, replicas)
	if err != nil {
		return nil, errorf(kerr.InvalidReplicationFactor, "%v", err)
	}
	return lists, nil
}

// checkManualAssignment returns the replicas in the request, ordered by partition.
// Partitions must be numbered from 0 without gaps.
func (a *replicaAssigner) checkManualAssignment(
	by []kmsg.CreateTopicsRequestTopicReplicaAssignment,
) ([][]int32, *responseError) {
	lists := make([][]int32, len(by))
	replicas := -1 // of the first partition; all must have equally many
	gap := false
	for i := range by {
		at := by[i].Partition
		inside := 0 <= at && int(at) < len(lists)
		if inside && lists[at] != nil {
			return nil, errorf(kerr.InvalidReplicaAssignment, "partition %d is assigned more than once", at)
		}
		if err := checkReplicas(a.image, by[i].Replicas, nil, replicas); err != nil {
			return nil, err
		}
		replicas = len(by[i].Replicas)
		gap = gap || !inside
		if inside {
			lists[at] = by[i].Replicas
		}
	}
	if gap {
		return nil, errorf(kerr.InvalidReplicaAssignment, "partitions must be numbered from 0 without gaps")
	}
	return lists, nil
}

// checkReplicas checks the replicas of one partition. Only those in old, which it has already, may be on a cordoned
// broker. want is the required number; -1: any.
func checkReplicas(im *Image, list, old []int32, want int) *responseError {
	if len(list) == 0 {
		return errorf(kerr.InvalidReplicaAssignment, "a partition has no replicas")
	}
	sorted := slices.Sorted(slices.Values(list))
	for i, id := range sorted {
		if im.Broker(id) == nil {
			return errorf(kerr.InvalidReplicaAssignment, "broker %d is not registered", id)
		}
		if im.Broker(id).isCordoned() && !slices.Contains(old, id) {
			return errorf(kerr.InvalidReplicaAssignment, "all log directories of broker %d are cordoned", id)
		}
		if i > 0 && sorted[i-1] == id {
			return errorf(kerr.InvalidReplicaAssignment, "broker %d holds a partition more than once", id)
		}
	}
	if want != -1 && len(list) != want {
		return errorf(kerr.InvalidReplicaAssignment,
			"all partitions must have the same number of replicas, not %d and %d", len(list), want)
	}
	return nil
}

// noActiveReplica returns the error for a partition whose brokers are all fenced or
// shutting down. The code depends on whether the request or the controller chose them.
func noActiveReplica(byHand bool, partition int) *responseError {
	code := kerr.InvalidReplicationFactor
	if byHand {
		code = kerr.InvalidReplicaAssignment
	}
	return errorf(code, "all brokers of partition %d are fenced or shutting down", partition)
}

// assignAdded chooses the replicas of n new partitions, or checks those in the
// request. Only a null assignment lets the controller choose.
func (a *replicaAssigner) assignAdded(
	req *kmsg.CreatePartitionsRequestTopic, n int, replicas int16,
) ([][]int32, *responseError) {
	if req.Assignment == nil {
		return a.place(n, replicas)
	}
	if len(req.Assignment) != n {
		return nil, errorf(kerr.InvalidReplicaAssignment,
			"the request adds %d partitions and assigns the replicas of %d", n, len(req.Assignment))
	}
	var lists [][]int32
	for i := range req.Assignment {
		if err := checkReplicas(a.image, req.Assignment[i].Replicas, nil, int(replicas)); err != nil {
			return nil, err
		}
		lists = append(lists, req.Assignment[i].Replicas)
	}
	return lists, nil
}
