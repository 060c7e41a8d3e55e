package assign

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"

	_ "odradek/internal/fixedseed"
	"odradek/node/env"
)

func topicID(n int) env.UUID { return env.UUID{15: byte(n)} }

// testGroup is what an assignor is given.
type testGroup struct {
	members         []Member
	partitionCounts map[env.UUID]int32
}

func (g testGroup) partitionCount(id env.UUID) int32 { return g.partitionCounts[id] }

// drawGroup draws members of few topics, some of which do not exist.
func drawGroup(t *rapid.T, alike bool) testGroup {
	g := testGroup{partitionCounts: map[env.UUID]int32{}}
	topics := rapid.IntRange(1, 4).Draw(t, "topics")
	for n := range topics {
		g.partitionCounts[topicID(n)] = rapid.Int32Range(0, 9).Draw(t, "partitions")
	}
	count := rapid.IntRange(1, 6).Draw(t, "members")
	for n := range count {
		g.members = append(g.members, Member{ID: fmt.Sprintf("m%d", n), Topics: drawTopics(t, topics)})
		if rapid.Bool().Draw(t, "static") {
			g.members[n].InstanceID = fmt.Sprintf("i%d", count-n)
		}
		if alike {
			g.members[n].Topics = g.members[0].Topics
		}
	}
	return g
}

func drawTopics(t *rapid.T, of int) []env.UUID {
	var ids []env.UUID
	for n := range of + 1 {
		if rapid.Bool().Draw(t, "subscribes") {
			ids = append(ids, topicID(n))
		}
	}
	return ids
}

// adopt makes an assignment the present one.
func (g *testGroup) adopt(to []Assignment) {
	g.members = slices.Clone(g.members)
	for i := range g.members {
		g.members[i].Current = to[i]
	}
}

// changeRandomly changes members, subscriptions and the sizes of topics.
func (g *testGroup) changeRandomly(t *rapid.T) {
	if len(g.members) > 1 && rapid.Bool().Draw(t, "one leaves") {
		at := rapid.IntRange(0, len(g.members)-1).Draw(t, "who")
		g.members = slices.Delete(slices.Clone(g.members), at, at+1)
	}
	if rapid.Bool().Draw(t, "one comes") {
		g.members = append(g.members, Member{ID: "new", Topics: g.members[0].Topics})
	}
	if rapid.Bool().Draw(t, "a topic grows") {
		g.partitionCounts[topicID(0)] += rapid.Int32Range(0, 3).Draw(t, "by")
	}
}

type topicPartition struct {
	topic     env.UUID
	partition int32
}

// checkOwners fails unless every partition that can have an owner has one, who
// subscribes to it.
func checkOwners(t *rapid.T, g testGroup, got []Assignment) map[topicPartition]string {
	of := map[topicPartition]string{}
	for i, a := range got {
		for _, topic := range a {
			if len(topic.Partitions) == 0 || !slices.Contains(g.members[i].Topics, topic.ID) {
				t.Fatalf("%s has %v, and subscribes to %v", g.members[i].ID, topic, g.members[i].Topics)
			}
			for _, p := range topic.Partitions {
				at := topicPartition{topic.ID, p}
				if other, taken := of[at]; taken || p < 0 || p >= g.partitionCounts[topic.ID] {
					t.Fatalf("%s has %v, as has %q", g.members[i].ID, at, other)
				}
				of[at] = g.members[i].ID
			}
		}
	}
	for _, m := range g.members {
		for _, topic := range m.Topics {
			for p := range g.partitionCounts[topic] {
				if of[topicPartition{topic, p}] == "" {
					t.Fatalf("%v-%d has no owner", topic, p)
				}
			}
		}
	}
	return of
}

func countPartitions(a Assignment) (n int) {
	for _, t := range a {
		n += len(t.Partitions)
	}
	return n
}

func TestPartitionsHaveOneSubscribedOwner(t *testing.T) {
	for _, name := range []string{RangeName, UniformName} {
		t.Run(name, rapid.MakeCheck(func(t *rapid.T) {
			assignor, _ := ByName(name)
			g := drawGroup(t, rapid.Bool().Draw(t, "alike"))
			for range 3 {
				got := assignor(g.members, g.partitionCount)
				checkOwners(t, g, got)
				g.adopt(got)
				g.changeRandomly(t)
			}
		}))
	}
}

func TestTheOrderOfMembersDoesNotMatterAndNothingChangesByItself(t *testing.T) {
	for _, name := range []string{RangeName, UniformName} {
		t.Run(name, rapid.MakeCheck(func(t *rapid.T) {
			assignor, _ := ByName(name)
			g := drawGroup(t, rapid.Bool().Draw(t, "alike"))
			before := assignor(g.members, g.partitionCount)
			g.adopt(before)
			order := rapid.Permutation(g.members).Draw(t, "order")
			for i, a := range assignor(order, g.partitionCount) {
				if !reflect.DeepEqual(a, order[i].Current) {
					t.Fatalf("%s had %v, and is given %v", order[i].ID, order[i].Current, a)
				}
			}
		}))
	}
}

func TestUniformGivesAllAsManyGiveOrTakeOne(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		g := drawGroup(t, true)
		for range 3 {
			got := Uniform(g.members, g.partitionCount)
			sizes := make([]int, len(got))
			for i, a := range got {
				sizes[i] = countPartitions(a)
			}
			if slices.Max(sizes)-slices.Min(sizes) > 1 {
				t.Fatalf("sizes are %v", sizes)
			}
			g.adopt(got)
			g.changeRandomly(t)
		}
	})
}

func TestUniformIsAsEvenForEachTopicAsItsSubscribersCanBe(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		g := drawGroup(t, false)
		for range 3 {
			got := Uniform(g.members, g.partitionCount)
			for i, a := range got {
				for _, topic := range a {
					for j, other := range g.members {
						if slices.Contains(other.Topics, topic.ID) && countPartitions(a)-countPartitions(got[j]) > 1 {
							t.Fatalf("%s has %d and could give of %v to %s, who has %d",
								g.members[i].ID, countPartitions(a), topic, other.ID, countPartitions(got[j]))
						}
					}
				}
			}
			g.adopt(got)
			g.changeRandomly(t)
		}
	})
}

// No member loses partitions of the share that all members have at least.
func TestUniformMovesNoPartitionThatItNeedNot(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		g := drawGroup(t, true)
		g.adopt(Uniform(g.members, g.partitionCount))
		g.changeRandomly(t)
		got := Uniform(g.members, g.partitionCount)
		total := 0
		for _, a := range got {
			total += countPartitions(a)
		}
		for i, a := range got {
			kept, had := 0, countPartitions(g.members[i].Current)
			for _, topic := range g.members[i].Current {
				for _, now := range a {
					if now.ID == topic.ID {
						for _, p := range topic.Partitions {
							if slices.Contains(now.Partitions, p) {
								kept++
							}
						}
					}
				}
			}
			if least := min(had, total/len(got)); kept < least {
				t.Fatalf("%s had %d, kept %d of %d", g.members[i].ID, had, kept, least)
			}
		}
	})
}

func TestRangeIsContiguousAndAlikeForTopicsThatAreAlike(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		g := drawGroup(t, true)
		for i, a := range Range(g.members, g.partitionCount) {
			for n, topic := range a {
				for k, p := range topic.Partitions {
					if p != topic.Partitions[0]+int32(k) {
						t.Fatalf("%s has %v", g.members[i].ID, topic.Partitions)
					}
				}
				for _, other := range a[:n] {
					if g.partitionCounts[other.ID] == g.partitionCounts[topic.ID] &&
						!slices.Equal(other.Partitions, topic.Partitions) {
						t.Fatalf("%s has %v and %v", g.members[i].ID, other, topic)
					}
				}
			}
		}
	})
}

func TestRangeKnowsAStaticMemberByItsInstance(t *testing.T) {
	sizes := func(env.UUID) int32 { return 3 }
	topics := []env.UUID{topicID(1)}
	before := Range([]Member{{ID: "a", InstanceID: "i", Topics: topics}, {ID: "b", InstanceID: "j", Topics: topics}},
		sizes)
	after := Range([]Member{{ID: "z", InstanceID: "i", Topics: topics}, {ID: "b", InstanceID: "j", Topics: topics}},
		sizes)
	if !reflect.DeepEqual(before, after) {
		t.Fatalf("%v became %v", before, after)
	}
	dynamic := Range([]Member{{ID: "a", Topics: topics}, {ID: "b", InstanceID: "j", Topics: topics}}, sizes)
	if countPartitions(dynamic[1]) != 2 || dynamic[1][0].Partitions[0] != 0 {
		t.Fatalf("the static member does not come first: %v", dynamic)
	}
}

func BenchmarkUniform(b *testing.B) {
	for _, alike := range []bool{true, false} {
		b.Run(fmt.Sprintf("alike=%v", alike), func(b *testing.B) {
			r := rand.New(rand.NewPCG(1, 1))
			var members []Member
			for n := range 100 {
				m := Member{ID: fmt.Sprint(n)}
				for topic := range 10 {
					if alike || r.IntN(2) == 0 {
						m.Topics = append(m.Topics, topicID(topic))
					}
				}
				members = append(members, m)
			}
			for b.Loop() {
				Uniform(members, func(env.UUID) int32 { return 100 })
			}
		})
	}
}
