package partition

import (
	"math"
	"slices"
	"time"

	"odradek/node/env"
	"odradek/node/mutant"
)

// leaderState is the state of a replica that leads. It is reset in each leader epoch.
type leaderState struct {
	followers    []*follower
	pending      *isrChange // proposed change of the ISR; nil: none
	epochStart   int64      // offset at which the leader epoch begins
	announcedEnd int64      // end of the log that followers were last notified of
	lastWritten  int64      // end of the written records when followers were last compared with it

	holdsFollowers bool // see HoldFollowers
}

// follower is another replica, as known from its fetches in this leader epoch (Kafka's Replica).
type follower struct {
	id                int32
	durableEnd        int64         // all records below are durable on the follower; -1: not known
	logStart          int64         // log start offset; -1: not known
	brokerEpoch       int64         // epoch of the broker that sent the last fetch; -1: not known
	lastFetch         time.Duration // time of the last fetch
	leaderEndAtFetch  int64         // end of the leader's log at the last fetch; -1: there was none
	lastCaughtUp      time.Duration // when the follower last had all records
	sentHighWatermark int64         // last high watermark sent to the follower
	repeats           int           // fetches in a row of the same offset although there are records
}

// neverCaughtUp is the lastCaughtUp of a follower that was not caught up in this leader epoch.
const neverCaughtUp = time.Duration(math.MinInt64 / 2)

// updateFollowers adds and removes followers as the metadata does. A new follower that is in the
// ISR counts as caught up now.
func (p *Partition) updateFollowers(now env.Time) {
	l := &p.leading
	if !p.Leads() {
		l.followers = nil
		return
	}
	l.followers = slices.DeleteFunc(l.followers, func(f *follower) bool { return !slices.Contains(p.state.Replicas, f.id) })
	for _, id := range p.state.Replicas {
		if id == p.nodeID || l.follower(id) != nil {
			continue
		}
		f := &follower{id: id, durableEnd: -1, logStart: -1, brokerEpoch: -1, leaderEndAtFetch: -1, lastCaughtUp: neverCaughtUp}
		if slices.Contains(p.state.ISR, id) {
			f.lastCaughtUp = now.Mono
		}
		l.followers = append(l.followers, f)
	}
}

// follower returns a follower by its broker id, or nil.
func (l *leaderState) follower(id int32) *follower {
	for _, f := range l.followers {
		if f.id == id {
			return f
		}
	}
	return nil
}

// startLeaderEpoch begins the leader epoch at the end of the log, if this replica leads.
func (p *Partition) startLeaderEpoch() {
	if p.log == nil || !p.Leads() {
		return
	}
	p.log.Epochs().Assign(p.state.LeaderEpoch, p.log.End())
	p.leading.epochStart = p.log.Epochs().StartOf(p.state.LeaderEpoch)
}

// IsLatestOffsetKnown reports whether the end of the committed records is known. After an election
// it is not, until the high watermark has reached the start of the leader epoch: consumers get
// OFFSET_NOT_AVAILABLE until then (KIP-207).
func (p *Partition) IsLatestOffsetKnown() bool {
	return p.Leads() && p.log != nil && p.highWatermark >= p.leading.epochStart
}

// updateFetchState notes a fetch, as Kafka's Replica.updateFetchState. A follower that fetches from
// the end of the log is caught up now. One that fetches from where the log ended at its previous
// fetch was caught up at that time.
func (f *follower) updateFetchState(now time.Duration, x *FollowerFetchRequest, leaderEnd int64) {
	switch {
	case x.Offset >= leaderEnd:
		f.lastCaughtUp = max(f.lastCaughtUp, now)
	case f.leaderEndAtFetch >= 0 && x.Offset >= f.leaderEndAtFetch:
		f.lastCaughtUp = max(f.lastCaughtUp, f.lastFetch)
	}
	if f.repeats++; x.Offset != f.durableEnd || x.Offset >= leaderEnd {
		f.repeats = 0
	}
	f.durableEnd, f.logStart, f.brokerEpoch = x.Offset, x.LogStart, x.BrokerEpoch
	f.lastFetch, f.leaderEndAtFetch = now, max(f.leaderEndAtFetch, leaderEnd)
}

// HasOnlyCopy reports whether no other replica has records from an offset on: each has fetched from
// there, or from before, later than since.
func (p *Partition) HasOnlyCopy(offset int64, since time.Duration) bool {
	return p.Leads() && !slices.ContainsFunc(p.leading.followers, func(f *follower) bool {
		return f.durableEnd < 0 || f.durableEnd > offset || f.lastFetch <= since
	})
}

// startFollowerLag is called when records were written. Followers that had all records until now
// begin to lag now, even if their last fetch is long ago: a follower that has everything does not
// fetch (HasNothingNewFor).
func (p *Partition) startFollowerLag(now env.Time) {
	l, written := &p.leading, p.log.Written()
	for _, f := range l.followers {
		if written > l.lastWritten && f.durableEnd >= l.lastWritten {
			f.lastCaughtUp = max(f.lastCaughtUp, now.Mono)
		}
	}
	l.lastWritten = written
}

// inSync reports whether the follower has all records, or had them at most maxLag ago.
func (f *follower) inSync(now time.Duration, leaderEnd int64, maxLag time.Duration) bool {
	return f.durableEnd >= leaderEnd || now-f.lastCaughtUp <= maxLag
}

// updateHighWatermark recomputes the high watermark. On the leader it is the smallest durable end
// in the maximal ISR (KIP-497), and does not move while the committed ISR is smaller than
// min.insync.replicas (KIP-966). On a follower it is that of the leader.
func (p *Partition) updateHighWatermark(now env.Time) {
	if p.log != nil && p.Leads() {
		p.startWaiters.complete(p.LowWatermark(), nil)
	}
	switch {
	case p.log == nil || p.following.truncating:
		return
	case !p.Leads():
		p.followHighWatermark()
		return
	case !p.canCommit():
		return
	}
	reached := p.log.AckLimit() // on this replica
	for _, f := range p.leading.followers {
		if p.holdsHighWatermark(now, f) {
			reached = min(reached, f.durableEnd)
		}
	}
	if reached > p.highWatermark {
		p.assertCommittable(reached)
		p.setHighWatermark(reached)
		p.commitWaiters.complete(reached, p.minISRError())
		p.notifyWatchers()
	}
}

// setHighWatermark sets the high watermark of the replica and of its log.
func (p *Partition) setHighWatermark(offset int64) {
	p.highWatermark = offset
	p.log.SetHighWatermark(offset)
}

// holdsHighWatermark reports whether the high watermark must wait for a follower. It waits for the
// maximal ISR, and for followers that are about to join: they would never catch up if it ran ahead
// (Kafka's shouldWaitForReplicaToJoinIsr).
func (p *Partition) holdsHighWatermark(now env.Time, f *follower) bool {
	if slices.Contains(p.state.ISR, f.id) || p.leading.pending.isJoining(f.id) {
		return true
	}
	mayJoin := f.durableEnd >= 0 && f.inSync(now.Mono, p.log.Written(), p.maxLag) && p.isEligible(f)
	if !mayJoin || p.state.HasNoDisk == nil || mutant.On("H42") { // H42: it waits for a follower that cannot write
		return mayJoin
	}
	return !p.state.HasNoDisk(f.id)
}

// IsIdle reports whether the replica needs no calls of Tick and FollowLeaderStart until something
// else happens: no follower lags or could join, and there is nothing to delete.
func (p *Partition) IsIdle() bool {
	lags := func(f *follower) bool { return f.durableEnd < p.log.Written() || !slices.Contains(p.state.ISR, f.id) }
	if !p.Leads() {
		return !p.isBehindLeaderStart()
	}
	return p.leading.pending == nil && !slices.ContainsFunc(p.leading.followers, lags)
}

// Tick is called several times within replica.lag.time.max.ms. A leader removes followers that lag
// from the ISR, and sends proposals without a response again.
func (p *Partition) Tick(now env.Time) {
	if p.log == nil || !p.Leads() {
		return
	}
	if c := p.leading.pending; c != nil {
		p.sendProposal(c)
	} else {
		p.shrinkISR(now)
	}
	if len(p.state.ISR) < len(p.state.Replicas) && p.leading.pending == nil {
		p.followerWatchers.notify() // a follower may join with its next fetch
	}
	p.updateHighWatermark(now)
}
