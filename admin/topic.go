package admin

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Short names for the parts of a DescribeTopicPartitions response.
type (
	TopicInfo     = kmsg.DescribeTopicPartitionsResponseTopic
	PartitionInfo = kmsg.DescribeTopicPartitionsResponseTopicPartition
)

// TopicName returns the name of a topic; "?" if the response has none.
func TopicName(t TopicInfo) string {
	if t.Topic == nil {
		return "?"
	}
	return *t.Topic
}

// DefaultPageSize is the number of partitions in one response to DescribeTopicPartitions.
const DefaultPageSize = 2000

// DescribeTopics returns the named topics, or all. It requests page by page; a topic can continue
// on the next page.
func DescribeTopics(
	ctx context.Context, cl kmsg.Requestor, names []string, pageSize int32,
) (all []TopicInfo, err error) {
	req := kmsg.NewPtrDescribeTopicPartitionsRequest()
	req.ResponsePartitionLimit = pageSize
	for _, n := range names {
		req.Topics = append(req.Topics, kmsg.DescribeTopicPartitionsRequestTopic{Topic: n})
	}
	for {
		resp, err := req.RequestWith(ctx, cl)
		if err != nil {
			return nil, fmt.Errorf("describe topics: %w", err)
		}
		for _, t := range resp.Topics {
			if n := len(all); n > 0 && all[n-1].TopicID == t.TopicID && t.ErrorCode == 0 {
				all[n-1].Partitions = append(all[n-1].Partitions, t.Partitions...)
				continue
			}
			all = append(all, t)
		}
		if resp.NextCursor == nil {
			return all, nil
		}
		req.Cursor = &kmsg.DescribeTopicPartitionsRequestCursor{
			Topic: resp.NextCursor.Topic, Partition: resp.NextCursor.Partition,
		}
	}
}

// Topics returns the metadata of the named topics, or of all, sorted by name and partition.
// The caller checks the error code of each topic.
func Topics(ctx context.Context, to kmsg.Requestor, names ...string) ([]kmsg.MetadataResponseTopic, error) {
	req := kmsg.NewPtrMetadataRequest()
	for _, name := range names {
		req.Topics = append(req.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	}
	resp, err := send[*kmsg.MetadataResponse](ctx, to, req)
	if err != nil {
		return nil, err
	}
	topics := slices.DeleteFunc(resp.Topics, func(t kmsg.MetadataResponseTopic) bool { return t.Topic == nil })
	slices.SortFunc(topics, func(x, y kmsg.MetadataResponseTopic) int { return cmp.Compare(*x.Topic, *y.Topic) })
	for _, t := range topics {
		slices.SortFunc(t.Partitions, func(x, y kmsg.MetadataResponseTopicPartition) int {
			return cmp.Compare(x.Partition, y.Partition)
		})
	}
	return topics, nil
}

// Partitions returns the partitions of the named topics, or of all. If a topic has an error, it returns
// that, and the partitions of the others.
func Partitions(
	ctx context.Context, to kmsg.Requestor, topics ...string,
) (map[Partition]kmsg.MetadataResponseTopicPartition, error) {
	found, err := Topics(ctx, to, topics...)
	all := map[Partition]kmsg.MetadataResponseTopicPartition{}
	for _, t := range found {
		if err == nil && t.ErrorCode != 0 {
			err = fmt.Errorf("topic %s: %w", *t.Topic, kerr.ErrorForCode(t.ErrorCode))
		}
		for _, p := range t.Partitions {
			all[Partition{*t.Topic, p.Partition}] = p
		}
	}
	return all, err
}
