package compact

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/diskio"
	"odradek/node/storage/producers"
	"odradek/node/storage/segment"
)

const (
	cleanedSuffix = ".cleaned" + diskio.TmpSuffix // after the name that the file is going to have
	maxGroupBytes = 1 << 30                       // half of the limit: batches may grow (KAFKA-20036)
	syncBytes     = 4 << 20                       // between syncs: a large one would delay those of producers
)

var errSegmentOverflow = errors.New("a cleaned segment would be larger than 2 GiB")

// groupSegments divides the segments that begin before an offset into groups. Each becomes one
// segment.
func groupSegments(segments []*segment.Segment, end, maxBytes int64) (groups [][]*segment.Segment) {
	for len(segments) > 0 && segments[0].Base < end {
		n, size := 1, segments[0].Size
		for ; n < len(segments) && segments[n].Base < end; n++ {
			size += segments[n].Size
			fits := segment.FitsInt32(segments[n].End-1-segments[0].Base, size)
			if !fits || size > min(maxBytes, maxGroupBytes) {
				break
			}
		}
		groups, segments = append(groups, segments[:n]), segments[n:]
	}
	return groups
}

// segmentWriter writes the files of the segment that is going to replace a group.
type segmentWriter struct {
	t           *env.Task
	segment     *segment.Segment
	bufferBytes int
	pause       func(bytes int) error // called after each write

	buffer   []byte     // batches of segment that are not written yet
	gap      record.Gap // removed batches after them
	unsynced int        // bytes
	records  int64      // in segment
	changed  bool       // some batch differs from that in the group
}

// tmpPath returns the path of one of a new segment's files until the swap.
func tmpPath(s *segment.Segment, suffix string) string { return s.Path(suffix + cleanedSuffix) }

// create creates the file for the batches.
func (w *segmentWriter) create() error {
	file := tmpPath(w.segment, segment.LogSuffix)
	return diskio.DoInOrder(w.t,
		env.Disk{Kind: env.Remove, Path: file},
		env.Disk{Kind: env.Open, File: w.segment.File, Path: file, Flags: env.Create})
}

// skipTo covers the offsets before the next batch of the group: those before the start of the log are not read.
func (w *segmentWriter) skipTo(b record.Batch) {
	if end := max(w.segment.End, w.gap.To); end < b.BaseOffset() {
		w.addGap(record.Gap{
			From: end, To: b.BaseOffset(), LeaderEpoch: b.PartitionLeaderEpoch(),
			MaxTimestamp: record.NoTimestamp, Horizon: record.NoTimestamp,
		})
		w.changed = true
	}
}

// add adds what stays of the next batch of the group; nil: nothing.
func (w *segmentWriter) add(b, kept record.Batch) error {
	w.changed = w.changed || (!b.IsGap() && !bytes.Equal(kept, b))
	if kept == nil {
		w.addGap(record.GapOf(b))
		return nil
	}
	w.closeGap()
	w.append(kept)
	if len(w.buffer) < w.bufferBytes {
		return nil
	}
	return w.flush()
}

// addGap covers the offsets of a removed batch. Each leader epoch has its own gap, because replicas
// derive the epochs from the batches.
func (w *segmentWriter) addGap(g record.Gap) {
	if w.gap.To > w.gap.From && w.gap.LeaderEpoch == g.LeaderEpoch && segment.FitsInt32(g.To-1-w.gap.From, 0) {
		w.gap.Extend(g)
		return
	}
	w.closeGap()
	w.gap = g
}

// closeGap appends the batch for the pending gap, if there is one.
func (w *segmentWriter) closeGap() {
	if w.gap.To > w.gap.From {
		w.append(w.gap.Batch())
		w.gap = record.Gap{}
	}
}

func (w *segmentWriter) append(b record.Batch) {
	w.buffer = append(w.buffer, b...)
	w.segment.ApplyBatch(b, segment.TimestampOf(b))
	w.records += int64(b.Count())
}

// flush writes the buffer.
func (w *segmentWriter) flush() error {
	s, n := w.segment, len(w.buffer)
	switch {
	case n == 0:
		return nil
	case !segment.FitsInt32(0, s.Size):
		return errSegmentOverflow
	}
	ops := []env.Disk{{Kind: env.Write, File: s.File, Off: s.Size - int64(n), Data: w.buffer}}
	w.unsynced += n
	if w.unsynced >= cmp.Or(w.t.Out().Knobs.CleanerSyncBytes, syncBytes) {
		ops, w.unsynced = append(ops, env.Disk{Kind: env.Sync, File: s.File}), 0
	}
	if err := diskio.DoInOrder(w.t, ops...); err != nil {
		return fmt.Errorf("cleaned segment %d: %w", s.Base, err)
	}
	w.buffer = w.buffer[:0]
	return w.pause(n)
}

// finish writes the indexes, with these aborted transactions, and syncs all files, so that the swap needs no space.
func (w *segmentWriter) finish(aborted []producers.EndedTransaction) error {
	s := w.segment
	offsets, times := s.Finish()
	s.HasAbortedFile = len(aborted) > 0
	contents := map[string][]byte{
		segment.IndexSuffix:   offsets,
		segment.TimeSuffix:    times,
		segment.AbortedSuffix: producers.EncodeAborted(aborted),
	}
	for _, suffix := range s.Suffixes()[1:] {
		if err := diskio.WriteNewFile(w.t, tmpPath(s, suffix), contents[suffix]); err != nil {
			return err
		}
	}
	return diskio.DoInOrder(w.t, env.Disk{Kind: env.Sync, File: s.File})
}

// discard removes the new files. If that fails, the next start or cleaning does it.
func (w *segmentWriter) discard() {
	w.t.Do(env.Disk{Kind: env.Close, File: w.segment.File})
	for _, suffix := range segment.Suffixes {
		w.t.Do(env.Disk{Kind: env.Remove, Path: tmpPath(w.segment, suffix)})
	}
}
