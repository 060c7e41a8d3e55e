package replicas

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"odradek/node/config"
)

const (
	tickPeriod       = 500 * time.Millisecond // how often leaders check for followers that lag
	checkpointPeriod = time.Second
	flushPeriod      = time.Second
)

// manifestPeriod is how often the manifest is updated with the offsets of logs that have grown. If
// a file disappears, records that were committed after the last update and are in no journal are
// not missed.
const manifestPeriod = time.Second

// startPeriodicWork starts the timers of all periodic work.
func (s *Set) startPeriodicWork() {
	s.Every(s.shard.staticConfig.Duration(config.LogRetentionCheckIntervalMs), s.applyRetention)
	s.Every(cmp.Or(s.Out.Knobs.CheckpointPeriod, checkpointPeriod), s.checkpointer.run)
	if len(s.journals.all) > 0 {
		s.Every(checkpointPeriod, s.journals.prepare)
	}
	s.Every(s.shard.staticConfig.Duration(config.ProducerIDExpirationCheckIntervalMs), s.expireProducers)
	s.Every(cmp.Or(s.Out.Knobs.LateTransactionTime, lateTransactionPeriod), s.reportLateTransactions)
	if s.HasStore() {
		period := max(s.shard.staticConfig.Duration(config.RemoteLogManagerTaskIntervalMs), minSamplePeriod)
		s.Every(period, func() { s.tiering.sampleLag(s.All()) })
	}
	s.Every(flushPeriod, s.flushIdle)
	s.Every(cmp.Or(s.Out.Knobs.ManifestPeriod, manifestPeriod), s.updateManifests)
	s.Every(tickPeriod, s.tickPartitions)
	high := s.shard.staticConfig.Duration(config.ReplicaHighWatermarkCheckpointIntervalMs)
	s.Every(max(high, time.Millisecond), s.highWatermarks.save)
	s.scrubber.nextRound = min(s.scrubber.interval(), cmp.Or(s.Out.Knobs.FirstScrubDelay, firstScrubDelay))
	s.Every(cmp.Or(s.Out.Knobs.ScrubPeriod, scrubPeriod), s.scrubber.scrub)
	s.Every(cmp.Or(s.Out.Knobs.RepairPeriod, repairPeriod), s.repairer.repair)
}

// tickPartitions lets active replicas check their followers, and delete what their leaders have
// deleted.
func (s *Set) tickPartitions() {
	s.slowDirs = nil
	for r := range s.active.openLogs() {
		isSlow := r.stall.measure(r.log) >= cmp.Or(s.Out.Knobs.DiskStall, maxStall)
		if isSlow && !slices.Contains(s.slowDirs, r.files.dir.Path) {
			s.slowDirs = append(s.slowDirs, r.files.dir.Path)
		}
	}
	for _, r := range s.active.all() {
		s.countProducers(r)
		if r.hasLogBounds() {
			r.s.replicas.changes.add(r)
			r.partition.Leader().Tick(s.Now)
			s.tiering.restoreIfNeeded(r)
		}
	}
	for r := range s.active.openLogs() {
		r.partition.Follower().FollowLeaderStart(s.Now, s.Out)
	}
	s.obstacles.check(s.shard, &s.active, &s.replicas)
	s.loader.logProgress()
	hasRemoved := false
	s.active.removeIdle(func(r *Replica) {
		s.checkpointer.count(r)
		s.highWatermarks.add(r)
		s.obstacles.noteIdle(r)
		s.idleLogs.add(r)
		hasRemoved = hasRemoved || r.state.isRemoved()
	})
	if hasRemoved {
		s.highWatermarks.dropRemoved()
		s.idleLogs.dropRemoved()
	}
}

// updateManifests writes the entries of logs and journals that have changed to the manifests.
func (s *Set) updateManifests() {
	entries := map[string][]byte{}
	for r := range s.active.openLogs() {
		if r.state.isRemoved() {
			continue // its entry is deleted, and the name may belong to a new topic
		}
		f := &r.files
		if f.isManifestOutdated(r.partition, r.log) {
			entries[f.dir.Path] = append(entries[f.dir.Path], f.updateManifestEntry(r.partition, r.log)...)
		}
		if r.log.Durable() > f.manifestEntry.End {
			r.log.NoteSynced()
		}
	}
	s.journals.addManifestEntries(entries)
	for _, dir := range slices.Sorted(maps.Keys(entries)) {
		s.shard.sendManifestEntries(dir, entries[dir])
	}
}

// applyRetention deletes old segments (retention.ms, retention.bytes). Closed logs with old
// segments are opened in the background.
func (s *Set) applyRetention() {
	for _, r := range s.All() {
		switch {
		case r.state.isOpen():
			r.log.Retention().Retain(s.Now, r.retentionLimit(), s.Out)
		case r.state == stateClosed && !r.jobs.has(jobRetention) && r.isRetentionDue(): // also while it is opened
			r.jobs.add(jobRetention)
			s.loader.background = append(s.loader.background, r)
		}
	}
	s.loader.scheduleBackground()
}

// isRetentionDue reports whether retention may find something in a closed log. It cannot while all records wait for
// their upload.
func (r *Replica) isRetentionDue() bool {
	l, limit := r.partition.Log(), r.retentionLimit()
	return (limit > l.Start() || limit == r.partition.HighWatermark()) && l.Retention().IsDue(r.s.Now)
}

// flushIdle syncs logs that acknowledge records before the sync (flush.messages, flush.ms).
func (s *Set) flushIdle() {
	for r := range s.active.openLogs() {
		if r.topic.log.FlushMessages > 1 {
			r.log.Drained(s.Now, s.Out)
		}
	}
}

// expireProducers removes the state of producers that have not written for
// producer.id.expiration.ms. A closed log catches up when it is opened.
func (s *Set) expireProducers() {
	s.expiryCheck = s.Now.Earliest()
	s.refused.removeObsolete(s.Now.Mono, &s.replicas)
	for r := range s.replicas.openLogs() {
		r.log.ExpireProducers(s.Now.Earliest(), s.shard.config.ProducerExpirationMs)
	}
	for _, r := range s.All() {
		s.countProducers(r)
	}
}
