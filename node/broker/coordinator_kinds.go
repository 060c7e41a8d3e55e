package broker

import (
	"iter"
	"math/rand/v2"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/access/limit"
	"odradek/node/config"
	"odradek/node/coordinator"
	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/replicas"
	"odradek/node/wire"
)

// coordinatorKind is one kind of coordinator. It has everything in which the kinds differ, so that the code that runs
// coordinators and routes requests to them does not depend on which kinds there are.
type coordinatorKind struct {
	keyType      wire.KeyType // of the requests that go to it
	topic        string       // has its logs; meta.HasCoordinators must know it
	takesMarkers bool         // transactions write to its logs, so their markers go to its state machines
	limit        limit.Kind   // of its state, if that is coordinator.Limited
	service      coordinatorService

	logSettings coordinator.Settings // from service.configure
	starts      int                  // of coordinators so far
}

// newCoordinatorKinds returns the kinds of coordinator of a shard.
func newCoordinatorKinds(
	m *machine.Machine, image *meta.Image, rng *rand.Rand, topics *coordinatorTopics, ids *producerIDs,
	lags *lagLookups,
) []*coordinatorKind {
	return []*coordinatorKind{{
		keyType: wire.GroupKey, topic: meta.OffsetsTopic, takesMarkers: true, limit: limit.Groups,
		service: &groupService{machine: m, image: image, rand: rng, lags: lags, topics: topics},
	}, {
		keyType: wire.TransactionKey, topic: meta.TransactionsTopic, limit: limit.TransactionalIDs,
		service: &transactionService{machine: m, image: image, topics: topics, producerIDs: ids},
	}, {
		keyType: wire.ShareKey, topic: meta.ShareStateTopic, service: &shareStateService{image: image},
	}}
}

// coordinatorService is what the coordinators of one kind have in common within a shard.
type coordinatorService interface {
	// configure takes the node's configuration, and returns the settings for the logs and for creating the topic.
	configure(*config.Broker) (coordinator.Settings, topicSettings)
	// serves reports whether an API of this kind is turned on.
	serves(*wire.API) bool
	// accessOf returns what a request does with the state of its coordinator.
	accessOf(kmsg.Request) coordinator.Access
	// prepare is called before a coordinator starts.
	prepare()
	// newState returns a state machine without records for one leader epoch of a replica. It may be a topicWatcher.
	newState(r *replicas.Replica, epoch int32) coordinator.StateMachine
	// addMetrics adds the metrics of the state machines from newState whose coordinators are active.
	addMetrics(out *machine.Scrape, active iter.Seq[coordinator.StateMachine])
}

// topicWatcher is a state machine that depends on which topics there are.
type topicWatcher interface {
	// topicsChanged is the step after topics or partitions were added or removed, or ACLs have changed.
	topicsChanged(now env.Time, out *coordinator.Outcome)
}
