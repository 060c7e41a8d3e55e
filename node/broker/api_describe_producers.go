package broker

// DescribeProducers, key 61, version 0: the active producers of partitions that this node has, and where
// their open transactions begin (KIP-664). Followers respond, too.

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/node/replicas"
	"odradek/node/storage/producers"
)

func init() { addHandler((*shard).describeProducers) }

// describeProducers handles a DescribeProducers request.
func (s *shard) describeProducers(k *call, req *kmsg.DescribeProducersRequest) {
	resp := &kmsg.DescribeProducersResponse{Topics: make([]kmsg.DescribeProducersResponseTopic, len(req.Topics))}
	var keys []meta.PartitionKey
	var into []*kmsg.DescribeProducersResponseTopicPartition
	for i := range req.Topics {
		t, out := &req.Topics[i], &resp.Topics[i]
		out.Topic, out.Partitions = t.Topic, make([]kmsg.DescribeProducersResponseTopicPartition, len(t.Partitions))
		id, err := topicID(s.image, t.Topic)
		if meta.CheckTopicName(t.Topic) != nil {
			err = kerr.InvalidTopicException
		}
		for j, index := range t.Partitions {
			p := &out.Partitions[j]
			p.Default()
			p.Partition, p.ErrorCode = index, replicas.ErrorCode(err)
			if err != nil {
				p.ErrorMessage = new(err.Error())
			} else {
				keys, into = append(keys, meta.PartitionKey{Topic: id, Index: index}), append(into, p)
			}
		}
	}
	itself := func(key *meta.PartitionKey) meta.PartitionKey { return *key }
	newRequest := func(some []meta.PartitionKey) replicas.ProducersRequest {
		return replicas.ProducersRequest{Keys: some}
	}
	scatterInSlices(s.router, k, keys, itself, newRequest, func(results []replicas.ProducersResult) {
		for i, r := range results {
			into[i].ErrorCode = r.Code
			for _, p := range r.Producers {
				into[i].ActiveProducers = append(into[i].ActiveProducers, activeProducer(p))
			}
		}
		k.reply(resp)
	})
}

// activeProducer returns a producer for the response.
func activeProducer(p producers.Status) kmsg.DescribeProducersResponseTopicPartitionActiveProducer {
	return kmsg.DescribeProducersResponseTopicPartitionActiveProducer{
		ProducerID:            p.ID,
		ProducerEpoch:         int32(p.Epoch),
		LastSequence:          p.LastSequence,
		LastTimestamp:         p.LastTimestamp,
		CoordinatorEpoch:      p.CoordinatorEpoch,
		CurrentTxnStartOffset: p.OpenFrom,
	}
}
