package scenario_test

import (
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/meta"
	"odradek/node/metrics"
	"odradek/node/wire"
)

// shareStateCluster sends the requests of group coordinators and leaders about partition 0 of the topic.
type shareStateCluster struct{ *rackCluster }

func newShareStateCluster(t *testing.T, more ...config.Setting) shareStateCluster {
	c := newRackCluster(t, append(more,
		config.Setting{Key: "share.coordinator.state.topic.num.partitions", Value: "1"},
		config.Setting{Key: "share.coordinator.state.topic.prune.interval.ms", Value: "1000"},
		config.Setting{Key: "share.coordinator.cold.partition.snapshot.interval.ms", Value: "1000"})...)
	c.create()
	return shareStateCluster{c}
}

func (c shareStateCluster) find() kmsg.FindCoordinatorResponseCoordinator {
	req := &kmsg.FindCoordinatorRequest{Version: 6, CoordinatorType: int8(wire.ShareKey)}
	req.CoordinatorKeys = []string{wire.ShareStateKey("g", c.topic, 0)}
	return c.request(0, req).(*kmsg.FindCoordinatorResponse).Coordinators[0]
}

// expect repeats a request while there is no coordinator, and checks the error of the response.
func (c shareStateCluster) expect(req kmsg.Request, want error) kmsg.Response {
	c.t.Helper()
	for range 100 {
		if found := c.find(); found.ErrorCode == 0 {
			resp := c.request(int(found.NodeID-1)%len(c.conns), req)
			switch err := kerr.ErrorForCode(wire.ErrorCode(resp)); err {
			case want:
				return resp
			case kerr.NotCoordinator, kerr.CoordinatorLoadInProgress, kerr.CoordinatorNotAvailable:
			default:
				c.t.Fatalf("%T: %v, want %v", req, err, want)
			}
		}
		c.runFor(100 * time.Millisecond)
	}
	c.t.Fatal("no share coordinator")
	return nil
}

func (c shareStateCluster) initializeRequest(group string) kmsg.Request {
	return &kmsg.InitializeShareGroupStateRequest{GroupID: group, Topics: []kmsg.InitializeShareGroupStateRequestTopic{
		{TopicID: c.topic, Partitions: []kmsg.InitializeShareGroupStateRequestTopicPartition{{StartOffset: 3}}},
	}}
}

func (c shareStateCluster) readRequest(group string, leaderEpoch int32) kmsg.Request {
	return &kmsg.ReadShareGroupStateRequest{GroupID: group, Topics: []kmsg.ReadShareGroupStateRequestTopic{
		{TopicID: c.topic, Partitions: []kmsg.ReadShareGroupStateRequestTopicPartition{{LeaderEpoch: leaderEpoch}}},
	}}
}

func (c shareStateCluster) writeRequest(group string, leaderEpoch int32, start int64) kmsg.Request {
	partitions := []kmsg.WriteShareGroupStateRequestTopicPartition{{LeaderEpoch: leaderEpoch, StartOffset: start}}
	return &kmsg.WriteShareGroupStateRequest{GroupID: group, Topics: []kmsg.WriteShareGroupStateRequestTopic{
		{TopicID: c.topic, Partitions: partitions},
	}}
}

func (c shareStateCluster) expectStart(group string, leaderEpoch int32, want int64) {
	c.t.Helper()
	resp := c.expect(c.readRequest(group, leaderEpoch), nil).(*kmsg.ReadShareGroupStateResponse)
	if got := resp.Topics[0].Partitions[0].StartOffset; got != want {
		c.t.Errorf("group %s starts at %d, want %d", group, got, want)
	}
}

// storedRecords returns the length of the coordinator's log.
func (c shareStateCluster) storedRecords() int64 {
	offsetAt := func(timestamp int64) int64 {
		req := &kmsg.ListOffsetsRequest{Version: 2, ReplicaID: -1, Topics: []kmsg.ListOffsetsRequestTopic{
			{Topic: meta.ShareStateTopic, Partitions: []kmsg.ListOffsetsRequestTopicPartition{{Timestamp: timestamp}}},
		}}
		return c.request(int(c.find().NodeID)-1, req).(*kmsg.ListOffsetsResponse).Topics[0].Partitions[0].Offset
	}
	return offsetAt(-1) - offsetAt(-2)
}

func TestShareStateSurvivesPruningAndAPowerCutOfAllNodes(t *testing.T) {
	c := newShareStateCluster(t)
	c.expect(c.initializeRequest("cold"), nil)
	c.expect(c.initializeRequest("busy"), nil)
	c.expectStart("busy", 7, 3)
	for start := range int64(20) {
		c.expect(c.writeRequest("busy", 7, start), nil)
	}
	c.runFor(4 * time.Second)
	if n := c.storedRecords(); n != 2 {
		t.Errorf("the log has %d records for two share partitions", n)
	}
	c.expect(c.writeRequest("busy", 7, 50), nil)
	for _, n := range c.w.Nodes() {
		n.PowerCut()
	}
	c.restart(c.w.Nodes()...)
	c.expect(c.writeRequest("busy", 6, 60), kerr.FencedLeaderEpoch)
	c.expectStart("busy", 7, 50)
	c.expectStart("cold", 0, 3)
}

func TestARestoreKeepsShareStateUpToTheRestoredEnd(t *testing.T) {
	c := newShareStateCluster(t, slices.Concat(storeSettings,
		[]config.Setting{{Key: "odradek.remote.upload.interval.ms", Value: "10000"}})...)
	c.configure("internal.segment.bytes=1024", "remote.storage.enable=true")
	c.expect(c.initializeRequest("behind"), nil)
	c.expect(c.initializeRequest("ahead"), nil)
	c.expect(c.writeRequest("ahead", 0, 9), nil)
	c.upload(5)
	c.runFor(41*time.Second - c.w.Now()%(10*time.Second)) // an upload interval has just begun

	// The log is pruned again, and its new snapshots are not uploaded.
	c.expect(c.writeRequest("behind", 0, 4), nil)
	c.runFor(5 * time.Second)
	restored := shareStateCluster{c.restore(false)}
	restored.expectStart("behind", 0, 3)
	restored.expectStart("ahead", 0, 5)
}

func shareStateActions(t metricTest) {
	c := newShareStateCluster(t.T)
	t.expect(c.w, func() { c.expect(c.initializeRequest("g"), nil) }, readings{metrics.StoredSharePartitions: 1})
	t.expect(c.w, func() { c.deleteTopic(); c.runFor(2 * time.Second) }, readings{metrics.StoredSharePartitions: -1})
}
