package replication

import "slices"

// Fetch is a request of a follower. It may arrive at any later time, repeatedly, or never.
type Fetch struct {
	BrokerEpoch int64
	Offset      int64
	LastEpoch   int32 // of the record before the offset; -1: that is deleted
}

// sentFetch is a Fetch with the leader epoch in which it was sent.
type sentFetch struct {
	Fetch
	leaderEpoch int32
}

// hasSent reports whether a fetch was sent in a leader epoch. A fetch session repeats it with the broker epoch that the
// process has then, which may be a later one or -1.
func (b *broker) hasSent(leaderEpoch int32, x Fetch) bool {
	for _, sent := range slices.Backward(b.fetches) {
		isSame := sent.leaderEpoch == leaderEpoch && sent.Offset == x.Offset && sent.LastEpoch == x.LastEpoch
		if isSame && (sent.BrokerEpoch <= x.BrokerEpoch || x.BrokerEpoch < 0) {
			return true
		}
	}
	return false
}

// Fetch requests the records after the end of the log, and acknowledges those before it.
func (r *Replica) Fetch(log Log) {
	v, b := r.applied, r.broker
	if b.isShort && r.p.IsUnsafe {
		b.forgetRecords()
	}
	if b.isShort { // it need not notice a loss that the controller knows of
		r.ReleaseLoss()
	}
	switch {
	case v.Leader == r.id || !slices.Contains(v.Replicas, r.id) || r.brokerEpoch < 0 || log.IsLost:
		r.violate("fetch", "fetches although it does not follow")
	case log.Durable < log.End:
		r.violate(syncBeforeFetch, "fetches offset %d, but has synced %d", log.End, log.Durable)
	}
	x := sentFetch{Fetch{r.brokerEpoch, log.End, log.epochBefore(log.End)}, v.LeaderEpoch}
	if n := len(b.fetches); n == 0 || b.fetches[n-1] != x {
		b.fetches = append(b.fetches, x)
	}
}

// follow returns the epoch of the leader whose response the replica handles. It returns nil after a violation of
// the rule: that leader has sent none.
func (r *Replica) follow(rule Rule) *epoch {
	e := r.p.epochs[r.applied.LeaderEpoch]
	if e == nil || r.applied.Leader == r.id {
		r.violate(rule, "acts on a response that the leader of its epoch has not sent")
		return nil
	}
	return e
}

// Append is a batch that a follower has appended at the offset from. It ends the log.
func (r *Replica) Append(log Log, from int64, leaderEpoch int32) {
	e := r.follow("append")
	if e != nil && !(e.agreesWith(from, log.epochBefore(from)) && e.agreesWith(log.End, leaderEpoch)) {
		r.violate(appendOnlyIfLogsAgree, "appends offsets %d to %d and has %v, but its leader has %v up to %d",
			from, log.End-1, log.Epochs, e.log.Epochs, e.log.End)
	}
}

// learnHighWatermark moves the high watermark of a follower to an offset.
func (r *Replica) learnHighWatermark(log Log, offset int64) {
	e := r.follow("learn_hw")
	switch {
	case e == nil:
	case offset > min(e.highWatermark, log.Durable):
		r.violate("learn_hw", "takes the high watermark %d, but its leader has %d, and it has synced %d",
			offset, e.highWatermark, log.Durable)
	case !e.agreesWith(log.End, log.epochBefore(log.End)) && !e.hasShrunk:
		r.violate(learnOnlyIfLogsAgree, "takes the high watermark %d with %v up to %d, but its leader has %v up to %d",
			offset, log.Epochs, log.End, e.log.Epochs, e.log.End)
	}
}

// Truncate removes the records from an offset on, as far as one comparison of epochs shows that the leader lacks them.
func (r *Replica) Truncate(log Log, to int64) {
	isEmpty := log.Start == log.End
	if to >= log.End || (isEmpty && r.p.IsUnsafe) {
		return
	}
	e := r.follow(truncateByEpoch)
	if e == nil || e.hasShrunk {
		return
	}
	leaderEnd := e.log.endOf(log.epochAt(log.End - 1))
	cut := leaderEnd
	if found := e.log.epochAt(leaderEnd - 1); found != noEpoch {
		cut = min(cut, log.endOf(found))
	}
	isAtLeaderStart := leaderEnd <= to && to <= e.log.Start // the leader has deleted that epoch
	if isEmpty || (to != cut && !isAtLeaderStart) {
		r.violate(truncateByEpoch, "truncates %v up to %d at %d, but its leader has %v up to %d",
			log.Epochs, log.End, to, e.log.Epochs, e.log.End)
	}
}

// RestartLog discards the log, which begins again at the start of the leader's.
func (r *Replica) RestartLog(log Log, start int64) {
	e := r.follow("restart_log")
	switch {
	case e == nil:
	case start > e.log.Start:
		r.violate("restart_log", "begins again at %d, but the log of its leader starts at %d", start, e.log.Start)
	case start < log.End:
		r.violate(restartOnlyBeforeLeaderStart, "begins again at %d, but has records up to %d", start, log.End)
	}
	r.restartAt = start
	r.broker.forgetRecords()
}

// Discard empties the log, to copy a compacted one again. The proof has no compaction. The step is like a loss that
// is released at once: the follower lacks committed records, so none of its fetches can bring it into the ISR.
func (r *Replica) Discard() {
	isJoining := func(x *request) bool { return x.follower == r.id && !x.isDropped }
	switch {
	case r.applied.isMember(r.id):
		r.violate(lostStorageLeavesISRAndELR, "discards its log as a member")
	case slices.ContainsFunc(r.p.current.requests, isJoining):
		r.violate(noFetchFromBeforeLoss, "discards its log while it is joining the ISR")
	}
	r.broker.forgetRecords()
}
