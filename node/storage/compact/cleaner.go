package compact

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/decompress"
	"odradek/node/storage/diskio"
	"odradek/node/storage/producers"
	"odradek/node/storage/segment"
)

// Cleaner compacts one log. It is made of the parts of the log that it reads or changes.
type Cleaner struct {
	State        *State
	Segments     *segment.List
	Transactions *producers.Transactions
	Points       *checkpoint.Writer
	SegmentBytes *int64 // segment.bytes; it may change between steps
	Rand         *rand.Rand
	Log          Log
}

// Log is what a Cleaner needs from the rest of a log.
type Log interface {
	// Offsets returns the last stable offset and the end of the log.
	Offsets() (lastStable, end int64)
	// IsIntact reports whether a batch is the one that was written at an offset.
	IsIntact(b record.Batch, offset int64) bool
	// Producers returns the producer state at the end of the log, and at its high watermark.
	Producers(t *env.Task) (current, committed *producers.State, err error)
	// Roll begins a new active segment.
	Roll(out *env.Outbox)

	// Jobs reports whether RunExclusive has to wait, and whether retention is running.
	Jobs() (isBusy, isRetaining bool)
	// RunExclusive runs a job that excludes checkpoints. A disk error of the job stops the log.
	RunExclusive(t *env.Task, job func(*env.Task) error) error
	// Checkpoint saves the high watermark, in a recovery point that is not below end. It is exclusive.
	Checkpoint(t *env.Task, end int64) error
	// Swapped ends the exclusive job that has replaced files, with this result. After an error their
	// contents are unknown.
	Swapped(t *env.Task, err error) error
	// Cleaned is called when a cleaning has ended.
	Cleaned(now env.Time, out *env.Outbox)
}

// Options are the resources of a cleaning.
type Options struct {
	MapBytes    int64              // memory for the keys of dirty records
	LoadFactor  float64            // fraction of that memory that may be filled
	BufferBytes int                // written at a time
	MayRoll     bool               // the active segment is closed if it is older than max.compaction.lag.ms
	Compressor  *record.Compressor // for this cleaning alone
	Levels      record.Levels
	Owner       Owner
}

// Owner controls a running cleaning.
type Owner interface {
	// Throttle counts bytes that were read or written. It reports whether the cleaning has to
	// pause. It is then called with 0 after each step of the machine, until it reports false.
	Throttle(bytes int) bool
	// MayPurge reports whether expired tombstones and markers may be removed now.
	MayPurge() bool
	// IsCancelled reports whether the cleaning has to end.
	IsCancelled() bool
}

// Stats say what a cleaning did (Kafka's CleanerStats).
type Stats struct {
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
// diskio.ErrBusy means that the cleaning gave way to a truncation or the like. Only a disk error while the
// files of the log are changed stops the log. One cleaning of a log may run at a time.
func (x Cleaner) Clean(t *env.Task, o Options) (Stats, error) {
	if damaged := x.Segments.DamagedRanges(); len(damaged) > 0 {
		return Stats{}, &segment.DamagedError{Range: damaged[0]}
	}
	status := x.Segments.Status()
	c := &cleaning{Cleaner: x, opts: o, t: t, generation: status.Generation}
	if c.isInterrupted() {
		return Stats{}, diskio.ErrBusy
	}
	if o.Compressor != nil {
		o.Compressor.Meter = decompress.SliceMeter(t, c.isInterrupted)
		defer func() { o.Compressor.Meter = nil }()
	}
	status.Writers++
	err := c.run()
	status.Writers--
	c.stats.Dirty = c.selector.dirty
	if errors.Is(err, env.ErrCancelled) {
		return c.stats, err
	}
	x.Log.Cleaned(t.Now(), t.Out())
	if err != nil && (c.isInterrupted() || errors.Is(err, segment.ErrRemoved)) {
		err = diskio.ErrBusy
	}
	return c.stats, err
}
