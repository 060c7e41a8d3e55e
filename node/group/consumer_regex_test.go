package group

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// subscribeRegex lets a member join with a regular expression.
func (h *harness) subscribeRegex(member, regex string) *kmsg.ConsumerGroupHeartbeatResponse {
	return h.consumerHeartbeat(member, joinEpoch, func(req *kmsg.ConsumerGroupHeartbeatRequest) {
		req.SubscribedTopicNames, req.SubscribedTopicRegex = nil, &regex
	})
}

func TestARegularExpressionOverALimitIsRefused(t *testing.T) {
	for regex, limit := range map[string]string{
		strings.Repeat("(a?){1000}", 30) + ".*":             "the limit is 2000",
		strings.Repeat("a", 2001):                           "the limit is 2000",
		strings.Repeat(`\pL`, 21):                           "the limit is 20",
		"(?i)[" + strings.Repeat("B-\U0001E942", 300) + "]": "the limit is 16384",
		`(?si)[B-\x{1E942}]`:                                "the limit is 16384",
		"(":                                                 "missing closing )",
	} {
		h := newHarness(t)
		got := h.subscribeRegex("a", regex)
		if got.ErrorCode != kerr.InvalidRegularExpression.Code || !strings.Contains(deref(got.ErrorMessage), limit) {
			t.Errorf("%.20s: error %d, %s", regex, got.ErrorCode, deref(got.ErrorMessage))
		}
	}
}

func TestAMemberThatChangesToAnExpressionWithoutMatchesLosesItsTarget(t *testing.T) {
	h := newHarness(t)
	h.topics["orders"] = testTopic{[16]byte{9}, 2}
	h.notifyTopicsChanged()
	epochs := map[string]int32{}
	runHeartbeats := func() {
		for range 20 {
			h.setClock(h.now.Mono + time.Second)
			h.step(func(outcome *Outcome) { h.c.Fire(h.now, outcome) })
			for _, id := range []string{"a", "b"} {
				epochs[id] = h.consumerHeartbeat(id, epochs[id], func(req *kmsg.ConsumerGroupHeartbeatRequest) {
					req.Topics = []kmsg.ConsumerGroupHeartbeatRequestTopic{}
				}).MemberEpoch
			}
		}
	}
	epochs["a"] = h.subscribeRegex("a", "orders").MemberEpoch
	epochs["b"] = h.subscribeRegex("b", "orders").MemberEpoch
	runHeartbeats()
	h.consumerHeartbeat("a", epochs["a"], func(req *kmsg.ConsumerGroupHeartbeatRequest) {
		req.SubscribedTopicRegex = new("nothing")
	})
	runHeartbeats()
	g := h.c.groups[testGroup].(*consumerGroup)
	if got := partitionsOf(g.targetAssignments["b"]); len(got) != 2 {
		t.Errorf("the only subscriber has the target %v", got)
	}
}

// matchInSlices lets a member subscribe with a costly expression while there are many
// topics. Other requests are handled between the slices.
func matchInSlices(h *harness) {
	h.t.Helper()
	const topics = 20
	for i := range topics {
		h.topics[fmt.Sprintf("%s%02d", strings.Repeat("x", 240), i)] = testTopic{[16]byte{byte(i + 1)}, 1}
	}
	h.notifyTopicsChanged()
	regex := "(a?){490}.*"
	epoch := h.subscribeRegex("m", regex).MemberEpoch
	g := h.c.groups[testGroup].(*consumerGroup)
	for steps := 1; g.lookup.isPending; steps++ {
		before := 0
		if m := g.lookup.matchers[regex]; m != nil {
			before = len(m.current.checked)
		}
		h.step(func(outcome *Outcome) { h.c.Fire(h.now, outcome) })
		if n := len(g.lookup.matchers[regex].current.checked) - before; n > 2 || steps > topics {
			h.t.Fatalf("%d topics were matched in step %d", n, steps)
		}
		got := h.consumerHeartbeat("m", epoch, nil)
		epoch = got.MemberEpoch
		if got.ErrorCode != 0 {
			h.t.Fatalf("between the slices: %+v", got)
		}
		h.setClock(h.now.Mono + 2*slicePause)
	}
	if n := len(g.subscriptions.resolved[regex].topics); n != topics {
		h.t.Fatalf("%d topics match", n)
	}
}

func TestACostlyRegularExpressionIsMatchedInSlices(t *testing.T) { matchInSlices(newHarness(t)) }

func TestCoordinatorsOfAShardMatchRegularExpressionsInTurn(t *testing.T) {
	a, b := newHarness(t), newHarness(t)
	for _, h := range []*harness{a, b} {
		h.c.config = &a.config
		h.c.topics = topicCatalog{Topics: newCountingTopics(1000, 1)}
		h.subscribeRegex("m", "(a?){490}.*")
	}
	checked := func(h *harness) int {
		if m := h.c.groups[testGroup].(*consumerGroup).lookup.matchers["(a?){490}.*"]; m != nil {
			return len(m.current.checked)
		}
		return 0
	}
	for range 100 {
		before := [2]int{checked(a), checked(b)}
		a.advance(time.Millisecond)
		b.advance(time.Millisecond)
		if checked(a) > before[0] && checked(b) > before[1] {
			t.Fatal("both used a slice at the same time")
		}
	}
	if n := checked(a) - checked(b); n > 50 || n < -50 || checked(b) == 0 {
		t.Fatalf("%d and %d topics are checked", checked(a), checked(b))
	}
}

func TestOnlyNewTopicsAreMatchedAgain(t *testing.T) {
	names := []string{"a", "b", "c"}
	m := &topicMatcher{regex: "a|c|d"}
	work := regexSliceWork
	m.run(names, 1, &work)
	work = regexSliceWork
	m.run([]string{"a", "b", "c"}, 2, &work)
	if used := regexSliceWork - work; used != 3 || len(m.current.matching) != 2 {
		t.Fatalf("%d units of work, matching %v", used, m.current.matching)
	}
	m.run([]string{"b", "c", "d"}, 3, &work)
	if strings.Join(m.current.matching, "") != "cd" {
		t.Fatal(m.current.matching)
	}
}

func TestAMatchThatFitsIntoNoBatchIsNotTriedAllTheTime(t *testing.T) {
	h := newHarness(t)
	for i := range 20 {
		h.createTopic(fmt.Sprintf("%s%02d", strings.Repeat("x", 200), i), 1)
	}
	h.config.MaxBatchBytes = 2000
	h.subscribeRegex("m", ".*")
	h.step(func(outcome *Outcome) { h.c.Fire(h.now, outcome) })
	if at, _ := h.c.Next(); at < h.now.Mono+time.Second {
		t.Fatalf("the coordinator has work again after %v", at-h.now.Mono)
	}
}
