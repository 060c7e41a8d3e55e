package scenario_test

import (
	"bytes"
	"fmt"
	"path"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/wire"
	"odradek/sim/world"
)

// While a broker is down, a topic is deleted and created again, and the file with the topic id of the
// broker's replica is lost. The new topic must not get the old records.
func TestAReplicaOfADeletedTopicIsNotUsedWithoutItsID(t *testing.T) {
	if wrong := recreateWithoutID(t, func(*rackCluster, *world.Node) {}); wrong != "" {
		t.Error(wrong)
	}
}

// The broker runs between the deletion and the creation, and writes its manifest again. Found by the
// campaign damage-files.
func TestTheManifestKeepsTheTopicOfAnUnusedDirectory(t *testing.T) {
	if wrong := restartBeforeRecreation(t); wrong != "" {
		t.Error(wrong)
	}
}

func restartBeforeRecreation(t *testing.T) (wrong string) {
	return recreateWithoutID(t, func(c *rackCluster, down *world.Node) {
		down.Start()
		for shard := 1; shard <= 3; shard++ {
			down.Stall(shard) // the node stores the deletion, but keeps the directory
		}
		c.runFor(5 * time.Second)
		down.Kill()
		down.Start()
		c.runFor(15 * time.Second)
		down.Kill()
		c.runFor(5 * time.Second)
	})
}

func recreateWithoutID(t *testing.T, afterDeletion func(c *rackCluster, down *world.Node)) (wrong string) {
	// With the record of the deletion instead of a snapshot, the start would rename the directory.
	c := newRackCluster(t, config.Setting{Key: "metadata.log.max.record.bytes.between.snapshots", Value: "1"})
	c.create([]int32{1, 2, 3})
	c.produce("old-record")
	c.runFor(5 * time.Second)
	const log = "/data/t-0/00000000000000000000.log"
	down := c.w.Nodes()[2]
	if b, _ := down.Disk().Cached(log); !bytes.Contains(b, []byte("old-record")) {
		t.Fatal("the follower has no record")
	}
	down.Kill()
	down.Disk().Do(&env.Disk{Kind: env.Remove, Path: "/data/t-0/partition.metadata"})
	c.deleteTopic()
	afterDeletion(c, down)
	c.create([]int32{1, 2, 3})
	c.produce("new-record")
	down.Start()
	c.runFor(time.Minute)
	b, _ := down.Disk().Cached(log)
	if bytes.Contains(b, []byte("old-record")) || !bytes.Contains(b, []byte("new-record")) {
		return fmt.Sprintf("the replica of the new topic has %q", b)
	}
	return ""
}

// Found by the campaign damage-files.
func TestANewTopicDoesNotAdoptARestoredSegment(t *testing.T) {
	if wrong := createOverRestoredSegment(t); wrong != "" {
		t.Error(wrong)
	}
}

func createOverRestoredSegment(t *testing.T) (wrong string) {
	const log = "/data/t-0/00000000000000000000.log"
	b := record.NewBuilder(nil)
	b.Append(record.Record{Timestamp: 1, Value: []byte("old-record")})
	old, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	record.Assign(old, 0, 0)
	c := newRackCluster(t)
	restoreFile(t, c.w.Nodes()[0], log, old)
	c.create([]int32{1, 2, 3})
	c.produce("new-record")
	if b, _ := c.w.Nodes()[0].Disk().Cached(log); bytes.Contains(b, []byte("old-record")) {
		return "the new topic has the old record"
	}
	return ""
}

// Found by the campaign damage-files.
func TestAFollowerOfADeletedTopicAcknowledgesNothingInTheNewOne(t *testing.T) {
	if wrong := fetchDeletedTopic(t); wrong != "" {
		t.Error(wrong)
	}
}

// fetchDeletedTopic continues the session of a follower that has not heard of the new topic.
func fetchDeletedTopic(t *testing.T) (wrong string) {
	c := newRackCluster(t)
	c.create([]int32{1, 2})
	c.produce("old-record")
	for shard := 1; shard <= 2; shard++ {
		c.w.Nodes()[1].Stall(shard)
	}
	first := c.fetchRequest(0, 13, 1, 0, 0)
	first.ReplicaID, first.SessionEpoch = 2, 0
	session := c.request(0, first).(*kmsg.FetchResponse)
	c.deleteTopic()
	c.create([]int32{1, 2})
	req := produceRequest(idempotentBatch(t, 0, 1))
	req.Acks = 1
	if code := c.request(0, req).(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode; code != 0 {
		t.Fatal(code)
	}
	resp := c.request(0, continueSession(first, session, 1, 0)).(*kmsg.FetchResponse)
	if session.SessionID == 0 || (len(resp.Topics) == 0 && resp.ErrorCode == 0) {
		t.Fatalf("the session did not reach the topic: %+v", resp)
	}
	if p := c.fetch(0, 0, 13, 0, -1, 0); p.ErrorCode != 0 || p.HighWatermark != 0 {
		return fmt.Sprintf("the new topic is committed up to %d without its follower (error %d)",
			p.HighWatermark, p.ErrorCode)
	}
	return ""
}

// Found by the campaign damage-files.
func TestTheDeletionOfATopicLeavesItsSuccessorAlone(t *testing.T) {
	if wrong := recreateBeforeDeletion(t); wrong != "" {
		t.Error(wrong)
	}
}

// recreateBeforeDeletion writes to a new topic while another shard has yet to delete the old one of its name.
func recreateBeforeDeletion(t *testing.T) (wrong string) {
	c := newRackCluster(t)
	n := c.w.Nodes()[2]
	c.create([]int32{3})
	for round := range 4 { // the shard depends on the id of the topic
		shard := meta.PartitionKey{Topic: c.topic}.Shard(3)
		n.Stall(shard)
		c.deleteTopic()
		c.create([]int32{3})
		for range 3 { // one of the connections belongs to the stalled shard
			conn := c.w.Dial(n, func([]byte) {}, func() {})
			conn.Send(wire.AppendRequest(nil, 1, "test", produceRequest(idempotentBatch(t, 0, 1))))
		}
		c.runFor(time.Second)
		n.EndStall(shard)
		c.runFor(10 * time.Second)
		if b, _ := n.Disk().Cached("/data/t-0/00000000000000000000.log"); len(b) == 0 {
			return fmt.Sprintf("round %d: the new topic has no records", round)
		}
	}
	return ""
}

func (c *rackCluster) deleteTopic() {
	req := kmsg.NewPtrDeleteTopicsRequest()
	req.Version, req.TopicNames = 5, []string{"t"}
	if code := c.request(0, req).(*kmsg.DeleteTopicsResponse).Topics[0].ErrorCode; code != 0 {
		c.t.Fatal(code)
	}
}

// restoreFile writes a file on the disk of a node, as another program would.
func restoreFile(t *testing.T, n *world.Node, file string, content []byte) {
	const id = 1 << 40 // no machine uses it
	for _, op := range []env.Disk{
		{Kind: env.Mkdir, Path: path.Dir(file)}, {Kind: env.Open, File: id, Path: file, Flags: env.Create},
		{Kind: env.Write, File: id, Data: content}, {Kind: env.Close, File: id},
	} {
		if done := n.Disk().Do(&op); done.Err != nil {
			t.Fatal(done.Err)
		}
	}
}
