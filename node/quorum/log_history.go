package quorum

import (
	"errors"
	"fmt"

	pb "go.etcd.io/raft/v3/raftpb"

	"odradek/node/record"
)

// The history of a node can be longer than its log: the log was lost or restored from a copy, and HistoryFile was
// not. It also is longer after each start, until a leader has told the voter what is committed.

// ErrBehind means that the log of the only voter ends before its history.
var ErrBehind = errors.New("the metadata log lacks committed records")

// mergeHistory adds the history of the checkpoint that was just read to that of this node, or returns the error of
// History.Compare.
func (l *metadataLog) mergeHistory() error {
	if l.entries.snapshot == nil {
		return nil
	}
	err := l.history.merge(&l.entries.snapshot.history)
	if errors.Is(err, ErrOldGeneration) {
		return ErrSuperseded // the history is that of a successor
	}
	return err
}

// checkSoleVoter returns ErrBehind if the log lacks committed records, and there is no other voter to send them.
// configured are the voters of an empty log.
func (l *metadataLog) checkSoleVoter(self Voter, configured []Voter) error {
	voters := l.entries.latestVoters()
	if voters == nil {
		voters = configured
	}
	if l.lacksCommitted() && len(voters) == 1 && voters[0].equals(self) {
		return fmt.Errorf("%w: it ends at offset %d, and had reached %d",
			ErrBehind, l.entries.endOffset(), l.history.End())
	}
	return nil
}

// lacksCommitted reports whether the log ends before records that this node knows to be committed. Such a voter
// must not become the leader.
func (l *metadataLog) lacksCommitted() bool { return l.entries.endOffset() < l.history.End() }

// isUnfitCandidate reports whether a message requests a vote for a log that ends before the history. This is the
// election restriction of Raft (section 5.4.1), applied to the history instead of the log.
func (l *metadataLog) isUnfitCandidate(m *pb.Message) bool {
	if (m.GetType() != pb.MsgVote && m.GetType() != pb.MsgPreVote) || !l.lacksCommitted() {
		return false
	}
	term := uint64(l.history.Position().Epoch.Number)
	return m.GetLogTerm() < term || (m.GetLogTerm() == term && m.GetIndex() < l.history.Index)
}

// checkLeader returns the error of History.Check if a message would replace committed records. Its sender was then
// elected by voters that have lost them, and may not have committed anything yet that shows in its position.
func (l *metadataLog) checkLeader(m *pb.Message, savedTerm uint64) error {
	if m.GetType() == pb.MsgSnap {
		c, err := checkpointOf(m.Snapshot)
		if err != nil {
			return err
		}
		return l.history.Compare(&c.history)
	}
	if m.GetTerm() < max(savedTerm, uint64(l.history.Position().Epoch.Number)) {
		return nil // a former leader may have entries that were never committed; raft refuses them
	}
	for _, e := range m.Entries {
		b, err := batchIn(e)
		if err == nil && b.BaseOffset() < l.history.End() {
			err = l.history.checkEpoch(epochOf(b))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// checkContinues returns ErrDivergedLog if a batch at the end offset of the log is from another log.
func (l *metadataLog) checkContinues(b record.Batch) error {
	e, last := epochOf(b), int32(l.entries.lastTerm())
	if e.Number < last || (e.Number > last && e.Checksum == 0) {
		return fmt.Errorf("%w: epoch %d continues at offset %d, where epoch %d ends",
			ErrDivergedLog, e.Number, e.Start, last)
	}
	return l.history.checkEpoch(e)
}
