package quorum

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"

	"odradek/node/env"
)

// A voter with an intact log that has lost both files with term and vote does not know what it has
// promised. It takes no part in raft until all other voters have told it their terms:
//
//	query to all other voters --> all have responded --> term = the highest one, vote = this voter --> raft
//
// A candidate saves its term before it asks for votes, so none that this voter may have elected has
// a higher one. If the candidate has lost its files too, its candidacy ended with its process, and
// whatever it wrote as a leader shows in the term of a log. A majority of responses is not enough:
// the missing one may be the candidate's. See "Recovering Shared Objects Without Stable Storage"
// (Michael et al., 2017).

// lostVote is the state of a voter that asks for the terms of the others.
type lostVote struct {
	nonce   uint64  // distinguishes responses from those to an earlier process
	voters  []Voter // all that may have been candidates
	missing []Voter // those that have not responded
	term    uint64  // the highest one so far
	commit  uint64  // see voterState
}

// termQuery is the payload of a frame of termKind:
//
//	int64 nonce | int64 term; -1 in a query | compact array of int64: raft ids of the sender's voters
type termQuery struct {
	nonce  uint64
	term   int64
	voters []uint64
}

func (m *termQuery) encode() []byte {
	b := kbin.AppendInt64(kbin.AppendInt64(nil, int64(m.nonce)), m.term)
	b = kbin.AppendCompactArrayLen(b, len(m.voters))
	for _, id := range m.voters {
		b = kbin.AppendInt64(b, int64(id))
	}
	return b
}

func decodeTermQuery(payload []byte) (m termQuery, err error) {
	r := kbin.Reader{Src: payload}
	m.nonce, m.term = uint64(r.Int64()), r.Int64()
	for n := r.CompactArrayLen(); n > 0 && r.Ok(); n-- {
		m.voters = append(m.voters, uint64(r.Int64()))
	}
	if r.Complete() != nil || m.term > maxTerm {
		return m, fmt.Errorf("%w: query of the term", errFrame)
	}
	return m, nil
}

// newLostVote returns the state of a voter with this log that has not sent a query yet.
func newLostVote(self Voter, log *entries, term, nonce uint64) *lostVote {
	l := &lostVote{nonce: nonce, term: term}
	// A change of voters is proposed only after the one before it is committed.
	before, latest, latestIndex := log.snapshot.voters, log.snapshot.voters, uint64(0)
	for _, e := range log.list {
		if e.voters != nil {
			before, l.commit = latest, latestIndex
			latest, latestIndex = e.voters, e.raft.GetIndex()
		}
	}
	l.voters = slices.Concat(before, latest)
	for _, v := range l.voters {
		if v.ID != self.ID && !containsVoter(l.missing, v) {
			l.missing = append(l.missing, v)
		}
	}
	return l
}

// query asks the voters that have not responded yet.
func (l *lostVote) query(p *peers, out *env.Outbox) {
	m := termQuery{nonce: l.nonce, term: -1}
	for _, v := range l.missing {
		p.send(termKind, v, m.encode(), out)
	}
}

// addResponse reports whether a response counts, and records it if so. It does not count if it names
// a voter that this one does not know: that may have been the candidate.
func (l *lostVote) addResponse(from Voter, m termQuery) bool {
	known := raftIDs(l.voters)
	namesUnknown := slices.ContainsFunc(m.voters, func(id uint64) bool { return !slices.Contains(known, id) })
	if m.nonce != l.nonce || !containsVoter(l.missing, from) || namesUnknown {
		return false
	}
	l.term = max(l.term, uint64(m.term))
	l.missing = slices.DeleteFunc(l.missing, from.equals)
	return true
}

// checkVoteKnown finds out whether term and vote are lost: there is no file with them, or only a
// copy that is older than the log. Otherwise it brings both files up to date.
func (q *Quorum) checkVoteKnown(t *env.Task) error {
	state := q.state
	isLogLater := state.raiseTerm(q.log.entries.lastTerm())
	switch {
	case state.hasVoted && isLogLater && state.stale != stateFile: // the node got these entries as an observer
		return state.rewrite(t)
	case (state.hasVoted && !isLogLater) || state.demoted || q.log.segments.End() == 0:
		return state.repair(t)
	}
	l := newLostVote(q.options.Self, &q.log.entries, state.saved.term, q.options.Rand.Uint64())
	if containsVoter(l.voters, q.options.Self) {
		q.lostVote = l
	}
	return nil
}

// AwaitedVoters returns the node ids of the voters whose terms this voter needs because it has lost
// its own. It returns nil if term and vote are known.
func (q *Quorum) AwaitedVoters() (ids []int32) {
	if q.lostVote == nil {
		return nil
	}
	for _, v := range q.lostVote.missing {
		ids = append(ids, v.ID)
	}
	return ids
}

// receiveTermQuery handles a query or its response.
func (q *Quorum) receiveTermQuery(now env.Time, e *envelope, out *env.Outbox) {
	m, err := decodeTermQuery(e.payload)
	if err != nil {
		q.peers.dropped++
		return
	}
	if m.term < 0 {
		m.term, m.voters = int64(q.state.saved.term), raftIDs(q.log.entries.latestVoters())
		if q.rawNode != nil {
			m.term = int64(q.rawNode.BasicStatus().GetTerm())
		}
		q.peers.send(termKind, e.from, m.encode(), out)
		return
	}
	if q.lostVote != nil && q.lostVote.addResponse(e.from, m) {
		q.restoreVote(now, out)
	}
}

// restoreVote saves the highest term and starts raft, if all voters have responded. The vote for this
// voter keeps it from voting in that term.
func (q *Quorum) restoreVote(now env.Time, out *env.Outbox) {
	l, self := q.lostVote, q.options.Self
	if len(l.missing) > 0 {
		return
	}
	p := voterState{term: l.term, vote: self.raftID(), commit: l.commit}
	write := func(t *env.Task) error { return q.writeState(t, p, false) }
	q.tasks.start(now, out, write, func(now env.Time, out *env.Outbox) {
		out.Logf(env.Warn, "%s and %s were missing or damaged: "+
			"this voter continues after epoch %d, the highest of all voters", stateFile, StateCopyFile, p.term)
		q.state.saved, q.state.hasVoted, q.lostVote = p, true, nil
		q.startRaft(now, out)
	})
}
