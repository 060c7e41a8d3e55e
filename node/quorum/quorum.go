package quorum

import (
	"errors"
	"fmt"
	"slices"

	"go.etcd.io/raft/v3"

	"odradek/node/env"
	"odradek/node/storage"
)

// Quorum is the replica of one voter. Its methods are called from the steps of its owner.
type Quorum struct {
	options Options
	log     *storage.Log
	config  storage.Config
	entries entries
	history *History
	rawNode *raft.RawNode // nil: this voter is empty and does not know of an existing quorum

	hasVoted      bool                    // the quorum-state file exists, and is that of a voter
	demoted       bool                    // the quorum-state file says that this node was a voter and became an observer
	removedBefore int64                   // another voter says that this one was removed before this offset; 0: none does
	isObserver    bool                    // the log contains only committed entries
	senders       map[uint64]Voter        // nodes that have sent a frame, by raft id
	hellos        map[int32]receivedHello // by node id; only while this voter is empty
	otherClusters map[int32]string        // cluster ids that differ from this one, by node id; only while this voter is empty
	ticks         int                     // since the start
	startTick     int                     // the tick at which raft was started
	campaignTicks int                     // ticks until an election because the leader may have failed; 0: none
	bootstrapping bool                    // the first checkpoint is being written

	stateSequence  uint64    // of the last write of quorum-state
	staleStateFile string    // quorum-state or its copy, if Open found it missing, damaged or older than the other
	lostVote       *lostVote // nil: term and vote are known

	ready    raft.Ready // the current raft.Ready, which is being made durable
	busy     bool       // a Ready is being processed, or a pulled snapshot installed
	readyEnd int64      // end offset of the log with the entries of ready; -1: they are not written yet

	voters         []Voter              // as of the last applied entry
	applied        uint64               // index of the last entry that was passed to the owner
	highWatermark  int64                // offset after the last applied entry
	endAtOpen      int64                // end offset of the log when it was opened
	catchUpTarget  logPosition          // see CaughtUp; zero: no leader is known yet
	leaderTerm     uint64               // the term in which the owner may propose; 0: this voter is not the leader
	nextOffset     int64                // leader: the offset of the next proposal
	voterChangeEnd int64                // leader: the offset after the last proposed change of voters
	reported       leadership           // the leader last reported to the owner
	fetchTimes     map[uint64]fetchTime // leader: when each voter last responded, by raft id

	retries      []func(env.Time, *env.Outbox) // tasks that failed because the disk was full; started again at the next tick
	mustReappend bool                          // the disk was full: the end of the log has to be appended again

	bytesSinceSnapshot int64 // size of the batches applied since the last snapshot
	snapshotting       bool  // a snapshot of the owner's state is being written
	droppedFrames      int64 // see DroppedFrames
	failed             error // why the voter has stopped; nil: it runs
}

// leadership is a leader, as reported to the owner.
type leadership struct {
	leader int32
	epoch  int32
}

// raftConfig returns the configuration of raft.
func (q *Quorum) raftConfig() *raft.Config {
	return &raft.Config{
		ID: q.options.Self.raftID(), Storage: &q.entries, Logger: logger{},
		ElectionTick: electionTicks, HeartbeatTick: heartbeatTicks,
		MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 64, MaxUncommittedEntriesSize: 64 << 20,
		CheckQuorum: checkQuorumEnabled(), PreVote: true,
		DisableProposalForwarding: true, StepDownOnRemoval: true,
	}
}

// Start starts the voter after Open. The only voter of a quorum becomes the leader at once.
func (q *Quorum) Start(now env.Time, out *env.Outbox) {
	switch {
	case q.lostVote != nil:
		q.resetToCheckpoint()
		q.queryTerms(out)
		q.restoreVote(now, out)
	case q.entries.snapshot != nil:
		q.startRaft(now, out)
	default:
		q.sendHellos(now, out)
	}
}

// leaderWaitTicks is how long an empty voter waits for a leader before it concludes that it is not
// a voter. If it is one whose log was deleted, the heartbeat of the leader reveals the lost
// entries (see outdated.go).
const leaderWaitTicks = 2 * heartbeatTicks

// startRaft starts raft with what is on disk.
func (q *Quorum) startRaft(now env.Time, out *env.Outbox) {
	q.startTick = q.ticks
	q.resetToCheckpoint()
	q.callRaft(now, out, func() error {
		node, err := raft.NewRawNode(q.raftConfig())
		if err != nil {
			return err
		}
		q.rawNode = node
		if len(q.voters) == 1 && containsVoter(q.voters, q.options.Self) {
			return node.Campaign()
		}
		return nil
	})
	q.processReady(now, out)
}

// ShouldObserve reports whether this node should continue as an observer, because it is not a
// voter or must not vote: it was removed, it lacks entries that it had acknowledged, or it is new
// and the quorum already exists. The owner then calls PrepareObserving, Close and MakeObserver,
// and opens an Observer in the same directory, until the log names this node as a voter.
func (q *Quorum) ShouldObserve() bool {
	if q.rawNode == nil || q.failed != nil || q.busy || q.snapshotting || q.leaderTerm != 0 {
		return false
	}
	return q.Outdated() || q.isRemovedByOthers() || !q.hasVoted && !q.mayBeVoter() && q.ticks > q.startTick+leaderWaitTicks
}

// IsRemoved reports whether the voter has applied its own removal.
func (q *Quorum) IsRemoved() bool {
	return q.rawNode != nil && q.hasVoted && len(q.voters) > 0 && !q.mayBeVoter()
}

// mayBeVoter reports whether this node is a voter, or an entry in its log that is not yet applied
// makes it one.
func (q *Quorum) mayBeVoter() bool {
	return containsVoter(q.voters, q.options.Self) || slices.ContainsFunc(q.entries.list, func(e *entry) bool {
		return containsVoter(e.voters, q.options.Self) && e.raft.GetIndex() > q.applied
	})
}

// Tick must be called every TickInterval.
func (q *Quorum) Tick(now env.Time, out *env.Outbox) {
	q.ticks++
	q.retryAfterFullDisk(now, out)
	switch {
	case q.failed != nil, q.Outdated():
	case q.rawNode != nil:
		q.callRaft(now, out, func() error { q.rawNode.Tick(); return q.campaignIfDue() })
		q.processReady(now, out)
	case q.lostVote != nil:
		q.queryTerms(out)
	case q.ticks%heartbeatTicks == 0:
		q.sendHellos(now, out)
	}
}

// Drained must be called at the end of a batch of events. It syncs what was appended.
func (q *Quorum) Drained(now env.Time, out *env.Outbox) {
	if q.failed == nil {
		q.log.Drained(now, out)
	}
}

// LogAdvanced is called by the log when more of it is durable.
func (q *Quorum) LogAdvanced(now env.Time, out *env.Outbox) {
	switch {
	case q.isObserver:
		q.applyDurable(now, out)
	case q.isReadyDurable():
		q.finishReady(now, out)
		q.processReady(now, out)
	}
}

// LogFailed is called by the log when a write has failed. The contents of the disk are then
// unknown, so the voter stops. A full disk is an exception, see retryAfterFullDisk.
func (q *Quorum) LogFailed(now env.Time, err error, out *env.Outbox) {
	if errors.Is(err, env.ErrNoSpace) && q.log != nil && q.log.StopError() == nil {
		q.mustReappend = true
		return
	}
	q.fail(now, err, out)
}

// fail stops the voter for good.
func (q *Quorum) fail(now env.Time, err error, out *env.Outbox) {
	if q.failed != nil || q.log == nil {
		return
	}
	q.failed = fmt.Errorf("%w: %w", ErrFailed, err)
	q.options.Owner.Failed(now, q.failed, out)
}

// Failed returns the reason why the voter has stopped, or nil.
func (q *Quorum) Failed() error { return q.failed }

// Close saves and closes the log. No other method may be called afterwards.
func (q *Quorum) Close(t *env.Task) error {
	if q.failed == nil {
		q.failed = fmt.Errorf("%w: it is closed", ErrFailed)
	}
	return q.log.Close(t)
}
