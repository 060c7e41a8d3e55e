package partition

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/probe"
	"odradek/node/record"
)

// Follower is the role of a replica that follows: it says what to fetch, and appends or truncates as the leader
// responds. While the replica does not follow, it has nothing to fetch.
//
// Invariant: no committed record is truncated, unless an unclean election has accepted its loss or the log is
// not synced.
type Follower struct {
	local       *localReplica
	watchers    *watchers
	onTruncated func(env.Time) // called when a truncation has ended; the replica may lead by then

	generation          uint64 // changes with the leader epoch and each truncation: older fetches are stale
	leaderHighWatermark int64  // -1: not known in this leader epoch
	leaderStart         int64  // the leader's log start offset; -1: not known in this leader epoch
	notifyWhenReady     bool   // call Owner.FetchReady when the next fetch is possible
	advancingStart      bool   // records before the leader's log start are being deleted

	refusedEpoch         int32  // leader epoch in which the replica refused to truncate its log; -1: none
	copiedPurgeID        uint64 // Response.PurgeID of all records in the log; 0: there is no such id
	committedTruncations int    // truncations below the high watermark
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
func (f *Follower) NextFetch() (Fetch, bool) {
	if !f.canFetch() {
		f.notifyWhenReady = true
		return Fetch{}, false
	}
	s, l := &f.local.state, f.local.log
	f.local.observer.Fetches()
	f.local.fetchedEpoch = s.LeaderEpoch
	x := Fetch{
		Leader:      s.Leader,
		LeaderEpoch: s.LeaderEpoch,
		Offset:      l.End(),
		LastEpoch:   -1,
		LogStart:    l.Start(),
		generation:  f.generation,
	}
	if l.End() > l.Start() {
		x.LastEpoch = l.Epochs().EpochAt(l.End() - 1)
	}
	return x, true
}

// canFetch reports whether the replica may fetch from its leader now.
func (f *Follower) canFetch() bool {
	s, l := &f.local.state, f.local.log
	switch {
	case !f.local.follows() || l.CheckAppendable() != nil:
		return false
	case f.refusedEpoch == s.LeaderEpoch:
		return false
	case !slices.Contains(s.ISR, f.local.nodeID) && len(l.DamagedRanges()) > 0:
		return false // without these records the replica must not join the ISR
	}
	return l.AckLimit() >= l.End()
}

// notifyFetchReady calls Owner.FetchReady if the owner waits for it and the replica can fetch
// again.
func (f *Follower) notifyFetchReady() {
	if f.notifyWhenReady && f.canFetch() {
		f.notifyWhenReady = false
		f.local.owner.FetchReady()
	}
}

// reset begins to follow a leader, or another leader epoch. The log has to be compared with the
// leader's again, even if the leader is the same.
func (f *Follower) reset() {
	f.generation++
	f.notifyWhenReady, f.leaderHighWatermark, f.leaderStart = true, -1, -1
}

// HandleResponse appends the records of a fetch response, or truncates the log where it diverges
// from the leader's. Then the owner has to sync the log if it NeedsSync, and call NextFetch.
//
// After an error the owner should log it and pause. The error is ErrStaleResponse, that of the
// leader, or says which batch is invalid; the batches before that one are appended.
func (f *Follower) HandleResponse(now env.Time, x Fetch, r Response, out *env.Outbox) error {
	if f.isStale(&x) {
		return ErrStaleResponse
	}
	f.notifyWhenReady = true
	defer f.notifyFetchReady()
	switch {
	case r.Err == kerr.OffsetOutOfRange && x.LastEpoch > x.LeaderEpoch:
		// No leader has written that epoch: the header of a batch is damaged, where no checksum covers it.
		return f.truncateToDivergence(now, &Response{Epoch: x.LeaderEpoch, End: x.Offset}, out)
	case r.Err == kerr.OffsetOutOfRange:
		return f.handleOutOfRange(now, &r, out)
	case r.Err != nil:
		return r.Err
	case r.Diverged:
		return f.truncateToDivergence(now, &r, out)
	case f.missesPurged(&r):
		probe.Reach("partition: a follower has missed tombstones or markers that the leader has removed")
		return f.copyAgain(now,
			"the leader has removed expired tombstones or transaction markers that were not fetched yet", out)
	case f.overlapsLeaderStart(&r):
		f.truncate(now, r.LogStart, true, nil, out)
		return nil
	case len(r.Records) > 0:
		f.copiedPurgeID = r.PurgeID
	}
	err := f.appendBatches(now, &x, r.Records, out)
	f.leaderStart = r.LogStart
	f.setLeaderHighWatermark(r.HighWatermark)
	f.FollowLeaderStart(now, out)
	return err
}

// IsUnchangedBy reports whether a response would leave a closed log as it is.
func (f *Follower) IsUnchangedBy(r *Response) bool {
	return len(r.Records) == 0 && !r.Diverged && r.Err != kerr.OffsetOutOfRange && r.LogStart <= f.local.log.Start()
}

// NoteLeaderStart keeps the leader's log start offset from a response that cannot be handled
// because the log is closed. A leader sends the offset only once in a fetch session.
func (f *Follower) NoteLeaderStart(x Fetch, r *Response) {
	if r.Err == nil && !r.Diverged && !f.isStale(&x) {
		f.leaderStart = r.LogStart
	}
}

// FollowLeaderStart deletes the records that the leader has deleted, as far as they are committed.
// It is called whenever the log advances, and periodically: a full disk may have prevented the
// deletion.
func (f *Follower) FollowLeaderStart(now env.Time, out *env.Outbox) {
	if !f.isBehindLeaderStart() || f.local.truncating || f.advancingStart {
		return
	}
	f.advancingStart = true
	start := min(f.leaderStart, f.local.highWatermark)
	f.local.log.Retention().AdvanceStart(now, start, out, func(now env.Time, err error, out *env.Outbox) {
		f.advancingStart = false
		if err == nil { // LogFailed reports a failure
			f.FollowLeaderStart(now, out)
			f.notifyWhenReady = true // the next fetch tells the leader
			f.notifyFetchReady()
		}
	})
}

// isBehindLeaderStart reports whether the log has committed records that the leader has deleted.
func (f *Follower) isBehindLeaderStart() bool {
	return f.local.log != nil && !f.local.leads() && min(f.leaderStart, f.local.highWatermark) > f.local.log.Start()
}

// isStale reports whether a fetch was made for another leader epoch, or before the log was
// truncated.
func (f *Follower) isStale(x *Fetch) bool {
	return x.generation != f.generation || !f.canFetch()
}

// overlapsLeaderStart reports whether the leader has deleted all records that this log has, and its
// first batch begins before the end of this log. Such a batch cannot be appended: the log has to
// begin again at the leader's start.
func (f *Follower) overlapsLeaderStart(r *Response) bool {
	l, b := f.local.log, record.Batch(r.Records)
	overlaps := len(b) >= record.HeaderSize && r.LogStart >= l.End() && b.BaseOffset() < l.End()
	return overlaps && (l.End() > l.Start() || (l.SegmentCount() > 0 && !b.IsGap()))
}

// maxNewSegments bounds the segments that one response creates. With segment.ms=1 it could be thousands, which a
// restart would have to recover.
const maxNewSegments = 16

// appendBatches appends the batches of a response. The last one may be incomplete and is then
// ignored. So are those after maxNewSegments: the next fetch gets them again.
func (f *Follower) appendBatches(now env.Time, x *Fetch, records []byte, out *env.Outbox) error {
	limit := f.local.log.SegmentCount() + cmp.Or(out.Knobs.UnsavedSegments, maxNewSegments)
	for b, err := range record.Batches(records) {
		if errors.Is(err, record.ErrTruncated) || f.local.log.SegmentCount() >= limit {
			return nil
		}
		if err == nil {
			err = f.appendBatch(now, x, b, out)
		}
		if err != nil {
			return fmt.Errorf("from leader %d of epoch %d at offset %d: %w",
				x.Leader, x.LeaderEpoch, f.local.log.End(), err)
		}
	}
	return nil
}

// errInvalidEpoch means that a batch has a later epoch than the leader, or an earlier one than the
// batch before it.
var errInvalidEpoch = errors.New("batch with an invalid leader epoch")

// appendBatch appends one batch with the offset and epoch that the leader assigned. The follower
// does not check sequence numbers: the leader did (KAFKA-6003).
func (f *Follower) appendBatch(now env.Time, x *Fetch, b record.Batch, out *env.Outbox) error {
	if err := record.Check(b); err != nil {
		return err
	}
	if e := b.PartitionLeaderEpoch(); e > x.LeaderEpoch || e < f.local.log.Epochs().EpochAt(f.local.log.End()-1) {
		return fmt.Errorf("%w: %d", errInvalidEpoch, e)
	}
	from := f.local.log.End()
	if err := f.local.log.AppendFollower(now, b, out); err != nil {
		return err
	}
	f.local.observer.Appended(from, b.PartitionLeaderEpoch())
	return nil
}

// setLeaderHighWatermark notes the leader's high watermark, and moves the replica's own.
func (f *Follower) setLeaderHighWatermark(high int64) {
	f.leaderHighWatermark = high
	f.followHighWatermark()
}

// followHighWatermark moves the high watermark to that of the leader, but not beyond the durable
// end of the log: a full disk may still truncate what follows.
func (f *Follower) followHighWatermark() {
	high := min(f.leaderHighWatermark, f.local.log.AckLimit())
	if high > f.local.highWatermark && !f.local.truncating {
		f.local.setHighWatermark(high)
		f.watchers.notifyAll()
	}
}
