package controller

import (
	"fmt"
	"slices"
	"time"

	"odradek/node/env"
	"odradek/node/quorum"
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

// quorumWatch knows whether the metadata quorum works, as seen from this node.
type quorumWatch struct {
	ticks        int
	leaderSeenAt time.Duration // when an active controller was last known, or the node started
	leaderSince  time.Duration // when the last time without one ended
	nextReport   time.Duration // 0: the missing quorum was not reported
	nextProbe    time.Duration // see probeControllers

	// voterAdvice logs how this node gets its vote back. It waits for a working quorum, without which the advice
	// would fail. nil: there is none.
	voterAdvice func()
}

// watchQuorum is called at each tick.
func (c *Controller) watchQuorum() {
	w := &c.watch
	w.ticks++
	if c.leader == noNode || c.Now.Mono-w.leaderSeenAt > pullTimeout {
		w.leaderSince = c.Now.Mono
	}
	if c.quorum != nil && c.leader != noNode {
		w.leaderSeenAt = c.Now.Mono
	}
	if advise := w.voterAdvice; advise != nil && w.leaderSeenAt-w.leaderSince >= steadyLeaderTime {
		w.voterAdvice = nil
		advise()
	}
	c.reportQuorum()
}

// reportQuorum logs that the quorum is missing, or back.
func (c *Controller) reportQuorum() {
	w := &c.watch
	isFounding := c.quorum != nil && c.history.Generation == 0
	isExplained := isFounding || c.metadataDamage() != nil // by package quorum, or by checkDamagedLog
	switch {
	case !c.lacksQuorum() && w.nextReport != 0:
		w.nextReport = 0
		c.Out.Logf(env.Info, "the metadata quorum works again")
	case c.lacksQuorum() && c.Now.Mono >= w.nextReport && !isExplained && !c.stopping:
		w.nextReport = c.Now.Mono + reportInterval
		c.Out.Advisef(env.Advice{Action: env.RecoverCluster}, env.Error, "%v", c.checkQuorum())
	}
}

// lacksQuorum reports whether no active controller was known for quorumTimeout.
func (c *Controller) lacksQuorum() bool {
	return c.watch.ticks > 0 && c.Now.Mono-c.watch.leaderSeenAt > quorumTimeout
}

// checkQuorum returns nil if the metadata can change, and else the reason and the remedy.
func (c *Controller) checkQuorum() error {
	if k := c.suspension(); k != nil {
		return fmt.Errorf("the metadata quorum is suspended: %s", c.explainConflict(k))
	}
	if !c.lacksQuorum() {
		return nil
	}
	since := (c.Now.Mono - c.watch.leaderSeenAt).Round(time.Second)
	if k := c.conflicts.latest(); k != nil {
		return fmt.Errorf("no active controller for %v: %s", since, c.explainConflict(k))
	}
	cause := "a majority of the voters is not running, cannot be reached, or has lost metadata"
	if lost := c.lostVoters(); len(lost) > 0 {
		cause += fmt.Sprintf(". The voters %v run, but have lost their metadata log, and cannot vote", lost)
	}
	if log := c.replica(); log != nil && log.Status().LogEnd < c.history.End() {
		cause += fmt.Sprintf(". The metadata log of this node was lost or replaced by an older copy: "+
			"it ends at offset %d, and had reached %d", log.Status().LogEnd, c.history.End())
	}
	return fmt.Errorf("no active controller for %v: %s. The metadata cannot change, so failed leaders "+
		"are not replaced. Start the missing voters. If too many of them have lost their files for good, %s",
		since, cause, recoverAdvice)
}

// lostVoters returns the ids of the voters that are known to run without their metadata log.
func (c *Controller) lostVoters() (ids []int32) {
	for _, v := range c.loggedVoters() {
		if c.hasLostLog(v) {
			ids = append(ids, v.ID)
		}
	}
	slices.Sort(ids)
	return ids
}

// hasLostLog reports whether a voter is known to run with another directory.
func (c *Controller) hasLostLog(v quorum.Voter) bool {
	if v.ID == c.config.NodeID {
		return !c.isSelf(v)
	}
	o := c.observers[v.ID]
	return o != nil && o.directoryID != v.Dir && c.Now.Mono-o.lastPull.Mono <= observerTimeout
}
