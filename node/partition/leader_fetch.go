package partition

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/probe"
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
	Limit                               int64 // the follower may read records below it
	HighWatermarkChanged                bool  // the follower does not know this high watermark yet
	// the follower has fetched the same offset several times although there are records: the batch may be damaged
	Stuck    bool
	Diverged bool // the follower's log diverges from the leader's: it gets no records
	// largest epoch of the leader's log that is not above the follower's last one
	Epoch int32
	End   int64 // end offset of that epoch in the leader's log
	// with OFFSET_OUT_OF_RANGE before LogStart: a snapshot of the producers whose records are deleted
	Producers []byte
}

// stuckAfterFetches is how many fetches of one offset mean that a follower is stuck.
const stuckAfterFetches = 4

// noFetchResult is returned with errors that say nothing about the log.
var noFetchResult = FollowerFetchResult{HighWatermark: -1, LastStable: -1, LogStart: -1, Epoch: -1, End: -1}

// HandleFetch responds to a follower's fetch, and counts its offset as an acknowledgement.
//
// A fetch does not count if its leader epoch is wrong, if it is not from a replica, or if the
// broker has registered again since (NOT_LEADER_OR_FOLLOWER, as in Kafka), or if the logs diverge.
// With OFFSET_OUT_OF_RANGE the result has the start and end of the leader's log. The response
// carries them as log start offset, and as diverging epoch -1 with that end offset.
func (l *Leader) HandleFetch(now env.Time, x FollowerFetchRequest) (FollowerFetchResult, error) {
	f, err := l.checkFollowerFetch(&x)
	if err != nil {
		return noFetchResult, err
	}
	v, err := l.compareLogs(x.Offset, x.LastEpoch)
	l.local.observer.ComparedLogs(x.LastEpoch, v)
	if err != nil || v.Diverged {
		return v, err
	}
	if l.cannotCompare(f, &x) {
		probe.Reach("partition: a follower's log ends at the leader's start, in a deleted epoch")
		return l.outOfRange(-1)
	}
	l.local.log.SetReplicated()
	l.startFollowerLag(now)
	l.local.observer.CountsFetch(x)
	f.updateFetchState(now.Mono, &x, v.Limit)
	l.expandISR(f)
	l.updateHighWatermark(now)
	v.HighWatermark, v.LastStable = l.local.highWatermark, l.local.lastStable()
	v.HighWatermarkChanged = l.local.highWatermark > f.sentHighWatermark
	f.sentHighWatermark = max(f.sentHighWatermark, l.local.highWatermark)
	v.Stuck = f.repeats > 0 && f.repeats%stuckAfterFetches == 0
	return v, nil
}

// HasNothingNewFor reports whether the response to a repeated fetch of a follower would be empty:
// the follower has all records and knows the high watermark. Its watcher is notified when that may
// have changed, and periodically while the follower is not in the ISR.
func (l *Leader) HasNothingNewFor(x FollowerFetchRequest) bool {
	f, err := l.checkFollowerFetch(&x)
	if err != nil {
		return false
	}
	isRepeated := f.durableEnd == x.Offset && f.logStart == x.LogStart && f.brokerEpoch == x.BrokerEpoch
	return isRepeated && x.Offset == l.local.log.Written() && f.sentHighWatermark >= l.local.highWatermark
}

// checkFollowerFetch returns the follower that sent a fetch, or why the fetch does not count.
func (l *Leader) checkFollowerFetch(x *FollowerFetchRequest) (*progress, error) {
	switch {
	case l.local.failure != nil:
		return nil, kerr.KafkaStorageError
	case !l.local.leads() || l.local.log == nil:
		return nil, kerr.NotLeaderForPartition
	case l.local.log.CheckAppendable() != nil:
		// Records that are about to be truncated must be neither read nor acknowledged.
		return nil, kerr.KafkaStorageError
	}
	if err := l.local.checkEpoch(x.LeaderEpoch); err != nil {
		return nil, err
	}
	f := l.follower(x.Replica)
	if f == nil {
		return nil, kerr.NotLeaderForPartition
	}
	epoch, _ := l.local.state.BrokerStatus(x.Replica)
	if x.BrokerEpoch >= 0 && x.BrokerEpoch < epoch { // sent before the broker restarted
		probe.When(!slices.Contains(l.local.state.ISR, x.Replica),
			"partition: a replica asks to join the ISR after its broker has registered again")
		return nil, kerr.NotLeaderForPartition
	}
	return f, nil
}

// compareLogs finds where the log of a follower diverges from this one (KIP-595). lastEpoch is the
// leader epoch of the follower's record before offset.
func (l *Leader) compareLogs(offset int64, lastEpoch int32) (FollowerFetchResult, error) {
	log := l.local.log
	v := FollowerFetchResult{
		HighWatermark: l.local.highWatermark,
		LastStable:    l.local.lastStable(),
		LogStart:      log.Start(),
		Limit:         log.Written(),
		Epoch:         -1,
		End:           -1,
	}
	if lastEpoch >= 0 {
		epoch, end := log.Epochs().EndOffset(lastEpoch, log.End())
		if epoch < 0 || end < 0 {
			return l.outOfRange(offset)
		}
		if epoch < lastEpoch || end < offset {
			probe.When(epoch < lastEpoch, "partition: a follower has a leader epoch that the leader lacks")
			v.Diverged, v.Epoch, v.End = true, epoch, end
			return v, nil
		}
	}
	if offset < log.Start() || offset > log.End() {
		return l.outOfRange(offset)
	}
	return v, nil
}

// cannotCompare reports whether a follower's log ends at the start of this one, in an epoch that is deleted here. Its
// records may never have been committed. It has to begin again, or it would keep their producers and transactions.
func (l *Leader) cannotCompare(f *progress, x *FollowerFetchRequest) bool {
	log, s := l.local.log, &l.local.state
	isDeleted := x.Offset == log.Start() && x.LastEpoch >= 0 && x.LastEpoch < log.Epochs().Entries()[0].Epoch
	return isDeleted && f.durableEnd < x.Offset && !s.IsElectable(f.id)
}

// outOfRange returns the bounds of the log to a follower whose offset is outside of them. A
// follower that begins again cannot read the deleted records, so it gets the state of their
// producers, too. In Kafka it loses that state (KAFKA-7190).
func (l *Leader) outOfRange(offset int64) (FollowerFetchResult, error) {
	v := noFetchResult
	v.LogStart, v.End = l.local.log.Start(), l.local.log.End()
	if offset < v.LogStart {
		v.Producers = l.local.log.Producers().Before(v.LogStart).Encode(nil)
	}
	return v, kerr.OffsetOutOfRange
}

// notifyFollowers notifies the watchers of followers if records were written since the last call.
func (l *Leader) notifyFollowers() {
	if l.local.leads() && !l.holdsFollowers && l.local.log.Written() > l.announcedEnd {
		l.announcedEnd = l.local.log.Written()
		l.watchers.followers.notify()
	}
}

// HoldFollowers delays the notifications of written records until ReleaseFollowers, or until the end of
// the leader epoch. It reports false, and does nothing, if no follower waits.
func (l *Leader) HoldFollowers() bool {
	l.holdsFollowers = l.local.leads() && len(l.watchers.followers.list) > 0
	return l.holdsFollowers
}

// ReleaseFollowers notifies followers of the records that were written since HoldFollowers.
func (l *Leader) ReleaseFollowers() {
	l.holdsFollowers = false
	if l.local.log != nil {
		l.notifyFollowers()
	}
}
