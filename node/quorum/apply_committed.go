package quorum

import (
	"go.etcd.io/raft/v3"

	"odradek/node/env"
)

// apply passes the committed entries of a Ready to the owner, after its snapshot if it has one.
func (q *Quorum) apply(now env.Time, rd *raft.Ready, out *env.Outbox) {
	if !raft.IsEmptySnap(rd.Snapshot) {
		q.applied.resetToCheckpoint()
		q.applied.loadSnapshot(now, out)
	}
	for _, r := range rd.CommittedEntries {
		if q.tasks.failed != nil {
			return
		}
		q.applyEntry(now, q.log.entries.at(r.GetIndex()), out)
	}
}

// applyEntry applies one committed entry: a change of voters here, records of data at the owner.
func (q *Quorum) applyEntry(now env.Time, e *entry, out *env.Outbox) {
	votersBefore := q.applied.voters
	records, err := q.applied.advance(e)
	if err != nil {
		q.tasks.fail(now, err, out)
		return
	}
	switch {
	case e.voters != nil:
		// Raft would take an empty change for the end of a joint configuration.
		if c := confChange(votersBefore, e.voters); len(c.Changes) > 0 {
			q.rawNode.ApplyConfChange(c)
		}
	case !e.batch.IsControl():
		epoch := e.batch.PartitionLeaderEpoch()
		q.options.Owner.Committed(now, e.batch.BaseOffset(), records, epoch, out)
	}
	q.reportLeading(now, e, out)
	q.applied.reportControl(now, e, out) // after Leading, so that observers learn of the leader with the batch
}

// reportLeading calls Owner.Leading once the leader has committed an entry of its own term. All
// entries of earlier terms are committed then, too.
func (q *Quorum) reportLeading(now env.Time, e *entry, out *env.Outbox) {
	s := q.rawNode.BasicStatus()
	if s.RaftState != raft.StateLeader || s.GetTerm() != e.raft.GetTerm() || q.leader.term == s.GetTerm() {
		return
	}
	q.leader = newLeaderState(s.GetTerm(), q.log.entries.endOffset())
	q.reported = leadership{q.options.Self.ID, int32(q.leader.term)}
	q.options.Owner.Leading(now, int32(q.leader.term), out)
}

// reportFollowing calls Owner.Following if the leader or the term has changed since the last
// report.
func (q *Quorum) reportFollowing(now env.Time, out *env.Outbox) {
	s := q.rawNode.BasicStatus()
	if s.RaftState == raft.StateLeader && s.GetTerm() == q.leader.term {
		return
	}
	is := leadership{-1, int32(s.GetTerm())}
	if v, ok := q.voterByRaftID(s.Lead); ok && s.RaftState != raft.StateLeader {
		is.leader = v.ID
	}
	q.leader.term = 0
	if is != q.reported {
		q.reported = is
		q.options.Owner.Following(now, is.leader, is.epoch, out)
	}
}
