package broker

import (
	"odradek/node/coordinator"
	"odradek/node/env"
	"odradek/node/group"
	"odradek/node/meta"
	"odradek/node/replicas"
)

// Inspect sets x to the state of each replica in turn, in the order of their keys, and calls look.
// look must not keep slices of x.
func (s *shard) Inspect(x *replicas.State, look func()) { s.replicas.Inspect(x, look) }

// InspectChanged is called by the simulator after every step. See replicas.Set.InspectChanged.
func (s *shard) InspectChanged(x *replicas.State, look func()) bool {
	return s.replicas.InspectChanged(x, look)
}

// ObserveReplicas is called by the simulator after the first step. See replicas.Observer.
func (s *shard) ObserveReplicas(o replicas.Observer) { s.replicas.SetObserver(o) }

// Time returns the corrected time of the last step, and whether the shard has its replicas yet.
func (s *shard) Time() (now env.Time, hasStarted bool) { return s.Now, s.config != nil }

// InspectCoordinators calls look for each coordinator of groups or transactions, also while it loads its log.
func (s *shard) InspectCoordinators(look func(partition meta.PartitionKey, leaderEpoch int32)) {
	for _, c := range s.coordinators.sorted() {
		look(c.replica.Key(), c.epoch)
	}
}

// CoordinatorStarts returns how often the shard has started a coordinator for a partition of a topic.
func (s *shard) CoordinatorStarts(topic string) int {
	for _, kind := range s.coordinators.kinds {
		if kind.topic == topic {
			return kind.starts
		}
	}
	return 0
}

// CoordinatorObserver is called for each coordinator before its load. newState returns another empty state.
type CoordinatorObserver = func(r *replicas.Replica, c *coordinator.Runtime, newState func() coordinator.StateMachine)

// ObserveCoordinators is called by the simulator after the first step.
func (s *shard) ObserveCoordinators(o CoordinatorObserver) { s.coordinators.observer = o }

// newSpareState is NewState without drawing from the random numbers of the shard.
func (c *partitionCoordinator) newSpareState() coordinator.StateMachine {
	if g, isOfGroups := c.kind.service.(*groupService); isOfGroups {
		return &groupMachine{g, c.replica, group.New(&g.config, groupTopics{g.image}, nil)}
	}
	return c.NewState()
}
