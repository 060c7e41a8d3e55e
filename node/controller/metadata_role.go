package controller

import (
	"fmt"
	"slices"

	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/quorum"
)

// This file contains the two roles of a node in the metadata quorum, voter and observer, and the
// change from one to the other.

// metadataReplica is the metadata log, of a voter or of an observer.
type metadataReplica interface {
	Tick(env.Time, *env.Outbox)
	Drained(env.Time, *env.Outbox)
	BytesSinceSnapshot() int64
	TakeSnapshot(env.Time, *env.Outbox) error
	Status() quorum.Status
	Close(*env.Task) error
}

// switchRole changes the role of this node in the quorum if necessary. A voter that was removed,
// or lost its disk, becomes an observer. An observer that was added becomes a voter.
func (c *Controller) switchRole() {
	if c.puller != nil && c.puller.isCaughtUp() {
		c.puller.log.ResolveOutdated()
	}
	switch {
	case c.switchingRole || c.hasStopped || c.stopping:
	case c.offlineDirs[c.metadataDir]:
		c.leaveMetadataDir()
	case c.quorum != nil && c.quorum.Outdated() && c.quorum.ShouldObserve():
		c.watch.voterAdvice = c.logOutdatedVoter
		c.reopenLog(false)
	case c.quorum != nil && c.quorum.ShouldObserve():
		c.lostVote = true
		c.reopenLog(false)
	case c.puller == nil || !c.puller.isCaughtUp():
	case c.puller.log.MayVote() && slices.ContainsFunc(c.puller.log.Voters(), c.isSelf):
		c.Out.Logf(env.Info, "this node is a voter of the metadata quorum now")
		c.lostVote, c.watch.voterAdvice = false, nil
		c.reopenLog(true)
	case c.lostVote && len(c.puller.log.Voters()) > 0: // a quorum that is being created has no voters in its log yet
		c.lostVote = false
		c.watch.voterAdvice = c.logNotVoter
	}
}

// logNotVoter informs the operator that this controller is not a voter.
func (c *Controller) logNotVoter() {
	id := c.config.NodeID
	c.Out.Advisef(env.Advice{Action: env.AddVoter}, env.Warn,
		"node %d is not a voter of the metadata quorum: it was removed, or its directory is new. It continues as an observer, "+
			"and its broker keeps serving. To make it a voter, run on any node: %s", id, c.addVoterCommand())
}

// logOutdatedVoter informs the operator that the metadata log of this voter is an older copy.
func (c *Controller) logOutdatedVoter() {
	id := c.config.NodeID
	c.Out.Advisef(env.Advice{Action: env.AddVoter}, env.Error,
		"the metadata log in %s is older than what this voter had acknowledged: the directory was restored "+
			"from a backup, or lost files. Its vote could undo committed changes, so node %d continues as an observer; its broker keeps serving. The quorum has one voter less. "+
			"To make it a voter again, run on any node: %s. "+
			"If other files of the directory may be older, too: stop the node, delete odradek-manifest in its log directories, and start it",
		c.quorumOptions().Dir, id, c.addVoterCommand())
}

// isSelf reports whether a voter is this node with its current directory.
func (c *Controller) isSelf(v quorum.Voter) bool {
	return v.ID == c.config.NodeID && v.Dir == c.metadataDirID
}

// reopenLog closes the metadata log and opens it again in the other role.
func (c *Controller) reopenLog(votes bool) {
	old := c.replica()
	if c.puller != nil {
		c.puller.stopped = true
	}
	c.switchingRole, c.quorum, c.puller = true, nil, nil
	c.Start(func(t *env.Task) error {
		if q, ok := old.(*quorum.Quorum); ok {
			if err := q.PrepareObserving(t); err != nil {
				return err
			}
		}
		if err := old.Close(t); err != nil {
			return err
		}
		switchDir := quorum.MakeObserver
		if votes {
			switchDir = quorum.MakeVoter
		}
		if err := switchDir(t, c.quorumOptions()); err != nil {
			return err
		}
		if err := c.openLog(t, votes); err != nil {
			return err
		}
		return c.saveLastLevel(t) // the directory may be new since the start
	}, func(err error) {
		if c.switchingRole = false; err != nil {
			c.metadataLogFailed(fmt.Errorf("metadata log: %w", c.explainHistory(err)))
			return
		}
		c.startReplica()
	})
}

// replica returns the metadata log, or nil while it is not open.
func (c *Controller) replica() metadataReplica {
	switch {
	case c.quorum != nil:
		return c.quorum
	case c.puller != nil:
		return c.puller.log
	}
	return nil
}

// quorumOptions returns the options for opening the metadata log.
func (c *Controller) quorumOptions() quorum.Options {
	me := quorum.Voter{ID: c.config.NodeID, Dir: c.metadataDirID}
	return quorum.Options{
		Dir: c.metadataDir + "/" + metadataLog, ClusterID: c.image.ClusterID, Self: me, Voters: c.configuredVoters(me),
		History: &c.history, Owner: c, Tasks: &c.Tasks, Rand: c.rand, CheckRecord: checkRecord,
	}
}

// openReplica opens the log of a voter or of an observer.
func (c *Controller) openReplica(t *env.Task, votes bool) error {
	o := c.quorumOptions()
	if votes {
		q, err := quorum.Open(t, o)
		c.quorum = q
		return err
	}
	log, err := quorum.OpenObserver(t, o)
	if err == nil {
		c.puller = &metadataPuller{c: c, log: log, targetOffset: -1, links: map[string]*machine.Link{}}
	}
	return err
}

// startReplica starts the voter or the puller after the log was opened.
func (c *Controller) startReplica() {
	if c.quorum != nil {
		c.quorum.Start(c.Now, c.Out)
	} else if c.puller != nil {
		c.puller.pull()
	}
	c.startShardsIfCaughtUp()
}

// caughtUp reports whether the metadata are as new as when this process started.
func (c *Controller) caughtUp() bool {
	if c.quorum != nil {
		return c.quorum.CaughtUp()
	}
	return c.puller != nil && c.puller.isCurrent()
}
