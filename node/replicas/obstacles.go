package replicas

import (
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/config"
	"odradek/node/wire"
)

// An obstacle is the reason why a replica is not in the ISR, or does not lead although it is elected. A follower knows
// why it does not fetch, and a leader knows what the fetches show and what the controller has said. The functions here
// only read: the log (obstacle_log.go) and "odradek cluster describe" show their results.

// replicationErrors are the last errors of a replica's requests.
type replicationErrors struct {
	fetch         error // valid while fetchStatus.failures is positive
	proposal      error // of the last proposed ISR
	proposalEpoch int32 // the partition epoch of that proposal
}

// Remedies that several obstacles have.
const (
	remedyWait    = "This ends by itself. If it does not, report it with the output of: odradek cluster bundle"
	remedyDisk    = "Make room on the disk, or repair it: see docs/operate/recovery.md."
	remedyNetwork = "Check that broker %d can connect to the listener for brokers of broker %d, and read both logs."
)

func obstacle(cause wire.Cause, remedy, format string, args ...any) wire.Obstacle {
	return wire.Obstacle{Cause: cause, Reason: fmt.Sprintf(format, args...), Remedy: remedy}
}

// appendObstacles appends the obstacle of a replica, or if it leads those of its followers.
func appendObstacles(all []wire.ReplicaObstacle, r *Replica) []wire.ReplicaObstacle {
	state, self := r.partition.State(), r.s.shard.nodeID()
	if r.IsRemoved() || state.Leader < 0 {
		return all
	}
	for _, id := range state.Replicas {
		if o := findObstacle(r, id); o.Cause != "" {
			all = append(all, wire.ReplicaObstacle{
				Topic: r.topic.name, Index: r.key.Index, Broker: id, IsOwn: id == self, Obstacle: o,
			})
		}
	}
	return all
}

// findObstacle returns what the replica r knows about the obstacle of the replica on a broker. A leader that serves
// always returns one for a follower outside of the ISR.
func findObstacle(r *Replica, broker int32) wire.Obstacle {
	state, self := r.partition.State(), r.s.shard.nodeID()
	switch {
	case broker == self && state.Leader == self:
		return leadingObstacle(r)
	case slices.Contains(state.ISR, broker):
	case broker == self:
		return followingObstacle(r)
	case r.Leads() && r.hasLogBounds():
		return joiningObstacle(r, broker)
	}
	return wire.Obstacle{}
}

// leadingObstacle returns why an elected replica does not serve.
func leadingObstacle(r *Replica) wire.Obstacle {
	p := r.partition
	switch {
	case r.Failed():
		return obstacle(wire.CauseCannotLead, remedyDisk, "its log has failed (%v)", r.failure)
	case p.Leads():
		return wire.Obstacle{}
	case p.NeedsRestore():
		return obstacle(wire.CauseCannotLead, "This ends by itself while the object store works.",
			"it restores its log from the object store")
	case p.Loss().IsPending() || p.NeedsNewEpoch():
		return obstacle(wire.CauseCannotLead, remedyWait, "it may have lost records, and waits for the controller")
	}
	return obstacle(wire.CauseCannotLead, "Start the other brokers of the partition, from which it repairs them.",
		"it has damaged records")
}

// followingObstacle returns why a follower does not fetch, or gains nothing by it.
func followingObstacle(r *Replica) wire.Obstacle {
	p, self, leader := r.partition, r.s.shard.nodeID(), r.partition.State().Leader
	dir, l := r.files.dir.Path, r.partition.Log()
	switch {
	case r.s.IsOffline(dir):
		return obstacle(wire.CauseDisk, remedyDisk, "its log directory %s is offline", dir)
	case r.Failed():
		return obstacle(wire.CauseLogFailed, fmt.Sprintf("Check the disk, and restart node %d.", self),
			"its log has failed (%v)", r.failure)
	case r.IsFull():
		return obstacle(wire.CauseDisk, remedyDisk, "the disk of %s is full", dir)
	case slices.Contains(r.s.slowDirs, dir):
		return obstacle(wire.CauseDisk, remedyDisk, "the disk of %s is stalled", dir)
	case l == nil:
		return obstacle(wire.CauseRecovering, remedyWait, "its log is not open yet")
	case p.Loss().IsPending() || p.Loss().IsFlagged():
		return obstacle(wire.CauseLostRecords, remedyWait, "it has lost records, and waits for the controller")
	case p.Follower().RefusesLeader():
		return obstacle(wire.CauseShortLeader,
			fmt.Sprintf("Keep its files, which may be the last copy. The log of broker %d lists the steps.", self),
			"it has committed records that the leader %d lacks", leader)
	case r.log != nil && r.log.CheckAppendable() != nil:
		return obstacle(wire.CauseRecovering, remedyWait, "its log is being truncated")
	case r.log != nil && len(r.log.DamagedRanges()) > 0:
		return obstacle(wire.CauseLostRecords, "It repairs them from other replicas. Check the disk.",
			"it has damaged records")
	case r.fetching.fetcher != nil && r.fetching.fetcher.failures > 0:
		return obstacle(wire.CauseNoFetch, fmt.Sprintf(remedyNetwork, self, leader),
			"its requests to the leader %d fail", leader)
	case r.fetching.failures > 0:
		return obstacle(wire.CauseFetchFails, fmt.Sprintf("Read the logs of the brokers %d and %d.", self, leader),
			"its fetches from the leader %d fail (%v)", leader, r.errors.fetch)
	case r.fetching.isCaughtUp:
		return wire.Obstacle{}
	}
	return throttleObstacle(r, self, r.topic.config.FollowerThrottled, &r.s.fetchers.throttle)
}

// joiningObstacle returns why a leader has not added a follower to the ISR.
func joiningObstacle(r *Replica, follower int32) wire.Obstacle {
	join, self := r.partition.Leader().DescribeJoin(r.s.Now, follower), r.s.shard.nodeID()
	throttled := throttleObstacle(r, follower, r.topic.config.LeaderThrottled, &r.s.leaderThrottle)
	network := fmt.Sprintf(remedyNetwork, follower, self)
	if r.topic.config.FollowerThrottled.Has(r.key.Index, follower) {
		network = fmt.Sprintf("Its own %s may be too low. %s", config.FollowerReplicationThrottledRate, network)
	}
	switch {
	case !join.IsActive:
		return obstacle(wire.CauseBrokerDown, fmt.Sprintf("Start broker %d, or read its log.", follower),
			"its broker is fenced or shuts down")
	case r.hasNoDisk(follower):
		return obstacle(wire.CauseDisk, remedyDisk, "its log directory is offline, full or stalled")
	case !join.HasFetched:
		return obstacle(wire.CauseNoFetch, network, "it has not begun to fetch from the leader %d", self)
	case join.Silence > 0:
		return obstacle(wire.CauseNoFetch, network,
			"it has not fetched from the leader %d for %v", self, join.Silence.Round(time.Second))
	case join.Missing > 0 && throttled.Cause != "":
		return throttled
	case join.Missing > 0:
		return obstacle(wire.CauseBehind, "It joins when it has caught up. If the number does not fall, "+
			"check its disk and network.", "it lacks %d records", join.Missing)
	case join.Undeleted > 0:
		return obstacle(wire.CauseBehind, remedyWait,
			"it has not deleted %d records that the leader has deleted", join.Undeleted)
	}
	return controllerObstacle(r)
}

// controllerObstacle returns why a follower that has caught up is not in the ISR.
func controllerObstacle(r *Replica) wire.Obstacle {
	err := r.errors.proposal
	switch {
	case err == nil || r.errors.proposalEpoch != r.partition.State().PartitionEpoch:
		return obstacle(wire.CauseJoinPending, remedyWait, "it has caught up, and waits for the controller")
	case err == errNoResponse || err == kerr.NotController || err == kerr.RequestTimedOut:
		return obstacle(
			wire.CauseJoinPending,
			fmt.Sprintf(
				"Check that a majority of the voters runs, and that broker %d reaches them.",
				r.s.shard.nodeID(),
			),
			"it has caught up, but the leader reaches no active controller",
		)
	}
	return obstacle(wire.CauseJoinRefused,
		"The controller knows of a restart, a fence or a full disk that the leader does not. "+remedyWait,
		"it has caught up, but the controller refuses the new ISR (%v)", err)
}

// throttleObstacle returns an obstacle if a throttle of this broker applies to the fetches of a follower.
func throttleObstacle(r *Replica, follower int32, named config.Throttled, t *throttle) wire.Obstacle {
	rate, isLimited := r.s.shard.config.OptionalInt(t.key)
	if !isLimited || !r.isThrottled(named, follower) {
		return wire.Obstacle{}
	}
	self := r.s.shard.nodeID()
	return obstacle(wire.CauseThrottled, fmt.Sprintf("If producers write faster, it never catches up. Raise the rate: "+
		"kafka-configs.sh --bootstrap-server HOST:PORT --alter --broker %d --add-config %s=BYTES", self, t.key),
		"broker %d throttles it to %d bytes per second", self, rate)
}

// maxObstacles limits the obstacles that a shard reports at a time.
const maxObstacles = 1000

// ObstaclesRequest requests the obstacles that a shard knows.
type ObstaclesRequest struct{}

// Serve replies with the obstacles. It opens no log.
func (ObstaclesRequest) Serve(s *Set, _ int, reply func([]wire.ReplicaObstacle)) {
	reply(listObstacles(s.All()))
}

// listObstacles returns about the first maxObstacles.
func listObstacles(replicas []*Replica) (all []wire.ReplicaObstacle) {
	for _, r := range replicas {
		if len(all) >= maxObstacles {
			break
		}
		all = appendObstacles(all, r)
	}
	return all
}
