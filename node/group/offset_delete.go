package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// deleteOffsets answers OffsetDelete v0: it deletes offsets of topics to which no member is
// subscribed.
func (c *Coordinator) deleteOffsets(from requester, req *kmsg.OffsetDeleteRequest) {
	resp := req.ResponseKind().(*kmsg.OffsetDeleteResponse)
	resp.Topics, resp.ErrorCode = c.deleteTopicOffsets(req)
	c.out.reply(from.token, resp)
}

// deleteTopicOffsets returns the result for each partition, or the error code of the whole request.
func (c *Coordinator) deleteTopicOffsets(req *kmsg.OffsetDeleteRequest) ([]kmsg.OffsetDeleteResponseTopic, int16) {
	known, refused := c.topics.splitDeletable(req)
	if len(known) == 0 {
		return refused, 0
	}
	g := c.groups[req.Group]
	if err := validateDeletion(req.Group, g); err != nil {
		return nil, err.Code
	}
	deleted, records := c.deletePartitions(req.Group, g, known)
	isWritten := c.tryWrite(records...)
	if !isWritten {
		return nil, kerr.UnknownServerError.Code
	}
	return mergeDeleteTopics(refused, deleted), 0
}

// validateDeletion returns an error if the group does not exist, or does not allow that its
// offsets are deleted.
func validateDeletion(id string, g group) *kerr.Error {
	switch {
	case id == "":
		return kerr.InvalidGroupID
	case g == nil:
		return kerr.GroupIDNotFound
	}
	return g.canDeleteOffsets()
}

// deletePartitions returns the rows of the response and the tombstones of the offsets. A
// partition without an offset is answered like a deleted one. The tombstones end with the first
// that does not fit into the batch.
func (c *Coordinator) deletePartitions(
	id string, g group, topics []kmsg.OffsetDeleteRequestTopic,
) (rows []kmsg.OffsetDeleteResponseTopic, records []Record) {
	room, fits := c.room, true
	for _, t := range topics {
		row := kmsg.OffsetDeleteResponseTopic{Topic: t.Topic}
		kept := g.isSubscribedTo(t.Topic)
		for _, p := range t.Partitions {
			result := kmsg.OffsetDeleteResponseTopicPartition{Partition: p.Partition}
			if kept {
				result.ErrorCode = kerr.GroupSubscribedToTopic.Code
			} else if fits && c.offsets.hasAny(id, topicPartition{t.Topic, p.Partition}) {
				records = append(records, offsetTombstone(id, topicPartition{t.Topic, p.Partition}))
				fits = room.Take(records[len(records)-1])
			}
			row.Partitions = append(row.Partitions, result)
		}
		rows = append(rows, row)
	}
	return rows, records
}

// mergeDeleteTopics returns one row for each topic, those with errors of unknown partitions
// first.
func mergeDeleteTopics(refused, deleted []kmsg.OffsetDeleteResponseTopic) []kmsg.OffsetDeleteResponseTopic {
	rowOf := map[string]int{}
	var rows []kmsg.OffsetDeleteResponseTopic
	for _, t := range slices.Concat(refused, deleted) {
		at, found := rowOf[t.Topic]
		if !found {
			at = len(rows)
			rowOf[t.Topic] = at
			rows = append(rows, kmsg.OffsetDeleteResponseTopic{Topic: t.Topic})
		}
		rows[at].Partitions = append(rows[at].Partitions, t.Partitions...)
	}
	return rows
}
