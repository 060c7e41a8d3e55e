package invariant

import (
	"fmt"
	"strings"

	"odradek/node/meta"
)

// coordinatorShard is a shard that reports the coordinators of groups and transactions which it runs.
type coordinatorShard interface {
	InspectCoordinators(look func(partition meta.PartitionKey, leaderEpoch int32))
}

// isPruned reports whether the coordinator of the partition deletes its old records.
func (p *partitionState) isPruned() bool { return strings.HasPrefix(p.name, meta.ShareStateTopic+"-") }

// coordinatorInterval is the number of steps after which the coordinators of a shard are checked.
const coordinatorInterval = 32

// checkCoordinators checks that a shard coordinates only partitions that it leads, and with a state that it has loaded
// in the present leader epoch. It follows checkReplicas.
func (l *shardView) checkCoordinators() error {
	if err := l.checkCoordinatorStates(); err != nil {
		return err
	}
	if shard, hasCoordinators := l.shard.(coordinatorShard); hasCoordinators && l.steps%coordinatorInterval == 0 {
		return l.checkLeadership(shard)
	}
	return nil
}

func (l *shardView) checkLeadership(shard coordinatorShard) (err error) {
	shard.InspectCoordinators(func(p meta.PartitionKey, leaderEpoch int32) {
		r := l.views[partitionKey{p.Topic, p.Index}]
		if r == nil || !r.isLeader || r.leaderEpoch != leaderEpoch {
			err = fmt.Errorf("coordinator-without-leadership: node %d coordinates partition %d of topic %v as in "+
				"leader epoch %d, but does not lead it in this epoch", id(l.node), p.Index, p.Topic, leaderEpoch)
		}
	})
	return err
}
