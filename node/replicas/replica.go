package replicas

import (
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/partition"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/diskio"
	"odradek/node/tier"
)

// topic is the configuration of a topic, shared by its replicas.
type topic struct {
	name     string
	config   config.Topic
	prefixes []*prefixUsage // with a limit for its bytes
	log      storage.Config // the logs keep a pointer to it, so it is changed in place

	traffic       traffic
	remoteTraffic tier.Traffic

	longCleaningAt time.Duration // when the last cleaning ended that ran beside the rounds of the cleaner
}

// Replica is the replica of a partition on this shard, from its assignment to its deletion. It joins a log and its
// replication. lifecycle.go has its states, jobs.go the work that runs for it in the background.
//
// Invariant: log is set if state.isOpen(), and nil if state.needsLoad(). A log that has failed stays set.
// failure is set exactly if state.isFailed(), and removalReason exactly if state.isRemoved().
type Replica struct {
	// Each append uses these. With many partitions it pays to keep them in few cache lines.
	s             *Set
	topic         *topic
	partition     *partition.Partition
	log           *storage.Log
	remote        *meta.RemoteLog // as last replayed
	remoteSince   int64           // a version of the metadata that has remote
	state         lifecycle
	jobs          jobs
	loadWaiters   []func()      // called when the log is opened or has failed
	lastUsed      time.Duration // when a request last needed the open log
	writeGroupEnd int64         // the offset up to which the writeGroup waits for writes; 0: it does not wait
	validations   validationQueue
	files         logFiles

	key           meta.PartitionKey
	failure       error // why the log has stopped or could not be opened, or its directory is offline
	removalReason error // for the requests that still wait
	recoveries    int   // how often this process has replaced the replica of the partition, see damaged_log.go
	activeReads   int   // tasks that read the log

	// Each of these belongs to one part of the Set.
	fetching       fetchStatus
	repairing      repairStatus
	cleaning       cleanerStatus
	moving         moveStatus
	errors         replicationErrors
	tiering        *tieringStatus // nil: it has never led with a remote log
	backupLag      *tier.Lag      // nil: the topic is not backed up
	stall          diskStall
	transactionAge transactionAge
	producers      producerCharges
	unsaved        int64 // bytes past the recovery point, as the checkpointer has last counted them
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
func (r *Replica) Failed() bool { return r.state.isFailed() }

// Path returns the directory of the log.
func (r *Replica) Path() string { return r.files.path() }

// IsRemoved reports whether the replica was deleted, or replaced by another one.
func (r *Replica) IsRemoved() bool { return r.state.isRemoved() }

// Leads reports whether the replica leads its partition, and its log can be used.
func (r *Replica) Leads() bool {
	if r.jobs.has(jobSwitchDir) && meta.HasCoordinators(r.topic.name) {
		return false // a coordinator cannot wait for its log
	}
	return r.state.isInService() && !r.s.shard.stopping && r.partition.Failure() == nil && r.partition.Leads()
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
	log, segments := r.log, 1
	if log != nil {
		segments = max(segments, log.SegmentCount())
	}
	a, err := r.partition.Append(r.s.Now, v, acks, r.s.Out)
	if err == nil {
		r.scheduleSync()
	}
	if log != nil && log.SegmentCount() > segments { // a tenant can set segment.ms=1
		r.s.ChargeFuture(segmentTime)
	}
	return a, err
}

// segmentTime is the estimated time to create, sync and delete the files of a segment.
const segmentTime = 2 * time.Millisecond

// scheduleSync lets the log be synced at the end of the batch of events.
func (r *Replica) scheduleSync() {
	r.setActive()
	if !r.jobs.has(jobSync) {
		r.jobs.add(jobSync)
		r.s.unsynced = append(r.s.unsynced, r)
	}
}

// setActive records that the replica is in use, and includes it in periodic work until it is idle.
func (r *Replica) setActive() {
	r.lastUsed = r.s.Now.Mono
	r.s.active.add(r)
	r.s.replicas.changes.add(r)
}

// notifyOwner calls Owner.ReplicaChanged.
func (r *Replica) notifyOwner() {
	r.s.replicas.changes.add(r)
	r.s.countProducers(r)
	r.s.owner.ReplicaChanged(r)
}

// LogAdvanced is called by the log when records were written or synced. Replica implements
// storage.Owner.
func (r *Replica) LogAdvanced(now env.Time, out *env.Outbox) {
	if r.log == nil {
		return
	}
	r.setActive()
	if r.log.NeedsSync() {
		r.scheduleSync()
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
	r.setActive()
	r.partition.LogFailed(now, err, out)
	if r.log.StopError() != nil {
		r.handleLogFailure(err)
		r.notifyOwner()
	}
}

// isReady reports whether the log is open and no earlier call waits for it.
func (r *Replica) isReady() bool { return r.state == stateOpen && len(r.loadWaiters) == 0 }

// isClosed reports whether the log is closed, its start and end offsets are known, and no call waits for it.
func (r *Replica) isClosed() bool { return r.state == stateClosed && len(r.loadWaiters) == 0 }

// hasLogBounds reports whether the start and end offsets of the log are known, open or closed.
func (r *Replica) hasLogBounds() bool { return !r.state.isFailed() && r.partition.Log() != nil }

// canServeNow reports whether a request can be served at once. Some requests need only the start
// and end offsets of the log, others the open log.
func (r *Replica) canServeNow(offsetsOnly bool) bool {
	if !offsetsOnly {
		r.lastUsed = r.s.Now.Mono
	}
	return offsetsOnly || r.log != nil
}

// readLog runs a task that reads the log. The log stays open until it ends, and fails if a file is missing.
func (r *Replica) readLog(run func(*env.Task) error, done func(error)) {
	r.activeReads++
	dir := r.files.dir
	r.s.Start(run, func(err error) {
		r.activeReads--
		r.lastUsed = r.s.Now.Mono
		done(err)
		if errors.Is(err, env.ErrNotExist) {
			r.scrubFailed(err)
		}
		if diskio.IsDeviceError(err) { // other replicas must take over
			r.s.shard.reportDir(dir, err)
		}
	})
}

// callWith calls f with the replica, or with the error why it cannot be used.
func (r *Replica) callWith(f func(*Replica, error)) {
	r.lastUsed = r.s.Now.Mono
	switch {
	case r.state.isRemoved():
		f(nil, r.removalReason)
	case r.state.isFailed():
		f(r, kerr.KafkaStorageError)
	case r.moving.isOverdue:
		f(nil, kerr.NotLeaderForPartition)
	default:
		f(r, nil)
	}
}

// partitionState returns the metadata of the partition, as the replica needs it. Until this process
// is registered there is no leader.
func (r *Replica) partitionState(p *meta.Partition) partition.State {
	state := partition.State{
		Leader: p.Leader, LeaderEpoch: p.LeaderEpoch, PartitionEpoch: p.PartitionEpoch,
		Replicas: p.Replicas, ISR: p.ISR, ELR: p.ELR, MinISR: minISR(r.topic, p), UncleanEpoch: p.UncleanEpoch,
		BrokerStatus: r.s.shard.brokerStatus, HasNoDisk: r.hasNoDisk,
	}
	if !r.s.shard.isRegistered() {
		state.Leader, state.AwaitsRegistration = meta.NoLeader, true
	}
	if r.remote.Kind != meta.NotRemote {
		state.LacksUploaded = r.lacksUploaded
	}
	return state
}

// minISR returns the effective min.insync.replicas of a partition: never more than it has replicas.
func minISR(t *topic, p *meta.Partition) int { return min(t.config.MinInsyncReplicas, len(p.Replicas)) }

// Name returns the path of the log's directory, by which log messages name the replica. Replica implements
// partition.Owner.
func (r *Replica) Name() string { return r.Path() }

// FetchReady schedules the next fetch.
func (r *Replica) FetchReady() {
	if f := r.fetching.fetcher; f != nil {
		f.schedule(r)
	}
}

// AlterPartition sends a proposed ISR to the controller.
func (r *Replica) AlterPartition(p partition.Proposal) {
	r.s.isrChanges.add(isrChange{r, p})
}
