package partition

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/probe"
	"odradek/node/storage"
	"odradek/node/storage/loss"
)

// Partition is one replica of a partition. It applies the metadata and the progress of the log to both of its
// roles, and appends the batches of clients.
type Partition struct {
	local         localReplica
	leader        Leader
	follower      Follower
	watchers      watchers
	verifications verifications
	notifiedStart int64 // log start offset that watchers were last notified of
}

// New returns a replica without an owner and a log; SetOwner and Attach give it these.
func New(nodeID int32) *Partition {
	noState := State{Leader: -1, LeaderEpoch: -1, PartitionEpoch: -1}
	p := &Partition{local: localReplica{nodeID: nodeID, observer: noObserver{}, state: noState, fetchedEpoch: -1}}
	p.leader = Leader{local: &p.local, watchers: &p.watchers}
	p.follower = Follower{local: &p.local, watchers: &p.watchers, onTruncated: p.resume, refusedEpoch: -1}
	return p
}

// Leader returns the role with which the replica serves its followers.
func (p *Partition) Leader() *Leader { return &p.leader }

// Follower returns the role with which the replica copies the log of its leader.
func (p *Partition) Follower() *Follower { return &p.follower }

// SetOwner sets the owner, and how long a follower may lag before it leaves the ISR.
func (p *Partition) SetOwner(o Owner, maxLag time.Duration) {
	p.local.owner, p.leader.maxLag = o, maxLag
}

// Loss returns the state of the replica's storage loss. A replica with a pending loss neither leads nor
// follows until the metadata show that it is in neither ISR nor ELR, and is not joining the ISR; then it follows.
// The owner has to request that from the controller. A loss that opening the log has found is recorded before Attach.
func (p *Partition) Loss() *loss.State { return &p.local.loss }

// AssumeFetched is called after Apply if the replica replaces another one of this process. That one may have fetched
// in the current leader epoch, so a loss stays pending until the next.
func (p *Partition) AssumeFetched() { p.local.fetchedEpoch = p.local.state.LeaderEpoch }

// Attach gives the replica its opened log. The records in it are durable. If this is the only
// replica they are committed; otherwise the high watermark is that of the last checkpoint.
func (p *Partition) Attach(now env.Time, l *storage.Log) {
	known := p.local.highWatermark // while the log was closed
	// An older copy of the files may have records that were truncated since.
	if known > l.End() || p.local.loss.IsFlagged() {
		known = 0
		p.follower.reset()
	}
	p.local.log, p.follower.copiedPurgeID = l, 0
	p.notifiedStart = l.Start()
	p.local.highWatermark = max(l.Start(), min(max(l.HighWatermark(), known), l.End()))
	p.local.observer.Attached()
	p.local.releaseLoss()
	p.resume(now)
}

// resume lets the replica lead or follow, after its log was opened or truncated.
func (p *Partition) resume(now env.Time) {
	p.checkUploaded(now)
	p.leader.startEpoch()
	p.updateHighWatermark(now)
	p.follower.notifyFetchReady()
}

// updateHighWatermark recomputes the high watermark, as the role of the replica requires.
func (p *Partition) updateHighWatermark(now env.Time) {
	if p.Leads() {
		p.leader.updateHighWatermark(now)
	} else if p.local.log != nil {
		p.follower.followHighWatermark()
	}
}

// AttachClosed gives the replica a summary of its closed log. Until Attach only the offsets of the
// log are used.
func (p *Partition) AttachClosed(l *storage.Log) {
	p.local.log = l
	p.leader.startEpoch()
}

// Log returns the log, or the summary of a closed one, or nil before Attach.
func (p *Partition) Log() *storage.Log { return p.local.log }

// State returns the metadata that was last applied.
func (p *Partition) State() State { return p.local.state }

// HighWatermark returns the offset below which all records are committed, as far as this replica
// knows.
func (p *Partition) HighWatermark() int64 { return p.local.highWatermark }

// LastStable returns the offset below which a read_committed consumer may read (KIP-98). Without
// transactions it is the high watermark. The replica must have a log.
func (p *Partition) LastStable() int64 { return p.local.lastStable() }

// Leads reports whether this replica leads. A replica whose log has to be repaired first does not,
// because its epochs and producers are not known.
func (p *Partition) Leads() bool { return p.local.leads() }

// EndLeaderEpoch keeps an elected replica from leading until the metadata have another leader epoch. Its log may have
// lost records, and no offset is given out twice in one epoch. The owner has to request the new epoch.
func (p *Partition) EndLeaderEpoch() { p.local.needsNewEpoch = p.local.state.Leader == p.local.nodeID }

// NeedsNewEpoch reports whether the replica is elected, but does not lead because of EndLeaderEpoch.
func (p *Partition) NeedsNewEpoch() bool { return p.local.needsNewEpoch }

// Follows reports whether this replica follows another one, so that consumers may read the
// committed records from it (KIP-392).
func (p *Partition) Follows() bool { return p.local.follows() }

// LogRepaired is called when damaged records were restored. The replica may lead now.
func (p *Partition) LogRepaired(now env.Time) {
	p.checkUploaded(now)
	p.leader.startEpoch()
	p.leader.updateFollowers(now)
	p.updateHighWatermark(now)
	p.follower.notifyFetchReady()
	p.watchers.notifyAll()
}

// IsIdle reports whether the replica needs no calls of Leader.Tick and Follower.FollowLeaderStart until something
// else happens: no follower lags or could join, and there is nothing to delete. That can also be a follower's fetch,
// the response to a proposal, Leader.AwaitLogStart, or a broker that comes into service.
func (p *Partition) IsIdle() bool {
	if p.Leads() {
		return p.leader.isIdle()
	}
	return !p.follower.isBehindLeaderStart() && !p.NeedsRestore()
}

// Failure returns why the log has stopped, or nil.
func (p *Partition) Failure() error { return p.local.failure }

// Apply applies replayed metadata. If the leader or the leader epoch has changed, all waiters get
// an error: the replica cannot know any more whether their records will be committed.
func (p *Partition) Apply(now env.Time, s State, out *env.Outbox) {
	old := p.local.state
	moved := s.Leader != old.Leader || s.LeaderEpoch != old.LeaderEpoch
	p.local.state = s
	probe.When(p.local.truncating && s.Leader == p.local.nodeID, "partition: a replica is elected while it truncates")
	probe.When(moved && p.leader.pending != nil, "partition: a leader epoch ends while a change of the ISR is pending")
	probe.When(p.local.loss.IsPending() && s.Leader == p.local.nodeID, "partition: a replica with a loss is the leader")
	p.local.observer.Applied()
	p.local.needsNewEpoch = p.local.needsNewEpoch && !moved
	p.local.releaseLoss()
	p.checkUploaded(now)
	if moved {
		p.FailWaiters(kerr.NotLeaderForPartition)
		p.follower.reset()
		p.leader.reset()
		p.leader.startEpoch()
	}
	p.leader.clearDecided(&old, &s)
	p.leader.updateFollowers(now)
	p.updateHighWatermark(now)
	p.follower.notifyFetchReady()
	p.watchers.followers.notify() // a follower that left the ISR has to fetch to join again
}

// CheckEpoch returns an error if a request has another leader epoch than the current one. Epoch -1
// is not checked (KIP-320).
func (p *Partition) CheckEpoch(epoch int32) error { return p.local.checkEpoch(epoch) }

// LogAdvanced is called, after Attach, when records were written or became durable, when the start of
// the log has moved, and when a truncation is done.
func (p *Partition) LogAdvanced(now env.Time, out *env.Outbox) {
	p.local.observer.Advanced()
	p.leader.startFollowerLag(now)
	p.leader.startEpoch()
	p.updateHighWatermark(now) // before the waiters are called: they may use the high watermark
	p.follower.FollowLeaderStart(now, out)
	p.leader.acknowledgeDurable()
	p.leader.notifyFollowers()
	if start := p.local.log.Start(); start != p.notifiedStart {
		p.notifiedStart = start
		p.watchers.notifyAll()
	}
	p.follower.notifyFetchReady()
}

// LogFailed is called, after Attach, when a write or sync failed. Waiters get an error, because their
// records are truncated or the log has stopped.
func (p *Partition) LogFailed(_ env.Time, err error, _ *env.Outbox) {
	probe.When(p.Leads() && p.leader.pending != nil,
		"partition: a leader's write fails while a change of the ISR is pending")
	if p.local.log.StopError() != nil {
		p.local.failure = err
	}
	p.leader.forgetUnwritten()
	p.FailWaiters(kerr.KafkaStorageError)
}

// Close ends the replica, because the topic is deleted or the node stops. Waiters get the reason.
func (p *Partition) Close(reason error) {
	p.local.failure, p.local.observer = reason, noObserver{}
	p.FailWaiters(reason)
}

// FailWaiters ends all waits with an error.
func (p *Partition) FailWaiters(err error) {
	p.leader.failWaiters(err)
	p.verifications.endAll(err)
	p.watchers.notifyAll()
}
