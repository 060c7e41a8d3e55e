package group

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/wire"
)

// shareHarness adds a model of the share coordinators, and the members of one group.
type shareHarness struct {
	*harness
	states   map[topicIDPartition]shareState
	sent     []kmsg.Request // each may arrive again at any time
	epochs   map[string]int32
	assigned map[string][]topicIDPartition
}

type shareState struct {
	epoch int32
	start int64
}

func newShareHarness(t testingT) *shareHarness {
	return &shareHarness{harness: newHarness(t), states: map[topicIDPartition]shareState{},
		epochs: map[string]int32{}, assigned: map[string][]topicIDPartition{}}
}

// serve is the share coordinator.
func (h *shareHarness) serve(req kmsg.Request) kmsg.Response {
	var code int16
	switch req := req.(type) {
	case *kmsg.InitializeShareGroupStateRequest:
		p := req.Topics[0].Partitions[0]
		key := topicIDPartition{req.Topics[0].TopicID, p.Partition}
		if s, exists := h.states[key]; !exists || s.epoch < p.StateEpoch {
			h.states[key] = shareState{p.StateEpoch, p.StartOffset}
		} else if s.epoch > p.StateEpoch {
			code = kerr.FencedStateEpoch.Code
		}
	case *kmsg.DeleteShareGroupStateRequest:
		p := req.Topics[0].Partitions[0]
		key := topicIDPartition{req.Topics[0].TopicID, p.Partition}
		if epoch, ok := wire.DeletionEpoch(&p); ok && h.states[key].epoch > epoch {
			code = kerr.FencedStateEpoch.Code
		} else {
			delete(h.states, key)
		}
	}
	return wire.ErrorResponse(req, code)
}

// deliver ends a message with an error, or for nil with the response of the share coordinator.
func (h *shareHarness) deliver(i int, err error) {
	result := coordinator.MessageResult{Message: h.messages[i], Err: err}
	h.messages, h.sent = slices.Delete(h.messages, i, i+1), append(h.sent, result.Body)
	if err == nil {
		result.Response = h.serve(result.Body)
	}
	h.step(func(outcome *Outcome) { h.c.HandleMessageResult(h.now, &result, outcome) })
	h.advance(0)
}

func (h *shareHarness) deliverAll() {
	h.advance(0)
	for len(h.messages) > 0 {
		h.deliver(0, nil)
	}
}

func (h *shareHarness) failOver() {
	for _, m := range h.messages {
		h.sent = append(h.sent, m.Body)
	}
	h.messages = nil
	h.loadCoordinator()
}

// heartbeat sends a heartbeat as a client does: after an error it joins again.
func (h *shareHarness) heartbeat(member string, topics ...string) error {
	resp := roundTrip[*kmsg.ShareGroupHeartbeatResponse](h.harness, &kmsg.ShareGroupHeartbeatRequest{
		Version: 1, GroupID: testGroup, MemberID: member, MemberEpoch: h.epochs[member], SubscribedTopicNames: topics,
	})
	h.epochs[member] = max(resp.MemberEpoch, joinEpoch)
	if resp.Assignment != nil || resp.MemberEpoch <= 0 {
		h.assigned[member] = nil
	}
	if resp.Assignment != nil {
		for _, t := range resp.Assignment.TopicPartitions {
			for _, p := range t.Partitions {
				h.assigned[member] = append(h.assigned[member], topicIDPartition{t.TopicID, p})
			}
		}
	}
	h.advance(0)
	return kerr.ErrorForCode(resp.ErrorCode)
}

func (h *shareHarness) leave(member string) {
	h.epochs[member] = leaveEpoch
	_ = h.heartbeat(member) // it may be no member
}

// converge runs without faults until a member can have its partitions.
func (h *shareHarness) converge(member string, topics ...string) {
	for range 12 {
		_ = h.heartbeat(member, topics...) // the caller checks the result
		h.deliverAll()
		h.advance(time.Second)
	}
}

func (h *shareHarness) alter(topic string, partition int32, offset int64) Token {
	partitions := []kmsg.AlterShareGroupOffsetsRequestTopicPartition{{Partition: partition, StartOffset: offset}}
	return h.send(&kmsg.AlterShareGroupOffsetsRequest{
		GroupID: testGroup, Topics: []kmsg.AlterShareGroupOffsetsRequestTopic{{Topic: topic, Partitions: partitions}},
	})
}

func (h *shareHarness) deleteOffsets(topic string) Token {
	return h.send(&kmsg.DeleteShareGroupOffsetsRequest{
		GroupID: testGroup, Topics: []kmsg.DeleteShareGroupOffsetsRequestTopic{{Topic: topic}},
	})
}

func (h *shareHarness) deleteGroup() Token {
	return h.send(&kmsg.DeleteGroupsRequest{Groups: []string{testGroup}})
}

// expectResult checks that a request has a response with an error, or without one.
func (h *shareHarness) expectResult(token Token, want error) {
	h.t.Helper()
	if got := kerr.ErrorForCode(wire.ErrorCode(responseTo[kmsg.Response](h.harness, token))); got != want {
		h.t.Fatalf("got %v, want %v", got, want)
	}
}

// expectStarts checks that member a has as many partitions, with these start offsets.
func (h *shareHarness) expectStarts(want ...int64) {
	h.t.Helper()
	var got []int64
	for _, p := range h.assigned["a"] {
		if s, exists := h.states[p]; exists {
			got = append(got, s.start)
		}
	}
	if !slices.Equal(got, want) || len(got) != len(h.assigned["a"]) {
		h.t.Fatalf("%v start at %v, want %v", h.assigned["a"], got, want)
	}
}

func (g *shareGroup) durableState() []any {
	return []any{g.metadata, g.target, g.targetAssignments, g.members, g.topics, g.subscriptions.counts}
}
