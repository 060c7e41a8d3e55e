package scenario_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/faults"
	"odradek/node/config"
	"odradek/node/wire"
)

// pauseOthers pauses all nodes except one.
func (g *groupCluster) pauseOthers(except int, length time.Duration) {
	at := g.w.Now()
	for i := range g.w.Nodes() {
		if i != except {
			g.w.ScheduleFaults(faults.Plan{{Kind: faults.Pause, On: i, At: at, Until: at + length}})
		}
	}
	g.runFor(time.Millisecond)
}

func (g *groupCluster) commitOnce(node int, group string, offset int64) *kerr.Error {
	g.t.Helper()
	resp, ok := g.request(node, commitRequest(group, offset, "")).(*kmsg.OffsetCommitResponse)
	if !ok {
		g.t.Fatal("it is not answered")
	}
	return kerr.TypedErrorForCode(resp.Topics[0].Partitions[0].ErrorCode)
}

func TestACommitThatTheReplicasDoNotTakeInTimeIsNotKnownToBeDone(t *testing.T) {
	g := newGroupCluster(t, 3, config.Setting{Key: "broker.session.timeout.ms", Value: "60000"},
		config.Setting{Key: "offsets.commit.timeout.ms", Value: "700"})
	g.commit("g", 1, "")
	g.runFor(3 * time.Second) // all replicas are in sync
	at := g.coordinator("g")
	g.pauseOthers(at, 2*time.Second)
	began := g.w.Now()
	if err := g.commitOnce(at, "g", 2); err != kerr.CoordinatorNotAvailable {
		t.Fatalf("the answer is %v", err)
	}
	if took := g.w.Now() - began; took < 700*time.Millisecond || took > 800*time.Millisecond {
		t.Errorf("it took %v", took)
	}
	g.runFor(5 * time.Second)
	if got := g.committed("g"); got != 2 {
		t.Errorf("%d is committed, and was not undone", got)
	}
}

func TestACommitIsRefusedWhileThereAreTooFewReplicas(t *testing.T) {
	g := newGroupCluster(t, 3, config.Setting{Key: "min.insync.replicas", Value: "3"})
	g.commit("g", 1, "")
	at := g.coordinator("g")
	down := g.w.Nodes()[(at+1)%3]
	down.Kill()
	g.eventually("refusal", func() bool {
		return g.coordinator("g") == at && g.commitOnce(at, "g", 2) == kerr.CoordinatorNotAvailable
	})
	down.Start()
	g.commit("g", 3, "")
	if got := g.committed("g"); got != 3 {
		t.Errorf("%d is committed, though there are enough again", got)
	}
}

func TestGroupsRestartAfterTheOffsetsTopicIsDeleted(t *testing.T) {
	g := newGroupCluster(t, 1)
	g.joinGroup("g")
	g.commit("other", 5, "")
	var frame []byte
	second := joinRequest("g", "")
	second.Version = 3
	conn := g.w.Dial(g.w.Nodes()[0], func(b []byte) { frame = b }, func() {})
	conn.Send(wire.AppendRequest(nil, 1, "test", second))
	g.runFor(100 * time.Millisecond)
	del := kmsg.NewPtrDeleteTopicsRequest()
	del.Version, del.TopicNames, del.TimeoutMillis = 5, []string{"__consumer_offsets"}, 10_000
	if resp := g.request(0, del).(*kmsg.DeleteTopicsResponse); resp.Topics[0].ErrorCode != 0 {
		t.Fatalf("%+v", resp)
	}
	if frame == nil {
		t.Fatal("it still waits")
	}
	resp, _, err := wire.ParseResponse(frame, second)
	if err != nil || resp.(*kmsg.JoinGroupResponse).ErrorCode != kerr.NotCoordinator.Code {
		t.Errorf("%+v, %v", resp, err)
	}
	if got := g.committed("other"); got != -1 {
		t.Errorf("%d is committed in a topic that was just made", got)
	}
}

func TestBrokenConnectionsOfWaitingMembersAffectNoOthers(t *testing.T) {
	g := newGroupCluster(t, 1)
	first := g.joinGroup("g")
	second := joinRequest("g", "")
	second.Version = 3
	conn := g.w.Dial(g.w.Nodes()[0], func([]byte) { t.Error("it is answered") }, func() {})
	conn.Send(wire.AppendRequest(nil, 1, "test", second))
	g.runFor(100 * time.Millisecond)
	conn.Close()
	g.runFor(100 * time.Millisecond)
	again := joinRequest("g", first.MemberID)
	resp := g.request(0, again).(*kmsg.JoinGroupResponse)
	if resp.ErrorCode != 0 || resp.Generation != first.Generation+1 {
		t.Errorf("%+v", resp)
	}
}
