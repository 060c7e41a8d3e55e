package broker

// OffsetForLeaderEpoch, key 23, versions 2 to 4 (KIP-101, KIP-320).

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/node/replicas"
)

func init() { addHandler((*shard).offsetForLeaderEpoch) }

// offsetForLeaderEpoch handles an OffsetForLeaderEpoch request.
func (s *shard) offsetForLeaderEpoch(k *call, req *kmsg.OffsetForLeaderEpochRequest) {
	resp := kmsg.NewPtrOffsetForLeaderEpochResponse()
	var parts []replicas.EpochsPart
	var into []*kmsg.OffsetForLeaderEpochResponseTopicPartition
	resp.Topics = make([]kmsg.OffsetForLeaderEpochResponseTopic, len(req.Topics))
	for i := range req.Topics {
		t, out := &req.Topics[i], &resp.Topics[i]
		out.Default()
		out.Topic = t.Topic
		id, err := topicID(s.image, t.Topic)
		out.Partitions = make([]kmsg.OffsetForLeaderEpochResponseTopicPartition, len(t.Partitions))
		for j := range t.Partitions {
			p, x := &t.Partitions[j], &out.Partitions[j]
			x.Default()
			x.Partition, x.LeaderEpoch, x.EndOffset, x.ErrorCode = p.Partition, -1, -1, replicas.ErrorCode(err)
			if err == nil {
				parts = append(parts, replicas.EpochsPart{
					Key:         meta.PartitionKey{Topic: id, Index: p.Partition},
					Epoch:       p.LeaderEpoch,
					LeaderEpoch: p.CurrentLeaderEpoch,
				})
				into = append(into, x)
			}
		}
	}
	scatterInSlices(s.router, k, parts, (*replicas.EpochsPart).PartitionKey,
		func(some []replicas.EpochsPart) replicas.EpochsRequest {
			return replicas.EpochsRequest{Parts: some}
		}, func(results []replicas.EpochsResult) {
			for i, r := range results {
				into[i].ErrorCode, into[i].LeaderEpoch, into[i].EndOffset = r.Code, r.Epoch, r.End
			}
			k.reply(resp)
		})
}
