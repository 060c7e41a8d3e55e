package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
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
	classic, err := g.convertToClassic(removed)
	if err == nil {
		classic.prepareRebalance(because(downgraded))
	}
	return err
}

// downgradeForStaticMember handles a static member that returns with the classic protocol,
// when it was the last member of the consumer protocol: the group becomes a classic group.
// There is no rebalance if the target assignment is up to date.
func (g *consumerGroup) downgradeForStaticMember(
	from requester, req *kmsg.JoinGroupRequest, old *consumerMember,
) *responseError {
	behind := g.metadata.epoch > g.target.epoch
	next := *old
	next.metadata.classic = &classicMemberMetadata{req.SessionTimeoutMillis, req.Protocols}
	g.putMember(&next)
	classic, err := g.convertToClassic(nil)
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
// removed members.
func (g *consumerGroup) convertToClassic(removed []string) (*classicGroup, *responseError) {
	classic := g.toClassicGroup(removed)
	records := append(g.tombstones(), classic.record())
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

// toClassicGroup returns a stable classic group with the members and their target
// assignments. removed is sorted.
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
			assignment:         g.c.topics.encodeClassicAssignment(metadata.protocols, g.targetAssignments[m.id]),
		})
	}
	classic.protocol = new(classic.selectProtocol())
	classic.updateSubscribedTopics()
	return classic
}
