package replicas

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/compact"
)

const (
	minCleanerBackoff = 10 * time.Millisecond
	maxCleanerRetry   = 10 * time.Minute     // the pause after an error doubles up to this
	minCleanerPause   = 2 * time.Millisecond // shorter pauses for the rate limit are added up
)

// cleaner compacts the logs of a shard, one at a time (Kafka's LogCleaner):
//
//	all logs that are due, dirtiest first -> open if idle -> Log.Clean -> next log
//	  ^-- at once if one was compacted, else after log.cleaner.backoff.ms --'
//
// Each log has one turn in a round, so that one that is always dirty does not starve the others. A topic that has used
// cleanerTurn is skipped for the rest of the round. A cleaning that takes longer continues beside the rounds; only one
// does so at a time. The shards of a node have equal parts of the memory and of the rate limit.
type cleaner struct {
	shard        *shard
	replicas     *replicaTable
	loader       *loader
	queue        []*Replica               // left in this round
	roundTimes   map[*topic]time.Duration // used in this round
	current      *turn                    // of this round; nil: none
	long         *turn                    // beside the rounds; nil: none
	progressed   bool                     // a log was compacted in this round
	started      bool                     // the shard has had a compacted topic
	enabled      bool                     // log.cleaner.enable, and log.cleaner.threads is not 0
	backoff      time.Duration            // log.cleaner.backoff.ms
	nanosPerByte float64                  // of the rate limit
	busyUntil    time.Duration            // when the rate limit allows the bytes so far
	restUntil    time.Duration            // when the part of time allows the work so far
	metrics      cleanerMetrics
}

// cleanerStatus is what the cleaner knows about a replica.
type cleanerStatus struct {
	failures  int           // in a row; more than 0: the partition is uncleanable
	skips     int           // rounds in which it was due, but had no turn
	isLong    bool          // its last cleaning took more than a turn
	retryAt   time.Duration // no cleaning before this time
	rollAt    time.Duration // no roll before this time: records may be overdue when they arrive
	keepUntil time.Duration // no tombstone or marker is removed before this time
}

// mayPurge reports whether expired tombstones and markers may be removed.
func (s *cleanerStatus) mayPurge(now time.Duration) bool { return now >= s.keepUntil }

// configure reads the settings. They may change at any time.
func (c *cleaner) configure() {
	settings, before := c.shard.config, c.backoff
	threads := settings.Int(config.LogCleanerThreads)
	c.enabled = settings.Bool(config.LogCleanerEnable) && threads > 0
	c.backoff = max(settings.Duration(config.LogCleanerBackoffMs), minCleanerBackoff)
	c.nanosPerByte, c.busyUntil = 0, 0
	for _, x := range []*turn{c.current, c.long} {
		if x != nil {
			x.resumeAt = 0 // its pause was for the old rate
		}
	}
	if rate := settings.Float(config.LogCleanerIOMaxBytesPerSecond); rate > 0 {
		c.nanosPerByte = float64(time.Second) / max(rate/float64(settings.NumShards), 1)
	}
	if c.started && c.backoff != before {
		c.shard.SetTimer(c, c.backoff)
	}
}

// start begins the rounds, unless they have begun.
func (c *cleaner) start() {
	if !c.started {
		c.started = true
		c.shard.SetTimer(c, c.backoff)
	}
}

// Fired compacts the next log, or begins a round.
func (c *cleaner) Fired() {
	if c.current != nil || c.shard.stopping {
		return
	}
	if len(c.queue) == 0 {
		c.queue, c.progressed = c.dueReplicas(), false
		clear(c.roundTimes)
	}
	for len(c.queue) > 0 && c.mustSkip(c.queue[0]) {
		c.queue[0].cleaning.skips++
		c.queue = c.queue[1:]
	}
	if len(c.queue) == 0 {
		c.scheduleNext()
		return
	}
	r := c.queue[0]
	c.queue = c.queue[1:]
	switch {
	case r.moving.isRunning: // the new segments would have to be copied again
		c.scheduleNext()
	case r.isReady():
		c.clean(r)
	case r.isClosed(): // the others do not wait for it: on a full disk it may not open
		c.loader.withReplica(r.key, c.opened)
		c.shard.SetTimer(c, c.backoff)
	default:
		c.scheduleNext()
	}
}

// mustSkip reports whether a log gets no turn in this round.
func (c *cleaner) mustSkip(r *Replica) bool {
	return c.roundTimes[r.topic] >= c.turnLength() || (r.cleaning.isLong && c.long != nil)
}

// opened gives the next turn to a log that was idle.
func (c *cleaner) opened(r *Replica, err error) {
	if err == nil {
		c.queue = slices.Insert(c.queue, 0, r)
		c.shard.SetTimer(c, 0)
	}
}

// scheduleNext sets the timer for the next log or round.
func (c *cleaner) scheduleNext() {
	switch {
	case len(c.queue) > 0:
		c.shard.SetTimer(c, time.Millisecond)
	case c.progressed:
		c.shard.SetTimer(c, minCleanerBackoff)
	default:
		c.shard.SetTimer(c, c.backoff)
	}
}

// dueReplicas returns the replicas that may have something to compact, the dirtiest first. But those that
// were skipped come before them, and topics whose long cleanings had their turn come last.
func (c *cleaner) dueReplicas() (due []*Replica) {
	if !c.enabled || c.shard.Now.MayBeBehind { // a cleaning stores delete horizons
		return nil
	}
	now, ratios := c.shard.Now, map[*Replica]float64{}
	c.metrics.beginRound(now.Mono)
	for _, r := range c.replicas.all() {
		if !r.topic.log.Compact || !r.hasLogBounds() || now.Mono < r.cleaning.retryAt {
			continue
		}
		backlog := r.partition.Log().Backlog(now.Earliest())
		c.metrics.observe(backlog, now.Earliest()-r.topic.log.MaxCompactionLagMs)
		if backlog.IsDue(now.Earliest(), &r.topic.log.Policy, r.cleaning.mayPurge(now.Mono)) {
			due, ratios[r] = append(due, r), backlog.DirtyRatio()
		} else {
			r.cleaning.failures = 0
		}
	}
	slices.SortStableFunc(due, func(a, b *Replica) int {
		return cmp.Or(cmp.Compare(a.topic.longCleaningAt, b.topic.longCleaningAt),
			cmp.Compare(b.cleaning.skips, a.cleaning.skips), cmp.Compare(ratios[b], ratios[a]))
	})
	return due
}

// clean compacts an open log.
func (c *cleaner) clean(r *Replica) {
	var stats compact.Stats
	x := &turn{c: c, r: r, began: c.shard.Now.Mono, countedAt: c.shard.Now.Mono}
	options := c.options(x)
	c.current, r.cleaning.skips = x, 0
	c.shard.SetTimer(x, c.turnLength())
	if options.MayRoll {
		r.cleaning.rollAt = c.shard.Now.Mono + c.backoff
	}
	r.readLog(func(t *env.Task) (err error) {
		stats, err = r.log.Clean(t, options)
		return err
	}, func(err error) {
		if stats.ReadBytes > 0 {
			r.setActive() // the manifest has the sizes of the segments
		}
		switch {
		case err == nil && stats.ReadBytes > 0:
			c.progressed, r.cleaning.failures = true, 0
			c.report(r, stats)
		case err != nil && !errors.Is(err, storage.ErrBusy):
			c.setAside(r, err)
		}
		c.endTurn(x)
	})
}

// endTurn counts the time of a cleaning that has ended, and schedules the next.
func (c *cleaner) endTurn(x *turn) {
	now, r := c.shard.Now.Mono, x.r
	c.shard.Timers.Cancel(x)
	if c.long == x {
		c.long, r.topic.longCleaningAt, c.progressed = nil, now, true
	} else {
		c.current, r.cleaning.isLong = nil, x.isPreempted
		c.roundTimes[r.topic] += now - x.began
	}
	c.scheduleNext()
}

// options returns the resources for the cleaning of a replica.
func (c *cleaner) options(x *turn) compact.Options {
	r, settings := x.r, c.shard.config
	mapBytes := settings.Int(config.LogCleanerDedupeBufferSize)
	bufferBytes := settings.Int(config.LogCleanerIOBufferSize)
	return compact.Options{
		MapBytes:    mapBytes / int64(settings.NumShards),
		LoadFactor:  settings.Float(config.LogCleanerIOBufferLoadFactor),
		BufferBytes: int(bufferBytes) / settings.NumShards, Levels: r.topic.config.Levels, Owner: x,
		Compressor: record.NewCompressor(),
		MayRoll:    c.shard.Now.Mono >= r.cleaning.rollAt,
	}
}

// setAside leaves a log alone for some time after an error. Damage is passed on to the repair.
func (c *cleaner) setAside(r *Replica, err error) {
	wait := min(min(c.backoff, maxCleanerRetry)<<min(r.cleaning.failures, 16), maxCleanerRetry)
	r.cleaning.failures++
	r.cleaning.retryAt = c.shard.Now.Mono + wait
	c.shard.Out.Logf(env.Warn, "%s: compaction failed: %v. The partition is uncleanable, and is tried again in %v",
		r.Path(), err, wait)
	var damage *compact.UncleanableError
	if errors.As(err, &damage) {
		r.Verify(damage.Offset)
	}
}

// KeepTombstones keeps expired tombstones and markers for replica.lag.time.max.ms. A reader that must
// not miss any calls it before each read.
func (r *Replica) KeepTombstones() {
	r.cleaning.keepUntil = r.s.Now.Mono + r.s.shard.staticConfig.Duration(config.ReplicaLagTimeMaxMs)
}
