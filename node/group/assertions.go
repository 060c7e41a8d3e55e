package group

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/assert"
)

// The assertions of this file read each record back when it is written. Otherwise a field that is lost would show only
// after a change of the coordinator.

// assertStored is called when a GroupMetadata record is written: the next coordinator would load the same group.
func (c *Coordinator) assertStored(r Record) {
	if !assert.Expensive || r.Value == nil {
		return
	}
	if kind, _ := recordType(r.Key); kind != keyClassicMetadata {
		return
	}
	next := &Coordinator{config: c.config, groups: map[string]group{}}
	if err := next.replayClassic(r); err != nil {
		assert.Failf("a GroupMetadata record cannot be loaded: %v", err)
	}
	for _, id := range next.groupIDs() {
		g, loaded := c.groups[id].(*classicGroup), next.groups[id].(*classicGroup)
		assert.ReadBack(id, g.stored(), loaded.stored())
		assert.ReadBack(id, g.storedMembers(), loaded.storedMembers())
		if g.subscribedTopics != nil {
			assert.ReadBack(id, slices.Sorted(maps.Keys(g.subscribedTopics)),
				slices.Sorted(maps.Keys(loaded.subscribedTopics)))
		}
	}
}

// stored returns a copy with the fields that a record has, other than the members.
func (g *classicGroup) stored() classicGroup {
	return classicGroup{id: g.id, state: g.state, stateSince: g.stateSince, generation: g.generation,
		protocol: g.protocol, protocolType: g.protocolType, leader: g.leader}
}

// storedMembers returns copies of the members without the fields that a record does not have.
func (g *classicGroup) storedMembers() (all []classicMember) {
	for _, id := range g.memberIDs() {
		m := *g.members[id]
		m.element, m.pendingJoin, m.pendingSync, m.isNew, m.protocolType = nil, nil, nil, false, ""
		m.protocols = []kmsg.JoinGroupRequestProtocol{{Metadata: m.metadata(g.protocol)}}
		if m.rebalanceTimeoutMs == -1 {
			m.rebalanceTimeoutMs = m.sessionTimeoutMs
		}
		m.size = 0
		all = append(all, m)
	}
	return all
}

// storedValue is the value of a record other than GroupMetadata.
type storedValue[V any] interface {
	// stored returns a copy that is as the record has it.
	stored() V
}

// assertValue returns the record of a value, from which parse must return the same value.
func assertValue[V storedValue[V]](group string, r Record, v V, parse func([]byte) (V, error)) Record {
	if !assert.Expensive || r.IsUnreadable {
		return r
	}
	read, err := parse(r.Value)
	if err != nil {
		assert.Failf("a record of group %.200q cannot be loaded: %v", group, err)
	}
	assert.ReadBack(group, v.stored(), read.stored())
	return r
}

func (v groupMetadata) stored() groupMetadata   { return v }
func (v targetMetadata) stored() targetMetadata { return v }

func (v resolvedRegex) stored() resolvedRegex {
	v.topics = sortedUnique(v.topics)
	return v
}

func (v currentAssignment) stored() currentAssignment {
	v.assigned, v.revoking = v.assigned.union(nil), v.revoking.union(nil)
	return v
}

func (v memberMetadata) stored() memberMetadata {
	v.topics = sortedUnique(v.topics)
	if v.classic != nil {
		classic := *v.classic
		classic.protocols = slices.Clone(classic.protocols)
		for i := range classic.protocols {
			classic.protocols[i].UnknownTags = kmsg.Tags{}
		}
		v.classic = &classic
	}
	return v
}

func (o committedOffset) stored() committedOffset {
	o.position = 0
	if o.expiresAt != noExpiry { // only an old version has this field
		o.leaderEpoch, o.topicID = 0, [16]byte{}
	}
	return o
}
