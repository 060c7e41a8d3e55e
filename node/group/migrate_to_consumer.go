package group

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
)

// upgrade starts an update that converts a classic group with members to a consumer group.
// The generation becomes the epoch, and each member keeps what the leader assigned to it.
func (c *Coordinator) upgrade(old *classicGroup) (*memberUpdate, *responseError) {
	reason := ""
	switch {
	case !c.config.upgradeAllowed():
		reason = "group.consumer.migration.policy does not allow it"
	case old.protocolType != consumerProtocolType:
		reason = "its members are not consumers"
	case len(old.members) > c.config.ConsumerMaxSize:
		reason = "it has more members than group.consumer.max.size"
	}
	if reason != "" {
		return nil, errorf(kerr.GroupIDNotFound, "classic group %q cannot be upgraded: %s", old.id, reason)
	}
	g, err := old.toConsumerGroup()
	if err != nil {
		return nil, errorf(kerr.GroupIDNotFound, "classic group %q cannot be upgraded: %v", old.id, err)
	}
	return &memberUpdate{g: g, replacedGroup: old, records: append(old.tombstones(), g.allRecords()...)}, nil
}

// toConsumerGroup returns a consumer group with the members of the classic group.
func (g *classicGroup) toConsumerGroup() (*consumerGroup, error) {
	n := newConsumerGroup(g.c, g.id)
	n.metadata.epoch, n.target.epoch = g.generation, g.generation
	protocol := g.protocol
	if protocol == nil {
		protocol = new(g.selectProtocol())
	}
	for _, id := range g.memberIDs() {
		m, err := g.members[id].toConsumerMember(g, protocol)
		if err != nil {
			return nil, err
		}
		assigned := m.current.assigned
		m.current.assigned = nil
		n.assignFreePartitions(m, assigned)
	}
	if err := n.keepOwned(g, protocol); err != nil {
		return nil, err
	}
	n.metadata.topicsHash = n.subscriptions.topicsHash()
	return n, nil
}

// assignFreePartitions puts a member into the group and assigns those of the partitions to
// it that have no owner.
func (g *consumerGroup) assignFreePartitions(m *consumerMember, more assignedPartitions) {
	free, _ := more.split(func(p topicIDPartition) bool { return g.owners[p] == "" })
	m.current.assigned = m.current.assigned.union(free)
	g.putMember(m)
	g.targetAssignments[m.id] = m.current.assigned.assignment()
}

// keepOwned lets members keep the partitions that they reported to own when they joined.
// During a cooperative rebalance such partitions may be in no assignment, and their members
// consume them until they have to revoke them. (Kafka considers only assignments and
// gives such partitions to others at once.) If two members report a partition, that of the
// later generation keeps it.
func (g *consumerGroup) keepOwned(old *classicGroup, protocol *string) error {
	type claim struct {
		m     *consumerMember
		since int32
		owned []topicIDPartition
	}
	var claims []claim
	for _, id := range old.memberIDs() {
		subscription, err := old.c.parseSubscription(old.members[id].metadata(protocol))
		if err != nil {
			return err
		}
		claims = append(claims,
			claim{g.members[id], subscription.Generation, g.c.topics.ownedInSubscription(&subscription)})
	}
	slices.SortStableFunc(claims, func(a, b claim) int { return cmp.Compare(b.since, a.since) })
	for _, x := range claims {
		g.assignFreePartitions(x.m, assignedInEpoch(x.owned, g.metadata.epoch))
	}
	return nil
}

// toConsumerMember returns the member as a member of a consumer group that speaks the
// classic protocol.
func (m *classicMember) toConsumerMember(old *classicGroup, protocol *string) (*consumerMember, error) {
	subscription, err := old.c.parseSubscription(m.metadata(protocol))
	if err != nil {
		return nil, err
	}
	assigned, err := old.c.topics.parseClassicAssignment(m.assignment)
	if err != nil {
		return nil, err
	}
	n := newConsumerMember(m.id)
	n.metadata = memberMetadata{
		instanceID:         m.instanceID,
		client:             m.client,
		topics:             sortedUnique(subscription.Topics),
		rebalanceTimeoutMs: m.rebalanceTimeoutMs,
		classic:            &classicMemberMetadata{m.sessionTimeoutMs, m.protocols},
	}
	if rack := subscription.Rack; deref(rack) != "" {
		n.metadata.rackID = rack
	}
	n.current = currentAssignment{
		epoch:         old.generation,
		previousEpoch: old.generation,
		assigned:      assignedPartitions{}.union(assignedInEpoch(assigned, old.generation)),
	}
	return n, nil
}

// allRecords returns the records of a group that is new in the log.
func (g *consumerGroup) allRecords() (all []Record) {
	for _, m := range g.sortedMembers() {
		all = append(all, m.metadata.record(g.id, m.id))
	}
	all = append(all, g.metadata.record(g.id))
	for _, m := range g.sortedMembers() {
		all = append(all, targetRecord(g.id, m.id, g.targetAssignments[m.id]), m.current.record(g.id, m.id))
	}
	return append(all, g.target.record(g.id))
}

// abortPendingRequests answers all pending requests with REBALANCE_IN_PROGRESS: the members
// join again.
func (g *classicGroup) abortPendingRequests() {
	for _, id := range g.memberIDs() {
		m := g.members[id]
		g.requestRejoin(m)
		g.failPendingSync(m, kerr.RebalanceInProgress)
	}
}
