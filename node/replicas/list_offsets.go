package replicas

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/partition"
	"odradek/node/tier"
)

// Values that ListOffsets allows in place of a timestamp.
const (
	LatestOffset                = -1
	EarliestOffset              = -2
	MaxTimestampOffset          = -3 // KIP-734
	EarliestLocalOffset         = -4 // KIP-405
	LatestTieredOffset          = -5 // KIP-1005
	EarliestPendingUploadOffset = -6 // KIP-1023
)

// OffsetsRequest looks up offsets by timestamp. The response has one OffsetsResult for each part.
type OffsetsRequest struct{ Parts []OffsetsPart }

// OffsetsPart is one partition of an OffsetsRequest.
type OffsetsPart struct {
	Key       meta.PartitionKey
	Timestamp int64
	Epoch     int32 // leader epoch that the client knows; -1: none
	LogEnd    bool  // the end of this replica's log, whether it leads or not
	Committed bool  // only records of committed transactions count (read_committed)
}

// OffsetsResult is the offset found in one partition. Offset is -1 if there is none.
type OffsetsResult struct {
	Code      int16
	Offset    int64
	Timestamp int64
	Epoch     int32
}

// PartitionKey returns the key of the partition.
func (p *OffsetsPart) PartitionKey() meta.PartitionKey { return p.Key }

// isBoundary reports whether the offset is known without a search in the log.
func (p *OffsetsPart) isBoundary(*Replica) bool {
	return p.LogEnd || (p.Timestamp < 0 && p.Timestamp != MaxTimestampOffset)
}

// Serve looks up the offsets.
func (q OffsetsRequest) Serve(s *Set, _ int, reply func([]OffsetsResult)) {
	needsSearch := func(p OffsetsPart) bool { return !p.isBoundary(nil) }
	if _, hasQuota := s.Excess(); hasQuota && slices.ContainsFunc(q.Parts, needsSearch) {
		s.timeSearches.add(s, q, reply)
		return
	}
	q.lookUp(s, reply)
}

// lookUp looks up the offsets of all parts at the same time.
func (q OffsetsRequest) lookUp(s *Set, reply func([]OffsetsResult)) {
	cause := s.Cause() // a log may have to be opened first
	forEach(s, q.Parts, (*OffsetsPart).PartitionKey, (*OffsetsPart).isBoundary, reply,
		func(p *OffsetsPart, r *Replica, err error, res *OffsetsResult, finish func()) {
			res.Offset, res.Timestamp, res.Epoch = -1, -1, -1
			if err == nil && p.LogEnd {
				if err = r.partition.CheckEpoch(p.Epoch); err == nil {
					res.Offset, res.Epoch = r.partition.Log().End(), r.partition.State().LeaderEpoch
				}
				res.Code = ErrorCode(err)
				finish()
				return
			}
			if err == nil {
				err = checkLeader(r, p.Epoch)
			}
			if err == nil && !r.partition.Leader().IsLatestOffsetKnown() && dependsOnHighWatermark(p.Timestamp) {
				err = kerr.OffsetNotAvailable // KIP-207
			}
			if err != nil {
				res.Code = ErrorCode(err)
				finish()
				return
			}
			if p.findBoundary(r, res) {
				finish()
				return
			}
			s.Out.For(cause, func() { s.searchTime(p, r, res, finish) })
		})
}

// dependsOnHighWatermark reports whether the result may be among records that the previous leader
// knows to be committed, and this one does not yet.
func dependsOnHighWatermark(timestamp int64) bool {
	return timestamp >= 0 || timestamp == LatestOffset || timestamp == MaxTimestampOffset
}

// checkLeader returns an error unless the replica leads in the epoch that the client knows.
func checkLeader(r *Replica, epoch int32) error {
	if err := r.partition.CheckEpoch(epoch); err != nil {
		return err
	}
	if !r.partition.Leads() {
		return kerr.NotLeaderForPartition
	}
	return nil
}

// limit returns the offset below which the client may read.
func (p *OffsetsPart) limit(leader *partition.Partition) int64 {
	if p.Committed {
		return leader.LastStable()
	}
	return leader.HighWatermark()
}

// findBoundary sets the result for a special timestamp that needs no search. It returns false if
// there has to be a search.
func (p *OffsetsPart) findBoundary(r *Replica, res *OffsetsResult) bool {
	leader := r.partition
	switch p.Timestamp {
	case LatestOffset:
		res.Offset = p.limit(leader)
		res.Epoch = leader.State().LeaderEpoch
	case EarliestOffset, EarliestLocalOffset:
		res.Offset = max(r.logStart(), leader.Log().Start())
		res.Epoch = leader.Log().Epochs().EpochAt(res.Offset)
		if p.Timestamp == EarliestOffset && r.logStart() < res.Offset {
			res.Offset, res.Epoch = r.logStart(), tier.StartEpoch(r.remote)
		}
	case LatestTieredOffset, EarliestPendingUploadOffset:
		r.findTierBoundary(p.Timestamp, res)
	default:
		return p.Timestamp < 0 && p.Timestamp != MaxTimestampOffset
	}
	return true
}

// searchTime searches the log for a timestamp.
func (s *Set) searchTime(p *OffsetsPart, r *Replica, res *OffsetsResult, finish func()) {
	known := r.partition.Leader().IsLatestOffsetKnown()
	r.readLog(func(t *env.Task) error {
		search := r.log.Reader().MaxTimestamp
		if p.Timestamp != MaxTimestampOffset {
			search = func(t *env.Task, limit int64) (int64, int64, int32, bool, error) {
				return r.log.Reader().OffsetForTime(t, p.Timestamp, limit)
			}
		}
		limit := p.limit(r.partition)
		offset, at, epoch, found, err := search(t, limit)
		match := tier.NoMatch
		if found {
			match = tier.Match{Offset: offset, Timestamp: at, Epoch: epoch}
		}
		if err == nil {
			match, err = s.tiering.searchTime(t, r, p.Timestamp, limit, match)
		}
		if match.Offset >= 0 && err == nil {
			res.Offset, res.Timestamp, res.Epoch = match.Offset, match.Timestamp, match.Epoch
		} else if err == nil && !known {
			err = kerr.OffsetNotAvailable // it may be among records that are not known to be committed yet
		}
		return err
	}, func(err error) {
		res.Code = ErrorCode(err)
		finish()
	})
}

// EpochsRequest looks up where leader epochs end. The response has one EpochsResult for each part.
type EpochsRequest struct{ Parts []EpochsPart }

// EpochsPart is one partition of an EpochsRequest.
type EpochsPart struct {
	Key         meta.PartitionKey
	Epoch       int32 // to be looked up
	LeaderEpoch int32 // current one, as the client knows it
}

// EpochsResult is the largest epoch not above the requested one, and its end offset.
type EpochsResult struct {
	Code  int16
	Epoch int32
	End   int64
}

// PartitionKey returns the key of the partition.
func (p *EpochsPart) PartitionKey() meta.PartitionKey { return p.Key }

// Serve looks up the epochs.
func (q EpochsRequest) Serve(s *Set, _ int, reply func([]EpochsResult)) {
	forEach(s, q.Parts, (*EpochsPart).PartitionKey, func(*EpochsPart, *Replica) bool { return true }, reply,
		func(p *EpochsPart, r *Replica, err error, res *EpochsResult, finish func()) {
			res.Epoch, res.End = -1, -1
			if err == nil {
				err = checkLeader(r, p.LeaderEpoch)
			}
			isExact := true
			if err == nil {
				res.Epoch, res.End, isExact = r.epochEnd(p.Epoch)
			}
			done := func(err error) {
				res.Code = ErrorCode(err)
				finish()
			}
			if isExact {
				done(err)
				return
			}
			lookup := func(l *tier.Log) (err error) {
				res.Epoch, res.End, err = l.EpochEnd(p.Epoch)
				return err
			}
			s.Start(func(t *env.Task) error { return s.tiering.lookUp(t, r, lookup) }, done)
		})
}

// DeleteRecordsRequest deletes the records before given offsets. The response has one DeleteResult
// for each part.
type DeleteRecordsRequest struct {
	Parts     []DeletePart
	TimeoutMs int32
}

// DeletePart is one partition of a DeleteRecordsRequest.
type DeletePart struct {
	Key    meta.PartitionKey
	Before int64 // -1: the high watermark
}

// DeleteResult is the result for one partition.
type DeleteResult struct {
	Code         int16
	LowWatermark int64 // smallest log start offset of all replicas
}

// PartitionKey returns the key of the partition.
func (p *DeletePart) PartitionKey() meta.PartitionKey { return p.Key }

// Serve deletes the records, and replies when all replicas have deleted them.
func (q DeleteRecordsRequest) Serve(s *Set, _ int, reply func([]DeleteResult)) {
	timeout := max(time.Duration(q.TimeoutMs)*time.Millisecond, 0)
	cause := s.Out.Cause
	forEach(s, q.Parts, (*DeletePart).PartitionKey, func(*DeletePart, *Replica) bool { return false }, reply,
		func(p *DeletePart, r *Replica, err error, res *DeleteResult, finish func()) {
			res.LowWatermark = -1
			before := p.Before
			if err == nil {
				before, err = p.limit(r.partition, r.Config())
			}
			if err != nil {
				res.Code = ErrorCode(err)
				finish()
				return
			}
			w := &deleteWait{s: s, r: r, res: res, before: before, finish: finish}
			start := r.logStart()
			r.deleteRecords(before, timeout, func(err error) {
				if err != nil {
					w.Done(err)
					return
				}
				if before > start {
					s.Out.LogLimited(env.Info, "%s: records %d to %d are deleted. Cause: DeleteRecords of %s",
						r.Path(), start, before-1, cause.Client())
				}
				s.Timers.Set(w, s.Now.Mono+timeout)
				r.partition.Leader().AwaitLogStart(before, w)
				s.active.addIfNeeded(r)
			})
		})
}

// deleteWait waits until the followers have deleted the records, too. Otherwise one of them could
// become leader and bring the records back.
type deleteWait struct {
	s      *Set
	r      *Replica
	res    *DeleteResult
	before int64
	finish func()
	done   bool
}

// Done is called by the partition when all replicas have deleted the records, or will not.
func (w *deleteWait) Done(err error) {
	if w.done {
		return
	}
	w.done = true
	w.s.Timers.Cancel(w)
	w.res.Code = ErrorCode(err)
	if err == nil {
		// Retention may have deleted more on this replica.
		w.res.LowWatermark = max(min(w.r.partition.Leader().LowWatermark(), w.r.logStart()), w.before)
		if l := w.r.remote; l.Kind == meta.Tiered { // the metadata give all replicas this start
			w.res.LowWatermark = max(w.res.LowWatermark, min(l.Start, w.r.logStart()))
		}
	}
	w.finish()
}

// Fired is called when the request has timed out.
func (w *deleteWait) Fired() { w.Done(kerr.RequestTimedOut) }

// limit returns the offset before which records are deleted, or why none may be.
func (p *DeletePart) limit(replica *partition.Partition, c *config.Topic) (int64, error) {
	before, high := p.Before, replica.HighWatermark()
	if before == -1 {
		before = high
	}
	switch {
	case !replica.Leads():
		return 0, kerr.NotLeaderForPartition
	case c.Compact && !c.Delete:
		return 0, kerr.PolicyViolation
	case before < 0 || before > high:
		return 0, kerr.OffsetOutOfRange
	}
	return before, nil
}
