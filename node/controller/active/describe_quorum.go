package active

// DescribeQuorum, key 55, versions 0 to 2 (KIP-595, KIP-836, KIP-853), on the listeners of brokers
// and controllers. Only the active controller knows the progress of the voters. A broker forwards
// the request to it; another controller returns NOT_LEADER_OR_FOLLOWER.

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/controller/metalog"
	"odradek/node/quorum"
	"odradek/node/wire"
)

// describeQuorum returns the response of the active controller.
func (c *Controller) describeQuorum(req *kmsg.DescribeQuorumRequest) kmsg.Response {
	if len(req.Topics) != 1 || req.Topics[0].Topic != metalog.Topic ||
		len(req.Topics[0].Partitions) != 1 || req.Topics[0].Partitions[0].Partition != 0 {
		return describeQuorumError(req, kerr.UnknownTopicOrPartition)
	}
	d := c.log.Replica.Voter().Describe(c.node.Now)
	p := quorumPartition(0, nil)
	p.LeaderID, p.LeaderEpoch, p.HighWatermark = d.Leader, d.Epoch, d.HighWatermark
	for _, r := range d.Voters {
		p.CurrentVoters = append(p.CurrentVoters, quorumReplica(r))
	}
	for _, r := range c.log.Observers.Describe() {
		p.Observers = append(p.Observers, quorumReplica(r))
	}
	resp := describeQuorumError(req, nil)
	resp.Topics[0].Partitions[0] = p
	for _, v := range c.log.Replica.Voters() {
		resp.Nodes = append(resp.Nodes, quorumNode(v))
	}
	if wire.RequestsVersions(req) {
		var list []byte
		for _, v := range c.log.Versions.All() {
			list = v.AppendTo(list)
		}
		resp.UnknownTags.Set(wire.NodeVersionsTag, list)
	}
	return resp
}

// describeQuorumError returns a response with the same error for every requested partition.
func describeQuorumError(req *kmsg.DescribeQuorumRequest, err *kerr.Error) *kmsg.DescribeQuorumResponse {
	resp := kmsg.NewPtrDescribeQuorumResponse()
	resp.ErrorMessage = new(string)
	for _, t := range req.Topics {
		x := kmsg.NewDescribeQuorumResponseTopic()
		x.Topic = t.Topic
		for _, p := range t.Partitions {
			x.Partitions = append(x.Partitions, quorumPartition(p.Partition, err))
		}
		resp.Topics = append(resp.Topics, x)
	}
	return resp
}

// quorumPartition returns an empty description of a partition, with an error if there is one.
func quorumPartition(index int32, err *kerr.Error) kmsg.DescribeQuorumResponseTopicPartition {
	p := kmsg.NewDescribeQuorumResponseTopicPartition()
	p.Partition, p.ErrorMessage = index, new(string)
	if err != nil {
		p.ErrorCode, p.ErrorMessage = err.Code, &err.Description
	}
	return p
}

func quorumReplica(r quorum.Replica) kmsg.DescribeQuorumResponseTopicPartitionReplicaState {
	x := kmsg.NewDescribeQuorumResponseTopicPartitionReplicaState()
	x.ReplicaID, x.ReplicaDirectoryID, x.LogEndOffset = r.Voter.ID, r.Voter.Dir, r.LogEndOffset
	x.LastFetchTimestamp, x.LastCaughtUpTimestamp = r.LastFetch, r.LastCaughtUp
	return x
}

func quorumNode(v quorum.Voter) kmsg.DescribeQuorumResponseNode {
	n := kmsg.NewDescribeQuorumResponseNode()
	n.NodeID = v.ID
	for _, e := range v.Endpoints {
		l := kmsg.NewDescribeQuorumResponseNodeListener()
		l.Name, l.Host, l.Port = e.Name, e.Host, e.Port
		n.Listeners = append(n.Listeners, l)
	}
	return n
}
