package broker

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/delivery"
)

// With an error that another broker leads a partition, the response names the new leader (KIP-951), so
// that the client needs no Metadata request: in Produce from version 10 on, in Fetch from 16 on.

// addProduceLeaders adds the current leaders to a Produce response.
func (v clusterView) addProduceLeaders(resp *kmsg.ProduceResponse) {
	for i := range resp.Topics {
		t := v.image.Topic(resp.Topics[i].Topic)
		if resp.Version >= 13 {
			t = v.image.TopicByID(resp.Topics[i].TopicID)
		}
		for j := range resp.Topics[i].Partitions {
			x := &resp.Topics[i].Partitions[j]
			if x.ErrorCode != kerr.NotLeaderForPartition.Code || resp.Version < 10 {
				continue
			}
			p, b, at := v.leaderOf(t, x.Partition)
			if p == nil {
				continue
			}
			x.CurrentLeader.LeaderID, x.CurrentLeader.LeaderEpoch = p.Leader, p.LeaderEpoch
			listed := func(x kmsg.ProduceResponseBroker) bool { return x.NodeID == p.Leader }
			if b == nil || slices.ContainsFunc(resp.Brokers, listed) {
				continue
			}
			resp.Brokers = append(resp.Brokers, kmsg.ProduceResponseBroker{
				NodeID: b.ID,
				Host:   at.Host,
				Port:   int32(at.Port),
				Rack:   b.Rack,
			})
		}
	}
}

// addFetchLeaders adds the current leaders to a Fetch response.
func (v clusterView) addFetchLeaders(resp *kmsg.FetchResponse) {
	for i := range resp.Topics {
		for j := range resp.Topics[i].Partitions {
			x := &resp.Topics[i].Partitions[j]
			p, b, at := v.leaderOf(v.image.TopicByID(resp.Topics[i].TopicID), x.Partition)
			moved := x.ErrorCode == kerr.NotLeaderForPartition.Code || x.ErrorCode == kerr.FencedLeaderEpoch.Code
			if p == nil || !moved || resp.Version < 16 {
				continue
			}
			x.CurrentLeader.LeaderID, x.CurrentLeader.LeaderEpoch = p.Leader, p.LeaderEpoch
			listed := func(x kmsg.FetchResponseBroker) bool { return x.NodeID == p.Leader }
			if b == nil || slices.ContainsFunc(resp.Brokers, listed) {
				continue
			}
			resp.Brokers = append(resp.Brokers, kmsg.FetchResponseBroker{
				NodeID: b.ID,
				Host:   at.Host,
				Port:   int32(at.Port),
				Rack:   b.Rack,
			})
		}
	}
}

// currentShareLeader returns the CurrentLeader for a result of a share session, and adds its address to nodes.
func (v clusterView) currentShareLeader(
	r *delivery.Result, nodes *[]kmsg.ShareFetchResponseNodeEndpoint,
) (leader kmsg.ShareFetchResponseTopicPartitionCurrentLeader) {
	if moved := kerr.NotLeaderForPartition.Code; r.FetchCode != moved && r.AcknowledgeCode != moved {
		return leader
	}
	leader.LeaderID, leader.LeaderEpoch = -1, -1
	p, b, at := v.leaderOf(v.image.TopicByID(r.Key.Topic), r.Key.Index)
	if b == nil {
		return leader
	}
	leader.LeaderID, leader.LeaderEpoch = p.Leader, p.LeaderEpoch
	if !slices.ContainsFunc(*nodes, func(x kmsg.ShareFetchResponseNodeEndpoint) bool { return x.NodeID == b.ID }) {
		node := kmsg.ShareFetchResponseNodeEndpoint{NodeID: b.ID, Host: at.Host, Port: int32(at.Port), Rack: b.Rack}
		*nodes = append(*nodes, node)
	}
	return leader
}
