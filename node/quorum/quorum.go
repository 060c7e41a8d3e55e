package quorum

import (
	"go.etcd.io/raft/v3"

	"odradek/node/env"
)

// Quorum is the replica of one voter. It drives raft, and connects it with the parts below. Its
// methods are called from the steps of its owner.
type Quorum struct {
	options Options
	tasks   *taskRunner
	log     *metadataLog
	state   *stateFiles
	applied *applier
	peers   *peers

	founder  founder       // before the quorum exists
	lostVote *lostVote     // nil: term and vote are known
	leader   leaderState   // term 0: this voter is not the leader
	removal  removalReport // while it does not hear from a leader

	rawNode  *raft.RawNode // nil: this voter knows of no quorum, or has lost its vote
	ready    raft.Ready    // the current raft.Ready, which is being made durable
	busy     bool          // a Ready is being processed
	readyEnd int64         // end offset of the log with the entries of ready; -1: they are not written yet
	reported leadership    // the leader last reported to the owner

	ticks         int           // since the start
	startTick     int           // the tick at which raft was started
	campaignTicks int           // ticks until an election because the leader may have failed; 0: none
	endAtOpen     int64         // end offset of the log when it was opened
	catchUpTarget catchUpTarget // see CaughtUp; zero: no leader is known yet
}

func newQuorum(o Options, state *stateFiles, log *metadataLog) *Quorum {
	q := &Quorum{options: o, tasks: newTaskRunner(o), log: log, state: state, reported: leadership{-1, -1}}
	q.applied = &applier{owner: o.Owner, log: log, tasks: q.tasks}
	q.peers = &peers{clusterID: o.ClusterID, self: o.Self, owner: o.Owner, senders: map[uint64]Voter{}}
	q.founder = founder{
		peers: q.peers, history: log.history, configured: o.Voters,
		hellos: map[int32]receivedHello{}, otherClusters: map[int32]string{},
	}
	if c := log.candidate; c != nil {
		q.founder.candidate = LogEnd{c.epoch, c.offset}
		if o.Voters == nil {
			q.founder.configured = c.voters
		}
	}
	q.removal.self = o.Self
	log.entries.coversVoters = q.applied.coversVoters
	q.peers.remember(o.Self) // it may have voted for itself, and be removed in the same term
	if state.saved.vote != 0 {
		q.peers.remember(state.votedFor) // its identity is needed to write the files again
	}
	return q
}

// leadership is a leader, as reported to the owner.
type leadership struct {
	leader int32
	epoch  int32
}

// raftConfig returns the configuration of raft.
func (q *Quorum) raftConfig() *raft.Config {
	return &raft.Config{
		ID: q.options.Self.raftID(), Storage: &q.log.entries, Logger: logger{},
		ElectionTick: electionTicks, HeartbeatTick: heartbeatTicks,
		MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 64, MaxUncommittedEntriesSize: 64 << 20,
		CheckQuorum: true, PreVote: true,
		DisableProposalForwarding: true, StepDownOnRemoval: true,
	}
}

// Start starts the voter after Open. The only voter of a quorum becomes the leader at once.
func (q *Quorum) Start(now env.Time, out *env.Outbox) {
	switch {
	case q.lostVote != nil:
		q.applied.resetToCheckpoint()
		q.lostVote.query(q.peers, out)
		q.restoreVote(now, out)
	case q.log.entries.snapshot != nil:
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
	q.log.entries.initialState = q.state.saved
	q.applied.resetToCheckpoint()
	q.callRaft(now, out, func() error {
		node, err := raft.NewRawNode(q.raftConfig())
		if err != nil {
			return err
		}
		q.rawNode = node
		if len(q.applied.voters) == 1 && containsVoter(q.applied.voters, q.options.Self) {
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
	if q.rawNode == nil || q.tasks.failed != nil || q.busy || q.applied.snapshotting || q.leader.term != 0 {
		return false
	}
	isNew := !q.state.hasVoted && !q.mayBeVoter() && q.ticks > q.startTick+leaderWaitTicks
	return isNew || q.Outdated() || q.removal.isRemoved(&q.log.entries)
}

// IsRemoved reports whether the voter has applied its own removal.
func (q *Quorum) IsRemoved() bool {
	return q.rawNode != nil && q.state.hasVoted && len(q.applied.voters) > 0 && !q.mayBeVoter()
}

// mayBeVoter reports whether this node is a voter, or an entry in its log that is not yet applied
// makes it one.
func (q *Quorum) mayBeVoter() bool {
	self := q.options.Self
	return containsVoter(q.applied.voters, self) || q.log.entries.namesVoterAfter(q.applied.index, self)
}

// Tick must be called every TickInterval.
func (q *Quorum) Tick(now env.Time, out *env.Outbox) {
	q.ticks++
	q.tasks.retry(now, out)
	q.log.reappend(now, out)
	switch {
	case q.tasks.failed != nil, q.Outdated():
	case q.rawNode != nil:
		q.callRaft(now, out, func() error { q.rawNode.Tick(); return q.campaignIfDue() })
		q.processReady(now, out)
	case q.lostVote != nil:
		q.lostVote.query(q.peers, out)
	case q.ticks%heartbeatTicks == 0:
		q.sendHellos(now, out)
	}
}

// Drained must be called at the end of a batch of events. It syncs what was appended.
func (q *Quorum) Drained(now env.Time, out *env.Outbox) { q.log.drained(now, out) }

// logAdvanced is called when more of the log is durable.
func (q *Quorum) logAdvanced(now env.Time, out *env.Outbox) {
	if q.isReadyDurable() {
		q.finishReady(now, out)
		q.processReady(now, out)
	}
}

// Close saves and closes the log. No other method may be called afterwards.
func (q *Quorum) Close(t *env.Task) error { return q.log.close(t) }
