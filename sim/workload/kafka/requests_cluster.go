package kafka

import (
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/sim/world"
)

// DescribeQuorumRequest requests the state of the metadata quorum.
var DescribeQuorumRequest = kmsg.DescribeQuorumRequest{Topics: []kmsg.DescribeQuorumRequestTopic{
	{Topic: "__cluster_metadata", Partitions: []kmsg.DescribeQuorumRequestTopicPartition{{}}},
}}

// ReassignmentOf returns a request to reassign a partition. Without replicas it cancels the reassignment.
func ReassignmentOf(t Partition, replicas []int32) *kmsg.AlterPartitionAssignmentsRequest {
	req := kmsg.NewPtrAlterPartitionAssignmentsRequest()
	req.TimeoutMillis = 1000
	p := kmsg.AlterPartitionAssignmentsRequestTopicPartition{Partition: t.Index, Replicas: replicas}
	req.Topics = []kmsg.AlterPartitionAssignmentsRequestTopic{{Topic: t.Topic}}
	req.Topics[0].Partitions = append(req.Topics[0].Partitions, p)
	return req
}

// RandomNodeIDs returns the ids of n different nodes in random order.
func RandomNodeIDs(rng *rand.Rand, total, n int) []int32 {
	var ids []int32
	for _, i := range rng.Perm(total)[:n] {
		ids = append(ids, int32(i)+1)
	}
	return ids
}

// Values of UpgradeType in UpdateFeatures.
const (
	UpgradeFeature   = 1
	DowngradeFeature = 2
)

// FinalizedLevel returns the level of a feature in a response to ApiVersions; 0 if it has none.
func FinalizedLevel(resp kmsg.Response, feature string) int16 {
	for _, f := range resp.(*kmsg.ApiVersionsResponse).FinalizedFeatures {
		if f.Name == feature {
			return f.MaxVersionLevel
		}
	}
	return 0
}

// Parts of the response to DescribeQuorum.
type (
	QuorumState = kmsg.DescribeQuorumResponseTopicPartition
	VoterState  = kmsg.DescribeQuorumResponseTopicPartitionReplicaState
)

// AddVoterRequest returns a request that makes a node a voter with the id of its metadata directory.
func AddVoterRequest(n *world.Node, directory [16]byte) kmsg.Request {
	req := kmsg.NewPtrAddRaftVoterRequest()
	req.TimeoutMillis, req.VoterID, req.VoterDirectoryID = 5000, int32(n.Index())+1, directory
	host, _, _ := strings.Cut(n.Addr(world.Controller), ":")
	req.Listeners = []kmsg.AddRaftVoterRequestListener{{Name: world.Controller, Host: host, Port: 9093}}
	return req
}

// Without returns the ids of a list that another one does not have.
func Without(ids, others []int32) []int32 {
	return slices.DeleteFunc(slices.Clone(ids), func(id int32) bool { return slices.Contains(others, id) })
}

// LogDirsRequest returns a request that moves a replica to a log directory.
func LogDirsRequest(topic string, partition int32, dir string) kmsg.AlterReplicaLogDirsRequest {
	topics := []kmsg.AlterReplicaLogDirsRequestDirTopic{{Topic: topic, Partitions: []int32{partition}}}
	return kmsg.AlterReplicaLogDirsRequest{Dirs: []kmsg.AlterReplicaLogDirsRequestDir{{Dir: dir, Topics: topics}}}
}
