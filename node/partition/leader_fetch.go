package partition

import (
	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/mutant"
)

// FollowerFetchRequest is what a follower's Fetch request says about it.
type FollowerFetchRequest struct {
	Replica     int32
	BrokerEpoch int64 // -1: not known
	LeaderEpoch int32 // as the follower knows it; -1: not known
	Offset      int64 // first record requested: all records before it are durable on the follower
	LastEpoch   int32 // leader epoch of the record before Offset; -1: there is none
	LogStart    int64
}

// FollowerFetchResult is the leader's response to a follower, without the records.
type FollowerFetchResult struct {
	HighWatermark, LastStable, LogStart int64
	Limit                               int64  // the follower may read records below it
	HighWatermarkChanged                bool   // the follower does not know this high watermark yet
	Stuck                               bool   // the follower has fetched the same offset several times although there are records: the batch may be damaged
	Diverged                            bool   // the follower's log diverges from the leader's: it gets no records
	Epoch                               int32  // largest epoch of the leader's log that is not above the follower's last one
	End                                 int64  // end offset of that epoch in the leader's log
	Producers                           []byte // with OFFSET_OUT_OF_RANGE before LogStart: a snapshot of the producers whose records are deleted
}

// stuckAfterFetches is how many fetches of one offset mean that a follower is stuck.
const stuckAfterFetches = 4

// noFetchResult is returned with errors that say nothing about the log.
var noFetchResult = FollowerFetchResult{HighWatermark: -1, LastStable: -1, LogStart: -1, Epoch: -1, End: -1}

// HandleFollowerFetch answers a follower's fetch, and counts its offset as an acknowledgement.
//
// A fetch does not count if its leader epoch is wrong, if it is not from a replica, or if the
// broker has registered again since (NOT_LEADER_OR_FOLLOWER, as in Kafka), or if the logs diverge.
// With OFFSET_OUT_OF_RANGE the result has the start and end of the leader's log. The response
// carries them as log start offset, and as diverging epoch -1 with that end offset.
func (p *Partition) HandleFollowerFetch(now env.Time, x FollowerFetchRequest) (FollowerFetchResult, error) {
	f, err := p.checkFollowerFetch(&x)
	if err != nil {
		return noFetchResult, err
	}
	v, err := p.compareLogs(x.Offset, x.LastEpoch)
	if err != nil || v.Diverged {
		return v, err
	}
	p.log.MarkReplicated()
	p.startFollowerLag(now)
	f.updateFetchState(now.Mono, &x, v.Limit)
	p.expandISR(f)
	p.updateHighWatermark(now)
	v.HighWatermark, v.LastStable = p.highWatermark, p.LastStable()
	v.HighWatermarkChanged = p.highWatermark > f.sentHighWatermark
	f.sentHighWatermark = max(f.sentHighWatermark, p.highWatermark)
	v.Stuck = f.repeats > 0 && f.repeats%stuckAfterFetches == 0
	return v, nil
}

// HasNothingNewFor reports whether the response to a repeated fetch of a follower would be empty:
// the follower has all records and knows the high watermark. Its watcher is notified when that may
// have changed, and periodically while the follower is not in the ISR.
func (p *Partition) HasNothingNewFor(x FollowerFetchRequest) bool {
	f, err := p.checkFollowerFetch(&x)
	return err == nil && x.Offset == p.log.Written() && f.durableEnd == x.Offset && f.logStart == x.LogStart && f.brokerEpoch == x.BrokerEpoch && f.sentHighWatermark >= p.highWatermark
}

// checkFollowerFetch returns the follower that sent a fetch, or why the fetch does not count.
func (p *Partition) checkFollowerFetch(x *FollowerFetchRequest) (*follower, error) {
	switch {
	case p.failure != nil:
		return nil, kerr.KafkaStorageError
	case !p.Leads() || p.log == nil:
		return nil, kerr.NotLeaderForPartition
	case p.log.CheckAppendable() != nil: // records that are about to be truncated must be neither read nor acknowledged
		return nil, kerr.KafkaStorageError
	}
	if err := p.CheckEpoch(x.LeaderEpoch); err != nil && !mutant.On("A4") && !(mutant.On("A6") && x.LeaderEpoch < p.state.LeaderEpoch) {
		return nil, err // A4 (KIP-320, KAFKA-7395): epochs are not checked; A6: fetches of an older epoch count
	}
	f := p.leading.follower(x.Replica)
	if f == nil {
		return nil, kerr.NotLeaderForPartition
	}
	epoch, _ := p.state.BrokerStatus(x.Replica)
	if x.BrokerEpoch >= 0 && x.BrokerEpoch < epoch && !mutant.On("A33") { // KAFKA-15221: sent before the broker restarted
		return nil, kerr.NotLeaderForPartition
	}
	return f, nil
}

// compareLogs finds where the log of a follower diverges from this one (KIP-595). lastEpoch is the
// leader epoch of the follower's record before offset.
func (p *Partition) compareLogs(offset int64, lastEpoch int32) (FollowerFetchResult, error) {
	l := p.log
	v := FollowerFetchResult{HighWatermark: p.highWatermark, LastStable: p.LastStable(), LogStart: l.Start(), Limit: l.Written(), Epoch: -1, End: -1}
	if lastEpoch >= 0 {
		epoch, end := l.Epochs().EndOffset(lastEpoch, l.End())
		if epoch < 0 || end < 0 {
			return p.outOfRange(offset)
		}
		if epoch < lastEpoch || end < offset {
			v.Diverged, v.Epoch, v.End = true, epoch, end
			return v, nil
		}
	}
	if offset < l.Start() || offset > l.End() {
		return p.outOfRange(offset)
	}
	return v, nil
}

// outOfRange returns the bounds of the log to a follower whose offset is outside of them. A
// follower that begins again cannot read the deleted records, so it gets the state of their
// producers, too. In Kafka it loses that state (KAFKA-7190).
func (p *Partition) outOfRange(offset int64) (FollowerFetchResult, error) {
	v := noFetchResult
	v.LogStart, v.End = p.log.Start(), p.log.End()
	if offset < v.LogStart {
		v.Producers = p.log.Producers().Before(v.LogStart).Encode(nil)
	}
	return v, kerr.OffsetOutOfRange
}
