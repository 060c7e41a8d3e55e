package broker

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/env"
	"odradek/node/group"
	"odradek/node/meta"
	"odradek/node/mutant"
	"odradek/node/replicas"
	"odradek/node/storage/segment"
	"odradek/node/txn"
)

// partitionCoordinator coordinates the groups or the transactions that are stored in one partition,
// during one leader epoch. The Runtime runs them as a state machine on the log of the replica.
type partitionCoordinator struct {
	*coordinator.Runtime
	shard        *shard
	replica      *replicas.Replica
	epoch        int32
	groups       *group.Coordinator // nil: it coordinates transactions
	transactions *txn.Coordinator   // nil: it coordinates groups
}

// coordinatorRestartPause is the pause before a coordinator that failed is replaced.
const coordinatorRestartPause = 500 * time.Millisecond

// restartCoordinator calls updateCoordinator after a pause.
func (s *shard) restartCoordinator(r *replicas.Replica) {
	s.After(cmp.Or(s.Out.Knobs.CoordinatorRestart, coordinatorRestartPause), func() { s.updateCoordinator(r) })
}

// updateCoordinator starts or ends the coordinator of a replica, so that there is one in each epoch
// in which the replica leads. It does nothing for replicas of topics without coordinators.
func (s *shard) updateCoordinator(r *replicas.Replica) {
	if !meta.HasCoordinators(r.Topic()) || s.replicas.Get(r.Key()) != r {
		return
	}
	c, leads := s.coordinators[r.Key()], isCoordinator(r)
	if mutant.On("F7") && c != nil && !c.Active() && r.Failed() { // KAFKA-16030: becomes active although its log went offline while loading
		return
	}
	mayEnd := leads || !mutant.On("J134") // J134: the coordinator continues after its node has lost the partition
	if c != nil && mayEnd && (!leads || c.epoch != r.Partition().State().LeaderEpoch) {
		delete(s.coordinators, r.Key())
		c.End(kerr.NotCoordinator)
		if mutant.On("E13") && c.groups == nil { // KAFKA-9307: the state of an earlier epoch prevents the load
			s.coordinators[r.Key()] = c
		}
	}
	switch {
	case !leads || r.Log() == nil:
	case s.coordinators[r.Key()] != nil:
		c.LogChanged()
	case r.Log().CheckAppendable() != nil: // the log is being truncated
		s.restartCoordinator(r)
	default:
		s.startCoordinator(r)
	}
}

// isCoordinator reports whether this node coordinates the groups or transactions of a partition.
func isCoordinator(r *replicas.Replica) bool { return meta.HasCoordinators(r.Topic()) && r.Leads() }

// startCoordinator starts a coordinator, which loads the log first.
func (s *shard) startCoordinator(r *replicas.Replica) {
	c := &partitionCoordinator{shard: s, replica: r, epoch: r.Partition().State().LeaderEpoch}
	if r.Topic() != offsetsTopic {
		s.configureTransactions()
		s.requestProducerIDs()
	}
	c.Runtime = coordinator.New(&s.Machine, c.createState(), coordinatorLog{r}, c)
	s.coordinators[r.Key()] = c
	c.Load()
}

// createState creates the groups or the transactions, without any records.
func (c *partitionCoordinator) createState() coordinator.StateMachine {
	s := c.shard
	if c.replica.Topic() == offsetsTopic {
		c.groups = group.New(&s.groupConfig, groupTopics{s}, fork(s.rand))
		return groupMachine{c}
	}
	c.transactions = txn.New(&s.transactionConfig, transactionCluster{s, c.replica}, c.epoch)
	return c.transactions
}

// NewState returns a second, empty state for the same partition.
func (c *partitionCoordinator) NewState() coordinator.StateMachine {
	second := &partitionCoordinator{shard: c.shard, replica: c.replica, epoch: c.epoch}
	return second.createState()
}

// Settings returns the settings for the log. partitionCoordinator implements coordinator.Host.
func (c *partitionCoordinator) Settings() coordinator.Settings {
	if c.groups == nil {
		return c.shard.transactionLogSettings
	}
	return c.shard.groupLogSettings
}

// Send sends a message to the leader of a partition.
func (c *partitionCoordinator) Send(m coordinator.Message, done func(kmsg.Response, error)) {
	c.shard.leaderClient.Send(m.To, m.Body, done)
}

// AppendRejected logs why changes are refused.
func (c *partitionCoordinator) AppendRejected(reason error) {
	c.shard.Out.Logf(env.Warn, "%s: the log cannot be written now (%v). Its consumer groups or transactions "+
		"can be read; changes and offset commits are refused", c.replica.Path(), reason)
}

// LoadFailed logs the error, and has damaged records repaired.
func (c *partitionCoordinator) LoadFailed(offset int64, err error) {
	var corrupt *segment.CorruptError
	if errors.As(err, &corrupt) {
		c.replica.Verify(offset)
	}
	c.shard.Out.Logf(env.Error, "%s: its consumer groups or transactions could not be loaded: %v. The node tries again", c.replica.Path(), err)
}

// Failed starts another coordinator after a pause.
func (c *partitionCoordinator) Failed() {
	delete(c.shard.coordinators, c.replica.Key())
	c.shard.restartCoordinator(c.replica)
}

// coordinatorFor returns the coordinator of a partition, or the error why there is none.
func (s *shard) coordinatorFor(key meta.PartitionKey) (*partitionCoordinator, *kerr.Error) {
	r, c := s.replicas.Get(key), s.coordinators[key]
	switch {
	case c != nil && c.Active():
		return c, nil
	case r != nil && isCoordinator(r):
		return nil, kerr.CoordinatorLoadInProgress
	}
	return nil, kerr.NotCoordinator
}

// sortedCoordinators returns all coordinators in the order of their partitions.
func (s *shard) sortedCoordinators() (all []*partitionCoordinator) {
	for _, key := range slices.SortedFunc(maps.Keys(s.coordinators), meta.PartitionKey.Compare) {
		all = append(all, s.coordinators[key])
	}
	return all
}

// notifyCoordinators tells the coordinators of groups that topics have changed.
func (s *shard) notifyCoordinators() {
	for _, c := range s.sortedCoordinators() {
		if c.Active() && c.groups != nil {
			c.Step(groupMachine{c}.topicsChanged)
		}
	}
}

// changesTopics reports whether a record adds or removes topics or partitions.
func changesTopics(r meta.Record) bool {
	switch r.(type) {
	case *meta.TopicRecord, *meta.PartitionRecord, *meta.RemoveTopicRecord:
		return true
	}
	return false
}
