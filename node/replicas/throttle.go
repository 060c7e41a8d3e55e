package replicas

import (
	"slices"
	"time"

	"odradek/node/config"
)

// Replication throttles (KIP-73) limit the bandwidth of a reassignment, which copies whole logs. They
// apply to replicas named by the topic's {leader,follower}.replication.throttled.replicas while these
// are not in the ISR. The limit is the node's {leader,follower}.replication.throttled.rate, in bytes
// per second:
//
//	leader:   a follower's fetch gets no records while the limit is exceeded
//	follower: a partition is not fetched while the limit is exceeded, unless the replica has caught up. The
//	          leader's high watermark waits for such a replica, although it is not in the ISR yet
//
// Each shard has an equal part of the rate, and may exceed it by one second's worth. A single fetch is
// never shortened, so that even a rate of one byte makes progress.

// throttle measures the bytes sent in one direction.
type throttle struct {
	key       config.OptionalIntKey // config of the rate
	excess    float64               // bytes sent in excess of the rate
	updatedAt time.Duration         // when excess was last updated
}

// update reduces the excess by what the rate allows for the time that has passed. It returns the
// shard's part of the rate, in bytes per second, and whether there is a limit.
func (t *throttle) update(s *Set) (share float64, limited bool) {
	rate, limited := s.config.OptionalInt(t.key)
	if !limited {
		t.excess = 0
		return 0, false
	}
	share = float64(rate) / float64(s.staticConfig.NumShards)
	t.excess = max(t.excess-share*(s.Now.Mono-t.updatedAt).Seconds(), 0)
	t.updatedAt = s.Now.Mono
	return share, true
}

// isExceeded reports whether the limit is exceeded.
func (t *throttle) isExceeded(s *Set) bool {
	share, limited := t.update(s)
	return limited && t.excess > share
}

// count adds bytes that were sent.
func (t *throttle) count(s *Set, bytes int) {
	if _, limited := t.update(s); limited {
		t.excess += float64(bytes)
	}
}

// isThrottledLeader reports whether the records sent to a follower count for the leader's throttle.
func (r *Replica) isThrottledLeader(follower int32) bool {
	return r.topic.config.LeaderThrottled.Has(r.key.Index, r.s.staticConfig.NodeID) && !r.inISR(follower)
}

// isThrottledFollower reports whether the records that this replica fetches count for the
// follower's throttle.
func (r *Replica) isThrottledFollower() bool {
	return r.topic.config.FollowerThrottled.Has(r.key.Index, r.s.staticConfig.NodeID) && !r.inISR(r.s.staticConfig.NodeID)
}

// inISR reports whether a broker is in the ISR.
func (r *Replica) inISR(id int32) bool { return slices.Contains(r.partition.State().ISR, id) }

// throttleRetryInterval is how often a throttled follower checks whether it may fetch again.
const throttleRetryInterval = 100 * time.Millisecond

// retryThrottled calls wake after throttleRetryInterval.
func (f *fetcher) retryThrottled() {
	if !f.throttleRetry {
		f.throttleRetry = true
		f.s.After(throttleRetryInterval, func() {
			f.throttleRetry = false
			f.wake()
		})
	}
}
