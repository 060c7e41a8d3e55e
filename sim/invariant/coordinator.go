package invariant

import (
	"fmt"
	"slices"
	"strings"

	"odradek/node/meta"
	"odradek/sim/world"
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
// in the present leader epoch. It follows checkShard.
func (x *Checker) checkCoordinators(n *world.Node, s *processView, m replicaShard) (err error) {
	shard, hasCoordinators := m.(coordinatorShard)
	if !hasCoordinators || x.steps%coordinatorInterval != 0 {
		return nil
	}
	shard.InspectCoordinators(func(p meta.PartitionKey, leaderEpoch int32) {
		leads := func(r replicaView) bool {
			return r.partitionKey == partitionKey{p.Topic, p.Index} && r.isLeader && r.leaderEpoch == leaderEpoch
		}
		if !slices.ContainsFunc(s.shards[m].views, leads) {
			err = fmt.Errorf("coordinator-without-leadership: node %d coordinates partition %d of topic %v as in "+
				"leader epoch %d, but does not lead it in this epoch", id(n), p.Index, p.Topic, leaderEpoch)
		}
	})
	return err
}
