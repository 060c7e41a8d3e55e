package group

import (
	"errors"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// validateCommit allows commits of members in their generation, except between their join
// and the leader's assignment. While the group is empty, clients that are not members may
// commit without a generation. In a transaction both is always allowed: clients before KIP-447
// do not say that they are members.
func (g *classicGroup) validateCommit(by committer) (partitionCheck, *kerr.Error) {
	switch {
	case by.generation < 0 && g.state == empty:
		return nil, nil
	case by.isAnonymous() && by.isTransactional:
		return nil, nil
	case by.isAnonymous():
		return nil, kerr.UnknownMemberID
	}
	if err := g.validateMember(by.memberID, by.instanceID); err != nil {
		return nil, err
	}
	switch {
	case by.generation != g.generation:
		return nil, kerr.IllegalGeneration
	case g.state == completingRebalance && !by.isTransactional:
		return nil, kerr.RebalanceInProgress
	}
	return nil, nil
}

// afterCommit renews the member's session: a commit counts as a heartbeat.
func (g *classicGroup) afterCommit(by committer) {
	if m := g.members[by.memberID]; m != nil && (g.state == stable || g.state == preparingRebalance) {
		g.renewSession(m)
	}
}

// validateFetch allows all clients to fetch offsets.
func (g *classicGroup) validateFetch(*string, int32) *kerr.Error { return nil }

// canDeleteOffsets returns nil if the group is empty, or consists of consumers: their
// subscriptions are known. Otherwise it returns NON_EMPTY_GROUP.
func (g *classicGroup) canDeleteOffsets() *kerr.Error {
	if g.state != empty && g.protocolType != consumerProtocolType {
		return kerr.NonEmptyGroup
	}
	return nil
}

// validateDelete returns NON_EMPTY_GROUP if the group has members, or else nil.
func (g *classicGroup) validateDelete() *kerr.Error {
	if g.state != empty {
		return kerr.NonEmptyGroup
	}
	return nil
}

// isAutoDeletable reports whether the group is empty and no client is about to join.
func (g *classicGroup) isAutoDeletable() bool {
	return g.state == empty && len(g.pendingJoinMembers) == 0
}

// offsetExpiryStart returns the time at which the last member left. The time of the commit
// counts instead if that time is unknown, if the group never had members, or if the members
// are consumers that are not subscribed to the topic. In other cases offsets of a group
// with members do not expire.
func (g *classicGroup) offsetExpiryStart(o committedOffset) (since int64, expires bool) {
	switch {
	case g.protocolType == "":
		return o.committedAt, true
	case g.state == empty && g.stateSince != noTimestamp:
		return g.stateSince, true
	case g.state == empty, g.state == stable && g.protocolType == consumerProtocolType && g.subscribedTopics != nil:
		return o.committedAt, true
	}
	return o.committedAt, false
}

// isSubscribedTo reports whether a consumer is subscribed to the topic. If the
// subscriptions cannot be parsed, all topics count as subscribed.
func (g *classicGroup) isSubscribedTo(topic string) bool {
	if g.subscribedTopics == nil {
		return g.protocolType == consumerProtocolType
	}
	return g.subscribedTopics[topic]
}

// updateSubscribedTopics computes the topics to which the members of the generation
// subscribe.
func (g *classicGroup) updateSubscribedTopics() {
	g.subscribedTopics = nil
	if g.protocolType != consumerProtocolType || (g.protocol == nil && len(g.members) > 0) {
		return
	}
	topics, room := map[string]bool{}, g.c.config.MaxBatchBytes
	for _, id := range g.memberIDs() {
		metadata := g.members[id].metadata(g.protocol)
		room -= len(metadata)
		if room < 0 && g.state == completingRebalance {
			return // this generation cannot be stored, and will never be stable
		}
		names, err := parseSubscribedTopics(metadata)
		if err != nil {
			return
		}
		for _, name := range names {
			topics[name] = true
		}
	}
	g.subscribedTopics = topics
}

// parseSubscribedTopics returns the topics of a consumer's subscription. Every version
// begins with the fields of version 0, so the version is ignored.
func parseSubscribedTopics(metadata []byte) ([]string, error) {
	if len(metadata) < 2 {
		return nil, errors.New("consumer subscription is too short for a version")
	}
	var v kmsg.ConsumerMemberMetadata
	err := v.ReadFrom(slices.Concat([]byte{0, 0}, metadata[2:]))
	return v.Topics, err
}
