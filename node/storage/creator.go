package storage

import (
	"math/bits"
	"path"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/diskio"
	"odradek/node/storage/recovery"
	"odradek/node/storage/segment"
)

// creator creates the segments of a log and, before the first one, its directory. A record counts as durable only
// after all of these steps:
//
//	directory -> partition.metadata -> segment file -> sync of the directory -> entry in the manifest
type creator struct {
	opts     *Options
	segments *segment.List
	status   *segment.Status
	offsets  *offsets
	jobs     *jobs
	flusher  *flusher

	dirExists     bool             // the log's directory exists
	inManifest    bool             // the manifest lists the log, or is being updated
	dirCreated    env.OpID         // the last operation that created the directory and its first files
	registerAfter *segment.Segment // the log is added to the manifest when this segment has been created; may be nil
}

// segmentFor returns the segment for the next batch, after a roll if one is due.
func (c *creator) segmentFor(b record.Batch, latest record.TimestampOffset, out *env.Outbox) *segment.Segment {
	s := c.segments.Active()
	if s == nil || c.shouldRoll(s, b, latest) {
		s = c.roll(out)
	}
	if !c.inManifest && c.opts.RegisterInManifest != nil {
		c.inManifest, c.registerAfter = true, s
		s.PendingCreates++
		c.registerInManifest()
	}
	return s
}

// shouldRoll reports whether a batch needs a new segment. It follows Kafka's
// LogSegment.shouldRoll.
func (c *creator) shouldRoll(s *segment.Segment, b record.Batch, latest record.TimestampOffset) bool {
	config := c.opts.Config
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
	return s.Size+int64(len(b)) > config.SegmentBytes ||
		waited > config.SegmentMs-jitter(s.FirstTimestamp(), min(config.SegmentJitterMs, config.SegmentMs)) ||
		s.HasFullIndex(config.MaxIndexBytes) ||
		!segment.FitsInt32(c.offsets.end+int64(b.LastOffsetDelta())-s.Base, s.Size+int64(len(b)))
}

// jitter returns a number from 0 to below limit that looks random and is the same for a seed; 0 for a limit of 0.
func jitter(seed, limit int64) int64 {
	const goldenRatio = 0x9e3779b97f4a7c15 // Fibonacci hashing
	high, _ := bits.Mul64(uint64(seed)*goldenRatio, uint64(limit))
	return int64(high)
}

// roll starts a new segment at the end of the log. Records in it count as durable only once its
// file, and the log's directory if that is new, are durable.
func (c *creator) roll(out *env.Outbox) *segment.Segment {
	s := c.segments.Add(c.offsets.end, out.NewFile())
	if !c.dirExists {
		c.createDir(s, out)
	}
	open := c.createFile(s, s.File, s.Path(segment.LogSuffix), out)
	synced := out.Disk(env.Disk{Kind: env.SyncDir, Path: c.opts.Dir, After: open, OnDone: c.creationStep(s)})
	if c.segments.Len() == 1 { // a power cut must not keep only the second file: the first would count as lost
		c.dirCreated = synced
	}
	return s
}

// createFile creates a file once the directory exists, as a step of the creation of a segment.
func (c *creator) createFile(s *segment.Segment, file env.FileID, name string, out *env.Outbox) env.OpID {
	step := c.creationStep(s)
	return out.Disk(env.Disk{
		Kind: env.Open, File: file, Path: name, Flags: env.Create, After: c.dirCreated, OnDone: step,
	})
}

// createDir creates the log's directory, and partition.metadata in it, before the first segment.
func (c *creator) createDir(first *segment.Segment, out *env.Outbox) {
	c.dirExists = true
	dir := c.opts.Dir
	c.dirCreated = out.Disk(env.Disk{Kind: env.Mkdir, Path: dir, OnDone: c.creationStep(first)})
	out.Disk(env.Disk{Kind: env.SyncDir, Path: path.Dir(dir), After: c.dirCreated, OnDone: c.creationStep(first)})
	c.writeMetadata(first, out)
}

// writeMetadata writes the topic id to partition.metadata, as Kafka does. The first segment is
// created when it is durable: otherwise a power cut could leave records without a topic id, and a
// later topic of the same name would take them for its own.
func (c *creator) writeMetadata(first *segment.Segment, out *env.Outbox) {
	if c.opts.TopicID.IsZero() {
		return
	}
	file := out.NewFile()
	c.dirCreated = c.createFile(first, file, c.segments.Path(recovery.MetadataFile), out)
	text := recovery.EncodeMetadata(c.opts.TopicID)
	out.Disk(env.Disk{Kind: env.Write, File: file, Data: text, OnDone: c.creationStep(first)})
	c.dirCreated = out.Disk(env.Disk{Kind: env.Sync, File: file, OnDone: c.creationStep(first)})
	out.Disk(env.Disk{Kind: env.Close, File: file, OnDone: diskio.IgnoreResult{}})
}

// registerInManifest adds the log to the manifest, after its directory is durable and before any
// record is. So a directory that disappears later is noticed, and one that a power cut removes is
// not taken for lost.
func (c *creator) registerInManifest() {
	s := c.registerAfter
	if s == nil || s.PendingCreates > 1 || c.status.Closed {
		return
	}
	c.registerAfter = nil
	c.opts.RegisterInManifest(func(now env.Time, out *env.Outbox) {
		s.PendingCreates--
		if !s.Removed && !c.status.Closed && c.status.Truncations == 0 {
			c.flusher.advance(now, out)
		}
	})
}

// creationStep returns the completer of one operation that creates a segment. No record in the
// segment is durable until all of them have ended.
func (c *creator) creationStep(s *segment.Segment) env.Completer {
	s.PendingCreates++
	return &creationOp{c, s, c.status.Generation}
}

// creationOp completes an operation that creates a segment.
type creationOp struct {
	creator    *creator
	s          *segment.Segment
	generation int
}

// Completed notes the end of the operation. After a truncation an error counts only if it is one of
// the device (env.IOError): the segment may have survived.
func (op *creationOp) Completed(now env.Time, done *env.DiskDone, out *env.Outbox) {
	c := op.creator
	op.s.PendingCreates--
	op.s.CreationFailed = op.s.CreationFailed || done.Err != nil
	if c.registerAfter == op.s && done.Err != nil {
		op.s.PendingCreates--
		c.inManifest, c.registerAfter = false, nil
	}
	c.registerInManifest()
	switch {
	case op.s.Removed || c.status.Closed:
	case done.Err == nil && c.status.Truncations == 0:
		c.flusher.advance(now, out)
	case done.Err != nil && (op.generation == c.status.Generation || diskio.IsDeviceError(done.Err)):
		c.jobs.fail(now, done.Err, out)
	}
}
