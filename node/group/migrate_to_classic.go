package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/group/assign"
)

// canDowngrade reports whether the group can become a classic group: the policy allows it,
// and all members speak the classic protocol, not counting those that leave. joining is the
// number of classic members that join at the same time.
func (g *consumerGroup) canDowngrade(removed []string, joining int) bool {
	left, classic := len(g.members), g.subscriptions.counts.classic
	for _, m := range g.existingMembers(removed) {
		left--
		if m.metadata.classic != nil {
			classic--
		}
	}
	if classic < left {
		return false
	}
	left += joining
	return left > 0 && left <= g.c.config.ClassicMaxSize && g.c.config.downgradeAllowed()
}

// downgrade converts the group to a classic group without the removed members, and starts a
// rebalance.
func (g *consumerGroup) downgrade(removed []string) *responseError {
	classic, err := g.convertToClassic(removed, true)
	if err == nil {
		classic.prepareRebalance(because(downgraded))
	}
	return err
}

// downgradeForStaticMember handles a static member that returns with the classic protocol,
// when it was the last member of the consumer protocol: the group becomes a classic group.
// There is no rebalance if the target assignment is up to date, and all members have reached it.
func (g *consumerGroup) downgradeForStaticMember(
	from requester, req *kmsg.JoinGroupRequest, old *consumerMember,
) *responseError {
	behind := g.metadata.epoch > g.target.epoch || slices.ContainsFunc(g.sortedMembers(), func(m *consumerMember) bool {
		return !slices.EqualFunc(m.current.owned(), g.targetAssignments[m.id], func(a, b assign.Topic) bool {
			return a.ID == b.ID && slices.Equal(a.Partitions, b.Partitions)
		})
	})
	next := *old
	next.metadata.classic = &classicMemberMetadata{req.SessionTimeoutMillis, req.Protocols}
	g.putMember(&next)
	classic, err := g.convertToClassic(nil, behind)
	if err != nil {
		g.putMember(old)
		return err
	}
	classic.join(from, req)
	if behind {
		classic.prepareRebalance(because(downgraded))
	}
	return nil
}

// convertToClassic replaces the group's records by those of a classic group without the
// removed members. If the group has to rebalance, its record has no leader: see needsRebalance.
func (g *consumerGroup) convertToClassic(removed []string, mustRebalance bool) (*classicGroup, *responseError) {
	classic := g.toClassicGroup(removed)
	leader := classic.leader
	if mustRebalance {
		classic.leader = ""
	}
	records := append(g.tombstones(), classic.record())
	classic.leader = leader
	if err := g.writeConversion(records, classic); err != nil {
		return nil, err
	}
	for _, id := range classic.memberIDs() {
		classic.renewSession(classic.members[id])
	}
	return classic, nil
}

// writeConversion writes the tombstones of the group, and then the record of the classic
// group, the last one in the list.
func (g *consumerGroup) writeConversion(records []Record, classic *classicGroup) *responseError {
	last := len(records) - 1
	if !g.c.fitsBatch(records) {
		return batchTooLarge()
	}
	for _, r := range records[:last] {
		g.c.write(r)
	}
	g.c.groups[g.id] = classic
	g.c.write(records[last])
	return nil
}

// toClassicGroup returns a stable classic group with the members and the partitions that they own. removed is
// sorted. (Kafka takes the target assignments. An upgrade before the next generation then gives away partitions that
// their owners have not revoked.)
func (g *consumerGroup) toClassicGroup(removed []string) *classicGroup {
	classic := newClassicGroup(g.c, g.id)
	classic.generation, classic.state = g.metadata.epoch, stable
	for _, m := range g.sortedMembers() {
		if _, isRemoved := slices.BinarySearch(removed, m.id); isRemoved {
			continue
		}
		metadata := m.metadata.classic
		classic.addMember(&classicMember{
			id:                 m.id,
			instanceID:         m.metadata.instanceID,
			client:             m.metadata.client,
			protocolType:       consumerProtocolType,
			rebalanceTimeoutMs: m.metadata.rebalanceTimeoutMs,
			sessionTimeoutMs:   metadata.sessionTimeoutMs,
			protocols:          metadata.protocols,
			assignment:         g.c.topics.encodeClassicAssignment(metadata.protocols, m.current.owned()),
		})
	}
	classic.protocol = new(classic.selectProtocol())
	classic.updateSubscribedTopics()
	return classic
}
