package replicas

import (
	"cmp"
	"errors"
	"iter"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/storage"
)

const (
	checkpointPeriod       = time.Second
	flushPeriod            = time.Second
	highWatermarksPerRound = 100 // saved in one round, per shard
)

// Bounds of the bytes past the recovery points, per shard: a restart has to read them again. A
// checkpoint of a log takes about six syncs. So if many logs are written to, each may have
// unsavedPerLog: opening a log takes longer than reading so much.
const (
	minUnsavedLimit = 64 << 20
	maxUnsavedLimit = 1 << 30
	unsavedPerLog   = 1 << 20
)

// unsavedLimit returns how many bytes may be past the recovery points before logs are checkpointed.
func (s *Set) unsavedLimit() int64 {
	limit := max(minUnsavedLimit, int64(len(s.active.list))*unsavedPerLog)
	return min(limit, cmp.Or(s.Out.Knobs.UnsavedBytes, maxUnsavedLimit))
}

// startPeriodicWork starts the timers of all periodic work.
func (s *Set) startPeriodicWork() {
	s.Every(s.staticConfig.Duration(config.LogRetentionCheckIntervalMs), s.applyRetention)
	s.Every(cmp.Or(s.Out.Knobs.CheckpointPeriod, checkpointPeriod), s.checkpoint)
	if len(s.journals) > 0 {
		s.Every(checkpointPeriod, s.prepareJournals)
	}
	s.Every(s.staticConfig.Duration(config.ProducerIDExpirationCheckIntervalMs), s.expireProducers)
	s.Every(cmp.Or(s.Out.Knobs.LateTransactionTime, lateTransactionPeriod), s.reportLateTransactions)
	if wait := s.closeAfter; wait > 0 {
		s.Every(min(wait, closeIdlePeriod), s.closeIdle)
	}
	s.Every(flushPeriod, s.flushIdle)
	s.Every(cmp.Or(s.Out.Knobs.ManifestPeriod, manifestPeriod), s.updateManifests)
	s.Every(tickPeriod, s.tickPartitions)
	high := s.staticConfig.Duration(config.ReplicaHighWatermarkCheckpointIntervalMs)
	s.Every(max(high, time.Millisecond), s.saveHighWatermarks)
	s.scrubber.nextRound = min(s.scrubber.interval(), cmp.Or(s.Out.Knobs.FirstScrubDelay, firstScrubDelay))
	s.Every(cmp.Or(s.Out.Knobs.ScrubPeriod, scrubPeriod), s.scrubber.scrub)
	s.Every(cmp.Or(s.Out.Knobs.RepairPeriod, repairPeriod), s.repairs.repair)
}

// openLogs returns the replicas whose logs are open and work, in the order of their keys.
func (s *Set) openLogs() iter.Seq[*Replica] {
	return func(yield func(*Replica) bool) {
		for _, r := range s.All() {
			if r.isOpen() && !yield(r) {
				return
			}
		}
	}
}

// applyRetention deletes old segments (retention.ms, retention.bytes). Closed logs with old
// segments are opened in the background.
func (s *Set) applyRetention() {
	for _, r := range s.All() {
		switch {
		case r.isOpen() && !mutant.On("J146"): // J146: retention is not applied to open logs
			r.log.Retain(s.Now, r.partition.HighWatermark(), s.Out)
		case r.isClosed() && !r.retentionDue && r.partition.Log().RetentionDue(s.Now):
			r.retentionDue = true
			s.loader.background = append(s.loader.background, r)
		}
	}
	s.loader.scheduleBackground()
}

// flushIdle syncs logs that acknowledge records before the sync (flush.messages, flush.ms).
func (s *Set) flushIdle() {
	for r := range s.activeLogs() {
		if r.topic.log.FlushMessages > 1 {
			r.log.Drained(s.Now, s.Out)
		}
	}
}

// expireProducers removes the state of producers that have not written for
// producer.id.expiration.ms.
func (s *Set) expireProducers() {
	c := s.config
	if mutant.On("I14") { // I14: a limit that was changed at runtime is ignored
		c = s.staticConfig
	}
	for r := range s.openLogs() {
		r.log.Producers().Expire(s.Now.Earliest(), c.ProducerExpirationMs)
	}
}

// checkpoint writes checkpoints of the logs with the most bytes past their recovery points, until
// unsavedLimit holds again.
func (s *Set) checkpoint() {
	for r := range s.activeLogs() {
		r.updateUnsaved()
	}
	if s.unsaved <= s.unsavedLimit() || s.checkpointing || s.stopping {
		return
	}
	most := s.mostUnsaved()
	if most == nil {
		return
	}
	s.checkpointing = true
	s.Start(most.log.Checkpoint, func(err error) {
		s.checkpointing = false
		if err != nil {
			if !errors.Is(err, storage.ErrBusy) {
				s.Out.Logf(env.Warn, "%s: the checkpoint failed: %v. It is repeated", most.Path(), err)
			}
			return // the next round repeats it
		}
		s.checkpoint()
	})
}

// saveHighWatermarks saves high watermarks that have changed. After a restart a leader then knows
// which records are committed without waiting for its followers.
func (s *Set) saveHighWatermarks() {
	left := cmp.Or(s.Out.Knobs.SavedHighWatermarks, highWatermarksPerRound)
	for r := range s.activeLogs() {
		if len(r.partition.State().Replicas) > 1 && r.log.HighWatermarkUnsaved() && left > 0 {
			left--
			s.Start(r.log.SaveHighWatermark, func(error) {}) // LogFailed handles errors; the next round comes
		}
	}
}
