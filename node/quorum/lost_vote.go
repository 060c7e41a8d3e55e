package quorum

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"

	"odradek/node/env"
	"odradek/node/mutant"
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

// checkVoteKnown finds out whether term and vote are lost: there is no file with them, or only a
// copy that is older than the log. Otherwise it brings both files up to date. savedTerm is the term
// that was read.
func (q *Quorum) checkVoteKnown(t *env.Task, savedTerm uint64) error {
	isOlder := q.hasVoted && savedTerm < q.entries.saved.term
	switch {
	case isOlder && q.staleStateFile != stateFile: // the node got these entries as an observer
		return q.rewriteStateFiles(t)
	case (q.hasVoted && !isOlder) || q.demoted || q.log.End() == 0 || mutant.On("G12"):
		return q.repairStateFiles(t)
	}
	// A change of voters is proposed only after the one before it is committed.
	l := &lostVote{nonce: q.options.Rand.Uint64(), term: q.entries.saved.term}
	before, latest, latestIndex := q.entries.snapshot.voters, q.entries.snapshot.voters, uint64(0)
	for _, e := range q.entries.list {
		if e.voters != nil {
			before, l.commit = latest, latestIndex
			latest, latestIndex = e.voters, e.raft.GetIndex()
		}
	}
	l.voters = slices.Concat(before, latest)
	for _, v := range l.voters {
		if v.ID != q.options.Self.ID && !containsVoter(l.missing, v) {
			l.missing = append(l.missing, v)
		}
	}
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

// queryTerms asks the voters that have not responded yet.
func (q *Quorum) queryTerms(out *env.Outbox) {
	m := termQuery{nonce: q.lostVote.nonce, term: -1}
	for _, v := range q.lostVote.missing {
		q.send(termKind, v, m.encode(), out)
	}
}

// receiveTermQuery handles a query or its response. A response does not count if it names a voter
// that this one does not know: that may have been the candidate.
func (q *Quorum) receiveTermQuery(now env.Time, e *envelope, out *env.Outbox) {
	m, err := decodeTermQuery(e.payload)
	if err != nil {
		q.droppedFrames++
		return
	}
	if m.term < 0 {
		m.term, m.voters = int64(q.entries.saved.term), raftIDs(q.entries.latestVoters())
		if q.rawNode != nil {
			m.term = int64(q.rawNode.BasicStatus().GetTerm())
		}
		q.send(termKind, e.from, m.encode(), out)
		return
	}
	l := q.lostVote
	if l == nil || m.nonce != l.nonce || !containsVoter(l.missing, e.from) {
		return
	}
	known := raftIDs(l.voters)
	if slices.ContainsFunc(m.voters, func(id uint64) bool { return !slices.Contains(known, id) }) {
		return
	}
	l.term = max(l.term, uint64(m.term))
	l.missing = slices.DeleteFunc(l.missing, e.from.equals)
	q.restoreVote(now, out)
}

// restoreVote saves the highest term and starts raft, if all voters have responded. The vote for this
// voter keeps it from voting in that term.
func (q *Quorum) restoreVote(now env.Time, out *env.Outbox) {
	l, self := q.lostVote, q.options.Self
	if len(l.missing) > 0 {
		return
	}
	q.senders[self.raftID()] = self
	p := voterState{term: l.term, vote: self.raftID(), commit: l.commit}
	q.startTask(now, out, func(t *env.Task) error { return q.writeStateFiles(t, p, false) }, func(now env.Time, out *env.Outbox) {
		out.Logf(env.Warn, "%s and %s were missing or damaged: this voter continues after epoch %d, the highest of all voters",
			stateFile, StateCopyFile, p.term)
		q.entries.saved, q.hasVoted, q.lostVote = p, true, nil
		q.startRaft(now, out)
	})
}
