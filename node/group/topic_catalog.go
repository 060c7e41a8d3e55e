package group

import (
	"errors"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/group/assign"
)

// topicCatalog is the coordinator's view of the topics. It converts between the names and the ids of topics in
// requests and responses, and leaves out the topics and partitions that do not exist.
type topicCatalog struct {
	Topics
	names   []string // of all topics, sorted; nil: to be read from Topics
	version uint64   // increases with each change of topics
}

// changed is called when topics were created or deleted, or got more partitions.
func (c *topicCatalog) changed() {
	c.names = nil
	c.version++
}

// topicsVersion is a state of the topics that a group has processed. The zero value is none. Groups compare it with
// the current one, so that the cost of a new topic does not depend on their number.
type topicsVersion uint64

func (c *topicCatalog) current() topicsVersion { return topicsVersion(c.version + 1) }

// sortedNames returns the names of all topics.
func (c *topicCatalog) sortedNames() []string {
	if c.names == nil {
		c.names = slices.Collect(c.Names())
	}
	return c.names
}

// indexes returns the numbers of all partitions of a topic.
func (c *topicCatalog) indexes(id env.UUID) (all []int32) {
	for p := range c.Partitions(id) {
		all = append(all, p)
	}
	return all
}

// findTopic returns the topic of a request by name or id, and the error for partitions of
// it that do not exist.
func (c *topicCatalog) findTopic(byID bool, name string, id env.UUID) (found topicCommits, missingErr *kerr.Error) {
	if !byID {
		id, _ = c.ID(name)
		return topicCommits{topicKey: topicKey{name, id}}, kerr.UnknownTopicOrPartition
	}
	name, ok := c.Name(id)
	if !ok {
		return topicCommits{topicKey: topicKey{id: id}}, kerr.UnknownTopicID
	}
	return topicCommits{topicKey: topicKey{name, id}}, kerr.UnknownTopicOrPartition
}

// splitKnownPartitions returns the commits for existing partitions, and the error responses
// for the others.
func (c *topicCatalog) splitKnownPartitions(
	req *kmsg.OffsetCommitRequest,
) (refused []kmsg.OffsetCommitResponseTopic, known []topicCommits) {
	for _, t := range req.Topics {
		topic, missingErr := c.findTopic(req.Version >= 10, t.Topic, t.TopicID)
		unknown := kmsg.OffsetCommitResponseTopic{Topic: topic.name, TopicID: topic.id}
		for _, p := range t.Partitions {
			if p.Partition < 0 || p.Partition >= c.Partitions(topic.id) {
				unknown.Partitions = append(unknown.Partitions,
					kmsg.OffsetCommitResponseTopicPartition{Partition: p.Partition, ErrorCode: missingErr.Code})
				continue
			}
			topic.partitions = append(topic.partitions, partitionCommit{topic.topicKey, p, 0})
		}
		if len(unknown.Partitions) > 0 {
			refused = append(refused, unknown)
		}
		if len(topic.partitions) > 0 {
			known = append(known, topic)
		}
	}
	return refused, known
}

// splitDeletable returns the existing partitions of the request, and the error responses
// for the others.
func (c *topicCatalog) splitDeletable(
	req *kmsg.OffsetDeleteRequest,
) (known []kmsg.OffsetDeleteRequestTopic, refused []kmsg.OffsetDeleteResponseTopic) {
	for _, t := range req.Topics {
		id, _ := c.ID(t.Topic)
		there, unknown := kmsg.OffsetDeleteRequestTopic{Topic: t.Topic}, kmsg.OffsetDeleteResponseTopic{Topic: t.Topic}
		for _, p := range t.Partitions {
			if p.Partition >= 0 && p.Partition < c.Partitions(id) {
				there.Partitions = append(there.Partitions, p)
				continue
			}
			unknown.Partitions = append(unknown.Partitions, kmsg.OffsetDeleteResponseTopicPartition{
				Partition: p.Partition, ErrorCode: kerr.UnknownTopicOrPartition.Code})
		}
		if len(there.Partitions) > 0 {
			known = append(known, there)
		}
		if len(unknown.Partitions) > 0 {
			refused = append(refused, unknown)
		}
	}
	return known, refused
}

// describeAssignment returns an assignment with the names of the topics. Deleted topics are
// left out.
func (c *topicCatalog) describeAssignment(a assign.Assignment) (all kmsg.Assignment) {
	for _, t := range a {
		if name, ok := c.Name(t.ID); ok {
			all.TopicPartitions = append(all.TopicPartitions, kmsg.AssignmentTopicPartition{
				TopicID:    t.ID,
				Topic:      name,
				Partitions: t.Partitions,
			})
		}
	}
	return all
}

// ownedInSubscription returns the partitions that the member reports to own; never nil.
func (c *topicCatalog) ownedInSubscription(v *kmsg.ConsumerMemberMetadata) []topicIDPartition {
	owned := []topicIDPartition{}
	for _, t := range v.OwnedPartitions {
		if id, ok := c.ID(t.Topic); ok {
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
func (c *topicCatalog) parseClassicAssignment(assigned []byte) (all []topicIDPartition, err error) {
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
		if id, ok := c.ID(t.Topic); ok {
			for _, p := range t.Partitions {
				all = append(all, topicIDPartition{id, p})
			}
		}
	}
	return all, nil
}

// encodeClassicAssignment returns an assignment in the format of the classic protocol, in
// the version of the member's subscription.
func (c *topicCatalog) encodeClassicAssignment(protocols []kmsg.JoinGroupRequestProtocol, a assign.Assignment) []byte {
	v := kmsg.ConsumerMemberAssignment{}
	if len(protocols) > 0 && len(protocols[0].Metadata) >= 2 {
		v.Version = int16(protocols[0].Metadata[0])<<8 | int16(protocols[0].Metadata[1])
	}
	for _, t := range a {
		if name, ok := c.Name(t.ID); ok {
			v.Topics = append(v.Topics, kmsg.ConsumerMemberAssignmentTopic{Topic: name, Partitions: t.Partitions})
		}
	}
	slices.SortFunc(v.Topics, func(a, b kmsg.ConsumerMemberAssignmentTopic) int {
		return strings.Compare(a.Topic, b.Topic)
	})
	return v.AppendTo(nil)
}
