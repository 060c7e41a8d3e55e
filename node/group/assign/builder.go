package assign

import (
	"bytes"
	"encoding/binary"
	"maps"
	"slices"
	"strings"

	"odradek/node/env"
)

// noOwner is the owner of a partition that has none.
const noOwner = -1

// builder is an assignment under construction. Members are numbers: indexes of the sorted
// members.
type builder struct {
	members     []Member // sorted
	callerIndex []int    // of each member, in the caller's list
	topics      []topic  // existing topics with subscribers, sorted by id
	load        []int    // number of partitions of each member
}

// topic is a topic with the owners of its partitions.
type topic struct {
	id          env.UUID
	owners      []int // by partition; a member or noOwner
	subscribers []int // members, ascending; topics with the same subscribers share the slice
}

// compareMembers orders members by id.
func compareMembers(a, b *Member) int { return strings.Compare(a.ID, b.ID) }

// newBuilder returns a builder in which no partition has an owner. The members are sorted
// with compare.
func newBuilder(members []Member, partitionCount PartitionCount, compare func(a, b *Member) int) *builder {
	b := &builder{callerIndex: make([]int, len(members)), load: make([]int, len(members))}
	for i := range members {
		b.callerIndex[i] = i
	}
	slices.SortFunc(b.callerIndex, func(m, n int) int { return compare(&members[m], &members[n]) })
	for _, from := range b.callerIndex {
		b.members = append(b.members, members[from])
	}
	subscribers := b.subscribersByTopic()
	for _, id := range slices.SortedFunc(maps.Keys(subscribers), compareIDs) {
		if n := partitionCount(id); n > 0 {
			b.topics = append(b.topics, topic{id, slices.Repeat([]int{noOwner}, int(n)), subscribers[id]})
		}
	}
	return b
}

// subscribersByTopic returns the subscribers of each topic. Members whose Topics are the same
// slice are treated as one: thousands of them may be subscribed to thousands of topics.
func (b *builder) subscribersByTopic() map[env.UUID][]int {
	var sets [][]int // members with the same slice
	setOf := map[*env.UUID]int{}
	topics := map[env.UUID][]byte{} // the numbers of the topic's sets
	for m, member := range b.members {
		if len(member.Topics) == 0 {
			continue
		}
		set, found := setOf[&member.Topics[0]]
		if !found || len(b.members[sets[set][0]].Topics) != len(member.Topics) {
			set = len(sets)
			setOf[&member.Topics[0]], sets = set, append(sets, nil)
			for _, id := range member.Topics {
				topics[id] = binary.BigEndian.AppendUint32(topics[id], uint32(set))
			}
		}
		sets[set] = append(sets[set], m)
	}
	unions := map[string][]int{}
	subscribers := map[env.UUID][]int{}
	for _, id := range slices.SortedFunc(maps.Keys(topics), compareIDs) {
		numbers := topics[id]
		union, known := unions[string(numbers)]
		if !known {
			for rest := numbers; len(rest) > 0; rest = rest[4:] {
				union = append(union, sets[binary.BigEndian.Uint32(rest)]...)
			}
			slices.Sort(union)
			union = slices.Compact(union)
			unions[string(numbers)] = union
		}
		subscribers[id] = union
	}
	return subscribers
}

func compareIDs(a, b env.UUID) int { return bytes.Compare(a[:], b[:]) }

// keepCurrent assigns to each member the partitions that it has and is still subscribed to.
// If two members have the same partition, the first one keeps it.
func (b *builder) keepCurrent() {
	for m, member := range b.members {
		for _, has := range member.Current {
			at, found := slices.BinarySearchFunc(b.topics, has.ID, func(t topic, id env.UUID) int {
				return compareIDs(t.id, id)
			})
			if !found || !b.topics[at].isSubscribed(m) {
				continue
			}
			topic := &b.topics[at]
			for _, p := range has.Partitions {
				if p >= 0 && int(p) < len(topic.owners) && topic.owners[p] == noOwner {
					b.setOwner(topic, int(p), m)
				}
			}
		}
	}
}

func (t *topic) isSubscribed(member int) bool {
	_, found := slices.BinarySearch(t.subscribers, member)
	return found
}

// setOwner makes a member, or noOwner, the owner of a partition.
func (b *builder) setOwner(t *topic, partition, member int) {
	if before := t.owners[partition]; before != noOwner {
		b.load[before]--
	}
	t.owners[partition] = member
	if member != noOwner {
		b.load[member]++
	}
}

// isHomogeneous reports whether all members are subscribed to all topics.
func (b *builder) isHomogeneous() bool {
	return !slices.ContainsFunc(b.topics, func(t topic) bool { return len(t.subscribers) < len(b.members) })
}

// result returns the assignments in the caller's order of members.
func (b *builder) result() []Assignment {
	all := make([]Assignment, len(b.members))
	for _, t := range b.topics {
		for p, owner := range t.owners {
			if owner == noOwner {
				continue
			}
			all[b.callerIndex[owner]].add(t.id, int32(p))
		}
	}
	return all
}

// add appends a partition that sorts after all others.
func (a *Assignment) add(topic env.UUID, partition int32) {
	if n := len(*a); n == 0 || (*a)[n-1].ID != topic {
		*a = append(*a, Topic{ID: topic})
	}
	last := &(*a)[len(*a)-1]
	last.Partitions = append(last.Partitions, partition)
}
