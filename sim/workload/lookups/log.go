package lookups

import (
	"bytes"
	"slices"
	"sort"

	"odradek/internal/wholebatch"
	"odradek/node/record"
	"odradek/sim/workload/kafka"
)

// knownLogs has the committed batches that consumers have read.
type knownLogs map[kafka.Partition]knownLog

// knownLog has batches in the order of their offsets. There are gaps where records were deleted before they were read.
type knownLog []knownBatch

type knownBatch struct {
	record.Batch
	timestamps []int64 // of its records
}

// noteBatch adds an intact batch to the known logs, or compares it with the one that another response had.
func (x *lookups) noteBatch(reader string, at kafka.Partition, b record.Batch, compressor *record.Compressor) {
	l := x.knownLogs[at]
	i := l.index(b.BaseOffset())
	if i < len(l) && l[i].BaseOffset() < b.NextOffset() {
		if !bytes.Equal(l[i].Batch, b) {
			x.ReportError("%s got another batch at offset %d of %v than an earlier fetch",
				reader, b.BaseOffset(), at.ForChecker())
		}
		return
	}
	known := knownBatch{Batch: slices.Clone(b)}
	for r := range wholebatch.Records(b, compressor, 0) {
		known.timestamps = append(known.timestamps, r.Timestamp)
	}
	x.knownLogs[at] = slices.Insert(l, i, known)
}

// index returns the index of the first batch that ends after an offset.
func (l knownLog) index(offset int64) int {
	return sort.Search(len(l), func(i int) bool { return l[i].NextOffset() > offset })
}

// at returns the batch with an offset, or nil.
func (l knownLog) at(offset int64) *knownBatch {
	if i := l.index(offset); i < len(l) && l[i].BaseOffset() <= offset {
		return &l[i]
	}
	return nil
}

// between returns the batches that have an offset in [from, to).
func (l knownLog) between(from, to int64) knownLog {
	if from >= to {
		return nil
	}
	l = l[l.index(from):]
	return l[:sort.Search(len(l), func(i int) bool { return l[i].BaseOffset() >= to })]
}

// firstAtTime returns the first known offset in [from, to) whose record has at least a timestamp, or -1.
func (l knownLog) firstAtTime(from, to, timestamp int64) int64 {
	for _, b := range l.between(from, to) {
		for i, t := range b.timestamps {
			if offset := b.BaseOffset() + int64(i); t >= timestamp && from <= offset && offset < to {
				return offset
			}
		}
	}
	return -1
}

// before returns the batches that lead up to an offset without a gap.
func (l knownLog) before(end int64) knownLog {
	last := l.index(end)
	first := last
	for first > 0 && l[first-1].NextOffset() == end {
		first--
		end = l[first].BaseOffset()
	}
	return l[first:last]
}

// markerOf returns the type of the marker that ends the transaction of a batch, if all batches up to it are known.
func (l knownLog) markerOf(offset int64) (t record.ControlType, isKnown bool) {
	l = l[l.index(offset):]
	for i := 1; i < len(l) && l[i].BaseOffset() == l[i-1].NextOffset(); i++ {
		if t, _, isMarker := record.ReadMarkerBatch(l[i].Batch); isMarker && l[i].ProducerID() == l[0].ProducerID() {
			return t, true
		}
	}
	return t, false
}

// maxLastStable returns the largest last stable offset of a replica with this start and high watermark.
func (l knownLog) maxLastStable(start, highWatermark int64) int64 {
	limit, hasEnded := highWatermark, map[int64]bool{}
	for _, b := range slices.Backward(l.before(highWatermark)) {
		switch {
		case b.IsControl():
			hasEnded[b.ProducerID()] = true
		case b.IsTransactional() && !hasEnded[b.ProducerID()] && b.NextOffset() > start:
			limit = max(b.BaseOffset(), start)
		}
	}
	return limit
}
