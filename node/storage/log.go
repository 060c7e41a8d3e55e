package storage

import (
	"errors"
	"math/rand/v2"
	"path"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/compact"
	"odradek/node/storage/decompress"
	"odradek/node/storage/diskio"
	"odradek/node/storage/epochs"
	"odradek/node/storage/journal"
	"odradek/node/storage/manifest"
	"odradek/node/storage/producers"
	"odradek/node/storage/segment"
)

// Owner is notified of changes of a log. The partition implements it.
type Owner interface {
	// LogAdvanced reports that Written, Durable or Start has grown, or that the log accepts
	// records again.
	LogAdvanced(now env.Time, out *env.Outbox)
	// LogFailed reports that records past Durable are lost. If StopError is nil (a full disk) the
	// log truncates its tail by itself and then accepts records again. Otherwise it has stopped
	// for good.
	LogFailed(now env.Time, err error, out *env.Outbox)
}

// Options say which log to open, and how.
type Options struct {
	Dir        string
	TopicID    env.UUID // zero: the log belongs to no topic, and has no partition.metadata
	Config     *Config
	Owner      Owner
	Tasks      *env.Tasks
	Journal    *journal.Journal // nil: records are durable only once their segment is synced
	Rand       *rand.Rand
	IndexCache *segment.IndexCache // of the shard; nil: indexes stay in memory
	Pacer      *decompress.Pacer   // of the shard; nil: each batch has its own limits
	Allocator  *Allocator          // of the shard; nil: each write is allocated by itself

	// OnChange is called in each step in which the log changes in a way that Owner is not notified of. The simulator
	// checks the log then. It may be nil.
	OnChange func()

	// OldJournalEnd returns the offset below which journals of an earlier process may still hold
	// records of the log; 0 if none does. A truncation below it waits, because a replay would
	// bring the removed records back. nil: there are no such journals.
	OldJournalEnd func() int64

	// Reopened says that this process had the log open before. The current journal may then hold
	// records of the log that are in no field of the new Log.
	Reopened bool

	// Expected is what the manifest of the log directory says about the log: committed records
	// that must be on disk.
	Expected manifest.ExpectedLog

	// PreviousTopic is the topic whose records the directory had according to the manifest, if that
	// is not TopicID. It counts if partition.metadata is missing or damaged; zero: unknown.
	PreviousTopic env.UUID

	// RegisterInManifest durably adds the log to the manifest before its first record is
	// acknowledged, and then calls done. nil: there is no manifest.
	RegisterInManifest func(done func(env.Time, *env.Outbox))

	// Repairable says that other replicas may have the records that are damaged here. Damage below
	// the offset that is known to have been synced is then recorded when the log is opened, and the
	// records after it are kept. Otherwise the log is truncated at the damage.
	Repairable bool

	// Summarize makes checkpoints write the segment.SummaryFile.
	Summarize bool

	syncedBelow int64 // a journal shows that the records before this offset were synced in the segments
}

// Log is the log of one partition. Its methods are called only from the steps of its shard. It appends, truncates
// and closes; everything else is done by its parts, none of which knows the Log.
type Log struct {
	opts       Options
	segments   *segment.List
	status     *segment.Status // that of segments
	offsets    offsets
	replicated bool // followers read records before they are durable, see SetReplicated

	// Each append uses these. With many partitions it pays to keep them in few cache lines.
	flusher flusher
	jobs    jobs
	creator creator
	state   derivedState

	checkpoints checkpointer
	reader      Reader
	retention   Retention

	// Only some logs have these. A node may have very many idle logs, see NewIdleLog.
	scrubber    *Scrubber        // nil: the log is idle
	repairer    *Repairer        // nil: the log is idle
	idleBacklog *compact.Backlog // nil: the log is open, or its backlog is unknown
}

// newLog returns an empty log, with the parts that an idle log needs too.
func newLog(o Options) *Log {
	l := &Log{opts: o}
	points := checkpoint.NewWriter(o.Dir)
	files := segment.Options{
		Dir: o.Dir, TopicID: o.TopicID, Point: &points.Saved, Cache: o.IndexCache, Repairable: o.Repairable,
		Epochs: &l.state.epochs, Purged: &l.state.cleaner.Purged,
	}
	var cleaner compact.State
	if o.Config != nil {
		files.IndexInterval = &o.Config.IndexInterval
		cleaner = compact.NewState(o.Dir, &o.Config.Policy)
	}
	segments := segment.NewList(files)
	opts, status, offsets := &l.opts, segments.Status(), &l.offsets
	l.segments, l.status = segments, status

	l.jobs = jobs{opts: opts, segments: segments, status: status, fail: l.fail}
	l.flusher = flusher{
		opts: opts, segments: segments, status: status, offsets: offsets,
		jobs: &l.jobs, afterAdvance: l.checkpoints.startAfterRoll,
	}
	l.flusher.journal = journal.NewMember(o.Journal, journal.MemberOptions{
		Log: &l.flusher, Name: path.Base(o.Dir), TopicID: o.TopicID, Reopened: o.Reopened, OldEnd: o.OldJournalEnd,
	})
	l.creator = creator{
		opts: opts, segments: segments, status: status, offsets: offsets,
		jobs: &l.jobs, flusher: &l.flusher,
	}
	l.state = derivedState{
		opts: opts, segments: segments, status: status, offsets: offsets,
		snapshots: producers.Snapshots{Dir: o.Dir}, cleaner: cleaner,
	}
	l.reader = Reader{opts: opts, segments: segments, status: status, offsets: offsets, state: &l.state}
	l.checkpoints = checkpointer{
		opts: opts, segments: segments, status: status, offsets: offsets,
		jobs: &l.jobs, flusher: &l.flusher, creator: &l.creator, state: &l.state, points: points,
	}
	l.retention = Retention{
		opts: opts, segments: segments, status: status, offsets: offsets,
		jobs: &l.jobs, flusher: &l.flusher, creator: &l.creator, state: &l.state, checkpoints: &l.checkpoints,
		times: appendTimes{opts: opts, segments: segments, offsets: offsets, state: &l.state},
	}
	return l
}

// addRepairParts adds the parts that find and replace damaged records.
func (l *Log) addRepairParts() {
	l.repairer = &Repairer{
		opts: &l.opts, segments: l.segments, status: l.status, offsets: &l.offsets,
		jobs: &l.jobs, flusher: &l.flusher, creator: &l.creator, state: &l.state,
	}
	l.scrubber = &Scrubber{
		segments: l.segments, status: l.status, offsets: &l.offsets,
		jobs: &l.jobs, epochs: &l.state.epochs, writeBack: l.repairer.writeBack,
	}
	l.state.scrubber = l.scrubber
}

// Reader returns the part that finds records.
func (l *Log) Reader() *Reader { return &l.reader }

// Scrubber returns the part that finds damaged records. An idle log has none.
func (l *Log) Scrubber() *Scrubber { return l.scrubber }

// Repairer returns the part that replaces damaged records. An idle log has none.
func (l *Log) Repairer() *Repairer { return l.repairer }

// Retention returns the part that deletes old records.
func (l *Log) Retention() *Retention { return &l.retention }

// Errors of appending.
var (
	ErrStopped    = errors.New("log has stopped after a disk failure")
	ErrTruncating = errors.New("log is being truncated")
	ErrGap        = errors.New("batch does not begin at the end of the log")
)

// ErrBusy is returned by a checkpoint or repair that has to be tried again later, because another
// one, a truncation or the creation of a segment is running.
var ErrBusy = diskio.ErrBusy

// Start returns the first offset that can be read (Kafka's log start offset).
func (l *Log) Start() int64 { return l.segments.Start }

// End returns the offset that the next record gets (Kafka's log end offset).
func (l *Log) End() int64 { return l.offsets.end }

// Written returns the offset below which all records are in the page cache and can be read.
func (l *Log) Written() int64 { return l.offsets.written }

// Durable returns the offset below which all records survive a power cut.
func (l *Log) Durable() int64 { return l.offsets.durable }

// IsFlushed reports whether the record at an offset is in its segment's file and durable. The
// buffer that held the appended bytes can then be reused.
func (l *Log) IsFlushed(offset int64) bool { return offset < min(l.offsets.written, l.offsets.durable) }

// AckLimit returns the offset below which a leader may acknowledge records: Durable, or Written if
// flush.messages allows records to be lost in a power cut.
func (l *Log) AckLimit() int64 {
	if l.AcksBeforeSync() {
		return l.offsets.written
	}
	return l.offsets.durable
}

// AcksBeforeSync reports whether records are acknowledged before they are synced (flush.messages >
// 1).
func (l *Log) AcksBeforeSync() bool { return l.opts.Config.acksBeforeSync() }

// Epochs returns the leader epochs of the log.
func (l *Log) Epochs() *epochs.Cache { return &l.state.epochs }

// Producers returns the state of the log's idempotent producers.
func (l *Log) Producers() *producers.State { return l.state.producers }

// ExpireProducers removes the producers that are idle for expiration ms, unless a transaction needs them.
func (l *Log) ExpireProducers(now, expiration int64) {
	l.state.producers.Expire(now, expiration, &l.state.transactions, l.offsets.highWatermark)
}

// StopError returns why the log has stopped for good, or nil.
func (l *Log) StopError() error { return l.status.StopErr }

// Size returns the size of all segments in bytes.
func (l *Log) Size() int64 { return l.segments.Size() }

// SegmentCount returns the number of segments.
func (l *Log) SegmentCount() int { return l.segments.Len() }

// SealedSegments returns the range in which the sealed segments begin that do not change any more, and their total
// size in bytes.
func (l *Log) SealedSegments() (from, to, bytes int64) { return l.segments.SealedSegments() }

// HasUncheckedSizes reports whether CheckSizes has work to do.
func (l *Log) HasUncheckedSizes() bool { return l.segments.HasUncheckedSizes() }

// CheckSizes looks at the files of the older segments, of which Open has seen only the names. After an error for which
// IsDamage holds, the log has to be closed and opened again.
func (l *Log) CheckSizes(t *env.Task) error { return l.segments.CheckSizes(t) }

// DamagedRanges returns the known damaged ranges that end after Start, in ascending order. Reads in them fail with a
// segment.DamagedError.
func (l *Log) DamagedRanges() []record.Range { return l.segments.DamagedRanges() }

// StateIncomplete reports whether epochs or producers were derived from records of which some are damaged. The log
// must then not be a leader's.
func (l *Log) StateIncomplete() bool { return l.segments.StateIncomplete() }

// LastStable returns the last stable offset (LSO): read_committed consumers may read below it.
func (l *Log) LastStable(highWatermark int64) int64 { return l.state.lastStable(highWatermark) }

// OldestTransaction returns the producer and the first offset of the oldest open transaction, or -1 and the
// end of the log if none is open.
func (l *Log) OldestTransaction() (producerID, firstOffset int64) {
	if l.state.producers == nil || !l.state.producers.HasOpen() {
		return -1, l.End()
	}
	return l.state.producers.OldestOpen()
}
