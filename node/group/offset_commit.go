package group

import (
	"unicode/utf16"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// commitOffsets answers OffsetCommit v2 to v10 (v10 names topics by id). Each partition
// that does not exist gets an error of its own. The others are committed in one batch, or
// not at all.
func (c *Coordinator) commitOffsets(from requester, req *kmsg.OffsetCommitRequest) {
	resp := req.ResponseKind().(*kmsg.OffsetCommitResponse)
	resp.Topics = c.commitTopics(req,
		committer{memberID: req.MemberID, instanceID: req.InstanceID, generation: req.Generation, version: req.Version})
	c.out.reply(from.token, resp)
}

// commitTopics commits the offsets of a request, and returns the rows of the response.
func (c *Coordinator) commitTopics(req *kmsg.OffsetCommitRequest, by committer) []kmsg.OffsetCommitResponseTopic {
	refused, known := c.topics.splitKnownPartitions(req)
	if len(known) == 0 {
		return refused
	}
	known, records := c.commitPartitions(req, by, known)
	for _, r := range records {
		c.write(r)
	}
	return mergeCommitTopics(refused, known)
}

// partitionCommit is an offset to be committed for an existing partition.
type partitionCommit struct {
	topicKey
	request   kmsg.OffsetCommitRequestTopicPartition
	errorCode int16
}

// topicCommits are the offsets to be committed for one topic.
type topicCommits struct {
	topicKey
	partitions []partitionCommit
}

// commitPartitions checks each commit and returns the records of those that are allowed.
// The others get an error code.
func (c *Coordinator) commitPartitions(
	req *kmsg.OffsetCommitRequest, by committer, topics []topicCommits,
) ([]topicCommits, []Record) {
	check, err := c.validateCommit(req.Group, by)
	if err != nil {
		return failPartitions(topics, err), nil
	}
	var records []Record
	room, fits := c.room, true
	for _, t := range topics {
		for i := range t.partitions {
			r := &t.partitions[i]
			if err := c.validatePartition(r, check); err != nil {
				if by.isTransactional && err != kerr.OffsetMetadataTooLarge {
					return failPartitions(topics, err), nil
				}
				r.errorCode = err.Code
				continue
			}
			if fits { // each record repeats the group id, so they may be far larger than the request
				next := c.newOffset(r, req).record(req.Group, topicPartition{t.name, r.request.Partition})
				records, fits = append(records, next), room.Take(next)
			}
		}
	}
	if !fits {
		return failPartitions(topics, kerr.UnknownServerError), nil
	}
	if g := c.groups[req.Group]; g != nil && !by.isTransactional {
		g.afterCommit(by)
	}
	return topics, records
}

// validateCommit asks the group whether the committer may commit. Without a group only
// clients that are not members may, and their commit creates the group.
func (c *Coordinator) validateCommit(group string, by committer) (partitionCheck, *kerr.Error) {
	g := c.groups[group]
	switch {
	case group == "" && by.isTransactional:
		return nil, kerr.InvalidGroupID
	case g != nil:
		return g.validateCommit(by)
	case by.generation < 0:
		return nil, nil
	case by.version >= 9:
		return nil, kerr.GroupIDNotFound
	}
	return nil, kerr.IllegalGeneration
}

// validatePartition returns an error if the offset of one partition cannot be committed.
// The length of the metadata counts in UTF-16 code units, as in Kafka.
func (c *Coordinator) validatePartition(r *partitionCommit, check partitionCheck) *kerr.Error {
	if m := r.request.Metadata; m != nil && len(*m) > c.config.MaxMetadataBytes &&
		len(utf16.Encode([]rune(*m))) > c.config.MaxMetadataBytes {
		return kerr.OffsetMetadataTooLarge
	}
	if check != nil {
		return check(r.id, r.request.Partition)
	}
	return nil
}

// newOffset returns the offset to be stored. OffsetCommit v2 to v4 may set its expiry time.
func (c *Coordinator) newOffset(r *partitionCommit, req *kmsg.OffsetCommitRequest) committedOffset {
	o := committedOffset{
		offset:      r.request.Offset,
		leaderEpoch: noLeaderEpoch,
		metadata:    deref(r.request.Metadata),
		committedAt: c.now.Wall,
		expiresAt:   noExpiry,
		topicID:     r.id,
	}
	if req.Version >= 6 {
		o.leaderEpoch = r.request.LeaderEpoch
	}
	if req.Version >= 2 && req.Version <= 4 && req.RetentionTimeMillis != -1 {
		o.expiresAt = c.now.Wall + req.RetentionTimeMillis
	}
	return o
}

// failPartitions sets the same error for all partitions.
func failPartitions(topics []topicCommits, err *kerr.Error) []topicCommits {
	for _, t := range topics {
		for i := range t.partitions {
			t.partitions[i].errorCode = err.Code
		}
	}
	return topics
}

// mergeCommitTopics returns the rows of the response in Kafka's order: errors of unknown
// partitions first, and one row for each topic.
func mergeCommitTopics(
	refused []kmsg.OffsetCommitResponseTopic, topics []topicCommits,
) []kmsg.OffsetCommitResponseTopic {
	rowOf := map[topicKey]int{}
	for i, t := range refused {
		rowOf[topicKey{t.Topic, t.TopicID}] = i
	}
	for _, t := range topics {
		at, both := rowOf[t.topicKey]
		if !both {
			at = len(refused)
			refused = append(refused, kmsg.OffsetCommitResponseTopic{Topic: t.name, TopicID: t.id})
		}
		for _, r := range t.partitions {
			refused[at].Partitions = append(refused[at].Partitions,
				kmsg.OffsetCommitResponseTopicPartition{Partition: r.request.Partition, ErrorCode: r.errorCode})
		}
	}
	return refused
}
