package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
)

// memberEpochCommitVersion is the first version of OffsetCommit with member epochs.
const memberEpochCommitVersion = 9

// validateCommit allows a member to commit in its epoch. In an earlier epoch it may commit
// for partitions that were assigned to it by then and still are (KIP-1251). Clients that
// are not members may commit while the group is empty, and always in a transaction.
func (g *consumerGroup) validateCommit(by committer) (partitionCheck, *kerr.Error) {
	m := g.members[by.memberID]
	switch {
	case by.generation < 0 && len(g.members) == 0:
		return nil, nil
	case by.isAnonymous() && by.isTransactional:
		return nil, nil
	case m == nil:
		return nil, kerr.UnknownMemberID
	case m.metadata.classic == nil && by.version < memberEpochCommitVersion && !by.isTransactional:
		return nil, kerr.UnsupportedVersion
	case by.generation == m.current.epoch:
		return nil, nil
	case by.generation > m.current.epoch:
		return nil, m.staleCommitError(by)
	}
	return func(topic env.UUID, partition int32) *kerr.Error {
		if since, has := m.current.assignmentEpoch(topicIDPartition{topic, partition}); !has || by.generation < since {
			return m.staleCommitError(by)
		}
		return nil
	}, nil
}

// staleCommitError returns the error for a commit in a wrong epoch, in a version that has it.
func (m *consumerMember) staleCommitError(by committer) *kerr.Error {
	if by.version < memberEpochCommitVersion {
		return kerr.IllegalGeneration
	}
	return m.staleEpochError()
}

// staleEpochError returns the error for a wrong epoch in the member's protocol.
func (m *consumerMember) staleEpochError() *kerr.Error {
	if m.metadata.classic != nil {
		return kerr.IllegalGeneration
	}
	return kerr.StaleMemberEpoch
}

// assignmentEpoch returns the epoch in which a partition was assigned to the member.
func (v *currentAssignment) assignmentEpoch(p topicIDPartition) (epoch int32, has bool) {
	for _, h := range []assignedPartitions{v.assigned, v.revoking} {
		if at, found := h.find(p); found {
			return h[at].epoch, true
		}
	}
	return 0, false
}

// afterCommit does nothing: only heartbeats renew a session.
func (g *consumerGroup) afterCommit(committer) {}

// validateFetch checks the epoch if the request names a member.
func (g *consumerGroup) validateFetch(member *string, epoch int32) *kerr.Error {
	if member == nil && epoch < 0 {
		return nil
	}
	m := g.members[deref(member)]
	switch {
	case m == nil:
		return kerr.UnknownMemberID
	case m.current.epoch != epoch:
		return m.staleEpochError()
	}
	return nil
}

// isSubscribedTo reports whether a member is subscribed to the topic.
func (g *consumerGroup) isSubscribedTo(topic string) bool {
	_, found := slices.BinarySearch(g.subscriptions.topicNames(), topic)
	return found
}

// offsetExpiryStart returns the time of the commit. The caller excludes subscribed topics.
func (g *consumerGroup) offsetExpiryStart(o committedOffset) (since int64, expires bool) {
	return o.committedAt, true
}
