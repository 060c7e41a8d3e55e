package scenario_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/sim/world"
)

func TestAClusterStartsOnFullDisksAndCanBeFreed(t *testing.T) {
	if wrong := startOnFullDisks(t); wrong != "" {
		t.Error(wrong)
	}
}

// startOnFullDisks fills the disks of all nodes, restarts the nodes after a crash, reads, and
// deletes the topic that uses the space. It returns what went wrong, or "".
func startOnFullDisks(t *testing.T) string {
	c := newRackCluster(t)
	c.create()
	for range 4 {
		c.produce(strings.Repeat("v", 50_000))
	}
	c.runFor(2 * time.Second)
	for _, n := range c.w.Nodes() {
		n.Disk().SetFull(true)
		n.Kill()
		n.Start()
	}
	if !c.w.Run(c.w.Now()+30*time.Second, 10_000_000, c.allUp) {
		return "the nodes do not start"
	}
	c.runFor(10 * time.Second)
	for i, n := range c.w.Nodes() {
		c.conns[i], _ = world.OracleTransport{World: c.w, Node: n}.Dial()
	}
	c.findLeader()
	if p := c.fetch(c.leader, c.leader, 11, 0, -1, 0); p.ErrorCode != 0 || len(p.RecordBatches) < 50_000 {
		return fmt.Sprintf("%d bytes are read, %v", len(p.RecordBatches), kerr.ErrorForCode(p.ErrorCode))
	}
	if code := c.tryProduce("more"); code != kerr.KafkaStorageError.Code {
		return fmt.Sprintf("a record on a full disk: %v", kerr.ErrorForCode(code))
	}
	req := kmsg.NewPtrDeleteTopicsRequest()
	req.Version, req.TimeoutMillis, req.TopicNames = 5, 10_000, []string{"t"}
	if code := c.request(0, req).(*kmsg.DeleteTopicsResponse).Topics[0].ErrorCode; code != 0 {
		return fmt.Sprintf("the topic is not deleted: %v", kerr.ErrorForCode(code))
	}
	c.runFor(5 * time.Second)
	c.create()
	if code := c.tryProduce("more"); code != 0 {
		return fmt.Sprintf("a record when there is space again: %v", kerr.ErrorForCode(code))
	}
	return ""
}

func (c *rackCluster) allUp() bool {
	for _, n := range c.w.Nodes() {
		if !n.Up() {
			return false
		}
	}
	return true
}

func TestADeletedReserveFileIsWrittenAgain(t *testing.T) {
	c := newRackCluster(t)
	c.create()
	disk := c.w.Nodes()[0].Disk()
	if done := disk.Do(&env.Disk{Kind: env.Remove, Path: "/data/odradek-reserve"}); done.Err != nil {
		t.Fatal(done.Err)
	}
	c.runFor(5 * time.Second)
	if file, _ := disk.Cached("/data/odradek-reserve"); len(file) == 0 {
		t.Error("it is missing")
	}
}

func TestAnInvalidBatchAddsNoProducerWhileTheDiskIsFull(t *testing.T) {
	c := newRackCluster(t)
	c.create()
	c.produce("v")
	for _, n := range c.w.Nodes() {
		n.Disk().SetFull(true)
	}
	c.runFor(3 * time.Second)
	c.findLeader()
	build := record.NewBuilder(nil)
	build.ProducerID, build.ProducerEpoch, build.BaseSequence = 77, 0, 0
	build.Append(record.Record{Value: []byte("v")})
	b, err := build.Build()
	if err != nil {
		t.Fatal(err)
	}
	b[len(b)-2]++ // the checksum no longer matches
	produce := &kmsg.ProduceRequest{Version: 9, Acks: -1, TimeoutMillis: 1000}
	produce.Topics = []kmsg.ProduceRequestTopic{
		{Topic: "t", Partitions: []kmsg.ProduceRequestTopicPartition{{Records: b}}},
	}
	code := c.request(c.leader, produce).(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode
	if code != kerr.KafkaStorageError.Code {
		t.Fatalf("a batch on a full disk: %v", kerr.ErrorForCode(code))
	}
	describe := &kmsg.DescribeProducersRequest{}
	describe.Topics = []kmsg.DescribeProducersRequestTopic{{Topic: "t", Partitions: []int32{0}}}
	got := c.request(c.leader, describe).(*kmsg.DescribeProducersResponse).Topics[0].Partitions[0]
	if got.ErrorCode != 0 || len(got.ActiveProducers) > 0 {
		t.Errorf("the producers of the partition: %+v", got)
	}
}
