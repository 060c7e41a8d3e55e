package cluster

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

// DefaultPageSize is the number of partitions in one response to DescribeTopicPartitions.
const DefaultPageSize = 2000

// DescribeTopics returns the named topics, or all. It requests page by page; a topic can continue
// on the next page.
func DescribeTopics(ctx context.Context, cl kmsg.Requestor, names []string, pageSize int32) (all []kmsg.DescribeTopicPartitionsResponseTopic, err error) {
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
		req.Cursor = &kmsg.DescribeTopicPartitionsRequestCursor{Topic: resp.NextCursor.Topic, Partition: resp.NextCursor.Partition}
	}
}

// DescribeQuorum returns the state of the metadata quorum. If err is nil, the response has
// exactly one partition.
func DescribeQuorum(ctx context.Context, cl kmsg.Requestor) (*kmsg.DescribeQuorumResponse, error) {
	req := kmsg.NewPtrDescribeQuorumRequest()
	t := kmsg.NewDescribeQuorumRequestTopic()
	t.Topic, t.Partitions = "__cluster_metadata", append(t.Partitions, kmsg.NewDescribeQuorumRequestTopicPartition())
	req.Topics = append(req.Topics, t)
	req.UnknownTags.Set(wire.NodeVersionsTag, nil)
	resp, err := req.RequestWith(ctx, cl)
	if err == nil {
		err = kerr.ErrorForCode(resp.ErrorCode)
	}
	if err == nil && (len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1) {
		err = kerr.UnknownServerError
	}
	if err == nil {
		err = kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode)
	}
	return resp, err
}
