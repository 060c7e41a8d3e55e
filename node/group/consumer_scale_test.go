package group

import (
	"fmt"
	"iter"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
)

// countingTopics implements Topics and counts the lookups.
type countingTopics struct {
	names   []string // sorted; the topic's index is in its id
	size    int32    // partitions of each topic
	lookups int
}

func newCountingTopics(count int, size int32) *countingTopics {
	t := &countingTopics{size: size}
	for i := range count {
		t.names = append(t.names, fmt.Sprintf("topic-%05d", i))
	}
	return t
}

func (t *countingTopics) ID(name string) (env.UUID, bool) {
	t.lookups++
	i, found := slices.BinarySearch(t.names, name)
	return env.UUID{0: 1, 14: byte(i >> 8), 15: byte(i)}, found
}

func (t *countingTopics) Name(id env.UUID) (string, bool) {
	t.lookups++
	return t.names[int(id[14])<<8|int(id[15])], true
}

func (t *countingTopics) Partitions(env.UUID) int32 { t.lookups++; return t.size }
func (t *countingTopics) Names() iter.Seq[string]   { return slices.Values(t.names) }

// joinAll lets members join, ten each second, while all send heartbeats. It returns the
// largest number of lookups of topics in a step, and the duration of the longest step.
func joinAll(
	h *harness, topics *countingTopics, members int, pattern func(i int) string,
) (lookups int, longest time.Duration) {
	h.c.topics.Topics = topics
	epochs := make([]int32, 0, members)
	measure := func(do func()) {
		before, start := topics.lookups, time.Now()
		do()
		lookups, longest = max(lookups, topics.lookups-before), max(longest, time.Since(start))
	}
	for i := range members {
		measure(func() { epochs = append(epochs, h.subscribeRegex(fmt.Sprint("member-", i), pattern(i)).MemberEpoch) })
		measure(func() { h.advance(25 * time.Millisecond) })
		for n := i % 200; n < i; n += 200 {
			measure(func() {
				got := h.consumerHeartbeat(fmt.Sprint("member-", n), epochs[n],
					func(req *kmsg.ConsumerGroupHeartbeatRequest) {
						req.Topics = []kmsg.ConsumerGroupHeartbeatRequestTopic{} // it gives up all that it has to
					})
				if got.ErrorCode != 0 {
					h.t.Fatalf("a heartbeat got %+v", got)
				}
				epochs[n] = got.MemberEpoch
			})
		}
	}
	return lookups, longest
}

func BenchmarkJoin(b *testing.B) {
	for _, patterns := range []int{1, 2} {
		b.Run(fmt.Sprintf("patterns=%d", patterns), func(b *testing.B) {
			for b.Loop() {
				_, longest := joinAll(newHarness(b), newCountingTopics(1000, 10), 2000, func(i int) string {
					return []string{".*", "topic-00[0-4].*"}[i%patterns]
				})
				b.ReportMetric(float64(longest.Milliseconds()), "ms/longest-step")
			}
		})
	}
}

// Before, each join looked up the topics of all members, which took longer with each member.
func TestAJoinDoesNotLookUpTheTopicsOfAllMembers(t *testing.T) {
	const members, topics = 200, 100
	lookups, _ := joinAll(newHarness(t), newCountingTopics(topics, 2), members, func(int) string { return ".*" })
	if lookups > 10*topics {
		t.Fatalf("%d lookups of topics in one step, with %d members and %d topics", lookups, members, topics)
	}
}

// Many groups with many partitions must not keep a shard busy all the time.
func TestTheTargetsOfLargeGroupsAreComputedInTurn(t *testing.T) {
	const groups = 10
	h := newHarness(t)
	h.createTopic("t", largeTarget)
	epochs := make([]int32, groups)
	heartbeat := func(i int, member string, epoch int32) *kmsg.ConsumerGroupHeartbeatResponse {
		return h.consumerHeartbeat(member, epoch, func(req *kmsg.ConsumerGroupHeartbeatRequest) {
			req.Group, req.SubscribedTopicNames = fmt.Sprint("group-", i), []string{"t"}
		})
	}
	assigned := func() (n int) {
		for _, g := range h.c.groups {
			if g := g.(*consumerGroup); g.target.epoch == g.metadata.epoch {
				n++
			}
		}
		return n
	}
	for i := range groups {
		heartbeat(i, "a", joinEpoch)
	}
	h.advance(time.Minute / 4) // the assignment interval passes
	for i := range groups {
		epochs[i] = heartbeat(i, "b", joinEpoch).MemberEpoch
	}
	for want := 1; want <= groups; want++ {
		if n := assigned(); n != want {
			t.Fatalf("%d groups have a new target, and %d have had their turn", n, want)
		}
		h.advance(slicePause)
	}
	for i := range groups {
		got := heartbeat(i, "b", epochs[i])
		if got.ErrorCode != 0 || got.MemberEpoch != h.c.groups[fmt.Sprint("group-", i)].(*consumerGroup).target.epoch {
			t.Errorf("group %d: %+v", i, got)
		}
	}
}
