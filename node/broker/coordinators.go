package broker

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/access"
	"odradek/node/config"
	"odradek/node/coordinator"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/replicas"
	"odradek/node/wire"
)

// coordinators runs a coordinator for each partition of the shard that has its leader here and belongs to the topic of
// a coordinatorKind. It also sends requests to coordinators, in this shard or another one.
//
// Invariant: running has at most one coordinator for a partition, and that is of its current leader epoch.
type coordinators struct {
	machine    *machine.Machine
	image      *meta.Image
	router     *router
	replicas   *replicas.Set
	authorizer *access.Authorizer // nil: every client may do everything
	links      *brokerLinks
	topics     *coordinatorTopics
	kinds      []*coordinatorKind

	running      map[meta.PartitionKey]*partitionCoordinator
	leaderClient *coordinator.LeaderClient // for messages to the leaders of partitions
	lastRequest  uint64                    // number of the last request to a coordinator
	observer     CoordinatorObserver       // nil: there is none
}

func newCoordinators(
	m *machine.Machine, r *router, a *access.Authorizer, links *brokerLinks,
	topics *coordinatorTopics, kinds []*coordinatorKind,
) *coordinators {
	cs := &coordinators{
		machine: m, image: r.image, router: r, replicas: r.replicas, authorizer: a, links: links,
		topics: topics, kinds: kinds, running: map[meta.PartitionKey]*partitionCoordinator{},
	}
	cs.leaderClient = coordinator.NewLeaderClient(m, cs)
	return cs
}

// Self returns the machine, which sends the responses to other shards.
func (cs *coordinators) Self() *machine.Machine { return cs.machine }

// kindOfTopic returns the kind of coordinator whose logs are in a topic, or nil.
func (cs *coordinators) kindOfTopic(topic string) *coordinatorKind {
	for _, kind := range cs.kinds {
		if kind.topic == topic {
			return kind
		}
	}
	return nil
}

// kindOfKey returns the kind of coordinator for a type of keys, or nil.
func (cs *coordinators) kindOfKey(t wire.KeyType) *coordinatorKind {
	for _, kind := range cs.kinds {
		if kind.keyType == t {
			return kind
		}
	}
	return nil
}

// configure passes the node's configuration to all kinds.
func (cs *coordinators) configure(c *config.Broker) {
	for _, kind := range cs.kinds {
		kind.logSettings, cs.topics.settings[kind.topic] = kind.service.configure(c)
	}
}

// coordinatorRestartPause is the pause before a coordinator that failed is replaced.
const coordinatorRestartPause = 500 * time.Millisecond

// updateLater calls update after a pause.
func (cs *coordinators) updateLater(r *replicas.Replica) {
	pause := cmp.Or(cs.machine.Out.Knobs.CoordinatorRestart, coordinatorRestartPause)
	cs.machine.After(pause, func() { cs.update(r) })
}

// update starts or ends the coordinator of a replica, so that there is one in each epoch in which the replica leads.
// It does nothing for replicas of topics without coordinators.
func (cs *coordinators) update(r *replicas.Replica) {
	kind := cs.kindOfTopic(r.Topic())
	if kind == nil || cs.replicas.Get(r.Key()) != r {
		return
	}
	c, leads := cs.running[r.Key()], r.Leads()
	if c != nil && (!leads || c.epoch != r.Partition().State().LeaderEpoch) {
		delete(cs.running, r.Key())
		c.End(kerr.NotCoordinator)
	}
	switch {
	case !leads || r.Log() == nil:
	case cs.running[r.Key()] != nil:
		c.LogChanged()
	case r.Log().CheckAppendable() != nil: // the log is being truncated
		cs.updateLater(r)
	default:
		cs.start(kind, r)
	}
}

// start starts a coordinator, which loads the log first.
func (cs *coordinators) start(kind *coordinatorKind, r *replicas.Replica) {
	c := &partitionCoordinator{all: cs, kind: kind, replica: r, epoch: r.Partition().State().LeaderEpoch}
	kind.starts++
	kind.service.prepare()
	c.state = c.NewState()
	c.Runtime = coordinator.New(cs.machine, c.state, coordinatorLog{r}, c)
	if state, isLimited := c.state.(coordinator.Limited); isLimited {
		c.Owners = coordinator.NewOwners(state, cs.replicas.Limits, kind.limit, func() int { return maxBatchBytes(r) })
	}
	cs.running[r.Key()] = c
	if cs.observer != nil {
		cs.observer(r, c.Runtime, c.newSpareState)
	}
	c.Load()
}

// find returns the coordinator of a partition, or the error why there is none.
func (cs *coordinators) find(key meta.PartitionKey) (*partitionCoordinator, *kerr.Error) {
	r, c := cs.replicas.Get(key), cs.running[key]
	switch {
	case c != nil && c.Active():
		return c, nil
	case r != nil && r.Leads() && cs.kindOfTopic(r.Topic()) != nil:
		return nil, kerr.CoordinatorLoadInProgress
	}
	return nil, kerr.NotCoordinator
}

// sorted returns all coordinators in the order of their partitions.
func (cs *coordinators) sorted() (all []*partitionCoordinator) {
	for _, key := range slices.SortedFunc(maps.Keys(cs.running), meta.PartitionKey.Compare) {
		all = append(all, cs.running[key])
	}
	return all
}

// topicsChanged notifies each state machine that is a topicWatcher.
func (cs *coordinators) topicsChanged() {
	for _, c := range cs.sorted() {
		if w, ok := c.state.(topicWatcher); ok && c.Active() {
			c.Step(w.topicsChanged)
		}
	}
}

// addMetrics adds the metrics of all kinds.
func (cs *coordinators) addMetrics(out *machine.Scrape) {
	for _, kind := range cs.kinds {
		kind.service.addMetrics(out, func(yield func(coordinator.StateMachine) bool) {
			for _, c := range cs.sorted() {
				if c.kind == kind && c.Active() && !yield(c.state) {
					return
				}
			}
		})
	}
}
