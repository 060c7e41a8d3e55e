package quorum

import (
	"errors"
	"sort"

	pb "go.etcd.io/raft/v3/raftpb"

	"odradek/node/env"
)

// ErrSnapshot means that the requested records are older than the log. The reader needs the
// snapshot first.
var ErrSnapshot = errors.New("offset is before the start of the metadata log: the snapshot is needed")

// ReadCommitted returns committed batches for a node that does not vote. The first one contains
// the offset from. They have about max bytes, but there is at least one batch unless nothing new
// is committed. ErrSnapshot means that the reader needs the Snapshot first.
func (q *Quorum) ReadCommitted(from int64, max int) (batches []byte, err error) {
	base, _ := q.log.entries.base()
	if q.log.entries.snapshot == nil || from < q.log.entries.startOffset() || q.applied.index < base {
		return nil, ErrSnapshot
	}
	list := q.log.entries.list[:q.applied.index-base]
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
	knownEnd := max(min(q.endAtOpen, q.log.segments.End()), q.log.history.End())
	switch {
	case q.rawNode == nil || q.Outdated() || q.applied.highWatermark < knownEnd:
		return false
	case q.leader.term != 0:
		return true
	}
	term, err := q.log.entries.Term(q.applied.index)
	target := q.catchUpTarget
	return err == nil && target.index > 0 && q.applied.index >= target.index && term >= target.term
}

// catchUpTarget is the raft index that a voter must have applied to be caught up, and the least term
// of its last applied entry.
type catchUpTarget struct{ index, term uint64 }

// update sets the target from the first message of a leader. The commit index in a
// heartbeat is one that this voter has acknowledged. An append can come earlier, from a new leader
// that does not know yet which entries of earlier terms are committed. Then the voter must also
// have applied an entry of the leader's own term.
func (c *catchUpTarget) update(m *pb.Message, ownTerm uint64) {
	if c.index > 0 || m.GetTerm() < ownTerm {
		return
	}
	switch m.GetType() {
	case pb.MsgHeartbeat:
		*c = catchUpTarget{m.GetCommit(), 0}
	case pb.MsgApp:
		*c = catchUpTarget{m.GetCommit(), m.GetTerm()}
	}
}

// HighWatermark returns the offset after the last record that was committed and passed to the
// owner.
func (q *Quorum) HighWatermark() int64 { return q.applied.highWatermark }

// Snapshot returns the latest checkpoint: the offset after its last record, that record's epoch,
// and the file, which must not be modified. ok is false if there is none.
func (q *Quorum) Snapshot() (end int64, epoch int32, file []byte, ok bool) {
	c := q.log.entries.snapshot
	if c == nil {
		return 0, 0, nil, false
	}
	return c.offset, c.epoch, c.file, true
}

// BytesSinceSnapshot returns the size of the batches applied since the last snapshot. The owner
// compares it with metadata.log.max.record.bytes.between.snapshots (20 MiB).
func (q *Quorum) BytesSinceSnapshot() int64 { return q.applied.bytesSinceSnapshot }

// TakeSnapshot writes the state that Owner.Snapshot returns as a checkpoint. Once it is durable,
// the log before it and older checkpoints are deleted. ErrBusy means that another snapshot is
// being written.
func (q *Quorum) TakeSnapshot(now env.Time, out *env.Outbox) error {
	return q.applied.takeSnapshot(now, out, q.processReady)
}
