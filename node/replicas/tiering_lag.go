package replicas

import (
	"time"

	"odradek/node/meta"
	"odradek/node/tier"
	"odradek/node/wire"
)

// minSamplePeriod keeps a remote.log.manager.task.interval.ms of 1 from occupying the shard.
const minSamplePeriod = 10 * time.Millisecond

// isBackedUp reports whether the configs of the topic let its new records into the store.
func (t *topic) isBackedUp() bool {
	return t.remoteKind() != meta.NotRemote && !t.config.Tiering.IsCopyDisabled
}

// uploadedEnd returns the offset below which the records of a replica are deleted, or in the remote log that its topic
// should have.
func (x *tiering) uploadedEnd(r *Replica) int64 {
	if r.remote.Kind != r.topic.remoteKind() || (r.Leads() && x.newJob(r).hasOtherBackup()) {
		return r.partition.Log().Start()
	}
	return r.uploadStart()
}

// sampleLag compares what is committed with what the store has, and returns the age of the oldest record that it lacks.
// Followers take part, so that the age outlives a leader.
func (x *tiering) sampleLag(replicas []*Replica) (oldest time.Duration) {
	now := x.shard.Now.Mono
	for _, r := range replicas {
		if r.IsRemoved() || !r.topic.isBackedUp() {
			r.backupLag = nil
			continue
		}
		if r.backupLag == nil {
			r.backupLag = &tier.Lag{}
		}
		if r.hasLogBounds() {
			r.backupLag.Truncate(r.partition.Log().End())
			r.backupLag.Observe(r.partition.HighWatermark(), x.uploadedEnd(r), r.remoteSince, x.lastSample)
		} else {
			r.backupLag.Observe(0, r.remote.End(), r.remoteSince, x.lastSample) // another replica may upload
		}
		r.backupLag.NoteSaved(x.savedVersion)
		oldest = max(oldest, r.backupLag.Age(now))
	}
	x.lastSample = now
	return oldest
}

// BackupRequest requests the state of the backup of a shard's partitions. With Flushes the next round uploads all
// records that are committed now.
type BackupRequest struct{ Flushes bool }

// Serve replies with the lag, and with the partitions that this node is elected to lead.
func (q BackupRequest) Serve(s *Set, _ int, reply func(wire.BackupStatus)) {
	var status wire.BackupStatus
	status.Lag = s.tiering.sampleLag(s.All())
	for _, r := range s.All() {
		if r.IsRemoved() || !r.hasLogBounds() || r.partition.State().Leader != s.shard.nodeID() {
			continue
		}
		status.Partitions = append(status.Partitions, describeBackup(r))
		if q.Flushes && r.Leads() && r.topic.isBackedUp() {
			r.ensureTiering().flushEnd = r.partition.HighWatermark()
		}
	}
	reply(status)
}

func describeBackup(r *Replica) wire.PartitionBackup {
	p := wire.PartitionBackup{
		Topic: r.topic.name, TopicID: r.key.Topic, Index: r.key.Index, LeaderEpoch: r.partition.State().LeaderEpoch,
		IsBackedUp: r.backupLag != nil, HasFailed: r.tiering != nil && r.tiering.hasFailed,
		HighWatermark: -1, ProducerID: -1, OpenFrom: -1,
	}
	if !p.IsBackedUp || !r.Leads() || !r.partition.Leader().IsLatestOffsetKnown() {
		return p
	}
	p.HighWatermark, p.SavedEnd = r.partition.HighWatermark(), r.backupLag.SavedEnd()
	if producer, first := r.partition.Log().OldestTransaction(); producer >= 0 {
		p.ProducerID, p.OpenFrom = producer, first
	}
	return p
}
