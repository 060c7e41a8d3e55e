package scenario_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/faults"
	"odradek/node/config"
	"odradek/node/metrics"
	"odradek/node/wire"
	"odradek/sim/world"
)

var minISRTwo = config.Setting{Key: "min.insync.replicas", Value: "2"}

func TestWritesContinueWithoutAReplicaOnAFullDisk(t *testing.T) {
	for node, role := range []string{"leader", "follower"} {
		t.Run(role, func(t *testing.T) {
			c := newDirCluster(t, 1, minISRTwo)
			c.createSpread(1, 2, 3)
			c.begin(faults.DirFull, node, "/data")
			c.mustWrite(0)
			c.runFor(3 * time.Second)
			c.expectISR(node, false, 0, 1)
			if !c.write(1) || c.metric(node, metrics.IsDirFull) != 1 {
				t.Error("an idle partition takes no record at once, or no metric shows the full disk")
			}
			c.expectReadiness(node, "/data is full")
			c.w.Heal()
			c.runFor(4 * time.Second)
			c.expectISR(node, true, 0, 1, 2)
			c.expectReadiness(node, ready)
		})
	}
}

// Other programs take all space, also that of the reserve.
func TestAnActiveControllerWithoutAnySpaceIsReplaced(t *testing.T) {
	c := newDirCluster(t, 1, minISRTwo)
	c.runFor(3 * time.Second)
	node := c.controller(0)
	c.createSpread(int32(node)+1, int32(node+1)%3+1, int32(node+2)%3+1)
	disk := c.w.Nodes()[node].Disk()
	disk.ReusesSpace = false
	disk.SetFull(true)
	c.mustWrite(0)
	if c.controller((node+1)%3) == node {
		t.Error("it is still the active controller")
	}
	c.runFor(3 * time.Second)
	if c.servesMetadata(node) {
		t.Error("it names itself as the leader")
	}
	disk.SetFull(false)
	c.runFor(5 * time.Second)
	if !c.servesMetadata(node) {
		t.Error("it serves no metadata when it has room")
	}
	c.expectISR(node, true, 0, 1)
}

// servesMetadata reports whether a node responds to a Metadata request.
func (c *dirCluster) servesMetadata(node int) bool {
	conn, err := world.OracleTransport{World: c.w, Node: c.w.Nodes()[node]}.Dial()
	if err != nil {
		c.t.Fatal(err)
	}
	defer conn.Close()
	frame, _, _ := conn.RoundTrip(wire.AppendRequest(nil, 1, "test", kmsg.NewPtrMetadataRequest())[4:], true)
	return frame != nil
}

func TestTheReserveOfAFullDiskIsNotReportedAsUsable(t *testing.T) {
	c := newDirCluster(t, 2)
	c.runFor(3 * time.Second)
	c.w.Nodes()[0].Disk().ReusesSpace = true
	c.begin(faults.DirFull, 0, "/data2")
	c.runFor(3 * time.Second)
	dirs := c.request(0, &kmsg.DescribeLogDirsRequest{Version: 4}).(*kmsg.DescribeLogDirsResponse).Dirs
	if dirs[0].UsableBytes <= 0 || dirs[1].UsableBytes != 0 {
		t.Errorf("%+v", dirs)
	}
}

func TestNewReplicasAvoidFullDisks(t *testing.T) {
	c := newDirCluster(t, 2, minISRTwo)
	c.begin(faults.DirFull, 0, "/data")
	c.begin(faults.DirFull, 0, "/data2")
	c.begin(faults.DirFull, 1, "/data2")
	c.runFor(5 * time.Second)
	for _, replicas := range []int16{2, 3} {
		req := kmsg.NewPtrCreateTopicsRequest()
		topic := kmsg.NewCreateTopicsRequestTopic()
		topic.Topic, topic.NumPartitions, topic.ReplicationFactor = fmt.Sprint("of-", replicas), dirPartitions, replicas
		req.Version, req.TimeoutMillis, req.Topics = 7, 5000, append(req.Topics, topic)
		if code := c.request(2, req).(*kmsg.CreateTopicsResponse).Topics[0].ErrorCode; code != 0 {
			t.Fatal(kerr.ErrorForCode(code))
		}
		c.runFor(time.Second)
		for _, p := range c.w.NewestImage().Topic(topic.Topic).Partitions {
			dir, _ := p.DirOf(2)
			isAvoided := slices.Contains(p.Replicas, 1) == (replicas == 3) &&
				len(p.ISR) == 2 && !slices.Contains(p.ISR, 1)
			if !isAvoided || dir != c.w.Nodes()[1].Disk().DirectoryID("/data", false) {
				t.Errorf("%s: %+v", topic.Topic, p)
			}
		}
	}
}

func TestWhenAllDisksAreFullLeadersStayAndRecordsCanBeDeleted(t *testing.T) {
	c := newDirCluster(t, 1, minISRTwo, config.Setting{Key: "log.segment.bytes", Value: "1048576"})
	c.create([]int32{1, 2, 3})
	for range 3 {
		c.produce(strings.Repeat("v", 600_000))
	}
	c.begin(faults.DirFull, 0, "/data")
	c.mustWrite(0) // the first node lacks this record
	c.runFor(2 * time.Second)
	c.begin(faults.DirFull, 1, "/data")
	c.begin(faults.DirFull, 2, "/data")
	c.runFor(time.Minute)
	p := c.partition(0)
	if _, end := c.readable(0, 0); end != 4 || p.LeaderEpoch != 1 || c.write(0) {
		t.Fatalf("the partition ends at %d: %+v", end, p)
	}
	req := kmsg.NewPtrDeleteRecordsRequest()
	req.TimeoutMillis = 5000
	req.Topics = []kmsg.DeleteRecordsRequestTopic{
		{Topic: "t", Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{Offset: 2}}},
	}
	resp := c.request(int(p.Leader)-1, req).(*kmsg.DeleteRecordsResponse)
	if code := resp.Topics[0].Partitions[0].ErrorCode; code != 0 {
		t.Fatal(kerr.ErrorForCode(code))
	}
	c.runFor(5 * time.Second)
	c.mustWrite(0)
	c.expectISR(0, true, 0)
}
