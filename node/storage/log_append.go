package storage

import (
	"fmt"
	"math/bits"
	"path"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
	"odradek/node/storage/diskio"
	"odradek/node/storage/recovery"
	"odradek/node/storage/segment"
)

// Append appends a validated batch as the leader: it assigns the offsets and the leader epoch, and
// returns the base offset. The bytes of the batch must not change afterwards.
func (l *Log) Append(now env.Time, v *record.Validated, epoch int32, out *env.Outbox) (base int64, err error) {
	if err := l.CheckAppendable(); err != nil {
		return 0, err
	}
	base = l.end
	v.Assign(base, epoch)
	l.appendBatch(now, v.Batch, v.Max, out)
	return base, nil
}

// AppendFollower appends a batch that has its offsets and epoch from the leader. If the log starts
// inside the first batch, as after DeleteRecords, that batch may begin before the start.
func (l *Log) AppendFollower(now env.Time, b record.Batch, out *env.Outbox) error {
	if err := l.CheckAppendable(); err != nil {
		return err
	}
	if l.segments.Len() == 0 && b.BaseOffset() < l.end && l.end <= b.LastOffset() {
		l.end = b.BaseOffset() // its segment begins there
	}
	if b.IsGap() && b.BaseOffset() < l.end && l.end <= b.LastOffset() { // the leader has removed batches that this log has
		rest := record.GapOf(b)
		rest.From = l.end
		b = rest.Batch()
	}
	if b.BaseOffset() != l.end {
		return fmt.Errorf("%w: its base offset is %d, the log ends at %d", ErrGap, b.BaseOffset(), l.end)
	}
	l.appendBatch(now, b, segment.TimestampOf(b), out)
	return nil
}

// HasSegments reports whether the log has segments, even if all their records are deleted. Only a log without any
// accepts a batch of its leader that begins before its end.
func (l *Log) HasSegments() bool { return l.segments.Len() > 0 }

// CheckAppendable returns why the log accepts no records now, or nil. While it returns an error,
// the producer state may contain batches that are about to be truncated.
func (l *Log) CheckAppendable() error {
	switch {
	case mutant.On("B10"): // KAFKA-10778: appends go on after an I/O error
		return nil
	case l.status.StopErr != nil:
		return fmt.Errorf("%w: %w", ErrStopped, l.status.StopErr)
	case l.status.Truncations > 0:
		return ErrTruncating
	}
	return nil
}

// appendBatch writes a batch that has its offsets to the active segment, after a roll if one is
// due.
func (l *Log) appendBatch(now env.Time, b record.Batch, latest record.TimestampOffset, out *env.Outbox) {
	s := l.segments.Active()
	if s == nil || l.shouldRoll(s, b, latest) {
		s = l.roll(out)
	}
	if !l.inManifest && l.opts.RegisterInManifest != nil {
		l.inManifest, l.registerAfter = true, s
		s.PendingCreates++
		l.registerInManifest()
	}
	at := s.Size
	l.applyBatch(s, b, latest, &out.Knobs)
	l.unsyncedRecords += int64(b.Count())
	if l.usesJournal() {
		l.journal.Add(b)
	}
	w := l.opts.Allocator.newBatchWrite()
	w.log, w.segment, w.end, w.generation = l, s, b.NextOffset(), l.status.Generation
	late := l.usesJournal() || mutant.On("B36") // B36: records acknowledged without a sync are written lazily too, and lost if the process dies
	w.op = env.Disk{Kind: env.Write, File: s.File, Off: at, Data: b, Lazy: late, OnDone: w}
	out.DiskPtr(&w.op)
}

// shouldRoll reports whether a batch needs a new segment. It follows Kafka's
// LogSegment.shouldRoll.
func (l *Log) shouldRoll(s *segment.Segment, b record.Batch, latest record.TimestampOffset) bool {
	c := l.opts.Config
	if s.Sealed {
		return true
	}
	if s.Size == 0 { // a new segment would have the same base offset
		return false
	}
	waited := int64(0)
	if s.FirstTimestamp() != record.NoTimestamp && latest.Timestamp > s.FirstTimestamp() {
		waited = latest.Timestamp - s.FirstTimestamp()
	}
	return s.Size+int64(len(b)) > c.SegmentBytes ||
		waited > c.SegmentMs-jitter(s.FirstTimestamp(), min(c.SegmentJitterMs, c.SegmentMs)) ||
		s.HasFullIndex(c.MaxIndexBytes) ||
		!segment.FitsInt32(l.end+int64(b.LastOffsetDelta())-s.Base, s.Size+int64(len(b)))
}

// jitter returns a number from 0 to below limit that looks random and is the same for a seed; 0 for a limit of 0.
func jitter(seed, limit int64) int64 {
	const goldenRatio = 0x9e3779b97f4a7c15 // Fibonacci hashing
	high, _ := bits.Mul64(uint64(seed)*goldenRatio, uint64(limit))
	return int64(high)
}

// roll starts a new segment at the end of the log. Records in it count as durable only once its
// file, and the log's directory if that is new, are durable.
func (l *Log) roll(out *env.Outbox) *segment.Segment {
	s := l.segments.Add(l.end, out.NewFile())
	if !l.dirExists {
		l.createDir(s, out)
	}
	open := out.Disk(env.Disk{Kind: env.Open, File: s.File, Path: s.Path(segment.LogSuffix), Flags: env.Create, After: l.dirCreated, OnDone: l.creationStep(s)})
	if !mutant.On("B1") { // KAFKA-3968: the directory is not synced
		out.Disk(env.Disk{Kind: env.SyncDir, Path: l.opts.Dir, After: open, OnDone: l.creationStep(s)})
	}
	return s
}

// createDir creates the log's directory, and partition.metadata in it, before the first segment.
func (l *Log) createDir(first *segment.Segment, out *env.Outbox) {
	l.dirExists = true
	dir := l.opts.Dir
	l.dirCreated = out.Disk(env.Disk{Kind: env.Mkdir, Path: dir, OnDone: l.creationStep(first)})
	if !mutant.On("B1") {
		out.Disk(env.Disk{Kind: env.SyncDir, Path: path.Dir(dir), After: l.dirCreated, OnDone: l.creationStep(first)})
	}
	l.writeMetadata(first, out)
}

// writeMetadata writes the topic id to partition.metadata, as Kafka does. The first segment is
// created when it is durable: otherwise a power cut could leave records without a topic id, and a
// later topic of the same name would take them for its own.
func (l *Log) writeMetadata(first *segment.Segment, out *env.Outbox) {
	if l.opts.TopicID.IsZero() {
		return
	}
	file := out.NewFile()
	l.dirCreated = out.Disk(env.Disk{Kind: env.Open, File: file, Path: l.segments.Path(recovery.MetadataFile), Flags: env.Create, After: l.dirCreated, OnDone: l.creationStep(first)})
	out.Disk(env.Disk{Kind: env.Write, File: file, Data: recovery.EncodeMetadata(l.opts.TopicID), OnDone: l.creationStep(first)})
	synced := out.Disk(env.Disk{Kind: env.Sync, File: file, OnDone: l.creationStep(first)})
	if !mutant.On("B37") { // B37: records may be durable before the id of their topic
		l.dirCreated = synced
	}
	out.Disk(env.Disk{Kind: env.Close, File: file, OnDone: diskio.IgnoreResult{}})
}

// registerInManifest adds the log to the manifest, after its directory is durable and before any
// record is. So a directory that disappears later is noticed, and one that a power cut removes is
// not taken for lost.
func (l *Log) registerInManifest() {
	s := l.registerAfter
	if s == nil || s.PendingCreates > 1 || l.status.Closed {
		return
	}
	l.registerAfter = nil
	l.opts.RegisterInManifest(func(now env.Time, out *env.Outbox) {
		if s.PendingCreates--; !s.Removed && !l.status.Closed && l.status.Truncations == 0 {
			l.advance(now, out)
		}
	})
}

// creationStep returns the completer of one operation that creates a segment. No record in the
// segment is durable until all of them have ended.
func (l *Log) creationStep(s *segment.Segment) env.Completer {
	s.PendingCreates++
	return &creationOp{l, s, l.status.Generation}
}

// creationOp completes an operation that creates a segment.
type creationOp struct {
	l          *Log
	s          *segment.Segment
	generation int
}

// Completed notes the end of the operation. After a truncation an error counts only if it is one of
// the device (env.IOError): the segment may have survived.
func (c *creationOp) Completed(now env.Time, done *env.DiskDone, out *env.Outbox) {
	c.s.PendingCreates--
	c.s.CreationFailed = c.s.CreationFailed || done.Err != nil
	if c.l.registerAfter == c.s && done.Err != nil {
		c.s.PendingCreates--
		c.l.inManifest, c.l.registerAfter = false, nil
	}
	c.l.registerInManifest()
	switch {
	case c.s.Removed || c.l.status.Closed:
	case done.Err == nil && c.l.status.Truncations == 0:
		c.l.advance(now, out)
	case done.Err != nil && (c.generation == c.l.status.Generation || diskio.IsDeviceError(done.Err)):
		c.l.fail(now, done.Err, out)
	}
}

// batchWrite completes the write of a batch.
type batchWrite struct {
	log        *Log
	segment    *segment.Segment
	end        int64
	generation int
	op         env.Disk // kept here to save an allocation
}

// Allocator allocates the state of writes in groups. The logs of a shard share one. The zero value is ready for use.
type Allocator struct{ writes env.Slab[batchWrite] }

// newBatchWrite returns an empty batchWrite.
func (a *Allocator) newBatchWrite() *batchWrite {
	if a == nil {
		return new(batchWrite)
	}
	return a.writes.New()
}

// Completed advances Written.
func (w *batchWrite) Completed(now env.Time, done *env.DiskDone, out *env.Outbox) {
	w.op = env.Disk{} // release the batch: the struct's memory block may live longer
	if w.generation != w.log.status.Generation {
		return
	}
	if done.Err != nil {
		w.log.fail(now, done.Err, out)
		return
	}
	w.segment.Written = w.end
	w.log.advance(now, out)
}
