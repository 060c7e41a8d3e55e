package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
)

// Topic is a topic with the addresses of its partition leaders.
type Topic struct {
	Name    string
	ID      [16]byte
	Leaders []string // host:port, by partition; "": it has no leader

	LeaderIDs []int32
}

// createTimeout bounds the wait for a topic to appear. A broker that will not create it returns
// the same error as one that is creating it.
const createTimeout = 2 * time.Second

// AnyPartition lets FindTopic return as soon as one partition has a leader.
const AnyPartition = -1

// FindTopic retries until the needed partitions of the topic have leaders; by default all are needed. With create,
// the broker may create it (auto.create.topics.enable).
func FindTopic(ctx context.Context, cl *kgo.Client, name string, create bool, needed ...int32) (*Topic, error) {
	for start := time.Now(); ; {
		t, err := requestTopic(ctx, cl, name, create, needed)
		retriable := errors.Is(err, kerr.LeaderNotAvailable) || (create && errors.Is(err, kerr.UnknownTopicOrPartition))
		if !retriable || time.Since(start) > createTimeout {
			return t, err
		}
		if err := admin.Sleep(ctx, retryBackoff); err != nil {
			return nil, fmt.Errorf("topic %s: %w", name, err)
		}
	}
}

func requestTopic(ctx context.Context, cl *kgo.Client, name string, create bool, needed []int32) (*Topic, error) {
	req := kmsg.NewPtrMetadataRequest()
	requested := kmsg.NewMetadataRequestTopic()
	requested.Topic = &name
	req.Topics = append(req.Topics, requested)
	req.AllowAutoTopicCreation = create
	resp, err := req.RequestWith(ctx, cl)
	if err != nil {
		return nil, fmt.Errorf("topic %s: %w", name, err)
	}
	if len(resp.Topics) != 1 {
		return nil, fmt.Errorf("topic %s: the metadata response has %d topics", name, len(resp.Topics))
	}
	return topicFromMetadata(name, resp, needed...)
}

// topicFromMetadata returns the topic with the addresses of its leaders. It is an error if a
// needed partition has none.
func topicFromMetadata(name string, resp *kmsg.MetadataResponse, needed ...int32) (*Topic, error) {
	brokers := map[int32]string{}
	for _, b := range resp.Brokers {
		brokers[b.NodeID] = fmt.Sprintf("%s:%d", b.Host, b.Port)
	}
	got := resp.Topics[0]
	if err := kerr.ErrorForCode(got.ErrorCode); err != nil {
		return nil, fmt.Errorf("topic %s: %w", name, err)
	}
	t := &Topic{Name: name, ID: got.TopicID, Leaders: make([]string, len(got.Partitions))}
	t.LeaderIDs = make([]int32, len(got.Partitions))
	for _, p := range got.Partitions {
		addr, ok := brokers[p.Leader]
		isNeeded := len(needed) == 0 || slices.Contains(needed, p.Partition)
		if (isNeeded && !ok) || p.Partition < 0 || int(p.Partition) >= len(t.Leaders) {
			return nil, fmt.Errorf("topic %s: partition %d: %w", name, p.Partition, kerr.LeaderNotAvailable)
		}
		t.Leaders[p.Partition], t.LeaderIDs[p.Partition] = addr, p.Leader
	}
	if slices.Contains(needed, AnyPartition) && cmp.Or(t.Leaders...) == "" {
		return nil, fmt.Errorf("topic %s: %w", name, kerr.LeaderNotAvailable)
	}
	return t, nil
}
