package replicas

import (
	"time"

	"odradek/node/config"
)

// fetchers assigns each replica that follows to the fetcher for its leader.
type fetchers struct {
	shard    *shard
	loader   *loader
	throttle throttle           // for the records that all of them fetch
	byLeader map[int32]*fetcher // by broker id
}

// fetchStatus is what the fetchers know about a replica.
//
// Invariant: the replica is fetcher.replicas[index].
type fetchStatus struct {
	fetcher     *fetcher // nil: there is no leader, or this replica leads
	index       int
	queued      bool          // it is in fetcher.queue
	isCaughtUp  bool          // after the last response it had the leader's high watermark
	mustRefetch bool          // the leader sent records while the log was closed, and has to send them again
	isSaving    bool          // no fetch before a checkpoint of the log has ended
	pauseUntil  time.Duration // no fetch before this time
	failures    int           // failed fetches in a row
}

func newFetchers(s *shard, l *loader) fetchers {
	return fetchers{
		shard: s, loader: l, byLeader: map[int32]*fetcher{},
		throttle: throttle{shard: s, key: config.FollowerReplicationThrottledRate},
	}
}

// update moves a replica to the fetcher of its leader, or to none.
func (x *fetchers) update(r *Replica) {
	leader := r.partition.State().Leader
	follows := !r.state.isRemoved() && leader >= 0 && leader != x.shard.nodeID()
	if f := r.fetching.fetcher; f != nil {
		if follows && f.node == leader {
			f.schedule(r)
			return
		}
		f.remove(r)
	}
	if follows {
		x.forLeader(leader).add(r)
	}
}

// forLeader returns the fetcher for a node.
func (x *fetchers) forLeader(node int32) *fetcher {
	f := x.byLeader[node]
	if f == nil {
		f = &fetcher{
			shard: x.shard, loader: x.loader, throttle: &x.throttle, node: node, link: x.shard.newBrokerLink(node),
		}
		x.byLeader[node] = f
	}
	return f
}
