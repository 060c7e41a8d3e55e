package quorum

import (
	"fmt"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"odradek/node/env"
	"odradek/node/probe"
)

// processReady carries out what raft asks for, one raft.Ready after the other:
//
//	conflicting entries are truncated | term and vote -> quorum-state | snapshot -> new checkpoint, log reset
//	entries -> log; the leader's appends and heartbeats are sent
//	all of it is durable: other messages are sent, committed entries are applied, raft continues
func (q *Quorum) processReady(now env.Time, out *env.Outbox) {
	for q.rawNode != nil && q.tasks.failed == nil {
		q.reportFollowing(now, out)
		if q.busy || !q.rawNode.HasReady() {
			break
		}
		q.busy, q.readyEnd, q.ready = true, -1, q.rawNode.Ready()
		q.startReady(now, out)
	}
	if q.log.entries.snapshotRequested && q.tasks.failed == nil && !q.busy {
		q.log.entries.snapshotRequested = false
		if err := q.applied.writeSnapshot(now, out, q.processReady); err != nil {
			out.Logf(env.Error,
				"cannot write a metadata snapshot for a voter that lags behind; it cannot catch up: %v", err)
		}
	}
}

// startReady makes term, vote and snapshot of the current Ready durable if they have changed, and
// then appends its entries.
func (q *Quorum) startReady(now env.Time, out *env.Outbox) {
	rd := &q.ready
	p, isNew := nextState(q.state.saved, rd)
	if !isNew && raft.IsEmptySnap(rd.Snapshot) && !q.log.entries.conflicts(rd.Entries) {
		q.appendReady(now, out)
		return
	}
	prepare := func(t *env.Task) error { return q.prepareReady(t, rd, p) }
	q.tasks.start(now, out, prepare, func(now env.Time, out *env.Outbox) {
		q.appendReady(now, out)
		q.processReady(now, out)
	})
}

// nextState returns the content of quorum-state after a Ready, and whether it differs from the
// saved one.
func nextState(saved voterState, rd *raft.Ready) (p voterState, isNew bool) {
	p = saved
	if !raft.IsEmptyHardState(rd.HardState) {
		p.term, p.vote = rd.HardState.GetTerm(), rd.HardState.GetVote()
	}
	for _, e := range rd.CommittedEntries {
		if e.GetType() == pb.EntryConfChangeV2 && e.GetIndex() > p.commit {
			p.commit = rd.CommittedEntries[len(rd.CommittedEntries)-1].GetIndex()
		}
	}
	return p, p != saved
}

// prepareReady truncates conflicting entries, saves the state, and installs a snapshot. The commit index in the state
// may cover the indexes of the conflicting entries: if they outlasted it in a crash, the next process would apply them.
func (q *Quorum) prepareReady(t *env.Task, rd *raft.Ready, p voterState) error {
	hasSnapshot := !raft.IsEmptySnap(rd.Snapshot)
	if !hasSnapshot && q.log.entries.conflicts(rd.Entries) {
		if err := q.truncate(t, rd.Entries[0].GetIndex()); err != nil {
			return err
		}
	}
	if err := q.saveState(t, p); err != nil || !hasSnapshot {
		return err
	}
	probe.When(len(rd.Entries) > 0, "quorum: a voter gets a snapshot together with entries")
	probe.Reach("quorum: a voter installs a snapshot")
	c, err := checkpointOf(rd.Snapshot)
	if err != nil {
		return err
	}
	return q.log.installCheckpoint(t, c)
}

// saveState writes quorum-state if it has changed.
func (q *Quorum) saveState(t *env.Task, p voterState) error {
	if p == q.state.saved {
		return nil
	}
	if err := q.writeState(t, p, false); err != nil {
		return err
	}
	q.state.saved, q.state.hasVoted = p, true
	return nil
}

// writeState writes a state to quorum-state and its copy.
func (q *Quorum) writeState(t *env.Task, p voterState, observes bool) error {
	votedFor, isKnown := q.voterByRaftID(p.vote)
	if p.vote != 0 && !isKnown {
		return fmt.Errorf("write %s: a vote for the unknown voter %x", stateFile, p.vote)
	}
	return q.state.write(t, p, votedFor, observes)
}

// truncate removes the entry with this index and all later ones from the log. They are never
// committed ones.
func (q *Quorum) truncate(t *env.Task, index uint64) error {
	probe.Reach("quorum: a voter truncates its log")
	to := q.log.entries.offsetAfter(index - 1)
	if to < q.applied.highWatermark || index <= q.applied.index {
		panic(fmt.Sprintf("quorum: the log is to be cut at %d, below its commit point %d", to, q.applied.highWatermark))
	}
	return q.log.truncate(t, index, to)
}

// appendReady appends the entries of the current Ready to the log and sends the messages that need
// not wait for the disk.
func (q *Quorum) appendReady(now env.Time, out *env.Outbox) {
	for _, r := range q.ready.Entries {
		if err := q.appendEntry(now, r, out); err != nil {
			q.tasks.fail(now, err, out)
			return
		}
	}
	q.sendMessages(q.ready.Messages, true, out)
	q.readyEnd = q.log.segments.End()
	if q.isReadyDurable() {
		q.finishReady(now, out)
	}
}

// isReadyDurable reports whether the entries of the current Ready are on disk.
func (q *Quorum) isReadyDurable() bool {
	return q.busy && q.tasks.failed == nil && q.readyEnd >= 0 && q.log.segments.Durable() >= q.readyEnd
}

// appendEntry appends one raft entry to the log.
func (q *Quorum) appendEntry(now env.Time, r *pb.Entry, out *env.Outbox) error {
	batch, err := batchIn(r)
	if err != nil {
		return err
	}
	if len(batch) == 0 {
		batch = leaderChangeBatch(position{q.log.segments.End(), int32(r.GetTerm())}, now.Wall, q.options.Self,
			q.applied.voters)
	}
	e, err := newEntry(r.GetIndex(), batch)
	if err != nil {
		return err
	}
	if e.raft.GetTerm() != r.GetTerm() || r.GetIndex() != q.log.entries.last()+1 {
		return fmt.Errorf("entry %d of term %d has a batch of epoch %d, and the last entry is %d",
			r.GetIndex(), r.GetTerm(), e.raft.GetTerm(), q.log.entries.last())
	}
	return q.log.append(now, e, out)
}

// finishReady is called when everything in the current Ready is durable.
func (q *Quorum) finishReady(now env.Time, out *env.Outbox) {
	rd := q.ready
	q.ready, q.readyEnd = raft.Ready{}, -1
	q.sendMessages(rd.Messages, false, out)
	q.apply(now, &rd, out)
	if q.tasks.failed == nil {
		q.callRaft(now, out, func() error { q.rawNode.Advance(rd); return nil })
	}
	q.busy = false
}

// maySendBeforeSync reports whether a message makes no statement about what this voter has on
// disk.
func maySendBeforeSync(m *pb.Message) bool {
	switch m.GetType() {
	case pb.MsgApp, pb.MsgHeartbeat, pb.MsgSnap:
		return true
	}
	return false
}

// sendMessages sends the messages that may leave before the sync of the current Ready if beforeSync
// is true, or else the other ones.
func (q *Quorum) sendMessages(all []*pb.Message, beforeSync bool, out *env.Outbox) {
	for _, m := range all {
		if maySendBeforeSync(m) == beforeSync {
			q.sendMessage(m, out)
		}
	}
}

// sendMessage sends a raft message to another voter.
func (q *Quorum) sendMessage(m *pb.Message, out *env.Outbox) {
	to, ok := q.voterByRaftID(m.GetTo())
	if !ok || q.Outdated() || q.log.isUnfitCandidate(m) {
		return
	}
	if !q.log.entries.fillEmptyEntries(m) {
		return
	}
	q.log.entries.addCommittedTerm(m)
	b, err := proto.Marshal(m)
	if err != nil {
		panic("quorum: " + err.Error())
	}
	q.peers.send(raftKind, to, b, out)
	// If the snapshot is lost, the receiver rejects the next append, and raft sends it again.
	if m.GetType() == pb.MsgSnap {
		q.rawNode.ReportSnapshot(m.GetTo(), raft.SnapshotFinish)
	}
}

// voterByRaftID returns the voter with a raft id.
func (q *Quorum) voterByRaftID(id uint64) (Voter, bool) {
	for _, v := range q.applied.voters {
		if v.raftID() == id {
			return v, true
		}
	}
	v, ok := q.peers.senders[id]
	return v, ok
}
