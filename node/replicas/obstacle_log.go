package replicas

import (
	"fmt"
	"time"

	"odradek/node/env"
	"odradek/node/wire"
)

// obstacleLog logs the obstacles that last. It writes one line for all replicas of a broker with the same cause, and
// repeats it only after that cause has ended.
type obstacleLog struct {
	nextRound time.Duration
	rounds    map[obstacleKind]int // in which each has been found, without a gap
	hasIdle   bool                 // an idle leader may have a follower outside of its ISR
}

type obstacleKind struct {
	broker int32
	cause  wire.Cause
}

// obstaclePeriod is the time between two rounds. An obstacle lasts if it is found in two of them.
const obstaclePeriod = 10 * time.Second

// noteIdle is called when a replica becomes idle.
func (x *obstacleLog) noteIdle(r *Replica) { x.hasIdle = x.hasIdle || lacksFollowers(r) }

// candidates returns the replicas that may know an obstacle. It looks at idle ones only if it has to.
func (x *obstacleLog) candidates(active *activeReplicas, replicas *replicaTable) (found []*Replica) {
	if !x.hasIdle {
		return active.all()
	}
	x.hasIdle = false
	for _, r := range replicas.all() {
		switch {
		case r.jobs.has(jobPeriodic):
			found = append(found, r)
		case lacksFollowers(r):
			found, x.hasIdle = append(found, r), true
		}
	}
	return found
}

// check runs a round if one is due.
func (x *obstacleLog) check(s *shard, active *activeReplicas, replicas *replicaTable) {
	if s.Now.Mono < x.nextRound || s.stopping {
		return
	}
	x.nextRound = s.Now.Mono + obstaclePeriod
	found, counts := listObstacles(x.candidates(active, replicas)), map[obstacleKind]int{}
	for _, o := range found {
		counts[obstacleKind{o.Broker, o.Cause}]++
	}
	before := x.rounds
	x.rounds = map[obstacleKind]int{}
	for _, o := range found {
		kind := obstacleKind{o.Broker, o.Cause}
		if x.rounds[kind] > 0 {
			continue
		}
		x.rounds[kind] = before[kind] + 1
		if x.rounds[kind] == 2 {
			logObstacle(s.Out, o, counts[kind]-1)
		}
	}
}

func logObstacle(out *env.Outbox, o wire.ReplicaObstacle, others int) {
	level, state, more := env.Warn, "stays out of the ISR", ""
	switch o.Cause {
	case wire.CauseCannotLead:
		state = "is elected, but does not lead"
	case wire.CauseBehind, wire.CauseThrottled: // normal during a move
		level = env.Info
	}
	if others > 0 {
		more = fmt.Sprintf(" This applies to %d more of its replicas.", others)
	}
	out.Logf(level, "%s-%d: the replica on broker %d %s: %s.%s %s",
		o.Topic, o.Index, o.Broker, state, o.Reason, more, o.Remedy)
}
