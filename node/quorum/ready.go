package quorum

import (
	"errors"
	"fmt"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/storage"
)

// processReady carries out what raft asks for, one raft.Ready after the other:
//
//	term and vote -> quorum-state | snapshot -> new checkpoint, log reset | conflicting entries are truncated
//	entries -> log; the leader's appends and heartbeats are sent
//	all of it is durable: other messages are sent, committed entries are applied, raft continues
func (q *Quorum) processReady(now env.Time, out *env.Outbox) {
	for q.rawNode != nil && q.failed == nil {
		q.reportFollowing(now, out)
		if q.busy || !q.rawNode.HasReady() {
			break
		}
		q.busy, q.readyEnd, q.ready = true, -1, q.rawNode.Ready()
		q.startReady(now, out)
	}
	if q.entries.snapshotRequested && q.failed == nil && !q.busy {
		q.entries.snapshotRequested = false
		if err := q.writeSnapshot(now, out); err != nil {
			out.Logf(env.Error, "cannot write a metadata snapshot for a voter that lags behind; it cannot catch up: %v", err)
		}
	}
}

// startReady makes term, vote and snapshot of the current Ready durable if they have changed, and
// then appends its entries.
func (q *Quorum) startReady(now env.Time, out *env.Outbox) {
	rd := &q.ready
	p, isNew := q.nextState(rd)
	if !isNew && raft.IsEmptySnap(rd.Snapshot) && !q.conflicts(rd.Entries) {
		q.appendReady(now, out)
		return
	}
	q.startTask(now, out, func(t *env.Task) error { return q.prepareReady(t, rd, p) }, func(now env.Time, out *env.Outbox) {
		q.appendReady(now, out)
		q.processReady(now, out)
	})
}

// nextState returns the content of quorum-state after a Ready, and whether it differs from the
// saved one.
func (q *Quorum) nextState(rd *raft.Ready) (p voterState, isNew bool) {
	p = q.entries.saved
	if !raft.IsEmptyHardState(rd.HardState) {
		p.term, p.vote = rd.HardState.GetTerm(), rd.HardState.GetVote()
	}
	for _, e := range rd.CommittedEntries {
		if e.GetType() == pb.EntryConfChangeV2 && e.GetIndex() > p.commit {
			p.commit = rd.CommittedEntries[len(rd.CommittedEntries)-1].GetIndex()
		}
	}
	if mutant.On("G12") { // BookKeeper 2614: the vote is forgotten at a restart
		return p, false
	}
	return p, p != q.entries.saved
}

// conflicts reports whether new entries replace some that are in the log.
func (q *Quorum) conflicts(entries []*pb.Entry) bool {
	return len(entries) > 0 && entries[0].GetIndex() <= q.entries.last()
}

// prepareReady saves the state, and installs a snapshot or truncates conflicting entries.
func (q *Quorum) prepareReady(t *env.Task, rd *raft.Ready, p voterState) error {
	if err := q.saveState(t, p); err != nil {
		return err
	}
	if !raft.IsEmptySnap(rd.Snapshot) {
		return q.installSnapshot(t, rd.Snapshot)
	}
	if q.conflicts(rd.Entries) {
		return q.truncate(t, rd.Entries[0].GetIndex())
	}
	return nil
}

// saveState writes quorum-state if it has changed.
func (q *Quorum) saveState(t *env.Task, p voterState) error {
	if p == q.entries.saved || mutant.On("G12") {
		return nil
	}
	if err := q.writeStateFiles(t, p, false); err != nil {
		return err
	}
	q.entries.saved, q.hasVoted = p, true
	return nil
}

// truncate removes the entry with this index and all later ones from the log. They are never
// committed ones.
func (q *Quorum) truncate(t *env.Task, index uint64) error {
	to := q.entries.offsetAfter(index - 1)
	if mutant.On("G3") { // KAFKA-12460: the log is truncated below its high watermark
		to = q.entries.startOffset()
	} else if to < q.highWatermark || index <= q.applied {
		panic(fmt.Sprintf("quorum: the log is to be cut at %d, below its commit point %d", to, q.highWatermark))
	}
	t.Out().Logf(env.Info, "metadata log: truncated from offset %d to %d, where it differs from the leader's log", q.log.End(), to)
	err := awaitCallback(t, func(done func(env.Time, error, *env.Outbox)) { q.log.Truncate(t.Now(), to, t.Out(), done) })
	if err != nil {
		return fmt.Errorf("truncate the metadata log to offset %d: %w", to, err)
	}
	q.entries.truncate(index)
	return nil
}

// resetLog deletes the whole log and lets it start at an offset.
func (q *Quorum) resetLog(t *env.Task, at int64) error {
	err := awaitCallback(t, func(done func(env.Time, error, *env.Outbox)) { q.log.TruncateFully(t.Now(), at, t.Out(), done) })
	if err != nil {
		return fmt.Errorf("reset the metadata log to offset %d: %w", at, err)
	}
	return nil
}

// awaitCallback lets a task wait until a function has called done.
func awaitCallback(t *env.Task, begin func(done func(env.Time, error, *env.Outbox))) (err error) {
	ended := false
	begin(func(_ env.Time, e error, _ *env.Outbox) { ended, err = true, e })
	if err := t.Await(func() bool { return ended }); err != nil {
		return err
	}
	return err
}

// startTask runs a disk task of this voter and then calls done. If the disk is full, or the log still
// removes what a full disk did not store, the task is started again at the next tick. Any other error stops the voter.
func (q *Quorum) startTask(now env.Time, out *env.Outbox, job func(*env.Task) error, done func(env.Time, *env.Outbox)) {
	q.options.Tasks.Start(now, out, job, func(now env.Time, err error, out *env.Outbox) {
		switch {
		case errors.Is(err, env.ErrNoSpace), errors.Is(err, storage.ErrTruncating):
			q.retries = append(q.retries, func(now env.Time, out *env.Outbox) { q.startTask(now, out, job, done) })
		case err != nil && !errors.Is(err, env.ErrCancelled):
			q.fail(now, err, out)
		case err == nil && q.failed == nil:
			done(now, out)
		}
	})
}

// appendReady appends the entries of the current Ready to the log and sends the messages that need
// not wait for the disk.
func (q *Quorum) appendReady(now env.Time, out *env.Outbox) {
	for _, r := range q.ready.Entries {
		if err := q.appendEntry(now, r, out); err != nil {
			q.fail(now, err, out)
			return
		}
	}
	q.sendMessages(q.ready.Messages, true, out)
	q.readyEnd = q.log.End()
	if q.isReadyDurable() || mutant.On("B8") { // KAFKA-10533: records count as replicated before they are flushed
		q.finishReady(now, out)
	}
}

// isReadyDurable reports whether the entries of the current Ready are on disk.
func (q *Quorum) isReadyDurable() bool {
	return q.busy && q.failed == nil && q.readyEnd >= 0 && q.log.Durable() >= q.readyEnd
}

// appendEntry appends one raft entry to the log.
func (q *Quorum) appendEntry(now env.Time, r *pb.Entry, out *env.Outbox) error {
	batch, err := batchIn(r)
	if err != nil {
		return err
	}
	if len(batch) == 0 {
		batch = q.leaderChangeBatch(r.GetTerm(), now.Wall)
	}
	e, err := newEntry(r.GetIndex(), batch)
	if err != nil {
		return err
	}
	if e.raft.GetTerm() != r.GetTerm() || r.GetIndex() != q.entries.last()+1 {
		return fmt.Errorf("entry %d of term %d has a batch of epoch %d, and the last entry is %d", r.GetIndex(), r.GetTerm(), e.raft.GetTerm(), q.entries.last())
	}
	if err := q.log.AppendFollower(now, batch, out); err != nil {
		return fmt.Errorf("append to the metadata log: %w", err)
	}
	q.entries.list = append(q.entries.list, e)
	return nil
}

// finishReady is called when everything in the current Ready is durable.
func (q *Quorum) finishReady(now env.Time, out *env.Outbox) {
	rd := q.ready
	q.ready, q.readyEnd = raft.Ready{}, -1
	q.sendMessages(rd.Messages, false, out)
	q.apply(now, &rd, out)
	if q.failed == nil {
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
	if !ok || q.Outdated() || q.isUnfitCandidate(m) {
		return
	}
	if !q.fillEmptyEntries(m) {
		return
	}
	q.addCommittedTerm(m)
	b, err := proto.Marshal(m)
	if err != nil {
		panic("quorum: " + err.Error())
	}
	q.send(raftKind, to, b, out)
	if m.GetType() == pb.MsgSnap { // if the snapshot is lost, the receiver rejects the next append, and raft sends it again
		q.rawNode.ReportSnapshot(m.GetTo(), raft.SnapshotFinish)
	}
}

// send sends a frame to another voter.
func (q *Quorum) send(kind int8, to Voter, payload []byte, out *env.Outbox) {
	e := envelope{kind: kind, cluster: q.options.ClusterID, from: q.options.Self, to: to, payload: payload}
	q.options.Owner.Send(to.ID, e.encode(), out)
}

// voterByRaftID returns the voter with a raft id.
func (q *Quorum) voterByRaftID(id uint64) (Voter, bool) {
	for _, v := range q.voters {
		if v.raftID() == id {
			return v, true
		}
	}
	v, ok := q.senders[id] // a candidate or leader that is not in this log yet
	return v, ok
}
