package controller

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/quorum"
)

// What a node does when it meets another metadata log (see log_position.go):
//
//	the other log is             this node
//	foreign, or diverged         refuses the other node and reports it. A broker serves on with the metadata that it
//	                             has. A controller whose own log is probably the wrong one decides nothing.
//	of an earlier generation     refuses the other node and reports it
//	of a later generation        stops, and does not start again with its log

// joinCommand sets the metadata log of one node aside.
const joinCommand = `"odradek cluster recover --config FILE --join"`

const (
	conflictRetention = 30 * time.Second // a conflict is over when the other node was not seen for so long
	maxConflicts      = 1000             // further nodes are refused, but not reported
	supersedeTimeout  = time.Second      // for writing the history files before the node stops
)

var errOtherCluster = errors.New("the cluster ids differ")

// logConflicts are the nodes with another metadata log.
type logConflicts struct {
	all       []*logConflict  // the one that was seen last is at the end
	successor quorum.Identity // of the recovered log that this node has met; zero: none
	stopAt    time.Duration   // with a successor
}

// logConflict is a node with another metadata log.
type logConflict struct {
	peerPosition
	err                  error // errOtherCluster, or that of quorum.History.Check
	seenAt, nextReportAt time.Duration
}

// latest returns the conflict that was seen last, or nil.
func (x *logConflicts) latest() *logConflict {
	if len(x.all) == 0 {
		return nil
	}
	return x.all[len(x.all)-1]
}

// noteConflict records that a node has another log, and reports it once in a while.
func (c *Controller) noteConflict(p peerPosition, err error) {
	x, conflict := &c.conflicts, &logConflict{}
	if at := slices.IndexFunc(x.all, func(k *logConflict) bool { return k.node == p.node }); at >= 0 {
		conflict = x.all[at]
		x.all = slices.Delete(x.all, at, at+1)
	} else if len(x.all) >= maxConflicts {
		return
	}
	conflict.peerPosition, conflict.err, conflict.seenAt = p, err, c.Now.Mono
	x.all = append(x.all, conflict)
	if c.Now.Mono >= conflict.nextReportAt {
		conflict.nextReportAt = c.Now.Mono + reportInterval
		c.Out.Logf(env.Error, "%s", c.explainConflict(conflict))
	}
}

// explainConflict returns what has happened and what the operator can do.
func (c *Controller) explainConflict(k *logConflict) string {
	other := fmt.Sprintf("node %d", k.node)
	if k.node == noNode {
		other = "a node of an older version"
	}
	if errors.Is(k.err, quorum.ErrOldGeneration) {
		return fmt.Sprintf("%s has the metadata log from before the recovery of the cluster, and is refused. "+
			"Stop it, and run there: %s", other, joinCommand)
	}
	if k.err == errOtherCluster {
		return fmt.Sprintf("%s is not of the cluster %s, and is refused. Check the addresses of the controllers "+
			"in the configuration. If the controllers have lost their directories and were formatted again, %s",
			other, c.image.ClusterID, recoverAdvice)
	}
	if c.isRebuiltTwice(k) {
		return fmt.Sprintf("the quorum was rebuilt twice: %s has the log %v, and this node %v. They refuse each other, "+
			"and their controllers decide nothing. Stop the nodes of one of the logs, and run on each of them, "+
			"with --force on its voter: %s. Records that only they have taken since are lost",
			other, k.Identity, c.history.Identity, joinCommand)
	}
	cause := "controllers were restored from an older copy"
	if errors.Is(k.err, quorum.ErrForeignLog) {
		cause = "the controllers have lost their directories and founded a new log"
	}
	effect := "The two nodes refuse each other"
	if c.suspendsDecisions(k) {
		effect += fmt.Sprintf(", and the metadata do not change while %s runs", other)
	}
	return fmt.Sprintf("%s has another metadata log than this node: %v (there: %v; here: %v). Probably %s. %s. "+
		"To rebuild the quorum, %s. If the log of the controllers is the right one, "+
		"stop the node with the other log instead, and run there: %s",
		other, k.err, k.Position, c.history.Position(), cause, effect, recoverAdvice, joinCommand)
}

// isRebuiltTwice reports whether another node has the log of another recovery of the same generation.
func (c *Controller) isRebuiltTwice(k *logConflict) bool {
	return k.err == quorum.ErrForeignLog && k.Generation == c.history.Generation && k.Recovery != c.history.Recovery
}

// suspendsDecisions reports whether a conflict suggests that the log of this voter is the wrong one. Elections by a
// restored log would choose replicas that lack acknowledged records, and a log without topics has nothing to lose.
// A forgotten node of an earlier cluster, or one that has long been fenced, does not stop a working quorum.
func (c *Controller) suspendsDecisions(k *logConflict) bool {
	if c.quorum == nil || mutant.On("L3") { // L3: restored controllers fence the brokers that have the newer log
		return false
	}
	if errors.Is(k.err, quorum.ErrForeignLog) {
		return c.image.TopicCount() == 0 || c.isRebuiltTwice(k)
	}
	b := c.image.Broker(k.node)
	isMember := (b != nil && !b.Fenced) || c.hasVoter(func(v quorum.Voter) bool { return v.ID == k.node })
	return isMember && errors.Is(k.err, quorum.ErrDivergedLog)
}

// suspension returns the conflict because of which this voter decides nothing, or nil.
func (c *Controller) suspension() *logConflict {
	if at := slices.IndexFunc(c.conflicts.all, c.suspendsDecisions); at >= 0 {
		return c.conflicts.all[at]
	}
	return nil
}

// checkConflicts is called at each tick. It forgets the conflicts that are over, and stops a superseded node.
func (c *Controller) checkConflicts() {
	x := &c.conflicts
	if c.active != nil && c.suspension() != nil {
		c.decisions.Activate(c.Now.Mono, newControllerGrace) // the heartbeats of all brokers are refused
	}
	x.all = slices.DeleteFunc(x.all, func(k *logConflict) bool { return c.Now.Mono > k.seenAt+conflictRetention })
	isUnsaved := func(f *historyFile) bool { return f.isWriting || c.needsWrite(f) }
	if c.isSuperseded() && (c.Now.Mono >= x.stopAt || !slices.ContainsFunc(c.historyFiles, isUnsaved)) {
		c.stop(c.explainHistory(quorum.ErrSuperseded))
	}
}

// isSuperseded reports whether this node has met a recovered log, and is about to stop.
func (c *Controller) isSuperseded() bool { return c.conflicts.successor.Generation != 0 }

// supersede makes it durable that a recovery has replaced the log of this node. The node then stops.
func (c *Controller) supersede(p peerPosition) {
	c.Out.Logf(env.Error, "node %d has a recovered metadata log (%v), and this node the one "+
		"from before the recovery: stopping", p.node, p.Position)
	c.conflicts.successor, c.conflicts.stopAt = p.Identity, c.Now.Mono+supersedeTimeout
	c.saveHistory()
}

// explainHistory adds the cause and the remedy to an error that means that the metadata log of this node does not
// fit its own history. It returns other errors unchanged.
func (c *Controller) explainHistory(err error) error {
	dir := c.quorumOptions().Dir
	switch {
	case errors.Is(err, quorum.ErrSuperseded):
		return fmt.Errorf("%s: %w of the cluster, so this node must not serve with it. "+
			"To join the recovered cluster, run %s and start the node. Its partitions then follow "+
			"their new leaders, and lose records that these lack (docs/recovery.md)", dir, err, joinCommand)
	case errors.Is(err, quorum.ErrForeignLog), errors.Is(err, quorum.ErrDivergedLog), errors.Is(err, quorum.ErrBehind):
		return fmt.Errorf("%s is not the metadata log that this node has used, according to its files %s: %w. "+
			"It was lost, or replaced by a copy. Put the right directory back. If there is none, "+
			"and other controllers have a working quorum, run %s. Otherwise %s",
			dir, quorum.HistoryFile, err, joinCommand, recoverAdvice)
	}
	return err
}
