package metalog

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"odradek/node/env"
	"odradek/node/quorum"
)

// What a node does when it meets another metadata log:
//
//	the other log is             this node
//	foreign, or diverged         refuses the other node and reports it. A broker serves on with the metadata that it
//	                             has. A controller whose own log is probably the wrong one decides nothing.
//	of an earlier generation     refuses the other node and reports it
//	of a later generation        stops, and does not start again with its log

// joinCommand sets the metadata log of one node aside.
const joinCommand = `"odradek cluster recover --config FILE --join"`

const adoptAdvice = `Kafka and Odradek cannot be in one cluster: stop Kafka, run "odradek adopt" and start Odradek ` +
	"on all nodes (docs/operate/adopt.md)"

const (
	conflictRetention = 30 * time.Second // a conflict is over when the other node was not seen for so long
	maxConflicts      = 1000             // further nodes are refused, but not reported
)

var errOtherCluster = errors.New("the cluster ids differ")

// conflict is a node with another metadata log.
type conflict struct {
	peer                 Position
	err                  error // errOtherCluster, or that of quorum.History.Check
	seenAt, nextReportAt time.Duration
}

// latestConflict returns the conflict that was seen last, or nil.
func (g *Guard) latestConflict() *conflict {
	if len(g.conflicts) == 0 {
		return nil
	}
	return g.conflicts[len(g.conflicts)-1]
}

// noteConflict records that a node has another log, and reports it once in a while.
func (g *Guard) noteConflict(p Position, err error) {
	k, now := &conflict{}, g.node.Now.Mono
	if at := slices.IndexFunc(g.conflicts, func(x *conflict) bool { return x.peer.node == p.node }); at >= 0 {
		k = g.conflicts[at]
		g.conflicts = slices.Delete(g.conflicts, at, at+1)
	} else if len(g.conflicts) >= maxConflicts {
		return
	}
	k.peer, k.err, k.seenAt = p, err, now
	g.conflicts = append(g.conflicts, k)
	if now >= k.nextReportAt {
		k.nextReportAt = now + reportInterval
		g.node.Out.Logf(env.Error, "%s", g.explain(k))
	}
}

// explain returns what has happened and what the operator can do.
func (g *Guard) explain(k *conflict) string {
	other := fmt.Sprintf("node %d", k.peer.node)
	if k.peer.node == NoNode {
		other = "an unknown node"
	}
	switch {
	case k.peer.node == NoNode && g.history.known.IsAdopted():
		return "a node that probably runs Kafka is refused. " + adoptAdvice
	case errors.Is(k.err, quorum.ErrOldGeneration):
		return fmt.Sprintf("%s has the metadata log from before the recovery of the cluster, and is refused. "+
			"Stop it, and run there: %s", other, joinCommand)
	case k.err == errOtherCluster:
		return fmt.Sprintf("%s is not of the cluster %s, and is refused. Check the addresses of the controllers "+
			"in the configuration. If the controllers have lost their directories and were formatted again, %s",
			other, g.node.Image.ClusterID, recoverAdvice)
	case g.isRebuiltTwice(k):
		return fmt.Sprintf("the quorum was rebuilt twice: %s has the log %v, and this node %v. "+
			"They refuse each other, and their controllers decide nothing. "+
			"Stop the nodes of one of the logs, and run on each of them, "+
			"with --force on its voter: %s. Records that only they have taken since are lost",
			other, k.peer.Identity, g.history.known.Identity, joinCommand)
	}
	cause := "controllers were restored from an older copy"
	if errors.Is(k.err, quorum.ErrForeignLog) {
		cause = "the controllers have lost their directories and founded a new log"
	}
	effect := "The two nodes refuse each other"
	if g.suspendsDecisions(k) {
		effect += fmt.Sprintf(", and the metadata do not change while %s runs", other)
	}
	return fmt.Sprintf("%s has another metadata log than this node: %v (there: %v; here: %v). Probably %s. %s. "+
		"To rebuild the quorum, %s. If the log of the controllers is the right one, "+
		"stop the node with the other log instead, and run there: %s",
		other, k.err, k.peer.Position, g.history.known.Position(), cause, effect, recoverAdvice, joinCommand)
}

// isRebuiltTwice reports whether another node has the log of another recovery of the same generation.
func (g *Guard) isRebuiltTwice(k *conflict) bool {
	h := &g.history.known
	return k.err == quorum.ErrForeignLog && k.peer.Generation == h.Generation && k.peer.Recovery != h.Recovery
}

// suspendsDecisions reports whether a conflict suggests that the log of this voter is the wrong one. Elections by a
// restored log would choose replicas that lack acknowledged records, and a log without topics has nothing to lose.
// A forgotten node of an earlier cluster, or one that has long been fenced, does not stop a working quorum.
func (g *Guard) suspendsDecisions(k *conflict) bool {
	if g.replica.Voter() == nil {
		return false
	}
	if errors.Is(k.err, quorum.ErrForeignLog) {
		return g.node.Image.TopicCount() == 0 || g.isRebuiltTwice(k)
	}
	b := g.node.Image.Broker(k.peer.node)
	isMember := (b != nil && !b.Fenced) || g.replica.HasVoterID(k.peer.node)
	return isMember && errors.Is(k.err, quorum.ErrDivergedLog)
}

// suspension returns the conflict because of which this voter decides nothing, or nil.
func (g *Guard) suspension() *conflict {
	if at := slices.IndexFunc(g.conflicts, g.suspendsDecisions); at >= 0 {
		return g.conflicts[at]
	}
	return nil
}

// IsSuspended reports whether this voter must decide nothing, because its log is probably the wrong one.
func (g *Guard) IsSuspended() bool { return g.suspension() != nil }

// tick forgets the conflicts that are over, and stops a superseded node.
func (g *Guard) tick() {
	g.ticks++
	isOver := func(k *conflict) bool { return g.node.Now.Mono > k.seenAt+conflictRetention }
	g.conflicts = slices.DeleteFunc(g.conflicts, isOver)
	if g.history.mustStop() {
		g.node.Stop(explainHistory(g.replica.path(), quorum.ErrSuperseded))
	}
}
