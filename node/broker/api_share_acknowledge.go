package broker

// ShareAcknowledge, key 79, versions 1 and 2 (KIP-932). Version 2 adds renewals (KIP-1222). It is a ShareFetch that
// neither acquires records nor changes the partitions of its session.

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/delivery"
	"odradek/node/meta"
)

func init() { addHandler((*shard).shareAcknowledge) }

func (s *shard) shareAcknowledge(k *call, req *kmsg.ShareAcknowledgeRequest) {
	q := delivery.Request{Epoch: req.ShareSessionEpoch, IsRenewal: req.IsRenewAck}
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			part := delivery.Part{Key: meta.PartitionKey{Topic: t.TopicID, Index: p.Partition}}
			for _, b := range p.AcknowledgementBatches {
				part.Add(b.FirstOffset, b.LastOffset, b.AcknowledgeTypes)
			}
			q.Parts = append(q.Parts, part)
		}
	}
	s.sendToShareSession(k, req.GroupID, req.MemberID, q, k.replyShareAcknowledge)
}

func (k *call) replyShareAcknowledge(a delivery.Response) {
	resp := &kmsg.ShareAcknowledgeResponse{AcquisitionLockTimeoutMillis: int32(a.LockDuration.Milliseconds())}
	var leaders []kmsg.ShareFetchResponseNodeEndpoint
	for i, r := range a.Results {
		if i == 0 || r.Key.Topic != a.Results[i-1].Key.Topic {
			resp.Topics = append(resp.Topics, kmsg.ShareAcknowledgeResponseTopic{TopicID: r.Key.Topic})
		}
		leader := k.cluster().currentShareLeader(&r, &leaders)
		t := &resp.Topics[len(resp.Topics)-1]
		t.Partitions = appendDoubling(t.Partitions, kmsg.ShareAcknowledgeResponseTopicPartition{
			Partition: r.Key.Index, ErrorCode: r.AcknowledgeCode, ErrorMessage: r.AcknowledgeMessage,
			CurrentLeader: kmsg.ShareAcknowledgeResponseTopicPartitionCurrentLeader(leader),
		})
	}
	for _, node := range leaders {
		resp.NodeEndpoints = append(resp.NodeEndpoints, kmsg.ShareAcknowledgeResponseNodeEndpoint(node))
	}
	k.reply(resp)
}
