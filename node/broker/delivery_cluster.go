package broker

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/meta"
	"odradek/node/partition"
	"odradek/node/record"
	"odradek/node/replicas"
	"odradek/node/wire"
)

// deliveryCluster implements delivery.Cluster.
type deliveryCluster struct{ cs *coordinators }

func (c deliveryCluster) SendToShareCoordinator(key string, req kmsg.Request, done func(kmsg.Response, error)) {
	to, ok := c.cs.topics.partitionOrCreate(meta.ShareStateTopic, key)
	if !ok {
		done(nil, kerr.CoordinatorNotAvailable)
		return
	}
	c.cs.leaderClient.Send(coordinator.Partition(to), req, done)
}

func (c deliveryCluster) Produce(to meta.PartitionKey, b record.Batch, done func(error)) {
	const timeoutMs = 5000
	switch node, isLocal := c.cs.Leader(coordinator.Partition(to)); {
	case node < 0:
		done(kerr.LeaderNotAvailable)
	case isLocal:
		q := replicas.AppendRequest{
			Acks: partition.AcksAll, TimeoutMs: timeoutMs, Parts: []replicas.AppendPart{{Key: to, Records: b}},
		}
		sendToReplicas(c.cs.router, c.cs.router.shardOf(to), q, func(results []replicas.AppendResult) {
			done(kerr.ErrorForCode(results[0].Code))
		})
	default:
		req := &kmsg.ProduceRequest{Version: 13, Acks: partition.AcksAll, TimeoutMillis: timeoutMs}
		req.Topics = []kmsg.ProduceRequestTopic{
			{TopicID: to.Topic, Partitions: []kmsg.ProduceRequestTopicPartition{{Partition: to.Index, Records: b}}},
		}
		link := c.cs.links.to(node, wire.Produce)
		link.Request(req, 2*timeoutMs*time.Millisecond, func(resp kmsg.Response, err error) {
			if err == nil {
				err = kerr.ErrorForCode(wire.ErrorCode(resp))
			}
			done(err)
		})
	}
}
