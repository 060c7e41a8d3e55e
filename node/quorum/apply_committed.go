package quorum

import (
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
)

// leaderChangeBatch returns the batch for the empty entry that each new raft leader appends first.
// In the leader's own raft log the entry stays empty; fillEmptyEntries adds the batch before it is
// sent.
func (q *Quorum) leaderChangeBatch(term uint64, timestamp int64) record.Batch {
	return controlBatch(position{q.log.End(), int32(term)}, controlRecord(leaderChange, timestamp, encodeLeaderChange(q.options.Self, q.voters)))
}

// fillEmptyEntries puts the batches of empty entries (see leaderChangeBatch) into a message to
// another voter. It returns false if the entries were replaced in the meantime because this voter
// lost the leadership; the message must then not be sent.
func (q *Quorum) fillEmptyEntries(m *pb.Message) bool {
	for i, r := range m.Entries {
		if len(r.Data) > 0 {
			continue
		}
		e := q.entries.at(r.GetIndex())
		if e == nil || e.raft.GetTerm() != r.GetTerm() {
			return false
		}
		m.Entries = slices.Clone(m.Entries) // the slice may be shared with raft
		m.Entries[i] = e.raft
	}
	return true
}

// apply passes the committed entries of a Ready to the owner, after its snapshot if it has one.
func (q *Quorum) apply(now env.Time, rd *raft.Ready, out *env.Outbox) {
	if !raft.IsEmptySnap(rd.Snapshot) {
		q.resetToCheckpoint()
		q.loadSnapshot(now, out)
	}
	for _, r := range rd.CommittedEntries {
		if q.failed != nil {
			return
		}
		q.applyEntry(now, q.entries.at(r.GetIndex()), out)
	}
}

// applyEntry applies one committed entry: a change of voters here, records of data at the owner.
func (q *Quorum) applyEntry(now env.Time, e *entry, out *env.Outbox) {
	b := e.batch
	if err := q.history.add(b, e.raft.GetIndex()); err != nil {
		q.fail(now, err, out)
		return
	}
	q.applied, q.highWatermark, q.bytesSinceSnapshot = e.raft.GetIndex(), b.NextOffset(), q.bytesSinceSnapshot+int64(len(b))
	switch {
	case e.voters != nil:
		q.applyVoters(e.voters)
		q.clearOutdatedOnRemoval(q.applied, e.voters)
	case !b.IsControl():
		epoch := b.PartitionLeaderEpoch()
		if mutant.On("A23") && q.leaderTerm != 0 {
			epoch = int32(q.leaderTerm)
		}
		records, err := recordValues(b)
		if err != nil {
			q.fail(now, err, out)
			return
		}
		q.options.Owner.Committed(now, b.BaseOffset(), records, epoch, out)
	}
	if q.rawNode != nil {
		q.reportLeading(now, e, out)
	}
}

// reportLeading calls Owner.Leading once the leader has committed an entry of its own term. All
// entries of earlier terms are committed then, too.
func (q *Quorum) reportLeading(now env.Time, e *entry, out *env.Outbox) {
	s := q.rawNode.BasicStatus()
	if s.RaftState != raft.StateLeader || s.GetTerm() != e.raft.GetTerm() || q.leaderTerm == s.GetTerm() {
		return
	}
	q.leaderTerm, q.nextOffset, q.voterChangeEnd = s.GetTerm(), q.entries.endOffset(), 0
	q.reported = leadership{q.options.Self.ID, int32(q.leaderTerm)}
	q.fetchTimes = map[uint64]fetchTime{}
	q.options.Owner.Leading(now, int32(q.leaderTerm), out)
}

// reportFollowing calls Owner.Following if the leader or the term has changed since the last
// report.
func (q *Quorum) reportFollowing(now env.Time, out *env.Outbox) {
	s := q.rawNode.BasicStatus()
	if s.RaftState == raft.StateLeader && s.GetTerm() == q.leaderTerm {
		return
	}
	// A23 (Redpanda 3003): the commit index is checked before the term.
	if mutant.On("A23") && q.leaderTerm != 0 && q.highWatermark < q.nextOffset {
		return
	}
	is := leadership{-1, int32(s.GetTerm())}
	if v, ok := q.voterByRaftID(s.Lead); ok && s.RaftState != raft.StateLeader {
		is.leader = v.ID
	}
	q.leaderTerm = 0
	if is != q.reported {
		q.reported = is
		q.options.Owner.Following(now, is.leader, is.epoch, out)
	}
}
