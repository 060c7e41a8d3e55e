package group

import (
	"errors"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/group/assign"
)

// A group of consumers moves from the classic protocol to the new one and back
// without a stop, member by member:
//
//	classic group --a new member joins--> consumer group --the last one leaves--> classic group
//	                                      (classic members in it are served in their protocol)
//
// group.consumer.migration.policy tells which way is open.

// upgradeAllowed reports whether classic groups may become consumer groups.
func (c *Coordinator) upgradeAllowed() bool {
	return c.migrationPolicyIs("upgrade") || c.migrationPolicyIs("bidirectional")
}

// downgradeAllowed reports whether consumer groups may become classic groups.
func (c *Coordinator) downgradeAllowed() bool {
	return c.migrationPolicyIs("downgrade") || c.migrationPolicyIs("bidirectional")
}

// migrationPolicyIs reports whether group.consumer.migration.policy has this value, ignoring case.
func (c *Coordinator) migrationPolicyIs(policy string) bool {
	return strings.EqualFold(c.config.MigrationPolicy, policy)
}

// parseSubscription parses what a consumer of the classic protocol sends as its protocol's
// metadata. Unknown later versions begin with the known fields. Metadata that no record can hold is
// not parsed: its values would take many times its size.
func (c *Coordinator) parseSubscription(metadata []byte) (v kmsg.ConsumerMemberMetadata, err error) {
	if len(metadata) > c.config.MaxBatchBytes {
		return v, errors.New("the consumer subscription is too large to be stored")
	}
	if len(metadata) < 2 {
		return v, errors.New("the consumer subscription is too short for a version")
	}
	v = kmsg.NewConsumerMemberMetadata()
	return v, v.ReadFrom(metadata)
}

// ownedInSubscription returns the partitions that the member reports to own; never nil.
func (c *Coordinator) ownedInSubscription(v *kmsg.ConsumerMemberMetadata) []topicIDPartition {
	owned := []topicIDPartition{}
	for _, t := range v.OwnedPartitions {
		if id, ok := c.topics.ID(t.Topic); ok {
			for _, p := range t.Partitions {
				owned = append(owned, topicIDPartition{id, p})
			}
		}
	}
	return owned
}

// parseClassicAssignment parses the assignment that a classic leader sent for a consumer.
// Deleted topics are left out. User data of a custom assignor is an error, because it would
// be lost.
func (c *Coordinator) parseClassicAssignment(assigned []byte) (all []topicIDPartition, err error) {
	if len(assigned) == 0 {
		return nil, nil
	}
	var v kmsg.ConsumerMemberAssignment
	if err := v.ReadFrom(assigned); err != nil {
		return nil, err
	}
	if len(v.UserData) > 0 {
		return nil, errors.New("a custom client assignor is in use, whose user data would be lost")
	}
	for _, t := range v.Topics {
		if id, ok := c.topics.ID(t.Topic); ok {
			for _, p := range t.Partitions {
				all = append(all, topicIDPartition{id, p})
			}
		}
	}
	return all, nil
}

// encodeClassicAssignment returns an assignment in the format of the classic protocol, in
// the version of the member's subscription.
func (c *Coordinator) encodeClassicAssignment(protocols []kmsg.JoinGroupRequestProtocol, a assign.Assignment) []byte {
	v := kmsg.ConsumerMemberAssignment{}
	if len(protocols) > 0 && len(protocols[0].Metadata) >= 2 {
		v.Version = int16(protocols[0].Metadata[0])<<8 | int16(protocols[0].Metadata[1])
	}
	for _, t := range a {
		if name, ok := c.topics.Name(t.ID); ok {
			v.Topics = append(v.Topics, kmsg.ConsumerMemberAssignmentTopic{Topic: name, Partitions: t.Partitions})
		}
	}
	slices.SortFunc(v.Topics, func(a, b kmsg.ConsumerMemberAssignmentTopic) int { return strings.Compare(a.Topic, b.Topic) })
	return v.AppendTo(nil)
}
