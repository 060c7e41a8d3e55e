package recovery

import (
	"errors"
	"fmt"
	"slices"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/compact"
	"odradek/node/storage/journal"
	"odradek/node/storage/segment"
)

// Replay writes the journaled batches of a log that is not open to the positions in its segments where they
// were written before, and syncs the segments:
//
//	recovery point -> intact batches -> a gap: the journal's next batch -> intact ... -> neither
//
// The rest, such as a torn write at the end, is left to Recovery.Run. Intact batches that are in the journal
// are written again too, because after a failed sync the page cache may hold data that the disk does not.
// This costs one sync per log; opening a log takes about ten.
//
// Replay sets x.InSegments. It reports false if the log has to be recovered first, as when it ends below the
// offset that was durable when the records were journaled. If the directory is missing or belongs to another
// topic than o.TopicID, the records are not needed any more.
func Replay(t *env.Task, o Options, x *journal.Records) (_ Report, isDone bool, err error) {
	r := replay{survey: newSurvey(t, o), remaining: x.Batches}
	err = r.listWithSummaries()
	if errors.Is(err, env.ErrNotExist) {
		return Report{}, true, nil
	}
	if err != nil {
		return Report{}, false, fmt.Errorf("replay the journal into %s: %w", o.Dir, err)
	}
	isDone, err = r.run(x.DurableEnd)
	err = errors.Join(err, r.Segments.Close(t))
	hasAll := len(x.Batches) == 0 || x.Batches[len(x.Batches)-1].NextOffset() <= r.End
	x.InSegments = isDone && err == nil && r.current != nil && hasAll
	return Report{ReplayedBytes: r.ReplayedBytes}, isDone, err
}

// replay is the state of Replay.
type replay struct {
	survey
	remaining []record.Batch // batches of the journal that are still to be written
	written   []*segment.Segment

	current       *segment.Segment // nil: the log has none, or is of another topic
	position      int64            // in it, of the offset End
	pointPosition int64            // of the recovery point, if that is in it

	// The leader epochs, plus 1, of the last record before End in the segments and in the journal; 0: unknown.
	nextEpoch, journaledNextEpoch int32
}

// run replays the log. It reports false if the log has to be recovered first.
func (r *replay) run(durableEnd int64) (isDone bool, err error) {
	r.loadEntries()
	err = r.readTopicID()
	if err == nil && r.Segments.Len() > 0 {
		_, _, err = r.readPoint()
	}
	switch {
	case err != nil:
		return false, err
	case !r.FoundTopic.IsZero() && r.FoundTopic != r.TopicID:
		return true, nil
	case r.Segments.Len() == 0: // they were never durable, or are missing
		return len(r.remaining) == 0 && durableEnd == 0, nil
	case !r.moveToPoint():
		return false, nil
	}
	isDone, err = r.replaySegments()
	if err == nil {
		err = r.writer.flush(r.t)
	}
	if err != nil {
		return false, err
	}
	for _, s := range r.written {
		if err := s.Sync(r.t); err != nil {
			return false, err
		}
	}
	return isDone && r.End >= durableEnd, nil
}

// moveToPoint moves to the recovery point. It reports false if the files do not fit it.
func (r *replay) moveToPoint() bool {
	if r.hasSummariesPastPoint() || (r.summaries.End > r.Segments.First().Base && !r.Segments.Has(r.summaries.End)) {
		return false // the listing may lack the size of the segment
	}
	if !r.HasPoint {
		r.current = r.Segments.First()
		r.End = r.current.Base
		return !r.files[compact.FileName] // a swap may have to be completed
	}
	p := r.Point
	r.current, r.End, r.nextEpoch = r.Segments.Before(p.Offset+1), p.Offset, p.NextEpoch
	switch {
	case r.current == nil || r.segmentBeyondPoint() != nil:
		return false
	case r.current.Base == p.Offset:
		return true
	}
	r.position, r.pointPosition = p.Position, p.Position
	return p.Position > 0 && p.Position <= r.current.Size
}

// replaySegments goes through the segments. It reports false if records are missing below the
// offset that was synced.
func (r *replay) replaySegments() (bool, error) {
	for {
		if err := r.rewriteIntact(); err != nil {
			return false, err
		}
		b, next := r.peekBatch(), r.Segments.Next(r.current)
		switch {
		case next != nil && next.Base == r.End:
			r.current, r.position, r.pointPosition = next, 0, 0
		case r.End < max(r.Point.Offset, r.Point.HighWatermark):
			return false, nil
		case r.nextEpoch > 0 && r.nextEpoch < r.journaledNextEpoch:
			return false, nil // the segments may be a copy from before a truncation
		case b == nil:
			return true, nil
		case r.position > 0 && r.position == r.pointPosition:
			return false, nil // no intact batch confirms the recovery point's position
		default:
			r.ReplayedBytes += int64(len(b))
			if err := r.writeBatch(b); err != nil {
				return false, err
			}
		}
	}
}

// peekBatch returns the journaled batch that continues the segments, or nil if there is none: a
// large batch was written only to its segment and was not synced.
func (r *replay) peekBatch() record.Batch {
	for len(r.remaining) > 0 && r.remaining[0].BaseOffset() < r.End {
		r.journaledNextEpoch, r.remaining = r.remaining[0].PartitionLeaderEpoch()+1, r.remaining[1:]
	}
	if len(r.remaining) > 0 && r.remaining[0].BaseOffset() == r.End {
		return r.remaining[0]
	}
	return nil
}

// rewriteIntact skips the intact batches of the current segment, and writes those again that are in the
// journal, unless they were compacted since.
func (r *replay) rewriteIntact() error {
	_, err := r.current.EachBatch(r.t, r.position, r.current.Size, func(b record.Batch, at int64) (bool, error) {
		if record.Check(b) != nil || b.BaseOffset() != r.End {
			return false, nil
		}
		r.position = at
		if r.peekBatch() != nil && b.CRC() == r.peekBatch().CRC() {
			return true, r.writeBatch(r.peekBatch())
		}
		r.position, r.End, r.nextEpoch = at+int64(len(b)), b.NextOffset(), b.PartitionLeaderEpoch()+1
		return true, nil
	})
	return err
}

// writeBatch writes a batch after the last one.
func (r *replay) writeBatch(b record.Batch) error {
	s := r.current
	if err := r.writer.write(r.t, s, r.position, b); err != nil {
		return err
	}
	if !slices.Contains(r.written, s) {
		r.written = append(r.written, s)
	}
	r.position, r.End, r.nextEpoch = r.position+int64(len(b)), b.NextOffset(), b.PartitionLeaderEpoch()+1
	s.Size = max(s.Size, r.position)
	return nil
}
