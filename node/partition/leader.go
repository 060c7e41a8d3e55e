package partition

import (
	"slices"
	"time"

	"odradek/node/env"
)

// Leader is the role of a replica that leads: it tracks the followers, proposes changes of the ISR, and decides
// what is committed. While the replica does not lead, it has no followers and refuses their fetches.
//
// Invariant: each member of the maximal ISR has all records below the high watermark.
type Leader struct {
	local    *localReplica
	watchers *watchers
	maxLag   time.Duration // replica.lag.time.max.ms

	durableWaiters waitlist // for acks=1
	commitWaiters  waitlist // for acks=all
	startWaiters   waitlist // for the log start offsets of all replicas
	lastAttempt    uint64   // Proposal.Attempt of the last proposal sent

	// These are reset in each leader epoch.
	followers      []*progress
	pending        *isrChange // proposed change of the ISR; nil: none
	epochStart     int64      // offset at which the leader epoch begins
	announcedEnd   int64      // end of the log that followers were last notified of
	lastWritten    int64      // end of the written records when followers were last compared with it
	holdsFollowers bool       // see HoldFollowers
}

// reset drops what was known in the previous leader epoch.
func (l *Leader) reset() {
	l.followers, l.pending, l.holdsFollowers = nil, nil, false
	l.epochStart, l.announcedEnd, l.lastWritten = 0, 0, 0
}

// updateFollowers adds and removes followers as the metadata does. A new follower that is in the
// ISR counts as caught up now.
func (l *Leader) updateFollowers(now env.Time) {
	if !l.local.leads() {
		l.followers = nil
		return
	}
	l.followers = slices.DeleteFunc(l.followers, func(f *progress) bool {
		return !slices.Contains(l.local.state.Replicas, f.id)
	})
	for _, id := range l.local.state.Replicas {
		if id == l.local.nodeID || l.follower(id) != nil {
			continue
		}
		f := &progress{
			id: id, durableEnd: -1, logStart: -1, brokerEpoch: -1, leaderEndAtFetch: -1, lastCaughtUp: neverCaughtUp,
			repairOffset: -1,
		}
		if slices.Contains(l.local.state.ISR, id) {
			f.lastCaughtUp = now.Mono
		}
		l.followers = append(l.followers, f)
	}
}

// follower returns a follower by its broker id, or nil.
func (l *Leader) follower(id int32) *progress {
	for _, f := range l.followers {
		if f.id == id {
			return f
		}
	}
	return nil
}

// startEpoch begins the leader epoch at the end of the log, if this replica leads.
func (l *Leader) startEpoch() {
	if l.local.log == nil || !l.local.leads() {
		return
	}
	l.local.log.Epochs().Assign(l.local.state.LeaderEpoch, l.local.log.End())
	l.epochStart = l.local.log.Epochs().StartOf(l.local.state.LeaderEpoch)
}

// IsLatestOffsetKnown reports whether the end of the committed records is known. After an election
// it is not, until the high watermark has reached the start of the leader epoch: consumers get
// OFFSET_NOT_AVAILABLE until then (KIP-207).
func (l *Leader) IsLatestOffsetKnown() bool {
	return l.local.leads() && l.local.log != nil && l.local.highWatermark >= l.epochStart
}

// HasOnlyCopy reports whether no other replica has records from an offset on: each has fetched from
// there, or from before, later than since.
func (l *Leader) HasOnlyCopy(offset int64, since time.Duration) bool {
	return l.local.leads() && !slices.ContainsFunc(l.followers, func(f *progress) bool {
		return f.durableEnd < 0 || f.durableEnd > offset || f.lastFetch <= since
	})
}

// NoteCommonDamage notes that the broker with an epoch needs an offset for a repair, and that it is damaged here, too.
// Only a repeated request counts: the broker has then tried the other replicas.
func (l *Leader) NoteCommonDamage(now env.Time, brokerEpoch, offset int64) {
	for _, f := range l.followers {
		switch epoch, _ := l.local.state.BrokerStatus(f.id); {
		case epoch < 0 || epoch != brokerEpoch:
		case offset == f.repairOffset:
			f.lastRepair = now.Mono
		default:
			f.repairOffset, f.lastRepair = offset, 0
		}
	}
}

// HighestRequested returns the highest offset that a follower waits for: the end of its log, or the start of damage
// that it has in common with this log. isKnown is false unless each has sent its request later than since.
func (l *Leader) HighestRequested(since time.Duration) (offset int64, isKnown bool) {
	for _, f := range l.followers {
		switch {
		case f.lastRepair > max(since, f.lastFetch):
			offset = max(offset, f.repairOffset)
		case f.lastFetch > since && f.durableEnd >= 0:
			offset = max(offset, f.durableEnd)
		default:
			return 0, false
		}
	}
	return offset, l.local.leads()
}

// startFollowerLag is called when records were written. Followers that had all records until now
// begin to lag now, even if their last fetch is long ago: a follower that has everything does not
// fetch (HasNothingNewFor).
func (l *Leader) startFollowerLag(now env.Time) {
	written := l.local.log.Written()
	for _, f := range l.followers {
		if written > l.lastWritten && f.durableEnd >= l.lastWritten {
			f.lastCaughtUp = max(f.lastCaughtUp, now.Mono)
		}
	}
	l.lastWritten = written
}

// forgetUnwritten is called when a write has failed. A follower may have the records that were not written, from an
// earlier leader. Their offsets are given to other records now, which it has not acknowledged.
func (l *Leader) forgetUnwritten() {
	for _, f := range l.followers {
		f.durableEnd = min(f.durableEnd, l.local.log.Written())
	}
}

// updateHighWatermark raises the high watermark to the smallest durable end in the maximal ISR (KIP-497). It
// does not move while the committed ISR is smaller than min.insync.replicas (KIP-966).
func (l *Leader) updateHighWatermark(now env.Time) {
	if l.local.log == nil || !l.local.leads() {
		return
	}
	if len(l.followers) < len(l.local.state.Replicas)-1 {
		l.updateFollowers(now) // it has just begun to lead, because the state of its log is complete again
	}
	l.startWaiters.complete(l.LowWatermark(), nil)
	if l.local.truncating {
		return
	}
	if l.isUnderMinISR() {
		return
	}
	reached := l.local.log.AckLimit() // on this replica
	for _, f := range l.followers {
		if l.holdsHighWatermark(now, f) {
			reached = min(reached, f.durableEnd)
		}
	}
	if reached > l.local.highWatermark {
		l.assertCommittable(reached)
		l.local.setHighWatermark(reached)
		l.commitWaiters.complete(reached, l.minISRError())
		l.watchers.notifyAll()
	}
}

// holdsHighWatermark reports whether the high watermark must wait for a follower. It waits for the
// maximal ISR, and for followers that are about to join: they would never catch up if it ran ahead
// (Kafka's shouldWaitForReplicaToJoinIsr).
func (l *Leader) holdsHighWatermark(now env.Time, f *progress) bool {
	if slices.Contains(l.local.state.ISR, f.id) || l.pending.isJoining(f.id) {
		return true
	}
	mayJoin := f.durableEnd >= 0 && f.inSync(now.Mono, l.local.log.Written(), l.maxLag) && l.isEligible(f)
	return mayJoin && (l.local.state.HasNoDisk == nil || !l.local.state.HasNoDisk(f.id))
}

// isIdle reports whether Tick has nothing to do: no member of the maximal ISR lags, no other follower could join or
// delays a deletion, and no proposal has to be sent again.
func (l *Leader) isIdle() bool {
	needsTick := func(f *progress) bool {
		if slices.Contains(l.local.state.ISR, f.id) || l.pending.isJoining(f.id) {
			return f.durableEnd < l.local.log.Written()
		}
		_, isActive := l.local.state.BrokerStatus(f.id)
		return l.isEligible(f) || (isActive && !l.startWaiters.isEmpty())
	}
	return (l.pending == nil || l.pending.inFlight) && !slices.ContainsFunc(l.followers, needsTick)
}

// Tick is called several times within replica.lag.time.max.ms. A leader removes followers that lag
// from the ISR, and sends proposals without a response again.
func (l *Leader) Tick(now env.Time) {
	if l.local.log == nil || !l.local.leads() {
		return
	}
	if c := l.pending; c != nil {
		l.sendProposal(c)
	} else {
		l.shrinkISR(now)
	}
	if l.pending == nil {
		l.local.observer.CheckedLag(now.Mono, l.maxLag)
	}
	if len(l.local.state.ISR) < len(l.local.state.Replicas) && l.pending == nil {
		l.watchers.followers.notify() // a follower may join with its next fetch
	}
	l.updateHighWatermark(now)
}
