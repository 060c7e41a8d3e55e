package quorum

import (
	"errors"
	"fmt"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"odradek/node/env"
)

// allowedMessages are the types of raft messages that voters exchange.
var allowedMessages = []pb.MessageType{pb.MsgApp, pb.MsgAppResp, pb.MsgVote, pb.MsgVoteResp, pb.MsgPreVote,
	pb.MsgPreVoteResp, pb.MsgSnap, pb.MsgHeartbeat, pb.MsgHeartbeatResp, pb.MsgTimeoutNow}

// Receive handles a frame of another voter. Frames for another cluster or directory, and damaged
// ones, are dropped and counted (see Description). The error is that of History.Check if the
// frame was dropped because it would replace committed records.
func (q *Quorum) Receive(now env.Time, frame []byte, out *env.Outbox) error {
	if q.tasks.failed != nil || q.Outdated() {
		return nil
	}
	e, err := decodeEnvelope(frame)
	if err == nil && e.cluster != q.options.ClusterID {
		q.NoteOtherCluster(e.from.ID, e.cluster)
	}
	if err != nil || !q.peers.accepts(&e) {
		q.peers.dropped++
		return nil
	}
	q.peers.remember(e.from)
	if e.kind == helloKind {
		q.receiveHello(now, &e, out)
		return nil
	}
	if e.kind == termKind {
		q.receiveTermQuery(now, &e, out)
		return nil
	}
	m, err := decodeMessage(e.payload)
	if err != nil || m.GetFrom() != e.from.raftID() || m.GetTo() != q.options.Self.raftID() {
		q.peers.dropped++
		return nil
	}
	if err := q.log.checkLeader(m, q.state.saved.term); err != nil {
		return err
	}
	if err := q.options.CheckRecord.message(m); err != nil {
		q.tasks.failOnNewerFormat(now, err, out)
		return nil
	}
	if q.rawNode != nil && !q.log.isUnfitCandidate(m) {
		q.step(now, m, out)
	}
	return nil
}

// step passes a message to raft and carries out what raft asks for.
func (q *Quorum) step(now env.Time, m *pb.Message, out *env.Outbox) {
	q.detectMissingEntries(m)
	q.catchUpTarget.update(m, q.rawNode.BasicStatus().GetTerm())
	q.callRaft(now, out, func() error {
		err := q.rawNode.Step(m)
		if errors.Is(err, raft.ErrStepPeerNotFound) || errors.Is(err, raft.ErrProposalDropped) {
			return nil // a late response to a message of an earlier role
		}
		return err
	})
	isResponse := m.GetType() == pb.MsgAppResp || m.GetType() == pb.MsgHeartbeatResp
	if isResponse && q.leader.term != 0 && q.tasks.failed == nil {
		q.leader.recordFetch(now, m.GetFrom(), q.progress())
	}
	q.processReady(now, out)
}

// decodeMessage reads a raft message and checks what raft does not check itself.
func decodeMessage(b []byte) (*pb.Message, error) {
	m := &pb.Message{}
	if err := proto.Unmarshal(b, m); err != nil {
		return nil, fmt.Errorf("%w: %w", errFrame, err)
	}
	if !slices.Contains(allowedMessages, m.GetType()) || m.GetTerm() == 0 || m.GetTerm() > maxTerm {
		return nil, fmt.Errorf("%w: %v of term %d", errFrame, m.GetType(), m.GetTerm())
	}
	if m.GetType() == pb.MsgSnap {
		_, err := checkpointOf(m.Snapshot)
		return m, err
	}
	if len(m.Entries) > 0 && m.GetType() != pb.MsgApp {
		return nil, fmt.Errorf("%w: %v with entries", errFrame, m.GetType())
	}
	for i, e := range m.Entries {
		if err := checkEntry(e, m.GetIndex()+1+uint64(i), m.GetTerm()); err != nil {
			return nil, err
		}
	}
	return m, nil
}

// checkEntry checks that an entry of a leader is complete and consistent with its batch.
func checkEntry(e *pb.Entry, index, term uint64) error {
	hasKnownType := e.GetType() == pb.EntryNormal || e.GetType() == pb.EntryConfChangeV2
	if e.GetIndex() != index || e.GetTerm() > term || !hasKnownType {
		return fmt.Errorf("%w: entry %d of term %d", errFrame, e.GetIndex(), e.GetTerm())
	}
	b, err := batchIn(e)
	if err != nil {
		return err
	}
	if err := checkBatch(b, e.GetTerm()); err != nil {
		return fmt.Errorf("%w: entry %d: %w", errFrame, index, err)
	}
	voters, err := votersIn(b)
	if err == nil && (voters != nil) != (e.GetType() == pb.EntryConfChangeV2) {
		err = fmt.Errorf("%w: the type of entry %d does not match its batch", errFrame, index)
	}
	return err
}
