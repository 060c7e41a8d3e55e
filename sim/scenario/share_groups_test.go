package scenario_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/metrics"
	"odradek/node/wire"
)

// shareGroupCluster sends the requests of clients to the coordinator of share group g.
type shareGroupCluster struct{ shareStateCluster }

func newShareGroupCluster(t *testing.T, more ...config.Setting) shareGroupCluster {
	return shareGroupCluster{newShareStateCluster(t, append(more, fewCoordinators...)...)}
}

// succeed repeats a request until it has no error.
func (c shareGroupCluster) succeed(req kmsg.Request) (resp kmsg.Response) {
	c.t.Helper()
	for range 100 {
		found := c.request(0, &kmsg.FindCoordinatorRequest{CoordinatorKey: "g"}).(*kmsg.FindCoordinatorResponse)
		if found.ErrorCode == 0 {
			resp = c.request(int(found.NodeID)-1, req)
			if wire.ErrorCode(resp) == 0 {
				return resp
			}
		}
		c.runFor(200 * time.Millisecond)
	}
	c.t.Fatalf("%T: %+v", req, resp)
	return nil
}

func (c shareGroupCluster) heartbeat(epoch int32) *kmsg.ShareGroupHeartbeatResponse {
	return c.succeed(&kmsg.ShareGroupHeartbeatRequest{
		Version: 1, GroupID: "g", MemberID: "a", MemberEpoch: epoch, SubscribedTopicNames: []string{"t"},
	}).(*kmsg.ShareGroupHeartbeatResponse)
}

func (c shareGroupCluster) alter(offset int64) {
	c.succeed(&kmsg.AlterShareGroupOffsetsRequest{GroupID: "g", Topics: []kmsg.AlterShareGroupOffsetsRequestTopic{
		{Topic: "t", Partitions: []kmsg.AlterShareGroupOffsetsRequestTopicPartition{{StartOffset: offset}}},
	}})
}

func (c shareGroupCluster) cutPower() {
	for _, n := range c.w.Nodes() {
		n.PowerCut()
	}
	c.restart(c.w.Nodes()...)
	c.runFor(5 * time.Second)
}

func TestAShareGroupSurvivesPowerCutsAndALateDeletion(t *testing.T) {
	c := newShareGroupCluster(t)
	c.produce("x")
	c.produce("y")
	epoch := c.heartbeat(0).MemberEpoch
	c.cutPower() // before __share_group_state has a leader
	if resp := c.heartbeat(epoch); len(resp.Assignment.TopicPartitions) != 1 {
		t.Fatalf("assigned: %+v", resp.Assignment)
	}
	c.heartbeat(-1)
	c.succeed(&kmsg.DeleteGroupsRequest{Groups: []string{"g"}})
	c.expect(c.readRequest("g", 0), kerr.InvalidRequest)
	c.alter(1)
	c.cutPower()

	late := make([]kmsg.DeleteShareGroupStateRequestTopicPartition, 1)
	wire.SetDeletionEpoch(&late[0], epoch)
	c.expect(&kmsg.DeleteShareGroupStateRequest{
		GroupID: "g", Topics: []kmsg.DeleteShareGroupStateRequestTopic{{TopicID: c.topic, Partitions: late}},
	}, kerr.FencedStateEpoch)
	resp := c.succeed(&kmsg.DescribeShareGroupOffsetsRequest{
		Version: 1, Groups: []kmsg.DescribeShareGroupOffsetsRequestGroup{{GroupID: "g"}},
	}).(*kmsg.DescribeShareGroupOffsetsResponse)
	if p := resp.Groups[0].Topics[0].Partitions[0]; p.StartOffset != 1 || p.Lag != 1 {
		t.Fatalf("described as %+v", p)
	}
}

func shareGroupActions(t metricTest) {
	c := newShareGroupCluster(t.T)
	t.expect(c.w, c.thenWait(func() { c.heartbeat(0) }), readings{
		metrics.ShareGroups: 1, metrics.ShareGroupMembers: 1, metrics.GroupMembers: 0, metrics.UnknownShareLags: 1,
	})
	c.heartbeat(-1)
	c.produce("x")
	t.expect(c.w, func() { c.alter(0) }, readings{metrics.ShareGroupLag: 1, metrics.UnknownShareLags: -1})
	t.expect(c.w, func() { c.alter(1) }, readings{metrics.ShareGroupLag: -1, metrics.ShareGroupStartOffset: 1})
}
