package storage

import (
	"errors"
	"iter"
	"slices"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/producers"
	"odradek/node/storage/segment"
)

// Verified are batches of one segment whose checksums, offsets and leader epochs are right.
type Verified struct {
	Buffer      []byte // that of the caller, with the batches appended
	End         int64  // the offset after the last batch
	EndsSegment bool
	Aborted     []producers.EndedTransaction // all that have records in the batches
}

// ReadVerified appends the batch with an offset to dst, and further ones up to maxBytes. limit must not be above the
// last stable offset. Errors are those of ReadSlow and CommittedLimit, and ErrBusy if the log has changed.
func (r *Reader) ReadVerified(t *env.Task, dst []byte, from int64, maxBytes int, limit int64) (Verified, error) {
	limit, err := r.CommittedLimit(from, limit)
	if err != nil {
		return Verified{}, err
	}
	slice, err := r.ReadSlow(t, from, maxBytes, limit, true)
	if err != nil {
		return Verified{}, err
	}
	if slice.Size == 0 {
		return Verified{}, ErrBusy
	}
	s, part, generation := r.segments.At(from), slice.Parts[0], r.status.Generation
	v := Verified{End: from, Aborted: r.AbortedTransactions(from, limit, &slice)}
	read := &env.DiskDone{Data: part.Bytes}
	if part.Bytes == nil {
		dst = slices.Grow(dst, part.Len)
		read = t.Do(env.Disk{Kind: env.Read, File: part.File, Off: part.Off, Len: part.Len, Data: dst[len(dst):]})
	}
	if generation != r.status.Generation || from < r.segments.Start {
		return Verified{}, errors.Join(ErrBusy, read.Err)
	}
	if read.Err != nil {
		return Verified{}, read.Err
	}
	size := 0
	for b, err := range record.Batches(read.Data) {
		if err != nil || !r.isIntactAt(b, v.End, size == 0) {
			break // it is cut off, or the next call reports it
		}
		size, v.End = size+len(b), b.NextOffset()
	}
	if size == 0 {
		return Verified{}, s.CorruptAt(part.Off, errNotIntact)
	}
	v.Buffer, v.EndsSegment = append(dst, read.Data[:size]...), v.End >= s.End
	v.Aborted = slices.DeleteFunc(v.Aborted, func(a producers.EndedTransaction) bool { return a.FirstOffset >= v.End })
	return v, nil
}

var errNotIntact = errors.New("the batch has a wrong checksum, offset or leader epoch")

// isIntactAt reports whether a batch is the one that the log has at an offset. No checksum covers its base offset and
// leader epoch. Only the start of the log, and offsets that were compacted away, may lie inside of a batch.
func (r *Reader) isIntactAt(b record.Batch, offset int64, isFirst bool) bool {
	mayBeInside := isFirst && (offset == r.segments.Start || b.IsGap())
	isInPlace := b.BaseOffset() == offset || (mayBeInside && b.BaseOffset() < offset && offset < b.NextOffset())
	return isInPlace && b.PartitionLeaderEpoch() == r.state.epochs.EpochAt(offset) && record.Check(b) == nil
}

// SegmentInfo describes a segment.
type SegmentInfo struct {
	Base, End int64
	Size      int64 // in bytes
	Timestamp int64 // the largest, in ms; negative: none, or unknown
	IsActive  bool
}

// SegmentsFrom returns the segments that have records at or after an offset. An idle log has one for all its offsets,
// with the size and the timestamp of its first one. The log must not change during the iteration.
func (r *Reader) SegmentsFrom(offset int64) iter.Seq[SegmentInfo] {
	return func(yield func(SegmentInfo) bool) {
		first := r.segments.At(offset)
		if first != nil && first.Base > offset {
			first = r.segments.First()
		}
		for s := first; s != nil; s = r.segments.Next(s) {
			if s.End > max(offset, s.Base) && !yield(infoOf(s, s == r.segments.Active())) {
				return
			}
		}
	}
}

func infoOf(s *segment.Segment, isActive bool) SegmentInfo {
	return SegmentInfo{s.Base, s.End, s.Size, s.LatestTimestamp(), isActive}
}
