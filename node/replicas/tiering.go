package replicas

import (
	"errors"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/message"
	"odradek/node/meta"
	"odradek/node/storage"
	"odradek/node/tier"
)

// tiering runs the work of leaders on the object store, a few partitions at a time. See package tier for the protocol.
//
//	machine 0 has read the head of the store --StoreChecked--> queue --> tieringJob (tiering_job.go)
//	an elected replica lacks uploaded records ---------------> urgent -> restore (tiering_restore.go)
//
// The start of the local log is Kafka's local log start offset. Followers know of no other: they delete what their
// leader has deleted, and a new one begins there. Only clients see the remote part (tiering_read.go).
type tiering struct {
	shard  *shard
	loader *loader
	client tier.Client

	isWritable    bool // the store belongs to this cluster
	urgent, queue []*Replica
	running       int  // jobs, without those that are packing
	packing       int  // jobs that have handed over a tail, and need little memory until they end
	isStarting    bool // startJobs is running

	savedVersion int64         // of the metadata that the store is known to have; -1: none
	lastSample   time.Duration // see sampleLag

	traffic                     tier.Traffic // of all topics
	copyThrottle, fetchThrottle throttle
	jobWarnings, readWarnings   warnings
}

// tieringStatus is what tiering knows about a replica that has led a partition with a remote log.
type tieringStatus struct {
	epoch        int32           // the leader epoch; a later leader may have deleted objects of these versions
	saved        *meta.RemoteLog // the latest version that a restore would get at least
	unsaved      *meta.RemoteLog // a later one, or nil; it is kept until it is saved, however many follow
	unsavedSince int64           // a version of the metadata that has unsaved

	damage   []meta.RemoteDamage // that the head lists
	repaired []meta.RemoteDamage // the last damage of which all was uploaded again that the log has

	waitingSince time.Duration // since when there are records to upload; 0: there are none
	flushEnd     int64         // the records before this offset are uploaded without waiting
	hasFailed    bool          // the last job

	unreadableEnd int64         // uploaded records before this offset may be damaged in the local log
	tailNonce     int64         // of the tail that was seen last
	tailSince     time.Duration // when that tail was seen first
}

func newTiering(s *shard, l *loader) *tiering {
	return &tiering{
		shard: s, loader: l, savedVersion: -1,
		client:        tier.Client{Machine: s.Machine, Rand: s.rand},
		copyThrottle:  throttle{shard: s, key: config.RemoteLogManagerCopyMaxBytesPerSecond},
		fetchThrottle: throttle{shard: s, key: config.RemoteLogManagerFetchMaxBytesPerSecond},
	}
}

// configure applies the dynamic configs of brokers.
func (x *tiering) configure() {
	const most = 64 // each upload holds two copies of a segment
	c, shards := x.shard.config, int64(max(x.shard.staticConfig.NumShards, 1))
	x.client.MaxUploads = int(min(max(c.Int(config.RemoteLogManagerCopierThreadPoolSize)/shards, 2), most))
	x.client.CacheBytes = x.shard.staticConfig.Int(config.OdradekRemoteCacheBytes) / shards
	x.client.PackDelay = min(x.shard.staticConfig.Duration(config.RemoteLogManagerTaskIntervalMs)/10, maxPackDelay)
}

// HasStore reports whether the node has an object store.
func (s *Set) HasStore() bool { return s.shard.staticConfig.HasStore() }

// StoreChecked starts a round of uploads and deletions.
func (s *Set) StoreChecked(m message.StoreChecked) {
	x := s.tiering
	x.isWritable = m.IsWritable
	if m.IsWritable {
		x.savedVersion = m.SavedVersion
	}
	damage := map[meta.PartitionKey][]meta.RemoteDamage{}
	for _, d := range m.Damage {
		damage[d.Partition] = append(damage[d.Partition], d)
	}
	for _, r := range s.All() {
		isRemote := r.remote.Version > 0 || r.remote.Kind != meta.NotRemote || r.topic.remoteKind() != meta.NotRemote
		if !m.IsWritable || !isRemote || !r.Leads() || !r.hasLogBounds() {
			continue
		}
		r.ensureTiering().noteSaved(r.remote, r.remoteSince, m.SavedVersion)
		r.tiering.damage = damage[r.key]
		x.enqueueIfDue(r)
	}
	x.startJobs()
}

// ensureTiering returns the status of the replica in its leader epoch.
func (r *Replica) ensureTiering() *tieringStatus {
	if epoch := r.partition.State().LeaderEpoch; r.tiering == nil || r.tiering.epoch != epoch {
		r.tiering = &tieringStatus{epoch: epoch, saved: &meta.RemoteLog{}}
	}
	return r.tiering
}

// noteSaved records that the store has the metadata up to a version. since is a version that has the current log.
// RemoteLog.Version cannot tell that: a change of the voters may take the offset that the controller has expected.
func (s *tieringStatus) noteSaved(current *meta.RemoteLog, since, version int64) {
	switch {
	case since <= version:
		s.saved, s.unsaved = current, nil
	case s.unsaved == nil:
		s.unsaved, s.unsavedSince = current, since
	case s.unsavedSince <= version:
		s.saved, s.unsaved, s.unsavedSince = s.unsaved, current, since
	}
}

// remoteKind returns what the store should have of the topic. Transactions do not survive a restore, so their state is
// not uploaded.
func (t *topic) remoteKind() meta.RemoteKind {
	switch c := &t.config; {
	case c.Tiering.IsEnabled:
		return meta.Tiered
	case (c.Compact || t.name == meta.ShareStateTopic) && !c.Tiering.IsCopyDisabled && t.name != meta.TransactionsTopic:
		return meta.Backup
	}
	return meta.NotRemote
}

// retentionLimit returns the offset below which retention may delete local records. Those of the tail stay.
func (r *Replica) retentionLimit() int64 {
	high, c := r.partition.HighWatermark(), &r.topic.config.Tiering
	if !r.remote.HasTiered() && (!c.IsEnabled || c.IsCopyDisabled) {
		return high
	}
	limit := r.partition.Log().Start()
	if r.tiering != nil && r.tiering.saved.Kind == meta.Tiered && r.remote.Kind == meta.Tiered && r.Leads() {
		limit = max(limit, min(r.tiering.saved.TailStart(), r.remote.TailStart()))
	}
	return min(limit, high)
}

// enqueueIfDue queues a job for a leader that has something to do.
func (x *tiering) enqueueIfDue(r *Replica) {
	if r.jobs.has(jobTiering) || r.moving.defersUploads {
		return
	}
	if !x.newJob(r).isDue() {
		r.tiering.hasFailed = false
		return
	}
	r.jobs.add(jobTiering)
	x.queue = append(x.queue, r)
}

// restoreIfNeeded starts a job for an elected replica that lacks uploaded records.
func (x *tiering) restoreIfNeeded(r *Replica) {
	if r.partition.NeedsRestore() && !r.jobs.has(jobTiering) {
		r.ensureTiering()
		r.jobs.add(jobTiering)
		x.urgent = append(x.urgent, r)
		x.startJobs()
	}
}

// startJobs starts queued jobs, as many as may run.
func (x *tiering) startJobs() {
	if x.isStarting {
		return // called by a job that has ended at once
	}
	x.isStarting = true
	for _, queue := range []*[]*Replica{&x.urgent, &x.queue} {
		for len(*queue) > 0 && x.hasRoom() && !x.shard.stopping {
			job := x.newJob((*queue)[0])
			(*queue)[0], *queue = nil, (*queue)[1:]
			x.running++
			job.onPacking = func() { x.startPacking(job) }
			job.r.readLog(job.run, func(err error) { x.finishJob(job, err) })
		}
	}
	x.isStarting = false
}

// hasRoom reports whether another job may start.
func (x *tiering) hasRoom() bool {
	return x.running < 2*x.client.MaxUploads && x.running+x.packing < tier.MaxPackEntries
}

// startPacking lets further jobs start while one waits for its pack, so that their tails can join it.
func (x *tiering) startPacking(job *tieringJob) {
	job.isPacking = true
	x.running--
	x.packing++
	x.shard.After(0, x.startJobs) // not within the task of the job
}

func (x *tiering) finishJob(job *tieringJob, err error) {
	r := job.r
	if job.isPacking {
		x.packing--
	} else {
		x.running--
	}
	r.jobs.remove(jobTiering)
	r.tiering.hasFailed = err != nil && job.isCurrent() && !errors.Is(err, storage.ErrBusy)
	if r.tiering.hasFailed {
		x.jobWarnings.add(r, err)
	}
	if err == nil && job.hasMore && job.isCurrent() {
		x.enqueueIfDue(r)
	}
	x.startJobs()
}

// warnings logs failures, at most one in warningPeriod: an outage hits all partitions.
type warnings struct{ next time.Duration }

const warningPeriod = 10 * time.Second

func (w *warnings) add(r *Replica, err error) {
	s := r.s
	if s.Now.Mono < w.next {
		return
	}
	w.next = s.Now.Mono + warningPeriod
	advice := "It is tried again"
	switch {
	case !tier.IsDamage(err):
	case r.remote.Kind == meta.Backup:
		advice = "If this lasts, put the object back, or give up the backup with remote.log.copy.disable=true"
	default:
		advice = "If this lasts, put the object back, or give up its records with kafka-delete-records"
	}
	s.Out.Logf(env.Warn, "%s: %v. %s (docs/operate/tiered_storage.md)", r.files.name, err, advice)
}

// logOf returns a version of a replica's remote log. t is nil for a reader that does not wait.
func (x *tiering) logOf(r *Replica, version *meta.RemoteLog, t *env.Task) *tier.Log {
	return &tier.Log{
		RemoteLog: version, Key: r.key, Client: &x.client, Task: t, OnLoaded: r.partition.NotifyConsumers,
		Requests: tier.Requests{
			Timeout: x.shard.staticConfig.Duration(config.OdradekRemoteTimeoutMs),
			Traffic: []*tier.Traffic{&x.traffic, &r.topic.remoteTraffic},
		},
	}
}
