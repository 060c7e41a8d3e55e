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
	shard     *shard
	key       config.OptionalIntKey // config of the rate
	excess    float64               // bytes sent in excess of the rate
	updatedAt time.Duration         // when excess was last updated
}

// update reduces the excess by what the rate allows for the time that has passed. It returns the
// shard's part of the rate, in bytes per second, and whether there is a limit.
func (t *throttle) update() (share float64, limited bool) {
	rate, limited := t.shard.config.OptionalInt(t.key)
	if !limited {
		t.excess = 0
		return 0, false
	}
	share = float64(rate) / float64(t.shard.staticConfig.NumShards)
	t.excess = max(t.excess-share*(t.shard.Now.Mono-t.updatedAt).Seconds(), 0)
	t.updatedAt = t.shard.Now.Mono
	return share, true
}

// isExceeded reports whether the limit is exceeded.
func (t *throttle) isExceeded() bool {
	share, limited := t.update()
	return limited && t.excess > share
}

// count adds bytes that were sent.
func (t *throttle) count(bytes int) {
	if _, limited := t.update(); limited {
		t.excess += float64(bytes)
	}
}

// isThrottled reports whether the records that a replica sends to a follower, or fetches as this follower, count
// for a throttle. named are the replicas in the topic's config for that direction.
func (r *Replica) isThrottled(named config.Throttled, follower int32) bool {
	return named.Has(r.key.Index, r.s.shard.nodeID()) && !slices.Contains(r.partition.State().ISR, follower)
}

// isThrottled reports whether the records that a replica fetches count for the follower's throttle.
func (f *fetcher) isThrottled(r *Replica) bool {
	return r.isThrottled(r.topic.config.FollowerThrottled, f.shard.nodeID())
}

// throttleRetryInterval is how often a throttled follower checks whether it may fetch again.
const throttleRetryInterval = 100 * time.Millisecond

// retryThrottled calls wake after throttleRetryInterval.
func (f *fetcher) retryThrottled() {
	if !f.throttleRetry {
		f.throttleRetry = true
		f.shard.After(throttleRetryInterval, func() {
			f.throttleRetry = false
			f.wake()
		})
	}
}
