package group

import (
	"bytes"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
)

// record returns the group's GroupMetadata record: its last complete generation.
func (g *classicGroup) record() Record {
	v := kmsg.GroupMetadataValue{
		Version: classicMetadataVersion, ProtocolType: g.protocolType, Generation: g.generation,
		Protocol: g.protocol, CurrentStateTimestamp: g.stateSince,
	}
	if g.leader != "" {
		v.Leader = &g.leader
	}
	for _, id := range g.memberIDs() {
		m := g.members[id]
		v.Members = append(v.Members, kmsg.GroupMetadataValueMember{
			MemberID: id, InstanceID: m.instanceID, ClientID: m.client.ClientID, ClientHost: m.client.Host,
			RebalanceTimeoutMillis: m.rebalanceTimeoutMs, SessionTimeoutMillis: m.sessionTimeoutMs,
			Subscription: m.metadata(g.protocol), Assignment: m.assignment,
		})
	}
	return coordinator.Encode(classicKey(g.id), &v)
}

// replayClassic applies a GroupMetadata record: a generation, or a tombstone. A coordinator
// ignores the generations that it writes itself, because the group in memory is already in
// that state.
func (c *Coordinator) replayClassic(r Record) error {
	var k kmsg.GroupMetadataKey
	if err := k.ReadFrom(r.Key); err != nil {
		return err
	}
	old, same := c.groups[k.Group].(*classicGroup)
	if r.Value == nil {
		if same {
			old.cancelTimers()
			delete(c.groups, k.Group)
		}
		return nil
	}
	if c.isLoaded && same {
		return nil
	}
	var v kmsg.GroupMetadataValue
	if err := v.ReadFrom(r.Value); err != nil {
		return err
	}
	c.groups[k.Group] = c.classicGroupFromRecord(k.Group, &v)
	return nil
}

// classicGroupFromRecord returns the group of a record, which is Stable or Empty. The
// record contains only the chosen protocol of each member.
func (c *Coordinator) classicGroupFromRecord(id string, v *kmsg.GroupMetadataValue) *classicGroup {
	g := newClassicGroup(c, id)
	g.generation, g.protocol, g.protocolType = v.Generation, v.Protocol, v.ProtocolType
	if v.Version >= 2 {
		g.stateSince = v.CurrentStateTimestamp
	}
	g.leader, g.needsRebalance = deref(v.Leader), v.Leader == nil && len(v.Members) > 0
	for _, one := range v.Members {
		m := &classicMember{
			id:                 one.MemberID,
			instanceID:         one.InstanceID,
			client:             Caller{ClientID: one.ClientID, Host: one.ClientHost},
			protocolType:       v.ProtocolType,
			rebalanceTimeoutMs: one.RebalanceTimeoutMillis,
			sessionTimeoutMs:   one.SessionTimeoutMillis,
			assignment:         bytes.Clone(one.Assignment),
		}
		if v.Version < 1 || m.rebalanceTimeoutMs == -1 {
			m.rebalanceTimeoutMs = m.sessionTimeoutMs
		}
		if v.Protocol != nil {
			m.protocols = []kmsg.JoinGroupRequestProtocol{{Name: *v.Protocol, Metadata: bytes.Clone(one.Subscription)}}
		}
		g.addMember(m)
		g.state = stable
	}
	g.updateSubscribedTopics()
	return g
}

func (g *classicGroup) tombstones() []Record {
	return []Record{coordinator.Encode(classicKey(g.id), nil)}
}

// onLoaded starts the sessions of the members. If group.max.size has been reduced, a group
// that exceeds it rebalances, and the last members to rejoin are rejected.
func (g *classicGroup) onLoaded() {
	for _, id := range g.memberIDs() {
		g.renewSession(g.members[id])
	}
	if len(g.members) > g.c.config.ClassicMaxSize {
		g.prepareRebalance(because("it is larger than group.max.size"))
	} else if g.needsRebalance {
		g.prepareRebalance(because(downgraded))
	}
	g.needsRebalance = false
}

// cancelTimers cancels all timers of the group and its members.
func (g *classicGroup) cancelTimers() {
	for _, id := range g.memberIDs() {
		g.c.timers.Cancel(classicSessionTimer{g.id, id})
	}
	for _, id := range slices.Sorted(maps.Keys(g.pendingJoinMembers)) {
		g.c.timers.Cancel(classicSessionTimer{g.id, id})
	}
	g.c.timers.Cancel(joinTimer{g.id})
	g.c.timers.Cancel(syncTimer{g.id})
}

// describe returns the group's row of DescribeGroups. Protocol and subscriptions are shown
// only for a stable group, as in Kafka.
func (g *classicGroup) describe() kmsg.DescribeGroupsResponseGroup {
	row := kmsg.NewDescribeGroupsResponseGroup()
	row.Group, row.State, row.ProtocolType = g.id, g.stateName(), g.protocolType
	if g.state == stable {
		row.Protocol = deref(g.protocol)
	}
	for _, id := range g.memberIDs() {
		m := g.members[id]
		one := kmsg.DescribeGroupsResponseGroupMember{
			MemberID:         id,
			InstanceID:       m.instanceID,
			ClientID:         m.client.ClientID,
			ClientHost:       m.client.Host,
			ProtocolMetadata: []byte{},
			MemberAssignment: m.assignment,
		}
		if g.state == stable {
			one.ProtocolMetadata = m.metadata(g.protocol)
		}
		row.Members = append(row.Members, one)
	}
	return row
}
