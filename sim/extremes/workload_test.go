package extremes

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/record"
	"odradek/sim/world"
)

const topic, group = "t", "g"

// step is a part of the workload. It reports whether it succeeded.
type step struct {
	name string
	run  func(*fixture) bool
}

// setup comes before a dynamic config is set, and workload after it.
var (
	setup    = []step{{"start", (*fixture).waitUntilUp}, {"create", (*fixture).createTopic}}
	workload = []step{
		{"produce", (*fixture).produce}, {"commit", (*fixture).commit}, {"join", (*fixture).join},
		{"heartbeat", (*fixture).heartbeat}, {"transact", (*fixture).transact}, {"restart", (*fixture).restart},
		{"produce", (*fixture).produce}, {"fetch", (*fixture).fetch}, {"offsets", (*fixture).fetchOffset},
	}
	shareWorkload = []step{ // for the settings of share groups
		{"share", (*fixture).consumeShared}, {"restart", (*fixture).restart}, {"share", (*fixture).consumeShared},
	}
)

func (c *fixture) waitUntilUp() bool {
	isStarting := func(n *world.Node) bool { return !n.Up() }
	return c.wait(stepTimeout, func() bool { return !slices.ContainsFunc(c.world.Nodes(), isStarting) })
}

// restart stops all nodes after an idle time, and starts them again. Before that no process may have ended.
func (c *fixture) restart() bool {
	c.pause(2 * time.Second)
	c.checkIdle()
	for i, n := range c.world.Nodes() {
		c.disconnect(i)
		if n.Incarnation() > 0 {
			return false
		}
		n.Stop()
	}
	isRunning := func(n *world.Node) bool { return n.Incarnation() == 0 }
	if !c.wait(stepTimeout, func() bool { return !slices.ContainsFunc(c.world.Nodes(), isRunning) }) {
		return false
	}
	for _, n := range c.world.Nodes() {
		n.Start()
	}
	return c.waitUntilUp()
}

func (c *fixture) createTopic() bool {
	req := &kmsg.CreateTopicsRequest{Version: 7, TimeoutMillis: 5000, Topics: []kmsg.CreateTopicsRequestTopic{{
		Topic: topic, NumPartitions: -1, ReplicationFactor: -1, Configs: []kmsg.CreateTopicsRequestTopicConfig{
			{Name: "leader.replication.throttled.replicas", Value: new("*")},
			{Name: "follower.replication.throttled.replicas", Value: new("*")},
		},
	}}}
	return retry(c, req, func(r *kmsg.CreateTopicsResponse) bool { return r.Topics[0].ErrorCode == 0 })
}

// alter sets a dynamic config, and reports whether it was accepted.
func (c *fixture) alter(kind kmsg.ConfigResourceType, resource string, s config.Setting) (isAccepted bool) {
	req := &kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kind, ResourceName: resource,
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: s.Key, Value: &s.Value}},
	}}}
	c.pause(200 * time.Millisecond) // until the node knows the topic
	resp, ok := c.request(0, req).(*kmsg.IncrementalAlterConfigsResponse)
	c.pause(200 * time.Millisecond)
	return ok && resp.Resources[0].ErrorCode == 0
}

// setQuota sets a quota of an entity, and reports whether it was accepted.
func (c *fixture) setQuota(entity, name, key string, value float64) bool {
	req := &kmsg.AlterClientQuotasRequest{Entries: []kmsg.AlterClientQuotasRequestEntry{{
		Entity: []kmsg.AlterClientQuotasRequestEntryEntity{{Type: entity, Name: &name}},
		Ops:    []kmsg.AlterClientQuotasRequestEntryOp{{Key: key, Value: value}},
	}}}
	resp, ok := c.request(0, req).(*kmsg.AlterClientQuotasResponse)
	c.pause(200 * time.Millisecond)
	return ok && resp.Entries[0].ErrorCode == 0
}

var compressor = record.NewCompressor()

// produce writes the same key into several segments.
func (c *fixture) produce() bool {
	for range 3 {
		b := record.NewBuilder(compressor)
		b.Codec = record.Snappy
		b.Append(record.Record{Timestamp: c.world.WallClock(), Key: []byte("key"), Value: make([]byte, 100)})
		batch, _ := b.Build()
		req := &kmsg.ProduceRequest{Version: 9, Acks: -1, TimeoutMillis: 5000, Topics: []kmsg.ProduceRequestTopic{{
			Topic: topic, Partitions: []kmsg.ProduceRequestTopicPartition{{Records: batch}},
		}}}
		if !retry(c, req, func(r *kmsg.ProduceResponse) bool { return r.Topics[0].Partitions[0].ErrorCode == 0 }) {
			return false
		}
		c.pause(250 * time.Millisecond)
	}
	return true
}

// fetch reads from the first offset, which retention must not have removed.
func (c *fixture) fetch() bool {
	p := kmsg.NewFetchRequestTopicPartition()
	p.PartitionMaxBytes = 1 << 20
	req := kmsg.NewPtrFetchRequest()
	req.Version, req.ReplicaID = 12, -1
	req.Topics = []kmsg.FetchRequestTopic{{Topic: topic, Partitions: []kmsg.FetchRequestTopicPartition{p}}}
	return retry(c, req, func(r *kmsg.FetchResponse) bool {
		return len(r.Topics) > 0 && len(r.Topics[0].Partitions[0].RecordBatches) > 0
	})
}

func (c *fixture) findCoordinator(kind int8) bool {
	req := &kmsg.FindCoordinatorRequest{Version: 3, CoordinatorKey: group, CoordinatorType: kind}
	return retry(c, req, func(r *kmsg.FindCoordinatorResponse) bool { return r.ErrorCode == 0 })
}

func (c *fixture) commit() bool {
	req := &kmsg.OffsetCommitRequest{Version: 8, Group: "offsets", Generation: -1}
	req.Topics = []kmsg.OffsetCommitRequestTopic{{
		Topic: topic, Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: 1}},
	}}
	return c.findCoordinator(0) &&
		retry(c, req, func(r *kmsg.OffsetCommitResponse) bool { return r.Topics[0].Partitions[0].ErrorCode == 0 })
}

func (c *fixture) fetchOffset() bool {
	req := &kmsg.OffsetFetchRequest{Version: 7, Group: "offsets"}
	return retry(c, req, func(r *kmsg.OffsetFetchResponse) bool { return len(r.Topics) > 0 })
}

func (c *fixture) join() bool {
	req := &kmsg.JoinGroupRequest{
		Version: 3, Group: "classic", SessionTimeoutMillis: 10_000, RebalanceTimeoutMillis: 1000,
		ProtocolType: "test", Protocols: []kmsg.JoinGroupRequestProtocol{{Name: "test"}},
	}
	return retry(c, req, func(r *kmsg.JoinGroupResponse) bool { return r.ErrorCode == 0 })
}

func (c *fixture) heartbeat() bool {
	req := &kmsg.ConsumerGroupHeartbeatRequest{
		Version: 1, Group: group, MemberID: "member", RebalanceTimeoutMillis: 1000,
		SubscribedTopicRegex: new(topic), Topics: []kmsg.ConsumerGroupHeartbeatRequestTopic{},
	}
	return retry(c, req, func(r *kmsg.ConsumerGroupHeartbeatResponse) bool { return r.ErrorCode == 0 })
}

func (c *fixture) transact() bool {
	begin := &kmsg.InitProducerIDRequest{Version: 2, TransactionalID: new(group), TransactionTimeoutMillis: 5000}
	add := &kmsg.AddPartitionsToTxnRequest{Version: 3, TransactionalID: group}
	add.Topics = []kmsg.AddPartitionsToTxnRequestTopic{{Topic: topic, Partitions: []int32{0}}}
	end := &kmsg.EndTxnRequest{Version: 3, TransactionalID: group, Commit: true}
	keepProducer := func(r *kmsg.InitProducerIDResponse) bool {
		add.ProducerID, add.ProducerEpoch = r.ProducerID, r.ProducerEpoch
		end.ProducerID, end.ProducerEpoch = r.ProducerID, r.ProducerEpoch
		return r.ErrorCode == 0
	}
	isAdded := func(r *kmsg.AddPartitionsToTxnResponse) bool { return r.Topics[0].Partitions[0].ErrorCode == 0 }
	return c.findCoordinator(1) && retry(c, begin, keepProducer) && retry(c, add, isAdded) &&
		retry(c, end, func(r *kmsg.EndTxnResponse) bool { return r.ErrorCode == 0 })
}

// consumeShared joins a share group, and accepts a new record.
func (c *fixture) consumeShared() bool {
	join := &kmsg.ShareGroupHeartbeatRequest{
		Version: 1, GroupID: group, MemberID: "member", SubscribedTopicNames: []string{topic},
	}
	id := c.world.NewestImage().Topic(topic).ID
	fetch := &kmsg.ShareFetchRequest{
		Version: 2, GroupID: &join.GroupID, MemberID: &join.MemberID, MaxWaitMillis: 500, MaxBytes: 1000, MaxRecords: 1,
		Topics: []kmsg.ShareFetchRequestTopic{{TopicID: id, Partitions: []kmsg.ShareFetchRequestTopicPartition{{}}}},
	}
	isServed := func(r *kmsg.ShareFetchResponse) bool {
		return len(r.Topics) > 0 && r.Topics[0].Partitions[0].ErrorCode == 0 &&
			r.Topics[0].Partitions[0].AcknowledgeErrorCode == 0
	}
	acceptNext := func(r *kmsg.ShareFetchResponse) bool {
		if !isServed(r) || len(r.Topics[0].Partitions[0].AcquiredRecords) == 0 {
			return false
		}
		offset, p := r.Topics[0].Partitions[0].AcquiredRecords[0].FirstOffset, &fetch.Topics[0].Partitions[0]
		p.AcknowledgementBatches = []kmsg.ShareFetchRequestTopicPartitionAcknowledgementBatch{
			{FirstOffset: offset, LastOffset: offset, AcknowledgeTypes: []int8{1}},
		}
		fetch.ShareSessionEpoch = -1
		return true
	}
	c.alter(
		kmsg.ConfigResourceTypeGroupConfig,
		group,
		config.Setting{Key: "share.auto.offset.reset", Value: "earliest"},
	)
	return c.produce() && c.findCoordinator(0) &&
		retry(c, join, func(r *kmsg.ShareGroupHeartbeatResponse) bool { return r.ErrorCode == 0 }) &&
		retry(c, fetch, acceptNext) && retry(c, fetch, isServed)
}
