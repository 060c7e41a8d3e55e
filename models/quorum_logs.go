package models

import "fmt"

// QuorumMeeting is the position of another node, and what a replica has made of it.
type QuorumMeeting struct {
	Position      QuorumPosition // of an entry that the other node knows to be committed
	Generation    int32          // of its log; 0: it has none
	IsOtherOrigin bool           // the logs were founded separately
	IsMember      bool           // the replica is a voter, and knows the other node as a voter or an unfenced broker

	IsAdmitted  bool // the replica handles its message
	IsSuspended bool // the replica decides nothing
	IsStopping  bool // its node stops for good
}

// Meet is the step in which a replica with a log gets a message of another node.
func (r *QuorumReplica) Meet(m QuorumMeeting) error {
	own := r.promises.generation
	switch {
	case m.Generation == 0 || own == 0 || m.IsStopping:
		return nil
	case m.Generation > own && !m.IsOtherOrigin:
		return r.violation(quorumSupersededStops, "goes on in generation %d after it has met %d", own, m.Generation)
	case m.Generation != own && m.IsAdmitted:
		return r.violation(quorumOtherLogIsRefused, "has generation %d, and admits %d", own, m.Generation)
	}
	other := r.quorum.entries[m.Position]
	switch {
	case m.Generation != own || !r.conflictsWith(other):
	case m.IsAdmitted:
		return r.violation(quorumOtherLogIsRefused, "has applied %v, and admits a node with %v of another log",
			r.applied, other)
	case m.IsMember && !m.IsSuspended && !m.IsOtherOrigin && other.Recovery == r.applied.Recovery:
		return r.violation(quorumDivergedSuspends, "has applied %v, and goes on deciding although a member has %v "+
			"of another log", r.applied, other)
	}
	return nil
}

// conflictsWith reports whether an entry is of another log than the applied ones, and its term shows that. A position
// says nothing about earlier terms, so a log that is ahead in both term and offset may be a continuation.
func (r *QuorumReplica) conflictsWith(other *quorumEntry) bool {
	own := r.applied
	if own == nil || own.End == 0 || other == nil || other.leadership == nil {
		return false
	}
	isAhead := other.Term > own.Term && other.leadership.first.parent.End >= own.End
	return !isAhead && !own.contains(other) && !other.contains(own)
}

// Recover is the step in which an operator's command chooses one of the surviving copies for a new generation.
func (q *Quorum) Recover(chosen QuorumPosition, copies []QuorumPosition) error {
	last := q.entries[chosen]
	for _, at := range copies {
		if c := q.entries[at].lastCommitted(); last != nil && c != nil && c != last && c.contains(last) {
			return fmt.Errorf("%s: the recovery takes a copy that ends with %v, but another one has the committed %v",
				quorumRecoverNewestCopy, last, c)
		}
	}
	return nil
}
