package quorum

import (
	"errors"
	"iter"
	"math/rand/v2"
	"time"

	"odradek/node/env"
)

// TickInterval is how often Tick must be called.
const TickInterval = 100 * time.Millisecond

// Timeouts of raft, in ticks. A follower that does not hear from a leader starts an election after
// one to two times electionTicks. (Kafka: controller.quorum.election.timeout.ms is 1000,
// controller.quorum.fetch.timeout.ms 2000.) A leader that does not hear from a majority resigns
// after one to two times electionTicks. An attempt to hand over begins the current period again.
const (
	electionTicks  = 10
	heartbeatTicks = 2
)

// MaxFrame is the largest frame passed to Owner.Send, in bytes. A snapshot is sent in one frame,
// so a voter that needs a snapshot larger than this cannot catch up.
const MaxFrame = 100 << 20

// Owner receives the committed records and sends the frames of a Quorum or an Observer. It may
// call the Quorum from within these methods, except for Tick and Receive.
type Owner interface {
	// Send sends a frame to another node. It may be lost. The frame is not modified afterwards.
	Send(to int32, frame []byte, out *env.Outbox)
	// Committed passes records in the order of the log, each once per process. first is the offset
	// of the first record, epoch that of the leader that proposed them. The records must not be
	// modified.
	Committed(now env.Time, first int64, records [][]byte, epoch int32, out *env.Outbox)
	// CommittedControl reports a batch of the quorum itself, in the same order. last is the offset of
	// its last record. A snapshot may end with such a batch.
	CommittedControl(now env.Time, last int64, epoch int32, out *env.Outbox)
	// Leading is called when this node has become the leader and accepts proposals. All records
	// committed earlier have been passed to Committed.
	Leading(now env.Time, epoch int32, out *env.Outbox)
	// Following is called when this node does not accept proposals, or no longer does. leader is a
	// node id, or -1 if none is known. Records that were proposed but not passed to Committed may
	// still be committed.
	Following(now env.Time, leader int32, epoch int32, out *env.Outbox)
	// LoadSnapshot replaces all records passed so far by those of a snapshot. end is the offset
	// after the last record that the snapshot covers. The next call of Committed has an offset of
	// at least end (control records leave gaps).
	LoadSnapshot(now env.Time, end int64, epoch int32, records iter.Seq[[]byte], out *env.Outbox)
	// Snapshot returns the records of the current state, including those of the last call of
	// Committed.
	Snapshot() iter.Seq[[]byte]
	// Failed is called once when the replica has stopped for good, usually because of a disk
	// error.
	Failed(now env.Time, err error, out *env.Outbox)
}

// Options describe the replica to open.
type Options struct {
	Dir       string   // <log dir>/__cluster_metadata-0
	ClusterID string   // frames of other clusters are dropped
	Self      Voter    // this node, with its directory id
	Voters    []Voter  // from the configuration; nil in a dynamic quorum
	History   *History // what this node knows to be committed; the replica checks and extends it. nil: nothing
	Owner     Owner
	Tasks     *env.Tasks
	Rand      *rand.Rand

	CheckRecord RecordCheck // for records of other nodes, before they are stored; may be nil

	// SegmentBytes is the size at which a segment ends; 0: 1 GiB. A snapshot frees only whole segments.
	SegmentBytes int64
}

// Errors of a Quorum.
var (
	// ErrNotLeader means that another node is the leader, or none.
	ErrNotLeader = errors.New("not the leader of the metadata quorum")
	// ErrBusy means that a change of the same kind is in progress, or too many records are not yet
	// committed.
	ErrBusy = errors.New("metadata quorum is busy")
	// ErrVoters means that a set of voters is invalid.
	ErrVoters = errors.New("invalid set of voters")
	// ErrTooLarge means that a proposal does not fit into a batch.
	ErrTooLarge = errors.New("metadata proposal is too large")
	// ErrLost means that durable data of this voter is missing or damaged. It must not vote under
	// its old identity: its directory needs a new id, and it has to be added to the quorum again.
	ErrLost = errors.New("metadata log is damaged or incomplete")
	// ErrFailed means that the voter has stopped.
	ErrFailed = errors.New("metadata log has stopped")
)
