package partition

import (
	"odradek/node/env"
	"odradek/node/storage/producers"
)

// The object store may have committed records that an elected replica lacks, because all replicas have lost them. If
// it led, it would give their offsets to other records. So it waits until its owner has restored the log.

// NeedsRestore reports whether the replica is elected, but does not lead because of State.LacksUploaded.
func (p *Partition) NeedsRestore() bool { return p.local.needsRestore }

// checkUploaded compares the log with the object store, after one of them or the leader has changed.
func (p *Partition) checkUploaded(now env.Time) {
	r, neededRestore := &p.local, p.local.needsRestore
	canCompare := r.state.Leader == r.nodeID && r.log != nil && r.state.LacksUploaded != nil
	r.needsRestore = canCompare && ((neededRestore && r.truncating) || r.state.LacksUploaded(r.log))
	if neededRestore {
		p.leader.startEpoch()
		p.leader.updateFollowers(now)
	}
}

// RestartLog removes all records of a replica that NeedsRestore, and lets its log begin at an offset.
func (p *Partition) RestartLog(now env.Time, start int64, known *producers.State, out *env.Outbox, done func(error)) {
	r := &p.local
	if err := r.log.CheckAppendable(); err != nil {
		done(err)
		return
	}
	r.truncating = true
	r.log.RestartAt(now, start, known, out, func(now env.Time, err error, _ *env.Outbox) {
		r.truncating = false
		r.setHighWatermark(min(max(r.highWatermark, r.log.Start()), r.log.End()))
		p.LogRepaired(now)
		done(err)
	})
}

// NotifyConsumers notifies the watchers of consumers, because records have arrived from the object store.
func (p *Partition) NotifyConsumers() { p.watchers.consumers.notify() }
