package meta

import (
	"encoding/binary"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
)

// AssignReplicasToDirs records in which log directories a broker has put its replicas (API
// key 73, v0; KIP-858). A replica in a directory that is offline leaves the ISR.
//
// Errors of the request: STALE_BROKER_EPOCH. Errors of a partition: UNKNOWN_TOPIC_ID,
// UNKNOWN_TOPIC_OR_PARTITION, NOT_LEADER_OR_FOLLOWER (the broker has no replica of it),
// INVALID_UPDATE_VERSION (see SetAssignmentEpoch).
func (c *Controller) AssignReplicasToDirs(
	req *kmsg.AssignReplicasToDirsRequest,
) ([]Record, *kmsg.AssignReplicasToDirsResponse) {
	resp := req.ResponseKind().(*kmsg.AssignReplicasToDirsResponse)
	if b := c.image.Broker(req.BrokerID); b == nil || b.Epoch != req.BrokerEpoch {
		resp.ErrorCode = kerr.StaleBrokerEpoch.Code
		return nil, resp
	}
	d := c.draft()
	for i := range req.Directories {
		from := &req.Directories[i]
		to := kmsg.AssignReplicasToDirsResponseDirectory{ID: from.ID}
		for j := range from.Topics {
			to.Topics = append(to.Topics, d.assignDirs(req.BrokerID, from.ID, &from.Topics[j]))
		}
		resp.Directories = append(resp.Directories, to)
	}
	return d.records, resp
}

// assignDirs records the directory of a broker's replicas of one topic.
func (d *draft) assignDirs(
	broker int32, dir env.UUID, from *kmsg.AssignReplicasToDirsRequestDirectoryTopic,
) kmsg.AssignReplicasToDirsResponseDirectoryTopic {
	to := kmsg.AssignReplicasToDirsResponseDirectoryTopic{TopicID: from.TopicID}
	t := d.image.TopicByID(from.TopicID)
	for i := range from.Partitions {
		p := kmsg.AssignReplicasToDirsResponseDirectoryTopicPartition{Partition: from.Partitions[i].Partition}
		if err := d.assignDir(t, &from.Partitions[i], broker, dir); err != nil {
			p.ErrorCode = err.Code
		}
		to.Partitions = append(to.Partitions, p)
	}
	return to
}

// assignDir records the directory of a broker's replica of one partition.
func (d *draft) assignDir(
	t *Topic, req *kmsg.AssignReplicasToDirsRequestDirectoryTopicPartition, broker int32, dir env.UUID,
) *kerr.Error {
	if t == nil {
		return kerr.UnknownTopicID
	}
	p := t.Partition(req.Partition)
	if p == nil {
		return kerr.UnknownTopicOrPartition
	}
	p = d.partition(t, p)
	at := slices.Index(p.Replicas, broker)
	if at < 0 {
		return kerr.NotLeaderForPartition
	}
	if _, isKnown := p.DirOf(broker); isKnown && hasOtherEpoch(&req.UnknownTags, p.PartitionEpoch) {
		return kerr.InvalidUpdateVersion
	}
	next := stateOf(p)
	next.setReplicas(p.Replicas)
	next.dirs[at] = dir
	d.changeWithAvailableISR(t, p, next)
	return nil
}

// assignmentEpochTag is a tagged field that Odradek adds to the partitions of AssignReplicasToDirs.
const assignmentEpochTag = 20055

// SetAssignmentEpoch lets an assignment replace a known directory only in a partition epoch. Otherwise a delayed
// request could name a directory that the replica has left.
func SetAssignmentEpoch(p *kmsg.AssignReplicasToDirsRequestDirectoryTopicPartition, partitionEpoch int32) {
	p.UnknownTags.Set(assignmentEpochTag, binary.BigEndian.AppendUint32(nil, uint32(partitionEpoch)))
}

// hasOtherEpoch reports whether an assignment is for another partition epoch.
func hasOtherEpoch(tags *kmsg.Tags, partitionEpoch int32) (differs bool) {
	tags.Each(func(key uint32, value []byte) {
		if key == assignmentEpochTag && len(value) == 4 {
			differs = int32(binary.BigEndian.Uint32(value)) != partitionEpoch
		}
	})
	return differs
}
