package quorum

import (
	"errors"
	"sort"

	pb "go.etcd.io/raft/v3/raftpb"
)

// ErrSnapshot means that the requested records are older than the log. The reader needs the
// snapshot first.
var ErrSnapshot = errors.New("offset is before the start of the metadata log: the snapshot is needed")

// ReadCommitted returns committed batches for a node that does not vote. The first one contains
// the offset from. They have about max bytes, but there is at least one batch unless nothing new
// is committed. ErrSnapshot means that the reader needs the Snapshot first.
func (q *Quorum) ReadCommitted(from int64, max int) (batches []byte, err error) {
	base, _ := q.entries.base()
	if q.entries.snapshot == nil || from < q.entries.startOffset() || q.applied < base {
		return nil, ErrSnapshot
	}
	list := q.entries.list[:q.applied-base]
	first := sort.Search(len(list), func(i int) bool { return list[i].batch.NextOffset() > from })
	for _, e := range list[first:] {
		b := e.batch
		if len(batches) > 0 && len(batches)+len(b) > max {
			break
		}
		batches = append(batches, b...)
	}
	return batches, nil
}

// CaughtUp reports whether this node has applied everything that was committed, and could have
// been applied here, before it started. The node must not act on the metadata earlier: it would
// return to an old state. The end of the own log is not enough as a criterion, because the log may
// be lost or an older copy. So the leader's commit index counts, too.
func (q *Quorum) CaughtUp() bool {
	switch {
	case q.rawNode == nil || q.Outdated() || q.highWatermark < max(min(q.endAtOpen, q.log.End()), q.history.End()):
		return false
	case q.leaderTerm != 0:
		return true
	}
	term, err := q.entries.Term(q.applied)
	return err == nil && q.catchUpTarget.index > 0 && q.applied >= q.catchUpTarget.index && term >= q.catchUpTarget.term
}

// logPosition is the raft index that a voter must have applied to be caught up, and the least term
// of its last applied entry.
type logPosition struct{ index, term uint64 }

// setCatchUpTarget sets the target from the first message of a leader. The commit index in a
// heartbeat is one that this voter has acknowledged. An append can come earlier, from a new leader
// that does not know yet which entries of earlier terms are committed. Then the voter must also
// have applied an entry of the leader's own term.
func (q *Quorum) setCatchUpTarget(m *pb.Message) {
	if q.catchUpTarget.index > 0 || m.GetTerm() < q.rawNode.BasicStatus().GetTerm() {
		return
	}
	switch m.GetType() {
	case pb.MsgHeartbeat:
		q.catchUpTarget = logPosition{m.GetCommit(), 0}
	case pb.MsgApp:
		q.catchUpTarget = logPosition{m.GetCommit(), m.GetTerm()}
	}
}

// HighWatermark returns the offset after the last record that was committed and passed to the
// owner.
func (q *Quorum) HighWatermark() int64 { return q.highWatermark }

// Snapshot returns the latest checkpoint: the offset after its last record, that record's epoch,
// and the file, which must not be modified. ok is false if there is none.
func (q *Quorum) Snapshot() (end int64, epoch int32, file []byte, ok bool) {
	c := q.entries.snapshot
	if c == nil {
		return 0, 0, nil, false
	}
	return c.offset, c.epoch, c.file, true
}
