package storage

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"path"
	"time"

	"odradek/node/env"
	"odradek/node/mutant"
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
	// the offset that is known to have been synced is then marked when the log is opened, and the
	// records after it are kept. Otherwise the log is truncated at the damage.
	Repairable bool

	syncedBelow int64 // a journal shows that the records before this offset were synced in the segments
}

// Log is the log of one partition. Its methods are called only from the steps of its shard.
//
// Invariants of its offsets, except while a truncation is running:
//
//	recoveryPoint.offset <= synced <= durable <= written <= end
//	start <= durable; start <= end if records are acknowledged before they are synced
//	segments[i].end == segments[i+1].base, and the last segment ends at end
//
// The high watermark is the partition's. On a follower it may be above durable; the recovery point
// records min(highWatermark, synced).
type Log struct {
	opts          Options
	segments      *segment.List
	status        *segment.Status // of segments
	points        *checkpoint.Writer
	end           int64 // of the next record
	written       int64 // below: in the page cache
	durable       int64 // below: survives a power cut, in the segments or the journal
	synced        int64 // below: survives a power cut, in the segments alone
	highWatermark int64 // for the next recovery point; 0: unknown
	replicated    bool  // followers read records before they are durable, see MarkReplicated
	epochs        *epochs.Cache
	producers     *producers.State

	// Each append uses these, too. With many partitions it pays to keep them in few cache lines.
	unsyncedRecords int64         // records appended since the last sync was started
	lastFlush       time.Duration // when the last sync was started
	inManifest      bool          // the manifest lists the log, or is being updated
	journal         journal.Member

	transactions producers.Transactions // that have ended

	registerAfter *segment.Segment // the log is added to the manifest when this segment has been created; nil: nothing to wait for
	dirExists     bool             // the log's directory exists
	dirCreated    env.OpID         // the operation that created the directory and partition.metadata

	retaining          bool             // retention is running
	checkpointedActive *segment.Segment // the active segment at the last checkpoint
	snapshots          producers.Snapshots
	scrub              scrubCursor
	cleaner            compact.State
	idleBacklog        compact.Backlog // of a log without files, see NewIdleLog
}

// newLog returns an empty log.
func newLog(o Options) *Log {
	l := &Log{opts: o, points: checkpoint.NewWriter(o.Dir), snapshots: producers.Snapshots{Dir: o.Dir}}
	files := segment.Options{Dir: o.Dir, Point: &l.points.Saved, Cache: o.IndexCache, Repairable: o.Repairable}
	if o.Config != nil {
		files.IndexInterval = &o.Config.IndexInterval
		l.cleaner = compact.NewState(o.Dir, &o.Config.Policy)
	}
	l.journal = journal.NewMember(o.Journal, journal.MemberOptions{
		Log: journalAdapter{l}, Name: path.Base(o.Dir), TopicID: o.TopicID, Reopened: o.Reopened, OldEnd: o.OldJournalEnd,
	})
	l.segments = segment.NewList(files)
	l.status = l.segments.Status()
	return l
}

// Errors of appending.
var (
	ErrStopped    = errors.New("log has stopped after a disk failure")
	ErrTruncating = errors.New("log is being truncated")
	ErrGap        = errors.New("batch does not begin at the end of the log")
)

// ErrBusy is returned by a checkpoint or repair that has to be tried again later, because another
// one, a truncation or the creation of a segment is running.
var ErrBusy = diskio.ErrBusy

// OffsetError is returned for a read at an offset outside the log.
type OffsetError struct{ Offset, Start, End int64 }

func (e *OffsetError) Error() string {
	return fmt.Sprintf("offset %d is outside [%d, %d]", e.Offset, e.Start, e.End)
}

// Start returns the first offset that can be read (Kafka's log start offset).
func (l *Log) Start() int64 { return l.segments.Start }

// End returns the offset that the next record gets (Kafka's log end offset).
func (l *Log) End() int64 { return l.end }

// Written returns the offset below which all records are in the page cache and can be read.
func (l *Log) Written() int64 { return l.written }

// Durable returns the offset below which all records survive a power cut.
func (l *Log) Durable() int64 { return l.durable }

// IsFlushed reports whether the record at an offset is in its segment's file and durable. The
// buffer that held the appended bytes can then be reused.
func (l *Log) IsFlushed(offset int64) bool { return offset < min(l.written, l.durable) }

// AckLimit returns the offset below which a leader may acknowledge records: Durable, or Written if
// flush.messages allows records to be lost in a power cut.
func (l *Log) AckLimit() int64 {
	// B5 (NATS 7564): records are acknowledged without waiting for the sync.
	if l.AcksBeforeSync() || mutant.On("B5") {
		return l.written
	}
	return l.durable
}

// AcksBeforeSync reports whether records are acknowledged before they are synced (flush.messages >
// 1).
func (l *Log) AcksBeforeSync() bool { return l.opts.Config.FlushMessages > 1 }

// MarkReplicated notes that followers read records before they are durable. From then on a full
// disk truncates nothing below Written: otherwise the leader could put other records at the same
// offsets in the same leader epoch, and the followers could not detect it.
func (l *Log) MarkReplicated() { l.replicated = true }

// Epochs returns the leader epochs of the log.
func (l *Log) Epochs() *epochs.Cache { return l.epochs }

// Producers returns the state of the log's idempotent producers.
func (l *Log) Producers() *producers.State { return l.producers }

// StopError returns why the log has stopped for good, or nil.
func (l *Log) StopError() error { return l.status.StopErr }

// Size returns the size of all segments in bytes.
func (l *Log) Size() int64 { return l.segments.Size() }

// BytesToRecover returns how many bytes a recovery would read: those past the recovery point.
func (l *Log) BytesToRecover() int64 { return l.segments.BytesToRecover() }

// SealedSegments is segment.List.SealedSegments.
func (l *Log) SealedSegments() (from, to, bytes int64) { return l.segments.SealedSegments() }

// DamagedRanges is segment.List.DamagedRanges.
func (l *Log) DamagedRanges() []record.Range { return l.segments.DamagedRanges() }

// StateIncomplete is segment.List.StateIncomplete.
func (l *Log) StateIncomplete() bool { return l.segments.StateIncomplete() }

// applyBatch updates the indexes, epochs, producers and the end of the log for a batch that was
// just appended to a segment.
func (l *Log) applyBatch(s *segment.Segment, b record.Batch, max record.TimestampOffset, knobs *env.Knobs) {
	l.segments.ApplyBatch(s, b, max, knobs)
	l.epochs.Assign(b.PartitionLeaderEpoch(), b.BaseOffset())
	l.producers.Update(b)
	l.cleaner.Observe(b)
	l.end = b.NextOffset()
	if l.producers.HasUncollected() {
		l.collectEnded()
	}
}
