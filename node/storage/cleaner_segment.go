package storage

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
	"odradek/node/storage/diskio"
	"odradek/node/storage/producers"
	"odradek/node/storage/segment"
)

const (
	cleanedSuffix    = ".cleaned" + diskio.TmpSuffix // after the name that the file is going to have
	maxGroupBytes    = 1 << 30                       // half of what a segment can hold: batches may grow (KAFKA-20036)
	cleanerSyncBytes = 4 << 20                       // written between syncs: a large sync would delay those of producers
)

var errSegmentOverflow = errors.New("a cleaned segment would be larger than 2 GiB")

// groupSegments divides the segments that begin before an offset into groups. Each becomes one
// segment.
func groupSegments(segments []*segment.Segment, end, maxBytes int64) (groups [][]*segment.Segment) {
	for len(segments) > 0 && segments[0].Base < end {
		n, size := 1, segments[0].Size
		for ; n < len(segments) && segments[n].Base < end; n++ {
			size += segments[n].Size
			fits := segment.FitsInt32(segments[n].End-1-segments[0].Base, size) || mutant.On("B15") // KAFKA-4451: relative offsets overflow
			if !fits || size > min(maxBytes, maxGroupBytes) {
				break
			}
		}
		groups, segments = append(groups, segments[:n]), segments[n:]
	}
	return groups
}

// cleanedSegment is the segment that is written to replace a group.
type cleanedSegment struct {
	*cleaning
	group    []*segment.Segment
	segment  *segment.Segment
	buffer   []byte     // batches of segment that are not written yet
	gap      record.Gap // removed batches after them
	unsynced int        // bytes
	changed  bool       // some batch differs from that in the group
	swapped  bool       // the log has the new segment
}

// cleanGroup replaces a group of segments by one with the batches that stay.
func (c *cleaning) cleanGroup(group []*segment.Segment) error {
	w := &cleanedSegment{cleaning: c, group: group, segment: c.l.segments.NewSegment(group[0].Base, c.t.Out().NewFile())}
	c.producers.beginGroup()
	err := w.writeBatches()
	if err == nil && (w.changed || len(group) > 1 || w.segment.Size != group[0].Size) {
		if err = w.finishFiles(); err == nil {
			err = w.swap()
		}
	}
	if !w.swapped {
		w.discard()
	}
	c.WrittenBytes += w.segment.Size
	return err
}

// tmpPath returns the path of one of the segment's files until the swap.
func (w *cleanedSegment) tmpPath(suffix string) string {
	return w.segment.Path(suffix + cleanedSuffix)
}

// discard removes the new files. If that fails, the next start or cleaning does it.
func (w *cleanedSegment) discard() {
	w.t.Do(env.Disk{Kind: env.Close, File: w.segment.File})
	for _, suffix := range segment.Suffixes {
		w.t.Do(env.Disk{Kind: env.Remove, Path: w.tmpPath(suffix)})
	}
}

// writeBatches writes what stays of the group.
func (w *cleanedSegment) writeBatches() error {
	path := w.tmpPath(segment.LogSuffix)
	if err := diskio.DoInOrder(w.t, env.Disk{Kind: env.Remove, Path: path}, env.Disk{Kind: env.Open, File: w.segment.File, Path: path, Flags: env.Create}); err != nil {
		return err
	}
	for _, s := range w.group {
		w.ReadBytes += s.Size
		if err := w.readBatches(s, w.start, w.addBatch); err != nil {
			return err
		}
	}
	w.closeGap()
	return w.flush()
}

// addBatch adds what stays of the next batch.
func (w *cleanedSegment) addBatch(b record.Batch) (more bool, err error) {
	if end := max(w.segment.End, w.gap.To); end < b.BaseOffset() { // batches before the start of the log are not read
		w.addGap(record.Gap{From: end, To: b.BaseOffset(), LeaderEpoch: b.PartitionLeaderEpoch(), MaxTimestamp: record.NoTimestamp, Horizon: record.NoTimestamp})
		w.changed = true
	}
	kept, err := w.cleanBatch(b)
	if err != nil {
		return false, err
	}
	w.ReadRecords += int64(b.Count())
	w.changed = w.changed || !b.IsGap() && !bytes.Equal(kept, b)
	if kept == nil {
		w.addGap(record.GapOf(b))
		return true, nil
	}
	w.closeGap()
	if w.append(kept); len(w.buffer) < w.BufferBytes {
		return true, nil
	}
	return true, w.flush()
}

// addGap covers the offsets of a removed batch. Each leader epoch has its own gap, because replicas
// derive the epochs from the batches.
func (w *cleanedSegment) addGap(g record.Gap) {
	if w.gap.To > w.gap.From && w.gap.LeaderEpoch == g.LeaderEpoch {
		w.gap.Extend(g)
		return
	}
	w.closeGap()
	w.gap = g
}

// closeGap appends the batch for the pending gap, if there is one.
func (w *cleanedSegment) closeGap() {
	if w.gap.To > w.gap.From {
		w.append(w.gap.Batch())
		w.gap = record.Gap{}
	}
}

func (w *cleanedSegment) append(b record.Batch) {
	w.buffer = append(w.buffer, b...)
	w.segment.ApplyBatch(b, segment.TimestampOf(b))
	w.WrittenRecords += int64(b.Count())
}

// flush writes the buffer.
func (w *cleanedSegment) flush() error {
	s, n := w.segment, len(w.buffer)
	switch {
	case n == 0:
		return nil
	case !segment.FitsInt32(0, s.Size):
		return errSegmentOverflow
	}
	ops := []env.Disk{{Kind: env.Write, File: s.File, Off: s.Size - int64(n), Data: w.buffer}}
	if w.unsynced += n; w.unsynced >= cmp.Or(w.t.Out().Knobs.CleanerSyncBytes, cleanerSyncBytes) {
		ops, w.unsynced = append(ops, env.Disk{Kind: env.Sync, File: s.File}), 0
	}
	if err := diskio.DoInOrder(w.t, ops...); err != nil {
		return fmt.Errorf("cleaned segment %d: %w", s.Base, err)
	}
	w.buffer = w.buffer[:0]
	return w.pause(n)
}

// finishFiles writes the indexes and syncs all files, so that the swap needs no space.
func (w *cleanedSegment) finishFiles() error {
	s := w.segment
	offsets, times := s.Finish()
	aborted := slices.DeleteFunc(slices.Clone(w.l.transactions.AbortedBetween(s.Base, s.End)), w.producers.isEmptied)
	s.HasAbortedFile = len(aborted) > 0
	contents := map[string][]byte{segment.IndexSuffix: offsets, segment.TimeSuffix: times, segment.AbortedSuffix: producers.EncodeAborted(aborted)}
	for _, suffix := range s.Suffixes()[1:] {
		if err := diskio.WriteNewFile(w.t, w.tmpPath(suffix), contents[suffix], env.Sync); err != nil {
			return err
		}
	}
	if mutant.On("B6") { // NATS 8475: the rewritten file is not synced
		return nil
	}
	return diskio.DoInOrder(w.t, env.Disk{Kind: env.Sync, File: s.File})
}
