package partition

import (
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
	"odradek/node/storage"
)

// followerState is the state of a replica that follows. It is reset in each leader epoch.
type followerState struct {
	generation          uint64 // changes with the leader epoch and with each truncation: responses to older fetches are dropped
	notifyWhenReady     bool   // call Owner.FetchReady when the next fetch is possible
	truncating          bool   // the log is being truncated
	leaderHighWatermark int64  // the leader's high watermark, -1: not known in this leader epoch
	leaderStart         int64  // the leader's log start offset, -1: not known in this leader epoch
	advancingStart      bool   // records before the leader's log start are being deleted
	omitsLastEpoch      bool   // fetches do not say the last epoch: only with the mutants A2 and A3
}

// Fetch is what a follower requests from its leader.
type Fetch struct {
	Leader      int32
	LeaderEpoch int32
	Offset      int64
	LastEpoch   int32 // leader epoch of the record before Offset; -1: there is none
	LogStart    int64
	generation  uint64
}

// Equal reports whether two fetches request the same.
func (f Fetch) Equal(other Fetch) bool {
	f.generation = other.generation
	return f == other
}

// Response is the part of a leader's Fetch response that is about the partition.
type Response struct {
	Err           error // *kerr.Error, or nil
	HighWatermark int64
	LogStart      int64 // the leader's log start offset; with OFFSET_OUT_OF_RANGE -1 if not known
	Diverged      bool  // the logs diverge: Epoch and End are the diverging epoch (KIP-595)
	Epoch         int32
	End           int64 // with OFFSET_OUT_OF_RANGE the end of the leader's log, -1 if not known
	// With OFFSET_OUT_OF_RANGE: a snapshot of the producers whose records are before LogStart, or
	// nil.
	Producers []byte
	Records   []byte
	PurgeID   uint64 // with which Records were read, see storage.Log.PurgeID
}

// ErrStaleResponse means that a response is outdated: the leader epoch or the log of this replica
// has changed since the fetch.
var ErrStaleResponse = errors.New("response to an outdated fetch")

// NextFetch returns what to request from the leader next. If it returns false there is nothing to
// fetch now, and Owner.FetchReady is called when there is.
//
// The offset of a fetch acknowledges all records before it. So there is no next fetch while the log
// has records that are not durable.
func (p *Partition) NextFetch() (Fetch, bool) {
	if !p.canFetch() {
		p.following.notifyWhenReady = true
		return Fetch{}, false
	}
	l := p.log
	f := Fetch{Leader: p.state.Leader, LeaderEpoch: p.state.LeaderEpoch, Offset: l.End(), LastEpoch: -1, LogStart: l.Start(), generation: p.following.generation}
	if l.End() > l.Start() && !p.following.omitsLastEpoch {
		f.LastEpoch = l.Epochs().EpochAt(l.End() - 1)
	}
	return f, true
}

// canFetch reports whether the replica may fetch from its leader now.
func (p *Partition) canFetch() bool {
	s, l := &p.state, p.log
	switch {
	case l == nil || p.failure != nil || p.loss.IsPending() || s.Leader < 0 || s.Leader == p.nodeID || !slices.Contains(s.Replicas, p.nodeID):
		return false
	case p.following.truncating || l.CheckAppendable() != nil:
		return false
	case p.refusedEpoch == s.LeaderEpoch:
		return false
	case !slices.Contains(s.ISR, p.nodeID) && len(l.DamagedRanges()) > 0:
		return false // without these records the replica must not join the ISR
	}
	return l.AckLimit() >= l.End() || mutant.On("A35") // A35: it fetches more before the last records are durable
}

// notifyFetchReady calls Owner.FetchReady if the owner waits for it and the replica can fetch
// again.
func (p *Partition) notifyFetchReady() {
	if p.following.notifyWhenReady && p.canFetch() {
		p.following.notifyWhenReady = false
		p.owner.FetchReady()
	}
}

// reset begins to follow a leader, or another leader epoch. The log has to be compared with the
// leader's again, even if the leader is the same.
func (f *followerState) reset(old, s *State) {
	f.generation++
	f.notifyWhenReady, f.leaderHighWatermark, f.leaderStart = true, -1, -1
	f.omitsLastEpoch = mutant.On("A3") && s.Leader == old.Leader // KAFKA-7164: the leader is the same
}

// HandleResponse appends the records of a fetch response, or truncates the log where it diverges
// from the leader's. Then the owner has to sync the log if it NeedsSync, and call NextFetch.
//
// After an error the owner should log it and pause. The error is ErrStaleResponse, that of the
// leader, or says which batch is invalid; the batches before that one are appended.
func (p *Partition) HandleResponse(now env.Time, f Fetch, r Response, out *env.Outbox) error {
	isStale := p.isStale(&f)
	// A6: the high watermark of an older epoch is used. A15 (KAFKA-14704): it is used before the truncation.
	if (mutant.On("A6") && isStale && !p.Leads() && p.log != nil) || (mutant.On("A15") && !isStale) {
		p.setLeaderHighWatermark(r.HighWatermark)
	}
	if isStale {
		return ErrStaleResponse
	}
	p.following.notifyWhenReady = true
	defer p.notifyFetchReady()
	switch {
	case r.Err == kerr.OffsetOutOfRange:
		return p.handleOutOfRange(now, &r, out)
	case r.Err != nil:
		return r.Err
	case r.Diverged:
		return p.truncateToDivergence(now, &r, out)
	case p.missesPurged(&r):
		return p.copyAgain(now, "the leader has removed expired tombstones or transaction markers that were not fetched yet", out)
	case p.overlapsLeaderStart(&r):
		p.truncate(now, r.LogStart, true, nil, out)
		return nil
	case len(r.Records) > 0:
		p.copiedPurgeID = r.PurgeID
	}
	p.following.omitsLastEpoch = false
	err := p.appendBatches(now, &f, r.Records, out)
	p.following.leaderStart = r.LogStart
	p.setLeaderHighWatermark(r.HighWatermark)
	p.FollowLeaderStart(now, out)
	return err
}

// IsUnchangedBy reports whether a response would leave a closed log as it is.
func (p *Partition) IsUnchangedBy(r *Response) bool {
	return len(r.Records) == 0 && !r.Diverged && r.Err != kerr.OffsetOutOfRange && r.LogStart <= p.log.Start()
}

// NoteLeaderStart keeps the leader's log start offset from a response that cannot be handled
// because the log is closed. A leader sends the offset only once in a fetch session.
func (p *Partition) NoteLeaderStart(f Fetch, r *Response) {
	if r.Err == nil && !r.Diverged && !p.isStale(&f) {
		p.following.leaderStart = r.LogStart
	}
}

// FollowLeaderStart deletes the records that the leader has deleted, as far as they are committed.
// It is called whenever the log advances, and periodically: a full disk may have prevented the
// deletion.
func (p *Partition) FollowLeaderStart(now env.Time, out *env.Outbox) {
	if !p.isBehindLeaderStart() || p.following.truncating || p.following.advancingStart {
		return
	}
	p.following.advancingStart = true
	p.log.AdvanceStart(now, min(p.following.leaderStart, p.highWatermark), out, func(now env.Time, err error, out *env.Outbox) {
		if p.following.advancingStart = false; err == nil { // LogFailed reports a failure
			p.FollowLeaderStart(now, out)
			p.following.notifyWhenReady = true // the next fetch tells the leader
			p.notifyFetchReady()
		}
	})
}

// isBehindLeaderStart reports whether the log has committed records that the leader has deleted.
func (p *Partition) isBehindLeaderStart() bool {
	return p.log != nil && !p.Leads() && min(p.following.leaderStart, p.highWatermark) > p.log.Start()
}

// isStale reports whether a fetch was made for another leader epoch, or before the log was
// truncated.
func (p *Partition) isStale(f *Fetch) bool {
	// A25 (NATS 7209): a delayed response of an old leader is used.
	return (f.generation != p.following.generation && !mutant.On("A25")) || !p.canFetch()
}

// overlapsLeaderStart reports whether the leader has deleted all records that this log has, and its
// first batch begins before the end of this log. Such a batch cannot be appended: the log has to
// begin again at the leader's start.
func (p *Partition) overlapsLeaderStart(r *Response) bool {
	l, b := p.log, record.Batch(r.Records)
	overlaps := len(b) >= record.HeaderSize && r.LogStart >= l.End() && b.BaseOffset() < l.End()
	return overlaps && (l.End() > l.Start() || (l.HasSegments() && !b.IsGap()))
}

// appendBatches appends the batches of a response. The last one may be incomplete and is then
// ignored.
func (p *Partition) appendBatches(now env.Time, f *Fetch, records []byte, out *env.Outbox) error {
	for b, err := range record.Batches(records) {
		if errors.Is(err, record.ErrTruncated) {
			return nil
		}
		if err == nil {
			err = p.appendBatch(now, f, b, out)
		}
		if err != nil {
			return fmt.Errorf("from leader %d of epoch %d at offset %d: %w", f.Leader, f.LeaderEpoch, p.log.End(), err)
		}
	}
	return nil
}

// errInvalidEpoch means that a batch has a later epoch than the leader, or an earlier one than the
// batch before it.
var errInvalidEpoch = errors.New("batch with an invalid leader epoch")

// appendBatch appends one batch with the offset and epoch that the leader assigned. The follower
// does not check sequence numbers: the leader did (KAFKA-6003).
func (p *Partition) appendBatch(now env.Time, f *Fetch, b record.Batch, out *env.Outbox) error {
	if err := record.Check(b); err != nil {
		return err
	}
	if e := b.PartitionLeaderEpoch(); e > f.LeaderEpoch || e < p.log.Epochs().EpochAt(p.log.End()-1) {
		return fmt.Errorf("%w: %d", errInvalidEpoch, e)
	}
	// D4: a follower without producer state expects sequence number 0.
	if mutant.On("D4") && b.HasProducerID() && b.BaseSequence() > 0 && p.log.Producers().Len() == 0 {
		return kerr.OutOfOrderSequenceNumber
	}
	return p.log.AppendFollower(now, b, out)
}

// setLeaderHighWatermark notes the leader's high watermark, and moves the replica's own.
func (p *Partition) setLeaderHighWatermark(high int64) {
	p.following.leaderHighWatermark = high
	p.followHighWatermark()
}

// followHighWatermark moves the high watermark to that of the leader, but not beyond the durable
// end of the log: a full disk may still truncate what follows.
func (p *Partition) followHighWatermark() {
	if high := min(p.following.leaderHighWatermark, p.log.AckLimit()); high > p.highWatermark && !p.following.truncating {
		p.setHighWatermark(high)
		p.notifyWatchers()
	}
}

// truncateToDivergence truncates the log where it diverges from the leader's (KIP-101, KIP-279): at
// the end of the epoch that the leader names, in the log where it ends first. If this log lacks
// that epoch, the next fetch compares the epoch before it.
func (p *Partition) truncateToDivergence(now env.Time, r *Response, out *env.Outbox) error {
	l := p.log
	to := min(r.End, l.End())
	epoch, end := l.Epochs().EndOffset(r.Epoch, l.End())
	if end >= 0 && !mutant.On("A2") {
		to = min(to, end)
	}
	p.following.omitsLastEpoch = mutant.On("A2") && epoch != r.Epoch // KIP-279: the next fetch does not compare epochs
	if to < 0 {
		return fmt.Errorf("leader %d names a negative offset %d as the end of epoch %d: %w", p.state.Leader, r.End, r.Epoch, kerr.InvalidRequest)
	}
	return p.truncateToLeader(now, to, out)
}

// handleOutOfRange truncates the log if it ends after the leader's, and begins it again if it ends
// before the leader's start.
func (p *Partition) handleOutOfRange(now env.Time, r *Response, out *env.Outbox) error {
	end := p.log.End()
	switch {
	case r.End >= 0 && end > r.End:
		return p.truncateToLeader(now, r.End, out)
	case r.LogStart >= 0 && end < r.LogStart:
		p.truncate(now, r.LogStart, true, r.Producers, out)
	default:
		return r.Err
	}
	return nil
}

// refusesTruncation reports whether the replica refuses to truncate its log at an offset, because
// committed records would be deleted merely because the leader has fewer. After an unclean election
// the operator has accepted the loss; a log without syncs makes no promise.
func (p *Partition) refusesTruncation(to int64) bool {
	committed := to < p.highWatermark && p.log.Epochs().EpochAt(p.highWatermark-1) >= p.state.UncleanEpoch
	return committed && !p.log.AcksBeforeSync() && !mutant.On("H9") // H9: a follower deletes whatever its leader lacks
}

// truncate truncates the log at an offset, or with fully deletes all records and begins at that
// offset. If committed records would be deleted, the replica keeps them and does not follow this
// leader.
func (p *Partition) truncate(now env.Time, to int64, fully bool, producers []byte, out *env.Outbox) {
	if p.refusesTruncation(to) {
		p.refusedEpoch = p.state.LeaderEpoch
		out.Advisef(env.Advice{Action: env.DeleteReplica, Path: p.owner.Name()}, env.Error,
			"%s: the log of leader %d in epoch %d ends at offset %d, but all records below %d are committed. This replica keeps its records and does not follow the leader. "+
				"It may have the last copy. If no other leader is elected, stop all other brokers of the partition, "+
				"move its directory out of their log directories, start them, and run 'odradek cluster elect-leaders'. "+
				"To accept the loss instead, stop only this broker and move the directory away here",
			p.owner.Name(), p.state.Leader, p.state.LeaderEpoch, to, p.highWatermark)
		p.owner.LeaderLacksRecords(p.state.Leader, p.state.LeaderEpoch)
		return
	}
	if to < p.highWatermark || fully && p.log.End() < p.highWatermark {
		p.committedTruncations++
		out.Logf(env.Error, "%s: the log is truncated at offset %d, below the high watermark %d, because leader %d of epoch %d has no more records. The committed records after it are lost",
			p.owner.Name(), to, p.highWatermark, p.state.Leader, p.state.LeaderEpoch)
	}
	p.startTruncation(now, to, fully, producers, out)
}

// startTruncation is truncate without regard to committed records.
func (p *Partition) startTruncation(now env.Time, to int64, fully bool, producers []byte, out *env.Outbox) {
	p.assertTruncatable(to)
	p.copiedPurgeID = 0
	p.following.generation++
	p.following.truncating, p.following.leaderHighWatermark = true, -1
	p.notifyWatchers()
	done := func(now env.Time, err error, _ *env.Outbox) { // if it failed, the next fetch repeats it
		p.following.truncating = false
		if fully && !mutant.On("A19") { // KAFKA-9491: the start moves, the high watermark does not
			p.setHighWatermark(min(max(p.highWatermark, p.log.Start()), p.log.End())) // with a full disk the records may be gone although the start has not moved
		}
		p.startLeaderEpoch()
		p.updateHighWatermark(now)
		p.notifyFetchReady()
	}
	if fully {
		p.log.RestartAt(now, to, p.decodeProducers(producers, out), out, done)
		return
	}
	if to < p.highWatermark {
		p.setHighWatermark(to)
	}
	p.log.Truncate(now, to, out, done)
}

// decodeProducers returns the producers of a leader's snapshot. If the snapshot cannot be read it
// returns none: the producers are then known from their next records.
func (p *Partition) decodeProducers(snapshot []byte, out *env.Outbox) *storage.Producers {
	if len(snapshot) == 0 {
		return storage.NewProducers()
	}
	all, err := storage.DecodeProducers(snapshot)
	if err != nil {
		out.Logf(env.Warn, "%s: the producer snapshot of leader %d is invalid and not used: %v", p.owner.Name(), p.state.Leader, err)
		return storage.NewProducers()
	}
	return all
}
