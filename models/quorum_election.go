package models

import "slices"

// quorumCandidacy is a candidate in a term.
type quorumCandidacy struct {
	candidate QuorumVoter
	term      uint64
}

// quorumCampaign is the state of a candidacy.
type quorumCampaign struct {
	log    *quorumEntry // of the candidate
	voters []QuorumVoter
	isLost bool // a fault has deleted the candidate's term
}

// quorumLeadership is the term of an elected leader.
type quorumLeadership struct {
	leader       *QuorumReplica
	first        *quorumEntry
	acknowledged map[QuorumVoter]uint64 // index
}

// Vote is the step in which a voter sends its vote. A candidate votes for itself by requesting the votes of others.
func (r *QuorumReplica) Vote(candidate QuorumVoter, term uint64) error {
	q, p := r.quorum, r.promises
	vote, candidacy := QuorumVote{term, candidate.Node}, quorumCandidacy{candidate, term}
	if candidate == r.self && p.vote != vote {
		q.campaigns[candidacy] = &quorumCampaign{log: r.last}
		p.own = append(p.own, q.campaigns[candidacy])
	}
	c := q.campaigns[candidacy]
	switch {
	case c == nil:
		return r.violation(quorumNoAction, "votes for node %d, which is no candidate in term %d", candidate.Node, term)
	case p.vote == vote:
		return nil
	case !vote.covers(p.vote):
		return r.violation(quorumVoteOnce, "sends the vote %+v after %+v", vote, p.vote)
	case !r.disk.Vote().covers(vote) && !r.disk.IsDamaged():
		return r.violation(quorumVoteIsDurable, "sends the vote %+v, but its disk has %+v", vote, r.disk.Vote())
	case p.acknowledged.isNewerThan(c.log):
		return r.violation(quorumVoteForNewerLog, "has acknowledged %v, and votes for node %d, which ends with %v",
			p.acknowledged, candidate.Node, c.log)
	}
	p.vote, p.campaign, c.voters = vote, c, append(c.voters, r.self)
	return r.checkNamed()
}

// Remember compares the term and vote that a voter has in memory with the last vote that it has sent. If a fault has
// deleted that one, a vote for itself takes its place. It needs none if the candidate has lost its term, too: that
// candidacy has ended with its process.
func (r *QuorumReplica) Remember(now QuorumVote) error {
	if c := r.promises.campaign; r.hasLostVote && c != nil && c.isLost {
		r.promises.vote, r.promises.campaign = QuorumVote{}, nil
	}
	sent := r.promises.vote
	isReplaced := r.hasLostVote && now == QuorumVote{sent.Term, r.self.Node}
	if sent.Term > 0 && !now.covers(sent) && !isReplaced {
		return r.violation(quorumVoteOnce, "has sent the vote %+v, and continues with %+v", sent, now)
	}
	return nil
}

// elect makes the replica the leader of the term of an entry, which is the first one in it.
func (r *QuorumReplica) elect(first *quorumEntry) error {
	if r.promises.vote.Term < first.Term { // a single voter sends no request
		if err := r.Vote(r.self, first.Term); err != nil {
			return err
		}
	}
	c := r.quorum.campaigns[quorumCandidacy{r.self, first.Term}]
	hasVoted := func(v QuorumVoter) bool { return c != nil && slices.Contains(c.voters, v) }
	if !first.config.hasMajority(first.usedConfig, hasVoted) {
		return r.violation(quorumElectedByMajority, "begins term %d without the votes of a majority", first.Term)
	}
	first.leadership = &quorumLeadership{leader: r, first: first, acknowledged: map[QuorumVoter]uint64{}}
	return nil
}

// NoteActive notes that a node is the active controller at a time.
func (q *Quorum) NoteActive(node int32, now int64) {
	for len(q.lastActive) <= int(node) {
		q.lastActive = append(q.lastActive, -1)
	}
	q.lastActive[node] = now
}

// Lead is a step of a node that takes itself for the active controller of a term. known is the last term that it
// knows of.
func (r *QuorumReplica) Lead(term, known uint64) error {
	if known != term || !r.hasLed() || r.last.Term != term {
		return r.violation(quorumLeadsOwnTerm, "is active in term %d, but knows of term %d and ends with %v",
			term, known, r.last)
	}
	return nil
}

// hasLed reports whether the replica has appended its last entry as the leader.
func (r *QuorumReplica) hasLed() bool {
	return r.last != nil && r.last.leadership != nil && r.last.leadership.leader == r
}
