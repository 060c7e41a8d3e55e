package storage

import (
	"fmt"
	"slices"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/compact"
	"odradek/node/storage/diskio"
	"odradek/node/storage/segment"
)

// segmentReplay writes the journaled batches of a log to the positions in its segments where they
// were written before, and syncs the segments:
//
//	recovery point -> intact batches -> a gap: the journal's next batch -> intact ... -> neither
//
// The rest, such as a torn write at the end, is left to Open. Intact batches that are in the
// journal are written again too, because after a failed sync the page cache may hold data that the
// disk does not. This costs one sync per log; opening a log takes about ten.
type segmentReplay struct {
	task            *env.Task
	log             *Log           // used only for its files
	remaining       []record.Batch // batches of the journal that are still to be written
	segmentIndex    int            // of the current segment
	position, end   int64          // in the current segment, and the offset there
	syncedMark      int64          // below: was synced in the segments
	pointPosition   int64          // of the recovery point
	writtenSegments []*segment.Segment
	otherTopic      bool  // the directory belongs to another topic
	writtenBytes    int64 // bytes that the segments lacked
}

// findRecoveryPoint moves to the recovery point. It reports false if the log has to be opened and
// recovered instead.
func (r *segmentReplay) findRecoveryPoint(entries []env.Entry) (bool, error) {
	listing := recovery{l: r.log, t: r.task}
	listing.listFiles(entries)
	if err := listing.readTopicID(); err != nil {
		return false, err
	}
	id := listing.report.TopicID
	r.otherTopic = !id.IsZero() && id != r.log.opts.TopicID
	segments := r.log.segments.Snapshot()
	if len(segments) == 0 {
		return true, nil // nothing was acknowledged, because no segment was durable
	}
	r.end = segments[0].Base
	if !listing.files[checkpoint.PointFile] {
		return !listing.files[compact.FileName], nil // a swap may have to be completed
	}
	b, err := diskio.ReadFile(r.task, r.log.segments.Path(checkpoint.PointFile))
	if err != nil {
		return false, err
	}
	p, found, _ := checkpoint.Parse(b)
	if !found {
		return !listing.files[compact.FileName], nil
	}
	if r.log.segmentBeyondPoint(p) != nil {
		return false, nil
	}
	r.end, r.syncedMark = p.Offset, max(p.Offset, p.HighWatermark)
	for r.segmentIndex+1 < len(segments) && segments[r.segmentIndex+1].Base <= p.Offset {
		r.segmentIndex++
	}
	s := segments[r.segmentIndex]
	if s.Base < p.Offset {
		r.position, r.pointPosition = p.Position, p.Position
	}
	return s.Base == p.Offset || s.Base < p.Offset && p.Position > 0 && p.Position <= s.Size, nil
}

// run replays the log. It reports false if the log has to be opened and recovered instead, as when
// it ends below the offset that was durable when the records were journaled.
func (r *segmentReplay) run(entries []env.Entry, durableEnd int64) (ok bool, err error) {
	simple, err := r.findRecoveryPoint(entries)
	if err != nil || r.otherTopic {
		return true, err
	}
	if !simple {
		return false, nil
	}
	if r.log.segments.Len() == 0 { // they were never durable, or are missing
		return len(r.remaining) == 0 && durableEnd == 0, nil
	}
	if simple, err = r.replaySegments(); err == nil {
		err = r.sync()
	}
	return simple && r.end >= durableEnd, err
}

// hasAll reports whether the segments hold all journaled batches now.
func (r *segmentReplay) hasAll(batches []record.Batch) bool {
	return !r.otherTopic && r.log.segments.Len() > 0 && (len(batches) == 0 || batches[len(batches)-1].NextOffset() <= r.end)
}

// replaySegments goes through the segments. It reports false if records are missing below the
// offset that was synced.
func (r *segmentReplay) replaySegments() (bool, error) {
	segments := r.log.segments.Snapshot()
	for r.segmentIndex < len(segments) {
		s := segments[r.segmentIndex]
		if err := r.rewriteIntact(s); err != nil {
			return false, err
		}
		b := r.peekBatch()
		switch {
		case r.segmentIndex+1 < r.log.segments.Len() && segments[r.segmentIndex+1].Base == r.end:
			r.segmentIndex, r.position, r.pointPosition = r.segmentIndex+1, 0, 0
		case r.end < r.syncedMark:
			return false, nil
		case b == nil:
			return true, nil
		case r.position > 0 && r.position == r.pointPosition:
			return false, nil // no intact batch confirms the recovery point's position
		default:
			r.writtenBytes += int64(len(b))
			if err := r.writeBatch(s, b); err != nil {
				return false, err
			}
		}
	}
	return true, nil
}

// peekBatch returns the journaled batch that continues the segments, or nil if there is none: a
// large batch was written only to its segment and was not synced.
func (r *segmentReplay) peekBatch() record.Batch {
	if mutant.On("B31") && len(r.remaining) > 0 { // B31: batches that the segments have are appended again
		b := slices.Clone(r.remaining[0])
		record.Assign(b, r.end, b.PartitionLeaderEpoch())
		r.remaining = r.remaining[1:]
		return b
	}
	for len(r.remaining) > 0 && r.remaining[0].BaseOffset() < r.end {
		r.remaining = r.remaining[1:]
	}
	if len(r.remaining) > 0 && r.remaining[0].BaseOffset() == r.end {
		return r.remaining[0]
	}
	return nil
}

// rewriteIntact skips the intact batches of a segment, and writes those again that are in the
// journal.
func (r *segmentReplay) rewriteIntact(s *segment.Segment) error {
	_, err := s.EachBatch(r.task, r.position, s.Size, func(b record.Batch, at int64) (bool, error) {
		if record.Check(b) != nil || b.BaseOffset() != r.end {
			return false, nil
		}
		if r.position = at; !mutant.On("B31") && r.peekBatch() != nil && b.CRC() == r.peekBatch().CRC() { // else it was compacted since
			return true, r.writeBatch(s, r.peekBatch())
		}
		r.position, r.end = at+int64(len(b)), b.NextOffset()
		return true, nil
	})
	return err
}

// writeBatch writes a batch after the last one.
func (r *segmentReplay) writeBatch(s *segment.Segment, b record.Batch) error {
	if err := s.Open(r.task); err != nil {
		return err
	}
	if done := r.task.Do(env.Disk{Kind: env.Write, File: s.File, Off: r.position, Data: b}); done.Err != nil {
		return fmt.Errorf("write segment %d: %w", s.Base, done.Err)
	}
	if n := len(r.writtenSegments); n == 0 || r.writtenSegments[n-1] != s {
		r.writtenSegments = append(r.writtenSegments, s)
	}
	r.position, r.end = r.position+int64(len(b)), b.NextOffset()
	s.Size = max(s.Size, r.position)
	return nil
}

// sync syncs the segments that were written to.
func (r *segmentReplay) sync() error {
	for _, s := range r.writtenSegments {
		if done := r.task.Do(env.Disk{Kind: env.Sync, File: s.File}); done.Err != nil {
			return fmt.Errorf("sync segment %d: %w", s.Base, done.Err)
		}
	}
	return nil
}
