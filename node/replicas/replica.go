package replicas

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/partition"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/manifest"
)

// topic is the configuration of a topic, shared by its replicas.
type topic struct {
	name   string
	config config.Topic
	log    storage.Config // the logs keep a pointer to it, so it is changed in place

	traffic traffic
}

// Replica is the replica of a partition on this shard, from its assignment to its deletion.
type Replica struct {
	// Each append uses these. With many partitions it pays to keep them in few cache lines.
	s             *Set
	topic         *topic
	dir           *logdir.Dir
	partition     *partition.Partition
	log           *storage.Log  // nil unless open
	failure       error         // why the log could not be opened, or its directory is offline
	removalReason error         // nil: the replica was not deleted
	loadWaiters   []func()      // called when the log is opened or has failed
	lastUsed      time.Duration // when a request last needed the open log
	writeGroupEnd int64         // the offset up to which Set.writeGroup waits for writes; 0: it does not wait
	dirty         bool          // it is in Set.dirty
	active        bool          // it is in Set.active

	key             meta.PartitionKey
	loading         bool         // the log is being opened or closed
	replayRequested bool         // the controller was asked to replay journals for this log next
	journalReplayed bool         // the controller has replayed the journals for this log
	waitsForName    bool         // a deleted topic of the same name may still have files here
	predecessor     predecessor  // zero, unless the replica replaced another one
	validations     []validation // produced batches that wait for validateAll, in their order
	loadTask        *env.Task    // that opens the log

	waitsForAssignment bool // the log is not opened until the metadata have its log directory
	isBeingAssigned    bool // the log directory is being reported to the controller

	loadRetried bool // opening the log failed, and is tried again

	repair        *rangeRepair           // of a damaged range; nil: none
	failedRepairs int                    // in a row
	unfitRepairs  int                    // those of failedRepairs for which no other replica had records that fit
	sourceGaps    map[int32]record.Range // what other replicas lack of the range under repair, by broker id
	unfitSince    time.Duration          // time of the first unfit repair

	verifying bool // ScrubAt is running, or ended less than scrubPeriod ago

	fetcher       *fetcher      // fetches from the leader; nil: there is no leader, or this replica leads
	fetcherIndex  int           // index in fetcher.replicas
	queued        bool          // it is in fetcher.queue
	isCaughtUp    bool          // after the last response it had the leader's high watermark
	pauseUntil    time.Duration // no fetch before this time
	failedFetches int           // in a row
	lastAckLimit  int64         // the log's AckLimit at the last tick
	unsaved       int64         // bytes past the recovery point, as last counted
	diskStall     time.Duration // for how long the log has waited for its disk

	transactionAge transactionAge
	cleaning       cleanerStatus

	activeReads      int                  // tasks that read the log
	idle             bool                 // it is in Set.idle
	reopened         bool                 // the log was open before in this process
	listedAsClosed   bool                 // the manifest may list the log as closed, with its exact state
	manifestEntry    manifest.ExpectedLog // as last sent to the manifest
	updatingManifest bool                 // the manifest is being updated, before the log is opened
	mustRefetch      bool                 // the leader sent records while the log was closed, and has to send them again
	retentionDue     bool                 // retention has something to delete, but the log is closed
}

// Key returns the partition.
func (r *Replica) Key() meta.PartitionKey { return r.key }

// Topic returns the name of the topic.
func (r *Replica) Topic() string { return r.topic.name }

// Config returns the configuration of the topic.
func (r *Replica) Config() *config.Topic { return &r.topic.config }

// Partition returns the replication of the partition.
func (r *Replica) Partition() *partition.Partition { return r.partition }

// Log returns the log, or nil while it is not open.
func (r *Replica) Log() *storage.Log { return r.log }

// Failed reports whether the log could not be opened, or its directory is offline.
func (r *Replica) Failed() bool { return r.failure != nil }

// Path returns the directory of the log.
func (r *Replica) Path() string { return r.dir.Path + "/" + r.name() }

// name returns the name of the log's directory, within its log directory.
func (r *Replica) name() string { return logdir.DirName(r.topic.name, r.key.Index) }

// IsRemoved reports whether the replica was deleted, or replaced by another one.
func (r *Replica) IsRemoved() bool { return r.removalReason != nil }

// Leads reports whether the replica leads its partition, and its log can be used.
func (r *Replica) Leads() bool {
	return r.removalReason == nil && r.failure == nil && !r.s.stopping && r.partition.Failure() == nil && r.partition.Leads()
}

// Rules returns the rules for batches that clients append to the topic.
func (r *Replica) Rules(noZstd bool) record.Rules {
	c := &r.topic.config
	rules := record.DefaultRules(r.s.Now.Wall)
	rules.MaxMessageBytes = max(c.MaxMessageBytes, 1) // 0 refuses all batches, but means no limit in rules
	rules.MaxRecordBytes = c.MaxDecompressedBytes
	rules.CompressionType = c.CompressionType
	rules.Levels = c.Levels
	rules.TimestampType = c.TimestampType
	rules.BeforeMaxMs, rules.AfterMaxMs = c.TimestampBeforeMaxMs, c.TimestampAfterMaxMs
	rules.Compacted = c.Compact
	rules.NoZstd, rules.Compressor = noZstd, r.s.compressor
	return rules
}

// Append appends a batch of a coordinator, validated with Rules. The log must be open.
func (r *Replica) Append(v *record.Validated, acks int16) (partition.AppendInfo, error) {
	a, err := r.append(v, acks)
	r.s.countAppend(r, len(v.Batch), a, err)
	return a, err
}

// append appends a validated batch.
func (r *Replica) append(v *record.Validated, acks int16) (partition.AppendInfo, error) {
	if int64(len(v.Batch)) > r.topic.config.SegmentBytes {
		return partition.AppendInfo{}, kerr.RecordListTooLarge // larger than a segment
	}
	a, err := r.partition.Append(r.s.Now, v, acks, r.s.Out)
	if err == nil {
		r.markDirty()
	}
	return a, err
}

// markDirty notes that the log has records to sync at the end of the batch of events.
func (r *Replica) markDirty() {
	r.markActive()
	if !r.dirty {
		r.dirty = true
		r.s.dirty = append(r.s.dirty, r)
	}
}

// LogAdvanced is called by the log when records were written or synced. Replica implements
// storage.Owner.
func (r *Replica) LogAdvanced(now env.Time, out *env.Outbox) {
	if r.log == nil {
		return
	}
	r.markActive()
	if r.log.NeedsSync() {
		r.markDirty()
	}
	r.s.writeGroup.logAdvanced(r)
	r.partition.LogAdvanced(now, out)
}

// LogFailed is called by the log when a write or sync has failed. The log directory goes offline,
// unless the disk is only full or only files of this partition are missing.
func (r *Replica) LogFailed(now env.Time, err error, out *env.Outbox) {
	if r.log == nil {
		return
	}
	r.markActive()
	r.partition.LogFailed(now, err, out)
	if r.log.StopError() != nil {
		r.handleLogFailure(err)
		r.s.owner.ReplicaChanged(r)
	}
}

// withReplica calls f with the replica of a partition when its log is open, at once or later, or
// with the error why there is none. Calls for one replica keep their order.
func (s *Set) withReplica(key meta.PartitionKey, f func(*Replica, error)) {
	r := s.replicas[key]
	switch {
	case r == nil:
		f(nil, s.missingError(key))
	case r.log == nil && r.failure == nil, len(r.loadWaiters) > 0:
		r.loadWaiters = append(r.loadWaiters, func() { r.callWith(f) })
		s.loader.prioritize(r)
	default:
		r.callWith(f)
	}
}

// missingError returns the error for a partition that has no replica here: another node has it, or
// it does not exist.
func (s *Set) missingError(key meta.PartitionKey) error {
	if s.image.Partition(key) != nil {
		return kerr.NotLeaderForPartition
	}
	return kerr.UnknownTopicOrPartition
}

// isReady reports whether the log is open and no earlier call waits for it.
func (r *Replica) isReady() bool {
	return r.log != nil && r.failure == nil && r.removalReason == nil && len(r.loadWaiters) == 0
}

// callWith calls f with the replica, or with the error why it cannot be used.
func (r *Replica) callWith(f func(*Replica, error)) {
	r.lastUsed = r.s.Now.Mono
	switch {
	case r.removalReason != nil:
		f(nil, r.removalReason)
	case r.failure != nil:
		f(r, kerr.KafkaStorageError)
	default:
		f(r, nil)
	}
}

// partitionState returns the metadata of the partition, as the replica needs it. Until this process
// is registered there is no leader.
func (r *Replica) partitionState(p *meta.Partition) partition.State {
	leader := p.Leader
	if !r.s.isRegistered() {
		leader = meta.NoLeader
	}
	return partition.State{
		Leader: leader, LeaderEpoch: p.LeaderEpoch, PartitionEpoch: p.PartitionEpoch,
		Replicas: p.Replicas, ISR: p.ISR, ELR: p.ELR, MinISR: minISR(r.topic, p), BrokerStatus: r.s.brokerStatus, UncleanEpoch: p.UncleanEpoch,
		HasNoDisk: r.hasNoDisk,
	}
}
