package partition

import (
	"math"
	"time"
)

// progress is what a leader knows about a follower from its fetches in this leader epoch (Kafka's Replica).
type progress struct {
	id                int32
	durableEnd        int64         // all records below are durable on the follower; -1: not known
	logStart          int64         // log start offset; -1: not known
	brokerEpoch       int64         // epoch of the broker that sent the last fetch; -1: not known
	lastFetch         time.Duration // time of the last fetch
	leaderEndAtFetch  int64         // end of the leader's log at the last fetch; -1: there was none
	lastCaughtUp      time.Duration // when the follower last had all records
	sentHighWatermark int64         // last high watermark sent to the follower
	repeats           int           // fetches in a row of the same offset although there are records
	repairOffset      int64         // requested for a repair, and damaged here, too; -1: none
	lastRepair        time.Duration // when that request was last repeated; 0: never
}

// neverCaughtUp is the lastCaughtUp of a follower that was not caught up in this leader epoch.
const neverCaughtUp = time.Duration(math.MinInt64 / 2)

// updateFetchState notes a fetch, as Kafka's Replica.updateFetchState. A follower that fetches from
// the end of the log is caught up now. One that fetches from where the log ended at its previous
// fetch was caught up at that time.
func (f *progress) updateFetchState(now time.Duration, x *FollowerFetchRequest, leaderEnd int64) {
	switch {
	case x.Offset >= leaderEnd:
		f.lastCaughtUp = max(f.lastCaughtUp, now)
	case f.leaderEndAtFetch >= 0 && x.Offset >= f.leaderEndAtFetch:
		f.lastCaughtUp = max(f.lastCaughtUp, f.lastFetch)
	}
	f.repeats++
	if x.Offset != f.durableEnd || x.Offset >= leaderEnd {
		f.repeats = 0
	}
	f.durableEnd, f.logStart, f.brokerEpoch = x.Offset, x.LogStart, x.BrokerEpoch
	f.lastFetch, f.leaderEndAtFetch = now, max(f.leaderEndAtFetch, leaderEnd)
}

// inSync reports whether the follower has all records, or had them at most maxLag ago.
func (f *progress) inSync(now time.Duration, leaderEnd int64, maxLag time.Duration) bool {
	return f.durableEnd >= leaderEnd || now-f.lastCaughtUp <= maxLag
}
