package quorum

import "odradek/node/env"

// leaderState is what a voter keeps for a term in which it is the leader.
type leaderState struct {
	term           uint64               // in which the owner may propose; 0: this voter is not the leader
	nextOffset     int64                // of the next proposal
	voterChangeEnd int64                // the offset after the last proposed change of voters
	isLeaving      bool                 // it has proposed its own removal
	fetchTimes     map[uint64]fetchTime // by raft id
}

// fetchTime is when a voter last responded and when it was last caught up; wall clock, in ms.
type fetchTime struct{ last, caughtUp int64 }

func newLeaderState(term uint64, logEnd int64) leaderState {
	return leaderState{term: term, nextOffset: logEnd, fetchTimes: map[uint64]fetchTime{}}
}

// nextPosition returns the position of the next proposal.
func (l *leaderState) nextPosition() position { return position{l.nextOffset, int32(l.term)} }

// recordFetch notes the time of a follower's response. In Kafka followers fetch; here the response
// to an append or a heartbeat has the same meaning. all is the progress after the response.
func (l *leaderState) recordFetch(now env.Time, raftID uint64, all []progress) {
	at, ok := l.fetchTimes[raftID]
	if !ok {
		at.caughtUp = -1
	}
	at.last = now.Wall
	for _, p := range all {
		if p.voter.raftID() == raftID && p.end == l.nextOffset {
			at.caughtUp = now.Wall
		}
	}
	l.fetchTimes[raftID] = at
}

// describeFollower returns the progress of another voter for a Description.
func (l *leaderState) describeFollower(p progress) Replica {
	r := Replica{p.voter, p.end, -1, -1}
	if at, ok := l.fetchTimes[p.voter.raftID()]; ok {
		r.LastFetch, r.LastCaughtUp = at.last, at.caughtUp
	}
	return r
}
