package storage

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/compact"
	"odradek/node/storage/decompress"
	"odradek/node/storage/segment"
)

// CleanOptions are the resources of a cleaning.
type CleanOptions struct {
	MapBytes    int64              // memory for the keys of dirty records
	LoadFactor  float64            // share of that memory that may be filled
	BufferBytes int                // written at a time
	MayRoll     bool               // the active segment is closed if it is older than max.compaction.lag.ms
	Compressor  *record.Compressor // for this cleaning alone
	Levels      record.Levels
	Owner       CleanOwner
}

// CleanOwner controls a running cleaning.
type CleanOwner interface {
	// Throttle counts bytes that were read or written. It reports whether the cleaning has to
	// pause. It is then called with 0 after each step of the machine, until it reports false.
	Throttle(bytes int) bool
	// MayPurge reports whether expired tombstones and markers may be removed now.
	MayPurge() bool
	// IsCancelled reports whether the cleaning has to end.
	IsCancelled() bool
}

// CleanStats say what a cleaning did (Kafka's CleanerStats).
type CleanStats struct {
	Dirty                       record.Range // the offsets whose keys were indexed
	IndexedBytes                int64
	ReadBytes, WrittenBytes     int64 // sizes of the segments before and after; 0: there was nothing to do
	ReadRecords, WrittenRecords int64
	IndexTime, Time             time.Duration
	BufferUtilization           float64 // 1: the map was full
}

// UncleanableError is returned if a cleaning finds no intact batch at an offset.
type UncleanableError struct{ Offset int64 }

func (e *UncleanableError) Error() string {
	return fmt.Sprintf("the batch at offset %d is damaged or missing", e.Offset)
}

// Compacted returns the offset below which compaction may have changed the log, here or on the
// replica from which it was copied. Other replicas may have other batches there.
func (l *Log) Compacted() int64 { return l.cleaner.Compacted }

// PurgeID returns 0 if no expired tombstone or marker was removed at or after an offset. Otherwise
// the records from there on may only be added to records that were read with the same id: others may
// need such a tombstone or marker. The id is random, and changes whenever more are removed.
func (l *Log) PurgeID(offset int64) uint64 { return l.cleaner.PurgeID(offset, l.opts.Rand) }

// cleaning is one run of the cleaner over a log.
type cleaning struct {
	CleanOptions
	CleanStats
	l          *Log
	t          *env.Task
	generation int
	start      int64 // of the log when the cleaning began
	now        int64 // when it began, in ms
	offsets    *offsetMap
	hashed     []hashedRecord // not yet in offsets
	filter     record.Filter
	producers  cleanerProducers
	horizon    int64 // earliest one of the tombstones and markers that were kept, in ms
	purged     int64 // offset after the last expired one that was removed
}

// Clean compacts the log if that is due. It removes the records that a later one with the same key
// has replaced, those of aborted transactions, and tombstones and markers that have expired:
//
//	index the keys of the dirty segments -> for each group of segments, oldest first:
//	                                        write what stays to a new file -> swap
//
// If there are more keys than fit into memory, the rest of the log stays dirty. After a crash or an
// error some groups are replaced and the later ones are not. That is safe, because a tombstone or
// marker always follows the records that need it.
//
// ErrBusy means that the cleaning gave way to a truncation or the like. Only a disk error while the
// files of the log are changed stops the log. One cleaning of a log may run at a time.
func (l *Log) Clean(t *env.Task, o CleanOptions) (CleanStats, error) {
	if damaged := l.DamagedRanges(); len(damaged) > 0 {
		return CleanStats{}, &segment.DamagedError{Range: damaged[0]}
	}
	c := &cleaning{CleanOptions: o, l: l, t: t, generation: l.status.Generation, horizon: compact.Never}
	if o.Compressor != nil {
		o.Compressor.Meter = decompress.SliceMeter(t, c.isInterrupted)
		defer func() { o.Compressor.Meter = nil }()
	}
	c.filter = record.Filter{Compressor: o.Compressor, Levels: o.Levels}
	if c.isInterrupted() {
		return CleanStats{}, ErrBusy
	}
	l.status.Writers++
	err := c.run()
	l.status.Writers--
	if errors.Is(err, env.ErrCancelled) {
		return c.CleanStats, err
	}
	l.checkpointAfterRoll(t.Now(), t.Out()) // it may have waited for a swap
	if err != nil && (c.isInterrupted() || errors.Is(err, segment.ErrRemoved)) {
		err = ErrBusy
	}
	return c.CleanStats, err
}

// isInterrupted reports whether the cleaning has to end.
func (c *cleaning) isInterrupted() bool {
	l := c.l
	return l.status.StopErr != nil || l.status.Truncations > 0 || l.status.Generation != c.generation || !l.opts.Config.Compact ||
		l.status.RebuildingState || len(l.DamagedRanges()) > 0 || l.transactions.HasUncertain(l.segments.Start) || c.Owner.IsCancelled()
}

// await returns when a condition holds, or with ErrBusy when the cleaning has to end.
func (c *cleaning) await(condition func() bool) error {
	err := c.t.Await(func() bool { return c.isInterrupted() || condition() })
	if err == nil && c.isInterrupted() {
		return ErrBusy
	}
	return err
}

// exclusively runs a job as soon as no checkpoint is running.
func (c *cleaning) exclusively(job func(*env.Task) error) error {
	if err := c.await(func() bool { return !c.l.isBusy() }); err != nil {
		return err
	}
	return c.l.runExclusive(c.t, job)
}

// run carries out the steps of the cleaning.
func (c *cleaning) run() error {
	segments, err := c.selectSegments()
	if err != nil || len(segments) == 0 {
		return err
	}
	began := c.t.Now().Mono
	if err := c.producers.load(c.t, c.l); err != nil {
		return err
	}
	if err := c.indexKeys(segments); err != nil {
		return err
	}
	c.IndexTime = c.t.Now().Mono - began
	for _, group := range groupSegments(segments, c.Dirty.To, c.l.opts.Config.SegmentBytes) {
		if err := c.cleanGroup(group); err != nil {
			return err
		}
	}
	c.Time = c.t.Now().Mono - began
	return c.exclusively(func(t *env.Task) error {
		c.l.cleaner.FirstDirty, c.l.cleaner.Horizon = c.Dirty.To, c.horizon
		return c.l.cleaner.Save(t)
	})
}

// selectSegments returns the segments to compact, or none if that is not due. They are below the
// recovery point, and below the last stable offset that a restart would find.
func (c *cleaning) selectSegments() ([]*segment.Segment, error) {
	l, config := c.l, c.l.opts.Config
	overdue := c.t.Now().Earliest() - config.MaxCompactionLagMs
	if s := l.segments.Active(); c.MayRoll && s != nil && s.Size > 0 && s.FirstTimestamp() >= 0 && s.FirstTimestamp() < overdue {
		l.roll(c.t.Out())
	}
	if err := l.loadTimestamps(c.t); err != nil {
		return nil, err
	}
	c.start, c.now = l.segments.Start, c.t.Now().Earliest()
	backlog, segments := l.cleanable(c.now)
	if !backlog.HasWork(c.now, &config.Policy, c.Owner.MayPurge()) {
		return nil, nil
	}
	c.Dirty = record.Range{From: max(l.cleaner.FirstDirty, l.segments.Start), To: segments[len(segments)-1].End}
	return segments, c.exclusively(func(t *env.Task) error {
		if l.points.Saved.Offset < c.Dirty.To {
			return l.checkpoint(t)
		}
		if err := l.syncUpTo(t, l.highWatermark); err != nil {
			return err
		}
		return l.writeRecoveryPoint(t, func(*checkpoint.Point) {})
	})
}

// indexKeys adds the dirty records to the map. If it gets full, Dirty ends there.
func (c *cleaning) indexKeys(segments []*segment.Segment) error {
	c.offsets = newOffsetMap(c.Dirty.To-c.Dirty.From, c.MapBytes, c.LoadFactor, env.NewUUID(c.l.opts.Rand))
	c.offsets.pageBits = cmp.Or(c.t.Out().Knobs.CleanerPageBits, usualPageBits)
	for c.offsets.addPage() {
		if err := c.t.Yield(); err != nil {
			return err
		}
	}
	for _, s := range segments {
		if s.End <= c.Dirty.From || s.Base >= c.Dirty.To {
			continue
		}
		if err := c.readBatches(s, c.Dirty.From, c.indexBatch); err != nil {
			return err
		}
		if c.Dirty.To < s.End && mutant.On("C14") { // Redpanda 16952: only whole segments are indexed
			return ErrBusy
		}
	}
	c.BufferUtilization = float64(c.offsets.keys) / float64(c.offsets.maxKeys)
	return c.verifyRest()
}

// indexBatch adds the records of a batch to the map, and reports whether it has room for more.
func (c *cleaning) indexBatch(b record.Batch) (more bool, err error) {
	c.IndexedBytes += int64(len(b))
	if err := c.producers.verify(b); err != nil {
		return false, err
	}
	// C3 (KAFKA-14055): the key of a marker counts as the key of a record. C2: so do aborted keys.
	if b.IsControl() && !mutant.On("C3") || c.producers.isAborted(b) && !mutant.On("C2") {
		return true, nil
	}
	if b.IsGap() && mutant.On("C9") { // KAFKA-8764: the cleaner does not get past a gap
		c.Dirty.To = max(c.Dirty.From, b.BaseOffset())
	}
	_, err = c.selectRecords(b, func(r record.Keyed) bool {
		if mutant.On("C8") { // Redpanda: the offset of the batch stands for those of its records
			r.Offset = b.BaseOffset()
		}
		if r.Key != nil && r.Offset >= c.Dirty.From && r.Offset < c.Dirty.To {
			c.hashed = append(c.hashed, hashedRecord{c.offsets.hash(r.Key), r.Offset})
		}
		if len(c.hashed) == cmp.Or(c.t.Out().Knobs.CleanerHashedKeys, maxHashedRecords) {
			c.indexHashed()
		}
		return false
	})
	c.indexHashed()
	return b.NextOffset() < c.Dirty.To, err
}

const maxHashedRecords = 128

// indexHashed adds the hashed records to the map. If it gets full, Dirty ends there.
func (c *cleaning) indexHashed() {
	if n := c.offsets.putAll(c.hashed); n < len(c.hashed) {
		c.Dirty.To = c.hashed[n].offset
	}
	c.hashed = c.hashed[:0]
}

// selectRecords passes a batch through the filter, and returns how many records it kept.
func (c *cleaning) selectRecords(b record.Batch, keep func(record.Keyed) bool) (int32, error) {
	kept, err := c.filter.Select(b, keep)
	if err != nil {
		return 0, fmt.Errorf("batch at offset %d: %w", b.BaseOffset(), err)
	}
	return kept, nil
}

// readBatches calls visit for the batches of a segment from the one that contains an offset on, until
// it returns false. It verifies that they are intact and that none is missing: a new checksum or a gap
// would hide the damage for good.
func (c *cleaning) readBatches(s *segment.Segment, from int64, visit func(record.Batch) (bool, error)) error {
	next, more := max(from, s.Base), true
	first, err := s.PositionOf(c.t, next)
	if err == nil {
		_, err = s.EachBatch(c.t, first, s.Size, func(b record.Batch, at int64) (_ bool, err error) {
			if at == first && s.Base <= b.BaseOffset() && b.BaseOffset() < next && next < b.NextOffset() {
				next = b.BaseOffset()
			}
			if (!c.l.isIntact(b, next) || b.NextOffset() > s.End) && !mutant.On("C16") { // C16: damaged records get a new checksum
				return false, nil
			}
			next = b.NextOffset()
			more, err = visit(b)
			return more, cmp.Or(err, c.pause(len(b)))
		})
	}
	if segment.IsCorrupt(err) || err == nil && more && next != s.End {
		return &UncleanableError{max(next, from)}
	}
	return err
}

// pause counts bytes that were read or written. It waits as long as the rate limit requires.
func (c *cleaning) pause(bytes int) error {
	if c.Owner.Throttle(bytes) || c.isInterrupted() {
		return c.await(func() bool { return !c.Owner.Throttle(0) })
	}
	return nil
}
