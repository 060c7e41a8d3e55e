package quorum

import (
	"errors"
	"fmt"

	pb "go.etcd.io/raft/v3/raftpb"
)

// The history of a node can be longer than its log: the log was lost or restored from a copy, and HistoryFile was
// not. It also is longer after each start, until a leader has told the voter what is committed.

// ErrBehind means that the log of the only voter ends before its history.
var ErrBehind = errors.New("the metadata log lacks committed records")

// adoptCheckpoint adds the history of a checkpoint to that of this node, or returns the error of History.Compare.
func (q *Quorum) adoptCheckpoint(c *checkpoint) error { return q.history.merge(&c.history) }

// checkOpened compares the log that was just read with the history of this node.
func (q *Quorum) checkOpened() error {
	if c := q.entries.snapshot; c != nil {
		if err := q.adoptCheckpoint(c); errors.Is(err, ErrOldGeneration) {
			return ErrSuperseded // the history is that of a successor
		} else if err != nil {
			return err
		}
	}
	voters := q.entries.latestVoters()
	if voters == nil {
		voters = q.options.Voters
	}
	if q.lacksCommitted() && !q.isObserver && len(voters) == 1 && voters[0].equals(q.options.Self) {
		return fmt.Errorf("%w: it ends at offset %d, and had reached %d",
			ErrBehind, q.entries.endOffset(), q.history.End())
	}
	return nil
}

// lacksCommitted reports whether the log ends before records that this node knows to be committed. Such a voter
// must not become the leader.
func (q *Quorum) lacksCommitted() bool { return q.entries.endOffset() < q.history.End() }

// isUnfitCandidate reports whether a message requests a vote for a log that ends before the history. This is the
// election restriction of Raft (section 5.4.1), applied to the history instead of the log.
func (q *Quorum) isUnfitCandidate(m *pb.Message) bool {
	if (m.GetType() != pb.MsgVote && m.GetType() != pb.MsgPreVote) || !q.lacksCommitted() {
		return false
	}
	term := uint64(q.history.Position().Epoch.Number)
	return m.GetLogTerm() < term || (m.GetLogTerm() == term && m.GetIndex() < q.history.Index)
}

// checkLeader returns the error of History.Check if a message would replace committed records. Its sender was then
// elected by voters that have lost them, and may not have committed anything yet that shows in its position.
func (q *Quorum) checkLeader(m *pb.Message) error {
	if m.GetType() == pb.MsgSnap {
		c, err := checkpointOf(m.Snapshot)
		if err != nil {
			return err
		}
		return q.history.Compare(&c.history)
	}
	if m.GetTerm() < max(q.entries.saved.term, uint64(q.history.Position().Epoch.Number)) {
		return nil // a former leader may have entries that were never committed; raft refuses them
	}
	for _, e := range m.Entries {
		b, err := batchIn(e)
		if err == nil && b.BaseOffset() < q.history.End() {
			err = q.history.checkEpoch(epochOf(b))
		}
		if err != nil {
			return err
		}
	}
	return nil
}
