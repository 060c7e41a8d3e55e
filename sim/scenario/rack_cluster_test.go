package scenario_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/conformance"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/wire"
	"odradek/sim/cluster"
	"odradek/sim/production"
	"odradek/sim/world"
)

// rackCluster is a cluster of three nodes in different racks. Leaders redirect consumers to the
// replica in their rack (KIP-392).
type rackCluster struct {
	t      *testing.T
	w      *world.World
	conns  []conformance.Conn
	lastID int32
	topic  env.UUID
	leader int // node index

	machines [3][]env.Machine // by node index

	restoredSettings []config.Setting // of a cluster that is restored from the store of this one
}

func newRackCluster(t *testing.T, more ...config.Setting) *rackCluster {
	return newSeededRackCluster(t, 3, more...)
}

func newSeededRackCluster(t *testing.T, seed uint64, more ...config.Setting) *rackCluster {
	return newRackClusterIn(t, world.NewWorld(seed), more...)
}

func newRackClusterIn(t *testing.T, w *world.World, more ...config.Setting) *rackCluster {
	c := &rackCluster{t: t, w: w}
	k := cluster.Params{Brokers: 3, Shards: []int{1, 2, 3}, Replicas: 3, MinISR: 1, SessionTimeout: 9 * time.Second,
		MaxReplicaLag: 30 * time.Second, MaxFetchWait: 10 * time.Second, FetchBackoff: 50 * time.Millisecond}
	for range k.Brokers {
		c.w.AddNode(func(b world.Boot) []env.Machine {
			settings := append(k.Settings(b.Node),
				config.Setting{Key: "broker.rack", Value: fmt.Sprintf("rack-%d", b.Node)},
				config.Setting{
					Key: "replica.selector.class", Value: "org.apache.kafka.common.replica.RackAwareReplicaSelector",
				})
			c.machines[b.Node] = production.With(append(settings, more...), nil, b)
			return c.machines[b.Node]
		}, "/data")
	}
	c.connect(k.Brokers)
	return c
}

// connect opens a connection to each of the first nodes.
func (c *rackCluster) connect(nodes int) {
	c.t.Cleanup(c.w.Close)
	for _, n := range c.w.Nodes()[:nodes] {
		conn, err := world.OracleTransport{World: c.w, Node: n}.Dial()
		if err != nil {
			c.t.Fatal(err)
		}
		c.conns = append(c.conns, conn)
	}
}

func (c *rackCluster) request(node int, req kmsg.Request) kmsg.Response {
	c.t.Helper()
	c.lastID++
	frame, _, err := c.conns[node].RoundTrip(wire.AppendRequest(nil, c.lastID, "test", req)[4:], true)
	if err != nil || frame == nil {
		c.t.Fatalf("%T: %v", req, err)
	}
	resp, _, err := wire.ParseResponse(frame, req)
	if err != nil {
		c.t.Fatal(err)
	}
	return resp
}

func (c *rackCluster) runFor(d time.Duration) {
	c.w.Run(c.w.Now()+d, 1_000_000, func() bool { return false })
}

// create creates the topic "t" with one partition, or with the given replica assignment, and
// waits until all replicas are in sync.
func (c *rackCluster) create(replicas ...[]int32) {
	req := kmsg.NewPtrCreateTopicsRequest()
	req.Version, req.TimeoutMillis = 7, 10_000
	t := kmsg.NewCreateTopicsRequestTopic()
	t.Topic, t.NumPartitions, t.ReplicationFactor = "t", 1, 3
	for i, all := range replicas {
		a := kmsg.NewCreateTopicsRequestTopicReplicaAssignment()
		a.Partition, a.Replicas = int32(i), all
		t.NumPartitions, t.ReplicationFactor, t.ReplicaAssignment = -1, -1, append(t.ReplicaAssignment, a)
	}
	req.Topics = append(req.Topics, t)
	for range 20 {
		resp := c.request(0, req).(*kmsg.CreateTopicsResponse)
		c.topic = resp.Topics[0].TopicID
		if resp.Topics[0].ErrorCode == 0 {
			break
		}
		c.runFor(time.Second)
	}
	c.runFor(3 * time.Second)
	c.findLeader()
}

func (c *rackCluster) findLeader() {
	meta := kmsg.NewPtrMetadataRequest()
	meta.Version = 12
	c.leader = int(c.request(0, meta).(*kmsg.MetadataResponse).Topics[0].Partitions[0].Leader) - 1
}

func (c *rackCluster) produce(value string) {
	c.t.Helper()
	if code := c.tryProduce(value); code != 0 {
		c.t.Fatal(kerr.ErrorForCode(code))
	}
}

func (c *rackCluster) tryProduce(value string) int16 {
	c.t.Helper()
	b := record.NewBuilder(record.NewCompressor())
	b.Append(record.Record{Timestamp: 1_700_000_000_000, Value: []byte(value)})
	batch, err := b.Build()
	if err != nil {
		c.t.Fatal(err)
	}
	return c.produceBatch(batch)
}

func (c *rackCluster) produceBatch(batch []byte) int16 {
	c.t.Helper()
	return c.request(c.leader, produceRequest(batch)).(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode
}

// produceRequest returns a request that appends a batch to the partition.
func produceRequest(batch []byte) *kmsg.ProduceRequest {
	req := kmsg.NewPtrProduceRequest()
	req.Version, req.Acks, req.TimeoutMillis = 9, -1, 5000
	t := kmsg.NewProduceRequestTopic()
	t.Topic = "t"
	p := kmsg.NewProduceRequestTopicPartition()
	p.Records = batch
	t.Partitions = append(t.Partitions, p)
	req.Topics = append(req.Topics, t)
	return req
}

// fetch sends a Fetch request to a node as a consumer in the rack of another node.
func (c *rackCluster) fetch(
	node, rack int, version int16, offset int64, epoch int32, wait time.Duration,
) kmsg.FetchResponseTopicPartition {
	c.t.Helper()
	req := c.fetchRequest(rack, version, offset, epoch, wait)
	return c.request(node, req).(*kmsg.FetchResponse).Topics[0].Partitions[0]
}

func (c *rackCluster) fetchRequest(
	rack int, version int16, offset int64, epoch int32, wait time.Duration,
) *kmsg.FetchRequest {
	req := kmsg.NewPtrFetchRequest()
	req.Version, req.ReplicaID, req.MinBytes, req.MaxBytes = version, -1, 1, 1<<20
	req.SessionEpoch, req.Rack, req.MaxWaitMillis = -1, fmt.Sprintf("rack-%d", rack), int32(wait/time.Millisecond)
	t := kmsg.NewFetchRequestTopic()
	t.Topic, t.TopicID = "t", c.topic
	p := kmsg.NewFetchRequestTopicPartition()
	p.FetchOffset, p.PartitionMaxBytes, p.CurrentLeaderEpoch = offset, 1<<20, epoch
	t.Partitions = append(t.Partitions, p)
	req.Topics = append(req.Topics, t)
	return req
}

func TestAConsumerReadsFromTheFollowerOfItsRack(t *testing.T) {
	c := newRackCluster(t)
	c.create()
	c.produce("first")
	c.runFor(time.Second)
	near := (c.leader + 1) % 3
	p := c.fetch(c.leader, near, 11, 0, -1, 0)
	if p.ErrorCode != 0 || p.PreferredReadReplica != int32(near+1) || len(p.RecordBatches) != 0 {
		t.Errorf("the leader sends it to %d with %d bytes, error %d",
			p.PreferredReadReplica, len(p.RecordBatches), p.ErrorCode)
	}
	if p := c.fetch(c.leader, c.leader, 11, 0, -1, 0); p.PreferredReadReplica != -1 || len(p.RecordBatches) == 0 {
		t.Errorf("in the leader's rack: %+v", p)
	}
	if p := c.fetch(c.leader, 7, 11, 0, -1, 0); p.PreferredReadReplica != -1 || len(p.RecordBatches) == 0 {
		t.Errorf("in an unknown rack: %+v", p)
	}
	if p := c.fetch(near, near, 11, 0, -1, 0); p.ErrorCode != 0 || p.HighWatermark != 1 || len(p.RecordBatches) == 0 {
		t.Errorf("the follower: %+v", p)
	}
	if p := c.fetch(c.leader, near, 11, 9, -1, 0); p.ErrorCode != kerr.OffsetOutOfRange.Code {
		t.Errorf("of what no replica has: %+v", p)
	}
}

func TestAFollowerRefusesWhomItCannotServe(t *testing.T) {
	c := newRackCluster(t)
	c.create()
	c.produce("first")
	c.runFor(time.Second)
	near := (c.leader + 1) % 3
	for _, x := range []struct {
		version int16
		offset  int64
		epoch   int32
		want    *kerr.Error
	}{
		{10, 0, -1, kerr.NotLeaderForPartition}, // this version does not support fetching from followers
		{11, 0, 7, kerr.UnknownLeaderEpoch},
		{11, 9, -1, kerr.OffsetOutOfRange},
	} {
		if p := c.fetch(near, near, x.version, x.offset, x.epoch, 0); p.ErrorCode != x.want.Code {
			t.Errorf("%+v: %v", x, kerr.ErrorForCode(p.ErrorCode))
		}
	}
}

func TestALongPollAtAFollowerEndsSoonAfterTheRecordIsCommitted(t *testing.T) {
	c := newRackCluster(t)
	c.create()
	c.produce("first")
	c.runFor(time.Second)
	near := (c.leader + 1) % 3
	req := c.fetchRequest(near, 12, 1, -1, 5*time.Second)
	var frame []byte
	conn := c.w.Dial(c.w.Nodes()[near], func(b []byte) { frame = b }, func() {})
	conn.Send(wire.AppendRequest(nil, 1, "test", req))
	c.runFor(100 * time.Millisecond)
	if frame != nil {
		t.Fatal("it did not wait")
	}
	c.produce("second")
	c.runFor(50 * time.Millisecond) // less than the 10 s for which followers wait for records
	if frame == nil {
		t.Fatal("it waits on")
	}
	resp, _, err := wire.ParseResponse(frame, req)
	if err != nil || len(resp.(*kmsg.FetchResponse).Topics[0].Partitions[0].RecordBatches) == 0 {
		t.Fatalf("%v %+v", err, resp)
	}
}
