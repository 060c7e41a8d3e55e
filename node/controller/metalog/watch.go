package metalog

import (
	"fmt"
	"slices"
	"time"

	"odradek/node/env"
	"odradek/node/local"
)

const (
	// quorumTimeout is the time without an active controller after which a node is not ready, and logs why. An
	// election takes less than three seconds, so a restart of one controller of three has no such effect.
	quorumTimeout = 10 * time.Second
	// steadyLeaderTime is longer than a leader that has lost its majority stays the leader.
	steadyLeaderTime = 3 * time.Second
	// reportInterval is the time between two messages about the same problem.
	reportInterval = time.Minute
)

// watch knows whether the metadata quorum works, as seen from this node.
type watch struct {
	node      *local.Node
	replica   *Replica
	peers     *Peers
	guard     *Guard
	history   *history
	observers *Observers

	ticks        int
	leaderSeenAt time.Duration // when an active controller was last known, or the node started
	leaderSince  time.Duration // when the last time without one ended
	nextReport   time.Duration // 0: the missing quorum was not reported
	advise       func()        // see adviseLater
}

// noteLeader records that an active controller is known now.
func (w *watch) noteLeader() { w.leaderSeenAt = w.node.Now.Mono }

// adviseLater sets the function that logs how this node gets its vote back; nil: none. It is called once the quorum
// works, without which the advice would fail.
func (w *watch) adviseLater(advise func()) { w.advise = advise }

// tick follows the leader, and logs that the quorum is missing or back. The damage of this node's log is logged
// elsewhere.
func (w *watch) tick(isLogDamaged bool) {
	now, hasLeader, isVoter := w.node.Now.Mono, w.peers.Leader() != NoNode, w.replica.Voter() != nil
	w.ticks++
	if !hasLeader || now-w.leaderSeenAt > pullTimeout {
		w.leaderSince = now
	}
	if isVoter && hasLeader {
		w.noteLeader()
	}
	if w.advise != nil && w.leaderSeenAt-w.leaderSince >= steadyLeaderTime {
		w.advise()
		w.advise = nil
	}
	isFounding := isVoter && w.history.known.Generation == 0 // package quorum logs that
	switch {
	case !w.lacksQuorum() && w.nextReport != 0:
		w.nextReport = 0
		w.node.Out.Logf(env.Info, "the metadata quorum works again")
	case w.lacksQuorum() && now >= w.nextReport && !isFounding && !isLogDamaged && !w.node.IsShuttingDown():
		w.nextReport = now + reportInterval
		w.node.Out.Advisef(env.Advice{Action: env.RecoverCluster}, env.Error, "%v", w.checkQuorum())
	}
}

// lacksQuorum reports whether no active controller was known for quorumTimeout.
func (w *watch) lacksQuorum() bool {
	return w.ticks > 0 && w.node.Now.Mono-w.leaderSeenAt > quorumTimeout
}

// checkQuorum returns nil if the metadata can change, and else the reason and the remedy.
func (w *watch) checkQuorum() error {
	if k := w.guard.suspension(); k != nil {
		return fmt.Errorf("the metadata quorum is suspended: %s", w.guard.explain(k))
	}
	if !w.lacksQuorum() {
		return nil
	}
	since := (w.node.Now.Mono - w.leaderSeenAt).Round(time.Second)
	if k := w.guard.latestConflict(); k != nil {
		return fmt.Errorf("no active controller for %v: %s", since, w.guard.explain(k))
	}
	if h := &w.history.known; h.IsAdopted() && h.End() == 0 {
		return fmt.Errorf("no active controller for %v: the first start after an adoption needs all voters. %s",
			since, adoptAdvice)
	}
	cause := "a majority of the voters is not running, cannot be reached, or has lost metadata"
	if lost := w.lostVoters(); len(lost) > 0 {
		cause += fmt.Sprintf(". The voters %v run, but have lost their metadata log, and cannot vote", lost)
	}
	if log := w.replica.current(); log != nil && log.Status().LogEnd < w.history.known.End() {
		cause += fmt.Sprintf(". The metadata log of this node was lost or replaced by an older copy: "+
			"it ends at offset %d, and had reached %d", log.Status().LogEnd, w.history.known.End())
	}
	return fmt.Errorf("no active controller for %v: %s. The metadata cannot change, so failed leaders "+
		"are not replaced. Start the missing voters. If too many of them have lost their files for good, %s",
		since, cause, recoverAdvice)
}

// lostVoters returns the ids of the voters that are known to run without their metadata log.
func (w *watch) lostVoters() (ids []int32) {
	for _, v := range w.replica.Voters() {
		if w.observers.hasOtherDir(v) {
			ids = append(ids, v.ID)
		}
	}
	slices.Sort(ids)
	return ids
}
