package partition

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/storage"
	"odradek/node/storage/loss"
)

// Partition is one replica of a partition.
//
// Invariant: log.Start() <= highWatermark <= log.AckLimit(), except while the log is being truncated.
type Partition struct {
	nodeID               int32 // of this broker
	owner                Owner
	maxLag               time.Duration // replica.lag.time.max.ms
	log                  *storage.Log
	state                State
	highWatermark        int64
	notifiedStart        int64           // log start offset that watchers were last notified of
	failure              error           // why the log has stopped, or the replica was closed; nil: neither
	loss                 loss.State      // while it is pending the replica may neither lead nor follow
	committedTruncations int             // truncations below the high watermark
	refusedEpoch         int32           // leader epoch in which the replica refused to truncate its log; -1: none
	copiedPurgeID        uint64          // Response.PurgeID of all records in the log; 0: there is no such id
	durableWaiters       waitlist        // for acks=1
	commitWaiters        waitlist        // for acks=all
	startWaiters         waitlist        // for the log start offsets of all replicas
	watchers             watchlist       // consumers' fetches, notified when records are committed
	followerWatchers     watchlist       // followers' fetches, notified when records are written
	lastReading          int64           // of the high watermark; only for a mutant
	verifications        []*Verification // of transactions that are about to begin
	verified             *Verification   // while the batches that waited for it are appended
	leading              leaderState
	lastAttempt          uint64 // Proposal.Attempt of the last proposal sent
	following            followerState
}

// New returns a replica without an owner and a log; SetOwner and Attach give it these.
func New(me int32) *Partition {
	return &Partition{nodeID: me, refusedEpoch: -1, state: State{Leader: -1, LeaderEpoch: -1, PartitionEpoch: -1}}
}

// SetOwner sets the owner, and how long a follower may lag before it leaves the ISR.
func (p *Partition) SetOwner(o Owner, maxLag time.Duration) { p.owner, p.maxLag = o, maxLag }

// Loss returns the state of the replica's storage loss. A replica with a pending loss neither leads nor
// follows until the metadata has removed it from ISR and ELR; then it follows. The owner has to request
// that from the controller. A loss that opening the log has found is recorded before Attach.
func (p *Partition) Loss() *loss.State { return &p.loss }

// Attach gives the replica its opened log. The records in it are durable. If this is the only
// replica they are committed; otherwise the high watermark is that of the last checkpoint.
func (p *Partition) Attach(now env.Time, l *storage.Log) {
	known := p.highWatermark // while the log was closed
	// An older copy of the files may have records that were truncated since.
	if known > l.End() || p.loss.IsFlagged() {
		known = 0
		p.following.reset(&p.state, &p.state)
	}
	p.log, p.copiedPurgeID = l, 0
	p.notifiedStart = l.Start()
	p.highWatermark = l.Start()
	if !mutant.On("A18") { // KAFKA-769, KAFKA-1647: the checkpoint is lost on a hard restart
		p.highWatermark = max(p.highWatermark, min(max(l.HighWatermark(), known), l.End()))
	}
	p.releaseLoss()
	p.startLeaderEpoch()
	p.updateHighWatermark(now)
	p.notifyFetchReady()
}

// AttachClosed gives the replica a summary of its closed log. Until Attach only the offsets of the
// log are used.
func (p *Partition) AttachClosed(l *storage.Log) {
	p.log = l
	p.startLeaderEpoch()
}

// Log returns the log, or the summary of a closed one, or nil before Attach.
func (p *Partition) Log() *storage.Log { return p.log }

// State returns the metadata that was last applied.
func (p *Partition) State() State { return p.state }

// HighWatermark returns the offset below which all records are committed, as far as this replica
// knows.
func (p *Partition) HighWatermark() int64 { return p.highWatermark }

// LastStable returns the offset below which a read_committed consumer may read (KIP-98). Without
// transactions it is the high watermark. The replica must have a log.
func (p *Partition) LastStable() int64 {
	if mutant.On("E2") { // KAFKA-9807: the high watermark is read twice, and moves in between
		first := min(p.lastReading, p.highWatermark)
		if p.lastReading = p.highWatermark; p.log.LastStable(first) == first {
			return p.highWatermark
		}
	}
	return p.log.LastStable(p.highWatermark)
}

// Leads reports whether this replica leads. A replica whose log has to be repaired first does not,
// because its epochs and producers are not known.
func (p *Partition) Leads() bool {
	return p.state.Leader == p.nodeID && !p.loss.IsPending() && (p.log == nil || !p.log.StateIncomplete())
}

// Follows reports whether this replica follows another one, so that consumers may read the
// committed records from it (KIP-392).
func (p *Partition) Follows() bool {
	return p.state.Leader >= 0 && p.state.Leader != p.nodeID && slices.Contains(p.state.Replicas, p.nodeID) &&
		!p.loss.IsPending() && p.failure == nil && p.log != nil && !p.following.truncating
}

// LogRepaired is called when damaged records were restored. The replica may lead now.
func (p *Partition) LogRepaired(now env.Time) {
	p.startLeaderEpoch()
	p.updateFollowers(now)
	p.updateHighWatermark(now)
	p.notifyFetchReady()
	p.notifyWatchers()
}

// Failure returns why the log has stopped, or nil.
func (p *Partition) Failure() error { return p.failure }

// Apply applies replayed metadata. If the leader or the leader epoch has changed, all waiters get
// an error: the replica cannot know any more whether their records will be committed.
func (p *Partition) Apply(now env.Time, s State, out *env.Outbox) {
	old := p.state
	if mutant.On("A22") && old.Leader == p.nodeID && s.Leader < 0 { // KAFKA-14296: it still leads during controlled shutdown
		return
	}
	moved := s.Leader != old.Leader || s.LeaderEpoch != old.LeaderEpoch ||
		(mutant.On("G7") && s.PartitionEpoch != old.PartitionEpoch) // KAFKA-13790: it counts as a new leader epoch
	p.state = s
	p.releaseLoss()
	if moved {
		p.FailWaiters(kerr.NotLeaderForPartition)
		p.following.reset(&old, &s)
		p.leading = leaderState{}
		p.startLeaderEpoch()
		if mutant.On("A1") && !p.Leads() && p.log != nil { // KIP-101: a new follower truncates to its high watermark
			p.truncate(now, p.highWatermark, false, nil, out)
		}
	}
	p.leading.clearDecided(&old, &s)
	p.updateFollowers(now)
	p.updateHighWatermark(now)
	p.notifyFetchReady()
	p.followerWatchers.notify() // a follower that left the ISR has to fetch to join again
}

// releaseLoss lets a replica that lost records follow, once it is in neither ISR nor ELR.
func (p *Partition) releaseLoss() {
	s := &p.state
	if s.LeaderEpoch >= 0 && s.Leader != p.nodeID && !slices.Contains(s.ISR, p.nodeID) && !slices.Contains(s.ELR, p.nodeID) {
		p.loss.Release()
	}
}

// CheckEpoch returns an error if a request has another leader epoch than the current one. Epoch -1
// is not checked (KIP-320).
func (p *Partition) CheckEpoch(epoch int32) error {
	switch {
	case epoch == -1 || epoch == p.state.LeaderEpoch:
		return nil
	case epoch < p.state.LeaderEpoch:
		return kerr.FencedLeaderEpoch
	}
	return kerr.UnknownLeaderEpoch
}

// LogAdvanced is called, after Attach, when records were written or became durable, when the start of
// the log has moved, and when a truncation is done.
func (p *Partition) LogAdvanced(now env.Time, out *env.Outbox) {
	p.startFollowerLag(now)
	p.startLeaderEpoch()
	p.updateHighWatermark(now) // before the waiters are called: they may use the high watermark
	p.FollowLeaderStart(now, out)
	p.durableWaiters.complete(p.log.AckLimit(), nil)
	p.notifyFollowers()
	if start := p.log.Start(); start != p.notifiedStart {
		p.notifiedStart = start
		p.notifyWatchers()
	}
	p.notifyFetchReady()
}

// LogFailed is called, after Attach, when a write or sync failed. Waiters get an error, because their
// records are truncated or the log has stopped.
func (p *Partition) LogFailed(_ env.Time, err error, _ *env.Outbox) {
	if p.log.StopError() != nil {
		p.failure = err
	}
	p.FailWaiters(kerr.KafkaStorageError)
}

// Close ends the replica, because the topic is deleted or the node stops. Waiters get the reason.
func (p *Partition) Close(reason error) {
	p.failure = reason
	p.FailWaiters(reason)
}

// FailWaiters ends all waits with an error.
func (p *Partition) FailWaiters(err error) {
	p.durableWaiters.fail(err)
	p.commitWaiters.fail(err)
	p.startWaiters.fail(err)
	p.endVerifications(err)
	p.notifyWatchers()
}
