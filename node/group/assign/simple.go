package assign

import (
	"slices"

	"odradek/node/env"
)

// SimpleName is the name of the assignor of share groups.
const SimpleName = "simple"

// Simple computes the target assignments of a share group, in the order of the members. assignable returns the
// partitions of a topic that may be assigned, sorted.
//
// Topics with the same subscribers are assigned together. Each of their partitions gets the same number of members:
// the least with which no subscriber is left without a partition. The loads of the subscribers differ by at most
// one. Within these limits members keep what they have.
func Simple(members []Member, assignable func(topic env.UUID) []int32) []Assignment {
	b := newBuilder(members, func(id env.UUID) int32 { return int32(len(assignable(id))) }, compareMembers)
	var pools []*pool
	poolOf := map[*int]*pool{} // by the slice of subscribers
	var all []*sharedPartition
	previous := b.currentMembers()
	for _, t := range b.topics {
		p := poolOf[&t.subscribers[0]]
		if p == nil {
			p = &pool{subscribers: t.subscribers, load: map[int]int{}}
			poolOf[&t.subscribers[0]], pools = p, append(pools, p)
		}
		for _, index := range assignable(t.id) {
			one := &sharedPartition{partitionID: partitionID{t.id, index}}
			one.previous = slices.DeleteFunc(previous[one.partitionID], func(m int) bool { return !t.isSubscribed(m) })
			p.partitions, all = append(p.partitions, one), append(all, one)
		}
	}
	for _, p := range pools {
		p.assign()
	}
	result := make([]Assignment, len(members))
	for _, one := range all {
		for _, m := range one.members {
			result[b.callerIndex[m]].add(one.topic, one.index)
		}
	}
	return result
}

type partitionID struct {
	topic env.UUID
	index int32
}

// sharedPartition is a partition with its members in the last assignment, and in the new one.
type sharedPartition struct {
	partitionID
	previous, members []int
}

// currentMembers returns the members that have each partition now.
func (b *builder) currentMembers() map[partitionID][]int {
	all := map[partitionID][]int{}
	for m, member := range b.members {
		for _, t := range member.Current {
			for _, index := range t.Partitions {
				id := partitionID{t.ID, index}
				all[id] = append(all[id], m)
			}
		}
	}
	return all
}

// pool is the partitions of the topics with the same subscribers.
type pool struct {
	subscribers []int
	partitions  []*sharedPartition
	load        map[int]int // by member

	sharing int // members that each partition gets
	minLoad int
	extras  int // members that have yet to get one partition more than minLoad
}

// assign gives each partition its members. If sharing exceeds 1, minLoad is 1, and fewer members get a second
// partition than there are partitions. So each partition finds enough members that do not have it yet.
func (p *pool) assign() {
	members, partitions := len(p.subscribers), len(p.partitions)
	p.sharing = (members + partitions - 1) / partitions
	p.minLoad, p.extras = p.sharing*partitions/members, p.sharing*partitions%members
	for _, one := range p.partitions {
		for _, m := range one.previous {
			p.offer(one, m)
		}
	}
	byLoad := slices.Clone(p.subscribers)
	slices.SortStableFunc(byLoad, func(m, n int) int { return p.load[m] - p.load[n] })
	next := 0
	for _, one := range p.partitions {
		for len(one.members) < p.sharing {
			p.offer(one, byLoad[next])
			next = (next + 1) % members
		}
	}
}

// offer assigns a partition to a member if both have room.
func (p *pool) offer(one *sharedPartition, member int) {
	load := p.load[member]
	isFull := load > p.minLoad || (load == p.minLoad && p.extras == 0)
	if isFull || len(one.members) == p.sharing || slices.Contains(one.members, member) {
		return
	}
	if load == p.minLoad {
		p.extras--
	}
	p.load[member]++
	one.members = append(one.members, member)
}
