package replication

import "slices"

// epoch is what the leader of a leader epoch has done. It outlasts the leader, because its responses may arrive late.
//
// Invariant: the last of log.Epochs is leaderEpoch, and begins where the inherited records end.
type epoch struct {
	leaderEpoch   int32
	leader        *Replica // nil: it has lost records
	log           Log      // with the epochs of the records that were deleted in this epoch
	highWatermark int64
	hasShrunk     bool               // inherited records were taken back, so that late responses do not fit the log
	followers     map[int32]progress // by broker id
}

// progress is the last fetch of a follower that the leader has counted.
type progress struct {
	reached     int64
	brokerEpoch int64
}

// newEpoch begins the epoch of a leader with the log that it has.
func newEpoch(leader *Replica, log Log) *epoch {
	own := EpochStart{leader.applied.LeaderEpoch, log.endOf(leader.applied.LeaderEpoch - 1)}
	isLater := func(x EpochStart) bool { return x.Start >= own.Start }
	log.Epochs = append(slices.DeleteFunc(slices.Clone(log.Epochs), isLater), own)
	return &epoch{leaderEpoch: own.Epoch, leader: leader, log: log, followers: map[int32]progress{}}
}

// inherited returns the end of the records of earlier epochs.
func (e *epoch) inherited() int64 { return e.log.Epochs[len(e.log.Epochs)-1].Start }

// update notes the bounds of the leader's log. After a failed write it takes back records that no follower has read.
func (e *epoch) update(log Log) {
	if log.End < e.inherited() {
		isLater := func(x EpochStart) bool { return x.Start >= log.End }
		e.log.Epochs = append(slices.DeleteFunc(e.log.Epochs, isLater), EpochStart{e.leaderEpoch, log.End})
		e.hasShrunk = true
		for id, f := range e.followers {
			e.followers[id] = progress{min(f.reached, log.End), f.brokerEpoch}
		}
	}
	e.log.Start, e.log.End = max(e.log.Start, log.Start), log.End
}

// agreesWith reports whether a log is a prefix of the leader's if it has this end, and this epoch before it.
func (e *epoch) agreesWith(end int64, lastEpoch int32) bool {
	own := e.log.epochAt(end - 1)
	return lastEpoch == noEpoch || (end <= e.log.End && (own == noEpoch || own == lastEpoch))
}

// lead has the guards of all steps of a leader, and returns its epoch. The first step begins the epoch.
func (r *Replica) lead(action Rule, log Log) *epoch {
	p, v := r.p, r.applied
	if r.broker.isShort && p.IsUnsafe {
		r.broker.forgetRecords()
	}
	if p.epochs[v.LeaderEpoch] == nil {
		p.epochs[v.LeaderEpoch] = newEpoch(r, log)
	}
	e := p.epochs[v.LeaderEpoch]
	switch {
	case v.Leader != r.id || r.brokerEpoch < 0:
		r.violate(action, "acts as the leader, with broker epoch %d", r.brokerEpoch)
	case log.IsLost || r.broker.isShort:
		r.violate(lostReplicaDoesNotLead, "has lost records, and leads")
	case e.leader != r:
		r.violate(restartEndsEpoch, "continues an epoch that began with another process or log")
	}
	r.led = e
	e.update(log)
	e.highWatermark = max(e.highWatermark, r.highWatermark)
	return e
}

// Write is a batch that a leader has appended at the offset from. It ends the log.
func (r *Replica) Write(log Log, from int64, leaderEpoch int32) {
	end := log.End
	log.End = from
	r.lead("write", log).log.End = end
	if leaderEpoch != r.applied.LeaderEpoch {
		r.violate(recordHasLeaderEpoch, "writes offset %d with epoch %d", from, leaderEpoch)
	}
}

// Respond is the response to a follower, which may have the bounds of the log and its high watermark.
func (r *Replica) Respond(log Log) { r.lead("handle_fetch", log) }

// NameEndOfEpoch is the response to a follower whose log diverges, and ends with a record of lastEpoch.
func (r *Replica) NameEndOfEpoch(log Log, lastEpoch, namedEpoch int32, namedEnd int64) {
	end := log.endOf(lastEpoch)
	found := log.epochBefore(end)
	isOtherEpoch := found != noEpoch && found != namedEpoch && lastEpoch != r.applied.LeaderEpoch
	if max(namedEnd, log.Start) != max(end, log.Start) || isOtherEpoch {
		r.violate(leaderNamesEndOfEpoch, "names epoch %d and offset %d for epoch %d, but has %v up to %d",
			namedEpoch, namedEnd, lastEpoch, log.Epochs, log.End)
	}
}

// HandleFetch counts the offset of a fetch as an acknowledgement. knownEpoch is the broker epoch of the follower in the
// leader's metadata.
func (r *Replica) HandleFetch(log Log, follower int32, x Fetch, knownEpoch int64) {
	e := r.lead("handle_fetch", log)
	switch {
	case !r.p.broker(follower).hasSent(e.leaderEpoch, x):
		r.violate("handle_fetch", "counts %+v, which fits no log of broker %d in this leader epoch", x, follower)
	case !e.agreesWith(x.Offset, x.LastEpoch):
		r.violate(countOnlyIfLogsAgree, "counts %+v of broker %d, but has %v up to %d",
			x, follower, e.log.Epochs, e.log.End)
	case x.BrokerEpoch >= 0 && x.BrokerEpoch < knownEpoch:
		r.violate(noFetchFromBeforeRestart, "counts %+v of broker %d, but knows its broker epoch %d",
			x, follower, knownEpoch)
	}
	e.followers[follower] = progress{x.Offset, x.BrokerEpoch}
}

// advanceHighWatermark commits the records below an offset.
func (r *Replica) advanceHighWatermark(log Log, offset int64) {
	e := r.lead("advance_hw", log)
	if !r.applied.isEnough {
		r.violate(mayCommit, "commits the records below %d with too small an ISR", offset)
	}
	if offset > log.Durable {
		r.violate(leaderSyncsBeforeCommit, "commits the records below %d, but has synced %d", offset, log.Durable)
	}
	for _, id := range r.applied.ISR {
		if reached := e.followers[id].reached; id != r.id && reached < offset {
			r.violate(wholeISRAcknowledges, "commits the records below %d, but broker %d has reached %d",
				offset, id, reached)
		}
	}
	if x := r.pending; x != nil && e.followers[x.follower].reached < offset {
		r.violate(maximalISR, "commits the records below %d, but broker %d is joining and has reached %d",
			offset, x.follower, e.followers[x.follower].reached)
	}
	e.highWatermark = max(e.highWatermark, offset)
}

// Shrink is a request for an ISR that has no new member.
func (r *Replica) Shrink(log Log) { r.propose(log) }

// propose has the guards of any request to change the ISR.
func (r *Replica) propose(log Log) *epoch {
	e := r.lead("expand", log)
	if r.pending != nil {
		r.violate(oneChangeAtATime, "requests a change of the ISR while broker %d is joining", r.pending.follower)
	}
	return e
}

// Expand is a request that a follower joins the ISR. knownEpoch is its broker epoch in the leader's metadata.
func (r *Replica) Expand(log Log, follower int32, knownEpoch int64) {
	e := r.propose(log)
	f, hasFetched := e.followers[follower]
	switch {
	case !hasFetched || slices.Contains(r.applied.ISR, follower):
		r.violate("expand", "adds broker %d, which is in the ISR or has not fetched", follower)
	case f.reached < r.highWatermark:
		r.violate(joinerHasHighWatermark, "adds broker %d at offset %d, below the high watermark %d",
			follower, f.reached, r.highWatermark)
	case f.reached < e.inherited():
		r.violate(joinerHasStartOfEpoch, "adds broker %d at offset %d, but its epoch begins at %d",
			follower, f.reached, e.inherited())
	case f.brokerEpoch > knownEpoch:
		r.violate(noFetchFromBeforeRestart, "adds broker %d with broker epoch %d, but accepts its fetches with %d",
			follower, f.brokerEpoch, knownEpoch)
	}
	r.pending = &request{follower: follower, brokerEpoch: f.brokerEpoch}
	r.applied.requests = append(r.applied.requests, r.pending)
	r.p.broker(follower).wasRequested = true
}

// Joining returns the follower for which the leader has a pending request, or -1.
func (r *Replica) Joining() int32 {
	if r.pending == nil {
		return -1
	}
	return r.pending.follower
}

// TimeOut notes that a request has got no response. The controller may grant it at any later time.
func (r *Replica) TimeOut() {
	if r.pending != nil {
		r.pending.hasTimedOut = true
	}
}

// Drop gives up the pending request. If the controller grants it later, that is a violation, too.
func (r *Replica) Drop() {
	if x := r.pending; x.isGranted || x.hasTimedOut {
		r.violate(timeoutIsNoRejection, "gives up its request for broker %d, which was or may be granted", x.follower)
	}
	r.pending.isDropped = true
	r.pending = nil
}
