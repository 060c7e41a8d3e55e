package replication

import "slices"

// broker is what the processes of a broker have done with its replica.
type broker struct {
	fetches         []sentFetch // in the order in which they were sent
	committed       int64       // its log has had the committed records below this offset
	isShort         bool        // the log was opened without some of them
	hasReportedLoss bool        // the report may arrive at any later time
	wasRequested    bool        // a leader has requested that it joins the ISR
}

// broker returns the state of a broker.
func (p *Partition) broker(id int32) *broker {
	if p.brokers[id] == nil {
		p.brokers[id] = &broker{}
	}
	return p.brokers[id]
}

// ReportLoss notes that the controller may learn that the replica of a broker has lost storage.
func (p *Partition) ReportLoss(id int32) { p.broker(id).hasReportedLoss = true }

// RemoveReplica deletes the log of a broker that has replayed a partition epoch.
func (p *Partition) RemoveReplica(id, partitionEpoch int32) {
	if v := p.versions[partitionEpoch]; v != nil && slices.Contains(v.Replicas, id) {
		p.violate(removeOnlyUnassigned, "broker %d deletes its replica: %v", id, &v.State)
	}
	p.broker(id).forgetRecords()
}

// forgetRecords notes that the log may be empty from now on, without a further loss.
func (b *broker) forgetRecords() { b.committed, b.isShort = 0, false }

// Replica is the replica of a partition in one process.
type Replica struct {
	p             *Partition
	id            int32
	broker        *broker
	applied       *version
	brokerEpoch   int64 // of its process; -1: it has not replayed its registration
	highWatermark int64
	start         int64    // of its log at the last step
	restartAt     int64    // where its log was last to begin again
	led           *epoch   // the last epoch in which it has led, or nil
	pending       *request // nil: no follower is joining the ISR
}

// NewReplica returns a replica that has replayed nothing. Its first step is Replay.
func (p *Partition) NewReplica(id int32) *Replica {
	none := &version{State: State{PartitionEpoch: -1, LeaderEpoch: -1, Leader: -1}}
	return &Replica{p: p, id: id, broker: p.broker(id), applied: none, brokerEpoch: -1}
}

// violate reports a step of the replica that breaks a rule.
func (r *Replica) violate(rule Rule, format string, args ...any) {
	r.p.violate(rule, "broker %d "+format+": %v", slices.Concat([]any{r.id}, args, []any{&r.applied.State})...)
}

// Replay moves the replica to a partition epoch. brokerEpoch is that of its process, or -1 before the registration.
func (r *Replica) Replay(partitionEpoch int32, brokerEpoch int64) {
	r.brokerEpoch = brokerEpoch
	v := r.p.versions[partitionEpoch]
	switch {
	case v == r.applied:
	case v == nil || partitionEpoch < r.applied.PartitionEpoch:
		r.violate("replay", "applies partition epoch %d, which is the result of no later decision", partitionEpoch)
	default:
		r.applied, r.pending = v, nil
	}
}

// Open gives the replica the log that a crash, a loss of storage or its own earlier steps have left.
func (r *Replica) Open(log Log, highWatermark int64) {
	r.broker.isShort = log.End < r.broker.committed
	if len(r.applied.Replicas) == 1 {
		r.broker.forgetRecords()
	}
	if r.led != nil && log.End < r.led.log.End {
		r.led.leader = nil
	}
	r.start, r.highWatermark = log.Start, highWatermark
}

// Advance notes the bounds of the log after it has changed by itself. A later start is delete_records.
func (r *Replica) Advance(log Log) {
	if log.Start > max(r.start, r.restartAt, r.highWatermark) && !r.p.IsUnsafe {
		r.violate(deleteOnlyCommitted, "deletes the records below %d, with high watermark %d",
			log.Start, r.highWatermark)
	}
	r.start = log.Start
	switch e := r.led; {
	case e == nil:
	case e.leaderEpoch == r.applied.LeaderEpoch:
		e.update(log)
	default:
		e.log.Start = max(e.log.Start, log.Start) // a response that it began as the leader may have the new start
	}
}

// SetHighWatermark is advance_hw or learn_hw, if it commits records.
func (r *Replica) SetHighWatermark(log Log, offset int64) {
	switch {
	case offset <= max(r.highWatermark, log.Start):
	case r.applied.Leader == r.id:
		r.advanceHighWatermark(log, offset)
	default:
		r.learnHighWatermark(log, offset)
	}
	r.highWatermark = offset
	if !r.broker.isShort {
		r.broker.committed = offset
	}
}

// ReleaseLoss lets a replica that has lost storage follow again.
func (r *Replica) ReleaseLoss() {
	if r.applied.isMember(r.id) {
		r.violate(lostStorageLeavesISRAndELR, "has lost records, and goes on as a member")
	}
	if n := len(r.broker.fetches); n > 0 {
		last := r.broker.fetches[n-1]
		isReplaced := last.BrokerEpoch < r.brokerEpoch
		if last.leaderEpoch >= r.applied.LeaderEpoch && !isReplaced {
			r.violate(noFetchFromBeforeLoss, "has lost records, and goes on although its fetch of offset %d in "+
				"leader epoch %d may count", last.Offset, last.leaderEpoch)
		}
	}
	r.broker.forgetRecords()
}
