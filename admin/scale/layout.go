package scale

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/admin"
)

// Layout is the brokers and partitions of a cluster at one time.
type Layout struct {
	brokers    map[int32]broker // the registered ones
	partitions map[admin.Partition]partitionState
	configs    map[string]admin.Configs // by topic
	moving     map[admin.Partition]admin.Reassignment
}

// broker is a registered broker.
type broker struct {
	admin.Storage
	rack string
	isUp bool // it is not fenced, and it responds
}

// Load returns the layout. It needs an active controller, and fails if it finds a topic that the user may not describe.
func (c *Client) Load(ctx context.Context) (l *Layout, _ error) {
	err := c.retry(ctx, func(ctx context.Context) (err error) {
		l, err = c.load(ctx)
		return err
	})
	return l, err
}

func (c *Client) load(ctx context.Context) (_ *Layout, err error) {
	l := &Layout{}
	l.moving, err = c.reassignments(ctx)
	if err != nil {
		return nil, err
	}
	l.partitions, _, err = partitions(ctx, c.kafka)
	if err != nil {
		return nil, err
	}
	l.configs, err = admin.TopicConfigs(ctx, c.kafka, admin.TopicsOf(admin.Sorted(l.partitions)))
	if err != nil {
		return nil, err
	}
	for topic, configs := range l.configs {
		if configs.Err != nil { // if it was deleted, the next attempt succeeds
			return nil, fmt.Errorf("configs of topic %s: %w", topic, configs.Err)
		}
	}
	l.brokers, err = c.loadBrokers(ctx)
	if err != nil {
		return nil, err
	}
	return l, c.checkHiddenTopics(ctx, l)
}

// NewLayout returns the layout of a cluster that the caller has described. storage is by broker.
func NewLayout(
	nodes []admin.Node, storage map[int32]admin.Storage, topics []admin.TopicInfo, details *admin.TopicDetails,
) *Layout {
	l := &Layout{
		brokers: brokersOf(nodes, storage), partitions: map[admin.Partition]partitionState{},
		configs: details.Configs, moving: details.Moving,
	}
	for _, t := range topics {
		for _, p := range t.Partitions {
			state := partitionState{Partition: p.Partition, Leader: p.LeaderID, Replicas: p.Replicas, ISR: p.ISR}
			l.partitions[admin.PartitionOf(admin.TopicName(t), p.Partition)] = state
		}
	}
	return l
}

// WithoutMoves returns the layout after all reassignments are cancelled.
func (l *Layout) WithoutMoves() *Layout {
	next := &Layout{brokers: l.brokers, partitions: maps.Clone(l.partitions), configs: l.configs}
	for p, r := range l.moving {
		if state, exists := next.partitions[p]; exists {
			state.Replicas = admin.OldReplicas(r)
			next.partitions[p] = state
		}
	}
	return next
}

func (c *Client) loadBrokers(ctx context.Context) (map[int32]broker, error) {
	nodes, err := c.brokers(ctx)
	if err != nil {
		return nil, err
	}
	storage := c.storage(ctx, unfenced(nodes))
	for _, n := range nodes {
		if err := storage[n.NodeID].Err; errors.Is(err, kerr.ClusterAuthorizationFailed) {
			return nil, fmt.Errorf("log directories of broker %d: %w", n.NodeID, err)
		}
	}
	return brokersOf(nodes, storage), ctx.Err() // otherwise a lack of time would look like stopped brokers
}

func brokersOf(nodes []admin.Node, storage map[int32]admin.Storage) map[int32]broker {
	all := map[int32]broker{}
	for _, n := range nodes {
		b := broker{Storage: storage[n.NodeID]}
		b.isUp = !n.IsFenced && (b.Err == nil || admin.IsUnsupported(b.Err))
		if n.Rack != nil {
			b.rack = *n.Rack
		}
		all[n.NodeID] = b
	}
	return all
}

// storage returns the log directories of brokers. One that does not respond leaves time for further requests.
func (c *Client) storage(ctx context.Context, brokers []int32, only ...admin.Partition) map[int32]admin.Storage {
	ctx, cancel := context.WithTimeout(ctx, c.timeout/2)
	defer cancel()
	return admin.FetchStorage(ctx, c.kafka, brokers, only...)
}

// checkHiddenTopics returns an error if a log directory has a topic that the user may not describe. Metadata leaves
// such topics out without an error, so that a broker would seem empty.
func (c *Client) checkHiddenTopics(ctx context.Context, l *Layout) error {
	var unlisted []admin.Partition
	for _, b := range l.brokers {
		for _, dir := range b.Dirs {
			for p := range dir.Replicas {
				if _, isListed := l.configs[p.Topic]; !isListed {
					unlisted = append(unlisted, p)
				}
			}
		}
	}
	if len(unlisted) == 0 {
		return nil
	}
	_, _, err := partitions(ctx, c.kafka, admin.TopicsOf(unlisted)...) // or they were just created or deleted
	return err
}

// IsRegistered reports whether the cluster has a broker with this id, running or not.
func (l *Layout) IsRegistered(id int32) bool { return slices.Contains(l.brokerIDs(), id) }

// IsUp reports whether a broker is not fenced, and responds.
func (l *Layout) IsUp(id int32) bool { return l.brokers[id].isUp }

func (l *Layout) brokerIDs() []int32 { return slices.Sorted(maps.Keys(l.brokers)) }

// replicasOn returns the number of replicas that a broker has.
func (l *Layout) replicasOn(id int32) (n int) {
	for _, state := range l.partitions {
		if slices.Contains(state.Replicas, id) {
			n++
		}
	}
	return n
}

// size returns the bytes of the largest replica of a partition.
func (l *Layout) size(p admin.Partition) (bytes int64) {
	for _, id := range l.partitions[p].Replicas {
		bytes = max(bytes, l.brokers[id].Size(p))
	}
	return bytes
}

// throttledTopics returns the set of topics that have the throttle of a move.
func (l *Layout) throttledTopics() map[string]bool {
	all := map[string]bool{}
	for topic, configs := range l.configs {
		if configs.ThrottlesMoves() {
			all[topic] = true
		}
	}
	return all
}

// checkKnown returns an error unless an id is that of a broker, of a replica, or one of the voters.
func (l *Layout) checkKnown(id int32, voters ...int32) error {
	members := slices.Compact(slices.Sorted(slices.Values(append(l.brokerIDs(), voters...))))
	if slices.Contains(members, id) || l.replicasOn(id) > 0 {
		return nil
	}
	return fmt.Errorf("node %d is not in the cluster, and has no replicas. Choose one of %v", id, members)
}
