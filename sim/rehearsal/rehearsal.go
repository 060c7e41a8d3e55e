package rehearsal

import (
	"fmt"
	"math"
	"math/rand/v2"
	"path"
	"runtime/debug"
	"strings"

	"odradek/faults"
	"odradek/node/env"
	"odradek/node/probe"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/journal"
	"odradek/node/storage/manifest"
	"odradek/node/storage/recovery"
	"odradek/node/storage/segment"
	"odradek/sim/exemption"
	"odradek/sim/world"
)

// Log describes the log of a node whose files are not damaged. A rehearsal changes only its Manifest.
type Log struct {
	Disk    *world.Disk
	Older   *world.Disk // has an earlier copy of the directory; may be nil
	Dir     string
	TopicID env.UUID

	Manifest  manifest.Manifest // the durable one of the log directory
	Journaled []journal.Records // what its durable journals have of the log

	HasReplicas bool
	IsEligible  bool // the replica is in ISR or ELR, so that a crash must not look like a loss
	IsCompacted bool
	Committed   int64              // of a compacted log: the records below it may be compacted
	Compressor  *record.Compressor // of a compacted log
	Knobs       env.Knobs
	Wall        int64

	Live *storage.Log // nil: the log is not open, or is being truncated
	Bounds

	// CheckBatches checks an opened log, whose batches reach from its start to its end.
	CheckBatches func(l *storage.Log, batches []record.Batch, committed int64) error
	// Exempts is World.Exempts.
	Exempts func(*exemption.Exemption, bool) bool
}

// Bounds are the offsets that a log must have after a start.
type Bounds struct {
	Start        int64 // the records below it stay deleted
	Durable      int64 // the records below it survive a power cut
	Acknowledged int64 // the records below it survive a crash
	MaxEnd       int64 // the records from here on were truncated or never appended; math.MaxInt64: not known
}

// Result is the result of a rehearsal.
type Result struct {
	Work int64 // about the number of disk operations that take the same time; 0: the log was left out
	Err  error // begins with the steps that have led to it
}

// Limits of the logs that are rehearsed. A larger one would take the time of many others.
const (
	maxFiles = 200
	maxBytes = 256 << 10
)

// rehearsal is the state of one rehearsal. The Log is changed along with the copy.
type rehearsal struct {
	Log
	rng     *rand.Rand
	process process
	config  storage.Config
	story   []string
	work    int64 // besides the operations of the process

	batches  map[int64]record.Batch // that the log had, by base offset
	maxStart int64                  // no record from here on was deleted
	epoch    int32                  // leader epoch of the batches that the rehearsal appends
	damage   damage

	log    *storage.Log    // opened on the copy
	report recovery.Report // of the last start
}

// Run rehearses a start of a log.
func Run(rng *rand.Rand, l Log) (result Result) {
	r := &rehearsal{Log: l, rng: rng, config: drawConfig(rng, l.IsCompacted)}
	if !r.readOriginal() {
		return Result{}
	}
	r.process = process{disk: l.Disk.CopyDir(rng, l.Dir), now: env.Time{Wall: l.Wall}}
	observer := probe.Observe(nil) // probes say what the nodes of a run have reached
	defer func() {
		probe.Observe(observer)
		if p := recover(); p != nil {
			result.Err = fmt.Errorf("panic: %v\n%s", p, debug.Stack())
		}
		r.process.tasks.Discard()
		result.Work = r.work + r.process.operations
		if result.Err != nil {
			result.Err = fmt.Errorf("%s: %w", strings.Join(r.story, ", "), result.Err)
		}
	}()
	return Result{Err: r.play()}
}

// drawConfig returns the configuration of the topic after the start.
func drawConfig(rng *rand.Rand, isCompacted bool) storage.Config {
	c := storage.DefaultConfig()
	c.SegmentBytes, c.IndexInterval = world.OneOf[int64](rng, 100, 2000, 1<<20), world.OneOf[int64](rng, 64, 4096)
	c.Compact, c.MinDirtyRatio, c.DeleteRetentionMs = isCompacted, 0, 0
	return c
}

// play runs the steps.
func (r *rehearsal) play() error {
	r.restart()
	if r.MaxEnd < math.MaxInt64 && r.rng.IntN(2) == 0 {
		r.damageFile()
	}
	if err := r.start(); err != nil {
		return err
	}
	if goesOn, err := r.checkStarted(); !goesOn || err != nil {
		return err
	}
	if r.damage.isFlipped || (r.rng.IntN(3) == 0 && !r.IsCompacted) {
		return nil
	}
	if r.damage.hitsRecords && pointOf(r.process.disk.Durable(r.path(checkpoint.PointFile))).Start < r.log.Start() {
		return nil // the damage lies below a start that is not durable, so a later start may still have to report it
	}
	return r.use()
}

// note adds a step to the story.
func (r *rehearsal) note(format string, args ...any) {
	r.story = append(r.story, fmt.Sprintf(format, args...))
}

// restart ends the process by a crash or a power cut.
func (r *rehearsal) restart() {
	how := world.OneOf(r.rng, faults.Crash, faults.PowerCut, faults.PowerCut)
	r.story = append(r.story, how.String())
	r.process.restart(how, r.Knobs)
	r.log = nil
	if how == faults.PowerCut {
		r.Acknowledged = r.Durable
	}
}

// name returns the name of the log's directory.
func (r *rehearsal) name() string { return path.Base(r.Dir) }

// path returns the path of a file of the log.
func (r *rehearsal) path(name string) string { return r.Dir + "/" + name }

// pointOf returns the recovery point in the content of a file; zero if there is none.
func pointOf(content []byte, _ bool) checkpoint.Point {
	p, _, _ := checkpoint.Parse(content)
	return p
}

// readOriginal reads the batches of the running log. It reports false for a log that is not rehearsed: a large one, or
// one with the holes that Kafka leaves.
func (r *rehearsal) readOriginal() bool {
	files, bytes, isAdopted := 0, 0, false
	r.Disk.EachWritten(r.Dir, func(name string, data []byte) {
		files, bytes, isAdopted = files+1, bytes+len(data), isAdopted || name == segment.AdoptedFile
	})
	if files > maxFiles || bytes > maxBytes || isAdopted {
		return false
	}
	r.work = 20 + int64(files+bytes/bytesPerWork)
	r.batches = map[int64]record.Batch{}
	end := int64(0)
	eachBatch(r.Disk, r.Dir, func(b record.Batch) {
		if b.BaseOffset() >= end { // a torn write may have lost the base offset
			r.batches[b.BaseOffset()], end = b, b.BaseOffset()+1
		}
	})
	r.maxStart = max(r.Start, pointOf(r.Disk.Cached(r.path(checkpoint.PointFile))).Start)
	return true
}

// bytesPerWork is how many bytes are copied and checked in the time of a disk operation.
const bytesPerWork = 500

// eachBatch calls visit for the batches in the segments of a directory, in each up to the first malformed one.
func eachBatch(d *world.Disk, dir string, visit func(record.Batch)) {
	d.EachWritten(dir, func(name string, data []byte) {
		if !strings.HasSuffix(name, segment.LogSuffix) {
			return
		}
		for b, err := range record.Batches(data) {
			if err != nil {
				return
			}
			visit(b)
		}
	})
}
