package coordinator_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/wire"
)

// nodes is a cluster in which leaders[p] leads partition p. This node is 1.
type nodes struct {
	*coordinator.LeaderClient
	m         machine.Machine
	leaders   []int32
	served    int                                     // requests served by this node
	sent      map[int32][]call                        // requests sent to other nodes
	responses map[int32]*kmsg.WriteTxnMarkersResponse // responses by partition
	failed    map[int32]error
}

type call struct {
	req  *kmsg.WriteTxnMarkersRequest
	done func(kmsg.Response, error)
}

func newNodes(leaders ...int32) *nodes {
	n := &nodes{
		leaders:   leaders,
		sent:      map[int32][]call{},
		responses: map[int32]*kmsg.WriteTxnMarkersResponse{},
		failed:    map[int32]error{},
	}
	n.m.Now, n.m.Out = env.Time{Mono: time.Hour}, env.NewOutbox(1)
	n.LeaderClient = coordinator.NewLeaderClient(&n.m, n)
	return n
}

func (n *nodes) Leader(p coordinator.Partition) (node int32, local bool) {
	return n.leaders[p.Index], n.leaders[p.Index] == 1
}

func (n *nodes) Serve(_ coordinator.Partition, req kmsg.Request, done func(kmsg.Response, error)) {
	n.served++
	done(markersResponse(req, 0), nil)
}

func (n *nodes) Link(node int32, _ int16) coordinator.Link { return fakeLink{n, node} }

type fakeLink struct {
	n    *nodes
	node int32
}

func (l fakeLink) Request(req kmsg.Request, _ time.Duration, done func(kmsg.Response, error)) {
	l.n.sent[l.node] = append(l.n.sent[l.node], call{req.(*kmsg.WriteTxnMarkersRequest), done})
}

// sendMarker sends a transaction marker of a producer to a partition.
func (n *nodes) sendMarker(partition int32, producer int64) {
	req := kmsg.NewPtrWriteTxnMarkersRequest()
	req.Markers = []kmsg.WriteTxnMarkersRequestMarker{{ProducerID: producer,
		Topics: []kmsg.WriteTxnMarkersRequestMarkerTopic{{Topic: "t", Partitions: []int32{partition}}}}}
	n.Send(coordinator.Partition{Index: partition}, req, func(resp kmsg.Response, err error) {
		n.failed[partition] = err
		if err == nil {
			n.responses[partition] = resp.(*kmsg.WriteTxnMarkersResponse)
		}
	})
}

// markersResponse returns a response with the same error code for all markers.
func markersResponse(req kmsg.Request, code int16) kmsg.Response {
	resp := kmsg.NewPtrWriteTxnMarkersResponse()
	for _, m := range req.(*kmsg.WriteTxnMarkersRequest).Markers {
		p := kmsg.WriteTxnMarkersResponseMarkerTopicPartition{Partition: m.Topics[0].Partitions[0], ErrorCode: code}
		resp.Markers = append(resp.Markers, kmsg.WriteTxnMarkersResponseMarker{ProducerID: m.ProducerID,
			Topics: []kmsg.WriteTxnMarkersResponseMarkerTopic{
				{Topic: "t", Partitions: []kmsg.WriteTxnMarkersResponseMarkerTopicPartition{p}},
			}})
	}
	return resp
}

// advanceClock fires the timers that become due.
func (n *nodes) advanceClock(d time.Duration) {
	for until := n.m.Now.Mono + d; ; n.Drained() {
		at, any := n.m.Timers.Next()
		if !any || at > until {
			n.m.Now.Mono = until
			return
		}
		n.m.Now.Mono = max(n.m.Now.Mono, at)
		t, _ := n.m.Timers.Pop(n.m.Now.Mono)
		t.Fired()
	}
}

func TestRequestsToOneNodeGoAsOne(t *testing.T) {
	n := newNodes(1, 2, 2, 3)
	for p := range int32(4) {
		n.sendMarker(p, int64(10+p))
	}
	if len(n.sent) > 0 {
		t.Fatal("requests are sent before the end of the batch of events")
	}
	n.Drained()
	if n.served != 1 || len(n.sent[2]) != 1 || len(n.sent[2][0].req.Markers) != 2 || len(n.sent[3]) != 1 {
		t.Fatalf("%d here, %+v", n.served, n.sent)
	}
	c := n.sent[2][0]
	resp := markersResponse(c.req, 0).(*kmsg.WriteTxnMarkersResponse)
	resp.Markers[1].Topics[0].Partitions[0].ErrorCode = kerr.InvalidProducerEpoch.Code
	c.done(resp, nil)
	n.advanceClock(0)
	for p, code := range map[int32]int16{1: 0, 2: kerr.InvalidProducerEpoch.Code} {
		got := n.responses[p]
		if got == nil || len(got.Markers) != 1 || got.Markers[0].ProducerID != int64(10+p) ||
			got.Markers[0].Topics[0].Partitions[0].ErrorCode != code {
			t.Errorf("partition %d: %+v", p, got)
		}
	}
}

func TestARequestFollowsTheLeader(t *testing.T) {
	n := newNodes(-1)
	n.sendMarker(0, 7)
	n.Drained()
	n.leaders[0] = 2
	n.advanceClock(time.Second)
	n.sent[2][0].done(markersResponse(n.sent[2][0].req, kerr.NotLeaderForPartition.Code), nil)
	n.leaders[0] = 3
	n.advanceClock(time.Second)
	n.sent[3][0].done(nil, machine.ErrDisconnected)
	n.leaders[0] = 1
	n.advanceClock(time.Second)
	if n.served != 1 || n.responses[0] == nil {
		t.Fatalf("%+v", n)
	}
}

func TestAPermanentErrorIsReturnedAfterTheTimeout(t *testing.T) {
	n := newNodes(-1)
	n.sendMarker(0, 7)
	n.Drained()
	n.advanceClock(5 * time.Second)
	if len(n.failed) > 0 {
		t.Fatal("too early")
	}
	n.advanceClock(6 * time.Second)
	if n.failed[0] != kerr.LeaderNotAvailable {
		t.Fatal(n.failed)
	}
}

// A marker of a replaced coordinator is sent again, together with that of its successor.
func TestMarkersOfOneProducerGetTheirOwnResults(t *testing.T) {
	n := newNodes(2)
	n.sendMarker(0, 7)
	n.sendMarker(0, 7)
	n.Drained()
	c := n.sent[2][0]
	resp := markersResponse(c.req, kerr.NotEnoughReplicas.Code).(*kmsg.WriteTxnMarkersResponse)
	resp.Markers[0].Topics[0].Partitions[0].ErrorCode = kerr.TransactionCoordinatorFenced.Code
	c.done(resp, nil)
	n.advanceClock(time.Second)
	if len(n.sent[2]) != 2 {
		t.Fatal("the marker that was not written is not sent again")
	}
}

func TestAnIncompleteResponseIsAnError(t *testing.T) {
	n := newNodes(2, 2)
	n.sendMarker(0, 7)
	n.sendMarker(1, 7)
	n.Drained()
	n.sent[2][0].done(kmsg.NewPtrWriteTxnMarkersResponse(), nil)
	n.advanceClock(0)
	if n.failed[0] == nil || n.failed[1] == nil {
		t.Fatal(n.failed)
	}
}

func TestACombinedRequestStaysWithinTheLimitsOfTheOtherNode(t *testing.T) {
	const count = 100_000
	n := newNodes(2)
	for producer := range int64(count) {
		n.sendMarker(0, producer)
	}
	n.Drained()
	markers := 0
	for _, c := range n.sent[2] {
		markers += len(c.req.Markers)
		c.req.Version = 2
		if err := wire.CheckPeerRequest(wire.AppendRequest(nil, 1, wire.NodeClientID, c.req)); err != nil {
			t.Fatal(err)
		}
	}
	if markers != count {
		t.Errorf("%d markers were sent", markers)
	}
}

func TestFewOfManyRequestsAreRepeatedWhileTheirPartitionLoads(t *testing.T) {
	const count = 1000
	n := newNodes(2)
	for producer := range int64(count) {
		n.sendMarker(0, producer)
	}
	n.Drained()
	respond := func(code int16) (markers int) {
		calls := n.sent[2]
		n.sent[2] = nil
		for _, c := range calls {
			markers += len(c.req.Markers)
			c.done(markersResponse(c.req, code), nil)
		}
		return markers
	}
	attempts := 0
	for range 20 {
		attempts += respond(kerr.CoordinatorLoadInProgress.Code)
		n.advanceClock(50 * time.Millisecond)
	}
	if attempts > 2*count {
		t.Errorf("%d requests have had %d attempts in a second", count, attempts)
	}
	written := respond(0)
	n.Drained()
	written += respond(0)
	if written != count {
		t.Errorf("%d of %d requests were sent after the first one had succeeded", written, count)
	}
}
