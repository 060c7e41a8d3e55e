package scenario_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/wire"
)

// newStrictCluster returns three nodes that are all needed for a write to the internal topics.
func newStrictCluster(t *testing.T) *groupCluster {
	return newGroupCluster(t, 3, config.Setting{Key: "min.insync.replicas", Value: "3"},
		config.Setting{Key: "transaction.state.log.min.isr", Value: "3"},
		config.Setting{Key: "transaction.state.log.num.partitions", Value: "1"})
}

// atOnce returns the response to a request, and fails the test if it takes long.
func (g *groupCluster) atOnce(node int, req kmsg.Request) kmsg.Response {
	g.t.Helper()
	began := g.w.Now()
	resp := g.request(node, req)
	if took := g.w.Now() - began; resp == nil || took > 100*time.Millisecond {
		g.t.Fatalf("%T: %+v after %v", req, resp, took)
	}
	return resp
}

// killFollowerDuring sends a request that a follower does not copy any more. It returns when the ISR has shrunk.
func (g *groupCluster) killFollowerDuring(leader int, req kmsg.Request) kmsg.Response {
	g.t.Helper()
	g.runFor(3 * time.Second) // all replicas are in sync
	g.w.Nodes()[(leader+1)%3].PowerCut()
	var frame []byte
	g.w.Dial(g.w.Nodes()[leader], func(b []byte) { frame = b }, func() {}).Send(wire.AppendRequest(nil, 1, "test", req))
	g.runFor(8 * time.Second)
	resp, _, err := wire.ParseResponse(frame, req)
	if err != nil {
		g.t.Fatalf("the request in flight still waits: %v", err)
	}
	return resp
}

func TestTransactionsAreReadButNotChangedBelowTheMinimumISR(t *testing.T) {
	g := newStrictCluster(t)
	g.initProducer("old")
	find := &kmsg.FindCoordinatorRequest{Version: 4, CoordinatorType: 1, CoordinatorKeys: []string{"old"}}
	at := int(g.request(0, find).(*kmsg.FindCoordinatorResponse).Coordinators[0].NodeID) - 1
	inFlight := g.killFollowerDuring(at, initRequest("in flight"))
	for _, resp := range []kmsg.Response{inFlight, g.atOnce(at, initRequest("old")), g.atOnce(at, initRequest("new"))} {
		if code := resp.(*kmsg.InitProducerIDResponse).ErrorCode; code != kerr.CoordinatorNotAvailable.Code {
			t.Errorf("InitProducerId: %v", kerr.ErrorForCode(code))
		}
	}
	listed := g.atOnce(at, kmsg.NewPtrListTransactionsRequest()).(*kmsg.ListTransactionsResponse)
	if len(listed.TransactionStates) != 1 || listed.TransactionStates[0].TransactionalID != "old" {
		t.Errorf("listed: %+v", listed)
	}
	describe := &kmsg.DescribeTransactionsRequest{TransactionalIDs: []string{"old"}}
	x := g.atOnce(at, describe).(*kmsg.DescribeTransactionsResponse).TransactionStates[0]
	if x.ErrorCode != 0 || x.ProducerEpoch != 0 {
		t.Errorf("described: %+v", x)
	}
	g.startAll()
	if old, fresh := g.initProducer("old"), g.initProducer("new"); old != 1 || fresh != 0 {
		t.Errorf("refused requests had an effect: the next epochs are %d and %d", old, fresh)
	}
}

func TestGroupsAreReadButNotChangedBelowTheMinimumISR(t *testing.T) {
	g := newStrictCluster(t)
	g.commit("g", 1, "")
	at := g.coordinator("g")
	g.killFollowerDuring(at, commitRequest("g", 2, ""))
	code := g.atOnce(at, joinRequest("g", "")).(*kmsg.JoinGroupResponse).ErrorCode
	if code != kerr.CoordinatorNotAvailable.Code {
		t.Errorf("JoinGroup: %v", kerr.ErrorForCode(code))
	}
	if listed := g.atOnce(at, kmsg.NewPtrListGroupsRequest()).(*kmsg.ListGroupsResponse); len(listed.Groups) != 1 {
		t.Errorf("listed: %+v", listed)
	}
	describe := &kmsg.DescribeGroupsRequest{Version: 5, Groups: []string{"g"}}
	if x := g.atOnce(at, describe).(*kmsg.DescribeGroupsResponse).Groups[0]; x.State != "Empty" {
		t.Errorf("described: %+v", x)
	}
	x := g.atOnce(at, fetchOffsetsRequest("g")).(*kmsg.OffsetFetchResponse).Groups[0]
	if x.ErrorCode != 0 || x.Topics[0].Partitions[0].Offset != 1 {
		t.Errorf("fetched: %+v", x)
	}
}

func TestAMemberDoesNotTimeOutWhileItsRequestsAreRefused(t *testing.T) {
	g := newStrictCluster(t)
	joined := g.joinGroup("g")
	at := g.coordinator("g")
	g.w.Nodes()[(at+1)%3].Kill()
	g.runFor(4 * time.Second) // the node has left the ISR
	sync := kmsg.NewPtrSyncGroupRequest()
	sync.Version, sync.Group, sync.MemberID, sync.Generation = 3, "g", joined.MemberID, joined.Generation
	sync.GroupAssignment = []kmsg.SyncGroupRequestGroupAssignment{
		{MemberID: joined.MemberID, MemberAssignment: []byte("all")},
	}
	if code := g.atOnce(at, sync).(*kmsg.SyncGroupResponse).ErrorCode; code != kerr.CoordinatorNotAvailable.Code {
		t.Fatalf("SyncGroup: %v", kerr.ErrorForCode(code))
	}
	g.runFor(time.Duration(joinRequest("g", "").SessionTimeoutMillis) * time.Millisecond)
	g.startAll()
	var got *kmsg.SyncGroupResponse
	g.eventually("the end of the refusals", func() bool {
		got = g.request(at, sync).(*kmsg.SyncGroupResponse)
		return got.ErrorCode != kerr.CoordinatorNotAvailable.Code
	})
	if got.ErrorCode != 0 || string(got.MemberAssignment) != "all" {
		t.Errorf("%+v", got)
	}
}
