package storage

import (
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/diskio"
	"odradek/node/storage/epochs"
	"odradek/node/storage/loss"
	"odradek/node/storage/segment"
)

// Segments below the recovery point may have been deleted or emptied by another program:
//
//	recorded start ... [missing] ... first segment | segment | [emptied] | segment ... recovery point
//
// Only retention and DeleteRecords advance the log start, and both record it before they delete a file.
// So the recovery point says where the log starts, not the first file.

// IsDamage reports whether an error means that files of one log are missing or have wrong
// contents, including a repair without matching records. Other errors concern the disk.
func IsDamage(err error) bool {
	var unreadable *segment.DamagedError
	return (errors.As(err, &unreadable) || errors.Is(err, env.ErrNotExist) || errors.Is(err, ErrRepairMismatch) || segment.IsCorrupt(err)) && !diskio.IsDeviceError(err)
}

// markMissingStart creates an empty segment where the oldest ones are missing, so that their
// records become a damaged range. If there are no other replicas, the log starts at its first
// segment instead.
//
// Without a recovery point the manifest says where the log starts. A log that is in neither is new
// and starts at 0: any other start is recorded before there are records.
func (r *recovery) markMissingStart() error {
	l, h := r.l, r.l.opts.Expected
	startKnown := r.hasPoint && l.points.Saved.Offset > l.points.Saved.Start
	switch {
	case r.hasPoint || l.segments.Len() == 0:
	case h.End > 0:
		startKnown, l.points.Saved = true, checkpoint.Point{Offset: h.Start, Start: h.Start}
		for s := range l.segments.All() {
			if s.Base <= h.Start {
				l.points.Saved.Offset = s.Base
			}
		}
	default:
		startKnown, l.points.Saved = true, checkpoint.Point{Offset: l.segments.First().Base}
	}
	// H2: the base of the first segment is taken for the start of the log.
	if !startKnown || l.segments.Len() == 0 || l.segments.First().Base <= l.points.Saved.Start || mutant.On("H2") {
		return nil
	}
	start, base := l.points.Saved.Start, l.segments.First().Base
	if !l.opts.Repairable {
		r.changed = true
		r.report.Skipped = record.Range{From: start, To: base}
		l.points.Saved.Start = base
		return nil
	}
	file := r.t.Out().NewFile()
	for _, d := range []env.Disk{
		{Kind: env.Open, File: file, Path: l.segments.Path(segment.FileName(start, segment.LogSuffix)), Flags: env.Create},
		{Kind: env.Close, File: file},
	} {
		if done := r.t.Do(d); done.Err != nil {
			return fmt.Errorf("create a segment in place of the missing ones from offset %d on: %w", start, done.Err)
		}
	}
	l.segments.InsertFirst(start)
	return nil
}

// recreateMissingDir creates the missing directory of a log that had records, and marks them as
// lost.
func (l *Log) recreateMissingDir(t *env.Task) error {
	if err := l.ensureDir(t); err != nil {
		return err
	}
	return loss.WriteFlag(t, l.opts.Dir, loss.FilesMissing)
}

// checkExpected compares the recovered log with its entry in the manifest. An older copy of the
// files is consistent in itself. It is shorter, or has records of another leader epoch, which were
// truncated later. The records listed in the manifest are committed, even if the recovery point has
// a lower high watermark.
//
// A log is listed after its first segment is durable. Without a segment and a recovery point it has
// lost all files.
func (r *recovery) checkExpected() {
	l, h := r.l, r.l.opts.Expected
	synced := min(l.end, l.points.Saved.Offset)
	switch {
	case h.CommitUnknown && l.segments.Len() == 0 && !r.hasPoint:
		r.reportLoss(loss.FilesMissing)
	case r.hasOtherEpoch(h.End, h.NextEpoch), r.hasOtherEpoch(synced, r.savedEpochs.EpochAt(synced-1)+1):
		r.reportLoss(loss.OtherEpoch)
		l.highWatermark = 0 // the recovery point may be newer than the segments
	case l.end >= h.End:
		l.highWatermark = max(l.highWatermark, h.End)
	case !mutant.On("H3"):
		r.reportLoss(loss.BelowManifest)
	}
}

// hasOtherEpoch reports whether the log has an intact record before an offset, and its leader epoch is not
// nextEpoch-1. It reports false if nextEpoch is 0, or if there is no other replica to get the right records from.
func (r *recovery) hasOtherEpoch(offset int64, nextEpoch int32) bool {
	l := r.l
	// H27: a copy that is long enough is trusted.
	if nextEpoch == 0 || offset <= l.segments.Start || offset > l.end || !l.opts.Repairable || mutant.On("H27") {
		return false
	}
	_, damage := l.segments.IntactLimit(offset-1, offset)
	return damage == nil && l.epochs.EpochAt(offset-1)+1 != nextEpoch
}

// contradictsEpochs reports whether a batch has another leader epoch than the checkpoint of epochs says, and another
// replica may have the right one. Its file may be a copy from before a truncation.
func (r *recovery) contradictsEpochs(b record.Batch) bool {
	known := r.l.epochs.EpochAt(b.BaseOffset())
	isKnown := known != epochs.None && b.BaseOffset() >= r.l.segments.Start && b.PartitionLeaderEpoch() != epochs.None
	return isKnown && b.PartitionLeaderEpoch() != known && r.l.opts.Repairable && !mutant.On("H27")
}

// checkSealedSizes checks the ends of the sealed segments that the manifest does not cover, and of all if they have
// another size than it says. Recovery does not read them otherwise.
func (r *recovery) checkSealedSizes() error {
	l, from := r.l, r.l.opts.Expected.SegmentsTo
	if r.sealedSizeDiffers() {
		from = 0
	}
	for s := range l.segments.All() {
		if s.Base >= from && s.Sealed && s.Size > 0 && s.End <= l.points.Saved.Offset {
			if err := r.checkSegmentEnd(s); err != nil {
				return err
			}
		}
	}
	return nil
}

// sealedSizeDiffers reports whether the segments that the manifest covers have another size than it says.
func (r *recovery) sealedSizeDiffers() bool {
	l, h, bytes := r.l, r.l.opts.Expected, int64(0)
	if l.segments.Len() == 0 || l.segments.First().Base != h.SegmentsFrom {
		return false
	}
	for s := range l.segments.All() {
		if s.Base < h.SegmentsTo {
			bytes += s.Size
		}
	}
	return bytes != h.SegmentBytes
}

// checkSegmentEnd marks the records that are missing at the end of a sealed segment. It removes batches
// that overlap the next segment: the file is then a copy from before a truncation.
func (r *recovery) checkSegmentEnd(s *segment.Segment) error {
	from, err := s.LastIndexedPosition(r.t)
	if err != nil {
		return err
	}
	for {
		at, end := from, s.Base
		err := s.EachHeader(r.t, from, s.Size, func(b record.Batch, p int64) bool {
			size, _ := record.PeekSize(b)
			if b.BaseOffset() < end || b.NextOffset() > s.End || p+int64(size) > s.Size || r.contradictsEpochs(b) {
				return false
			}
			at, end = p+int64(size), b.NextOffset()
			return true
		})
		switch {
		case err != nil && !segment.IsCorrupt(err):
			return err
		case end == s.End && at < s.Size && len(s.Damaged) == 0 && !mutant.On("H22"): // H22: truncated records come back with an older copy
			return r.truncateTail(s, at)
		case end == s.End:
			return nil
		case end == s.Base && from > 0: // the index is wrong: read from the beginning
			from = 0
			continue
		}
		r.l.segments.AddDamage(s, segment.Damage{Range: record.Range{From: end, To: s.End}, Position: at, EndPosition: s.Size})
		r.report.Damaged = append(r.report.Damaged, record.Range{From: end, To: s.End})
		return nil
	}
}

// markEmptySegments marks the records of empty files as damaged, if the segment is sealed and lies
// below the recovery point. Past the recovery point every batch is read anyway.
func (r *recovery) markEmptySegments() {
	l := r.l
	for s := range l.segments.All() {
		if s.Sealed && s.Size == 0 && s.End > s.Base && s.End <= l.points.Saved.Offset {
			l.segments.AddDamage(s, segment.Damage{Range: record.Range{From: s.Base, To: s.End}})
			r.report.Damaged = append(r.report.Damaged, record.Range{From: s.Base, To: s.End})
		}
	}
}
