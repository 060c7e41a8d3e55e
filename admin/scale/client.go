package scale

import (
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

// Client changes a cluster. It is not safe for concurrent use.
type Client struct {
	kafka   *kgo.Client
	notify  func(text string)
	timeout time.Duration // of one attempt, which may be several requests

	// lagTimeout is how long the metadata of a broker may be behind that of the controller. It includes a heartbeat.
	lagTimeout time.Duration
}

// NewClient returns a client whose requests time out after timeout. notify gets sentences that the operator should
// read, and that are no errors.
func NewClient(kafka *kgo.Client, timeout time.Duration, notify func(text string)) *Client {
	return &Client{kafka: kafka, notify: notify, timeout: timeout, lagTimeout: 5 * time.Second}
}

func (c *Client) notifyf(format string, args ...any) { c.notify(fmt.Sprintf(format, args...)) }

// retryPause is the time between two attempts.
const retryPause = 50 * time.Millisecond

// retry repeats an attempt that has failed for a transient reason, such as a change of the controller. It starts no
// attempt after twice the timeout.
func (c *Client) retry(ctx context.Context, attempt func(context.Context) error) error {
	for start := time.Now(); ; {
		err := c.try(ctx, attempt)
		if !isTransient(err) || time.Since(start) >= 2*c.timeout {
			return err
		}
		if err := admin.Sleep(ctx, retryPause); err != nil {
			return err
		}
	}
}

// try makes one attempt with the timeout.
func (c *Client) try(ctx context.Context, attempt func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	return attempt(ctx)
}

// isTransient reports whether there is an error that another attempt may not have.
func isTransient(err error) bool {
	if code, ok := errors.AsType[*kerr.Error](err); ok {
		return code.Retriable
	}
	return err != nil && !errors.Is(err, ErrConflict) && !errors.Is(err, errDiskMoveEnded) && !admin.IsUnsupported(err)
}

// await reports whether a condition begins to hold within the lagTimeout.
func (c *Client) await(ctx context.Context, holds func(context.Context) bool) bool {
	ctx, cancel := context.WithTimeout(ctx, c.lagTimeout)
	defer cancel()
	for !holds(ctx) {
		if admin.Sleep(ctx, retryPause) != nil {
			return false
		}
	}
	return true
}

// brokers returns the registered brokers. A cluster that is too old for that lists only those that are not fenced.
func (c *Client) brokers(ctx context.Context) ([]admin.Node, error) {
	described, err := admin.DescribeCluster(ctx, c.kafka, admin.BrokerEndpoints, true)
	if err == nil {
		return described.Brokers, nil
	}
	if !admin.IsUnsupported(err) {
		return nil, fmt.Errorf("list brokers: %w", err)
	}
	req := kmsg.MetadataRequest{Topics: []kmsg.MetadataRequestTopic{}}
	resp, err := req.RequestWith(ctx, c.kafka)
	if err != nil {
		return nil, fmt.Errorf("list brokers: %w", err)
	}
	var all []admin.Node
	for _, b := range resp.Brokers {
		all = append(all, admin.Node{NodeID: b.NodeID, Rack: b.Rack})
	}
	return all, nil
}

// unfenced returns the ids of the brokers that are not fenced.
func unfenced(brokers []admin.Node) []int32 {
	return admin.NodeIDs(slices.DeleteFunc(slices.Clone(brokers), func(b admin.Node) bool { return b.IsFenced }))
}

func (c *Client) reassignments(ctx context.Context) (map[admin.Partition]admin.Reassignment, error) {
	all, err := admin.Reassignments(ctx, c.kafka)
	if err != nil {
		return nil, fmt.Errorf("list reassignments: %w", err)
	}
	return all, nil
}

// partitionState is the leader, the replicas and the ISR of a partition.
type partitionState = kmsg.MetadataResponseTopicPartition

// partitions returns the partitions of the named topics, or of all. It also returns the topics that do not exist.
func partitions(
	ctx context.Context, to kmsg.Requestor, topics ...string,
) (_ map[admin.Partition]partitionState, missing []string, _ error) {
	found, err := admin.Topics(ctx, to, topics...)
	if err != nil {
		return nil, nil, fmt.Errorf("describe topics: %w", err)
	}
	all := map[admin.Partition]partitionState{}
	for _, t := range found {
		switch err := kerr.ErrorForCode(t.ErrorCode); {
		case errors.Is(err, kerr.UnknownTopicOrPartition):
			missing = append(missing, *t.Topic)
		case err != nil:
			return nil, nil, fmt.Errorf("topic %s: %w", *t.Topic, err)
		}
		for _, p := range t.Partitions {
			all[admin.PartitionOf(*t.Topic, p.Partition)] = p
		}
	}
	return all, missing, nil
}

// itemsPerRequest limits the resources or partitions that one request changes.
const itemsPerRequest = 500

// alterConfigs makes changes, except those of topics that do not exist.
func (c *Client) alterConfigs(ctx context.Context, changes ...admin.ConfigChange) error {
	for some := range slices.Chunk(changes, itemsPerRequest) {
		resp, err := admin.AlterConfigsRequest(some...).RequestWith(ctx, c.kafka)
		if err != nil {
			return err
		}
		resp.Resources = slices.DeleteFunc(resp.Resources, func(r kmsg.IncrementalAlterConfigsResponseResource) bool {
			return r.ErrorCode == kerr.UnknownTopicOrPartition.Code
		})
		if err := admin.FirstError(resp); err != nil {
			return err
		}
	}
	return nil
}
