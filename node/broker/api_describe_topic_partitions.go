package broker

// DescribeTopicPartitions, key 75, version 0 (KIP-966): topics in the order of their names, in pages of
// at most ResponsePartitionLimit partitions. The cursor says where the next page begins.

import (
	"cmp"
	"iter"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/node/wire"
)

// maxPartitionsPerPage is the default of max.request.partition.size.limit.
const maxPartitionsPerPage = 2000

func init() { addHandler((*shard).describeTopicPartitions) }

// describeTopicPartitions handles a DescribeTopicPartitions request.
func (s *shard) describeTopicPartitions(k *call, req *kmsg.DescribeTopicPartitionsRequest) {
	resp := kmsg.NewPtrDescribeTopicPartitionsResponse()
	if c := req.Cursor; c != nil && (c.Topic == "" || c.Partition < 0 || !isAtCursor(k, req)) {
		k.replyTopicErrors(req, resp, kerr.InvalidRequest.Code)
		return
	}
	if slices.ContainsFunc(req.Topics, func(t kmsg.DescribeTopicPartitionsRequestTopic) bool { return t.Topic == "" }) {
		k.replyTopicErrors(req, resp, kerr.UnknownServerError.Code) // as Kafka
		return
	}
	left := int(min(max(req.ResponsePartitionLimit, 1), cmp.Or(s.Out.Knobs.PartitionsPerPage, maxPartitionsPerPage)))
	for name := range topicNamesFrom(k, req) {
		t := s.image.Topic(name)
		if t == nil {
			resp.Topics = append(resp.Topics, missingTopic(name))
			continue
		}
		first := 0
		if c := req.Cursor; c != nil && c.Topic == name {
			first = min(int(c.Partition), len(t.Partitions))
		}
		if left <= 0 {
			resp.NextCursor = cursorAt(name, first)
			break
		}
		last := min(first+left, len(t.Partitions))
		resp.Topics = append(resp.Topics, k.cluster().describePage(t, first, last))
		left -= last - first
		if last < len(t.Partitions) {
			resp.NextCursor = cursorAt(name, last)
			break
		}
	}
	k.reply(resp)
}

// replyTopicErrors responds with an error for each topic of the request.
func (k *call) replyTopicErrors(
	req *kmsg.DescribeTopicPartitionsRequest, resp *kmsg.DescribeTopicPartitionsResponse, code int16,
) {
	for i := range req.Topics {
		t := missingTopic(req.Topics[i].Topic)
		t.ErrorCode, t.AuthorizedOperations = code, wire.OperationsNotRequested
		resp.Topics = append(resp.Topics, t)
	}
	k.reply(resp)
}

// topicNamesFrom returns the names of the requested topics, or of all that the client sees if none
// is named: sorted, from the cursor on.
func topicNamesFrom(k *call, req *kmsg.DescribeTopicPartitionsRequest) iter.Seq[string] {
	first := ""
	if req.Cursor != nil {
		first = req.Cursor.Topic
	}
	return func(yield func(string) bool) {
		if len(req.Topics) == 0 {
			for t := range k.visibleTopics(first) {
				if !yield(t.Name) {
					return
				}
			}
			return
		}
		for _, name := range requestedNames(req) {
			if name >= first && !yield(name) {
				return
			}
		}
	}
}

// isAtCursor reports whether the page begins with the cursor's topic. One that the client may not see is
// accepted whether it exists or not.
func isAtCursor(k *call, req *kmsg.DescribeTopicPartitionsRequest) bool {
	sees := k.topicFilter()
	return (sees != nil && !sees(req.Cursor.Topic)) || firstTopicName(k, req) == req.Cursor.Topic
}

// firstTopicName returns the name of the first topic of a page, or "". A cursor must name it.
func firstTopicName(k *call, req *kmsg.DescribeTopicPartitionsRequest) string {
	for name := range topicNamesFrom(k, req) {
		return name
	}
	return ""
}

// requestedNames returns the names of the requested topics, sorted and without duplicates.
func requestedNames(req *kmsg.DescribeTopicPartitionsRequest) []string {
	var names []string
	for i := range req.Topics {
		names = append(names, req.Topics[i].Topic)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// cursorAt returns a cursor.
func cursorAt(topic string, partition int) *kmsg.DescribeTopicPartitionsResponseNextCursor {
	return &kmsg.DescribeTopicPartitionsResponseNextCursor{Topic: topic, Partition: int32(partition)}
}

// missingTopic returns the entry for a topic that does not exist.
func missingTopic(name string) kmsg.DescribeTopicPartitionsResponseTopic {
	t := kmsg.NewDescribeTopicPartitionsResponseTopic()
	t.Topic, t.ErrorCode, t.AuthorizedOperations = &name, kerr.UnknownTopicOrPartition.Code, wire.TopicOperations
	if meta.CheckTopicName(name) != nil {
		t.ErrorCode = kerr.InvalidTopicException.Code
	}
	return t
}

// describePage returns the partitions of a topic from first up to last, which is not included.
func (v clusterView) describePage(t *meta.Topic, first, last int) kmsg.DescribeTopicPartitionsResponseTopic {
	x := kmsg.NewDescribeTopicPartitionsResponseTopic()
	name := t.Name
	x.Topic, x.TopicID, x.IsInternal, x.AuthorizedOperations = &name, t.ID, meta.IsInternal(name), wire.TopicOperations
	for i := range t.Partitions[first:last] {
		p := &t.Partitions[first+i]
		y := kmsg.NewDescribeTopicPartitionsResponseTopicPartition()
		y.Partition, y.LeaderID, y.LeaderEpoch = p.Index, p.Leader, p.LeaderEpoch
		if v.isUnreachable(p.Leader) {
			y.LeaderID = meta.NoLeader
		}
		y.Replicas, y.ISR, y.OfflineReplicas = p.Replicas, p.ISR, v.offlineReplicas(p)
		y.EligibleLeaderReplicas, y.LastKnownELR = orEmpty(p.ELR), orEmpty(p.LastKnownELR)
		x.Partitions = append(x.Partitions, y)
	}
	return x
}

// orEmpty returns an empty slice instead of nil, so that the response has an empty array and not
// null.
func orEmpty(list []int32) []int32 {
	if list == nil {
		return []int32{}
	}
	return list
}
