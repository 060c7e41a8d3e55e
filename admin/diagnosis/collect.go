package diagnosis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/node/wire"
)

// Source sends requests to the brokers of a cluster.
type Source interface {
	// Request sends a request to a broker, or with nil to a bootstrap server. The timeout 0 is that of the user.
	Request(to *admin.Node, req kmsg.Request, timeout time.Duration) (kmsg.Response, error)
	// Each calls do with the numbers below n, at the same time if it can, and returns when all calls have ended.
	Each(n int, do func(i int))
}

// Cluster is what the brokers of a cluster have said.
type Cluster struct {
	ID        string
	Brokers   []Broker                     // the registered ones, sorted
	Quorum    *kmsg.DescribeQuorumResponse // nil: no active controller has responded
	QuorumErr error                        // why Quorum is nil
	Voters    []wire.VoterContact          // only without a Quorum
	Topics    []admin.TopicInfo
	Details   *admin.TopicDetails
	MovesErr  error // why Details lacks the reassignments, although there is a Quorum
}

// Broker is a registered broker, and what it has said about itself.
type Broker struct {
	admin.Node
	Err     error        // it has not responded
	Health  *wire.Health // nil: it is not Odradek, or the user may not describe the cluster
	Storage admin.Storage
	Backup  admin.Backup
	Configs admin.Configs // only while partitions move

	quorum    *kmsg.DescribeQuorumResponse
	quorumErr error
}

// ControllerTimeout bounds the wait for the active controller. Without a majority of the voters there is none, and the
// state of the brokers is worth showing then.
const ControllerTimeout = 3 * time.Second

// Requestor returns a kmsg.Requestor that calls Source.Request with these arguments. It ignores contexts.
func Requestor(s Source, to *admin.Node, timeout time.Duration) kmsg.Requestor {
	return requestor{s, to, timeout}
}

type requestor struct {
	source  Source
	to      *admin.Node
	timeout time.Duration
}

func (r requestor) Request(_ context.Context, req kmsg.Request) (kmsg.Response, error) {
	return r.source.Request(r.to, req, r.timeout)
}

// Collect queries all brokers. It takes the metadata from the one that is most up to date.
func Collect(s Source) (*Cluster, error) {
	ctx, c := context.Background(), &Cluster{}
	if err := c.loadBrokers(ctx, Requestor(s, nil, 0)); err != nil {
		return nil, err
	}
	s.Each(len(c.Brokers), func(i int) { c.Brokers[i].load(ctx, s) })
	var best *admin.Node
	if b := c.bestBroker(); b != nil {
		best, c.Quorum, c.QuorumErr = &b.Node, b.quorum, b.quorumErr
	} else { // the advertised addresses may be unreachable from here
		c.Quorum, c.QuorumErr = describeQuorum(ctx, s, nil)
	}
	if err := c.loadMetadata(ctx, Requestor(s, best, 0)); err != nil {
		return nil, err
	}
	if c.Quorum == nil {
		if h, _ := requestHealth(ctx, Requestor(s, best, 0), true); h != nil {
			c.Voters = h.Voters
		}
		return c, nil
	}
	c.MovesErr = c.Details.LoadReassignments(ctx, Requestor(s, best, ControllerTimeout))
	if len(c.Details.Moving) > 0 {
		c.LoadBrokerConfigs(s)
	}
	return c, nil
}

// loadBrokers lists the brokers, and keeps what each has said before.
func (c *Cluster) loadBrokers(ctx context.Context, from kmsg.Requestor) error {
	described, err := admin.DescribeCluster(ctx, from, admin.BrokerEndpoints, true)
	if err != nil {
		return fmt.Errorf("describe the cluster: %w", err)
	}
	all := make([]Broker, len(described.Brokers))
	for i, n := range described.Brokers {
		if known := c.broker(n.NodeID); known != nil {
			all[i] = *known
		}
		all[i].Node = n
	}
	c.ID, c.Brokers = described.ClusterID, all
	return nil
}

func (c *Cluster) loadMetadata(ctx context.Context, from kmsg.Requestor) (err error) {
	if err := c.loadBrokers(ctx, from); err != nil {
		return err
	}
	c.Topics, err = admin.DescribeTopics(ctx, from, nil, admin.DefaultPageSize)
	if err != nil {
		return err
	}
	c.Details, err = admin.LoadTopicDetails(ctx, from, c.Topics)
	return err
}

// LoadBrokerConfigs sets the Configs of the brokers that respond.
func (c *Cluster) LoadBrokerConfigs(s Source) {
	s.Each(len(c.Brokers), func(i int) {
		b := &c.Brokers[i]
		if b.Err != nil {
			return
		}
		name, to := fmt.Sprint(b.NodeID), Requestor(s, &b.Node, admin.BrokerTimeout)
		all, err := admin.DescribeConfigs(context.Background(), to, kmsg.ConfigResourceTypeBroker, name)
		b.Configs = admin.Configs{Entries: all[name].Entries, Err: cmp.Or(err, all[name].Err)}
	})
}

// load queries a broker.
func (b *Broker) load(ctx context.Context, s Source) {
	to := Requestor(s, &b.Node, admin.BrokerTimeout)
	b.Health, b.Err = requestHealth(ctx, to, false)
	b.Storage.Err, b.Backup = b.Err, admin.Backup{Broker: b.NodeID, Err: b.Err}
	if b.Err != nil {
		return
	}
	b.Backup = admin.FetchBackup(ctx, to, b.NodeID, false)
	b.quorum, b.quorumErr = describeQuorum(ctx, s, &b.Node)
	b.Storage.Dirs, b.Storage.Err = admin.LogDirs(ctx, to, admin.NoPartition)
}

// requestHealth returns an error only if there is no response.
func requestHealth(ctx context.Context, to kmsg.Requestor, contactsVoters bool) (*wire.Health, error) {
	resp, err := wire.NewHealthRequest(contactsVoters).RequestWith(ctx, to)
	switch {
	case admin.IsUnsupported(err):
		return nil, nil
	case err != nil:
		return nil, err
	}
	return wire.HealthOf(resp), nil
}

func describeQuorum(ctx context.Context, s Source, to *admin.Node) (*kmsg.DescribeQuorumResponse, error) {
	resp, err := admin.DescribeQuorum(ctx, Requestor(s, to, ControllerTimeout))
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return nil, fmt.Errorf("no response within %v", ControllerTimeout)
	case err != nil:
		return nil, err
	}
	return resp, nil
}

// bestBroker returns the broker with the newest metadata, among those that reach the active controller if any does.
// It returns nil if none responds.
func (c *Cluster) bestBroker() *Broker {
	responding := slices.DeleteFunc(slices.Clone(c.Brokers), func(b Broker) bool { return b.Err != nil })
	lacksQuorum := func(b Broker) bool { return b.quorum == nil }
	if connected := slices.DeleteFunc(slices.Clone(responding), lacksQuorum); len(connected) > 0 {
		responding = connected
	}
	if len(responding) == 0 {
		return nil
	}
	return new(slices.MaxFunc(responding, func(x, y Broker) int {
		return cmp.Compare(x.health().Version, y.health().Version)
	}))
}

// health returns the Health, or an empty one.
func (b *Broker) health() *wire.Health { return cmp.Or(b.Health, &wire.Health{}) }

// broker returns a registered broker, or nil.
func (c *Cluster) broker(id int32) *Broker {
	at, found := slices.BinarySearchFunc(c.Brokers, id, func(b Broker, id int32) int {
		return cmp.Compare(b.NodeID, id)
	})
	if !found {
		return nil
	}
	return &c.Brokers[at]
}

// isDown reports whether a broker is fenced or not registered.
func (c *Cluster) isDown(id int32) bool {
	b := c.broker(id)
	return b == nil || b.IsFenced
}

// Nodes returns the registered brokers.
func (c *Cluster) Nodes() (all []admin.Node) {
	for _, b := range c.Brokers {
		all = append(all, b.Node)
	}
	return all
}

// Backups returns what each broker that is not fenced knows about the backup.
func (c *Cluster) Backups() (all []admin.Backup) {
	for _, b := range c.Brokers {
		if !b.IsFenced {
			all = append(all, b.Backup)
		}
	}
	return all
}

// partitions returns all partitions.
func (c *Cluster) partitions() map[admin.Partition]*admin.PartitionInfo {
	all := map[admin.Partition]*admin.PartitionInfo{}
	for _, t := range c.Topics {
		for i := range t.Partitions {
			all[admin.PartitionOf(admin.TopicName(t), t.Partitions[i].Partition)] = &t.Partitions[i]
		}
	}
	return all
}
