package recovery

import (
	"cmp"
	"errors"
	"fmt"
	"path"

	"odradek/node/assert"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/diskio"
	"odradek/node/storage/loss"
	"odradek/node/storage/segment"
)

// ErrOtherTopic is returned if a directory belongs to an earlier topic of the same name.
var ErrOtherTopic = errors.New("log directory belongs to another topic")

// applier carries out actions, on disk and in the state. Those of the scan are in apply_scan.go.
type applier struct{ *state }

// apply carries out the row that was chosen for a finding.
func (a applier) apply(r row, f finding) error {
	a.declare(r.loss)
	switch r.action {
	case keep, openEmpty, rejectBatch:
	case refuse:
		return fmt.Errorf("%w: %v", ErrOtherTopic, a.FoundTopic)
	case recreateDir:
		a.Exists, a.isStale = true, true
		return RecreateDir(a.t, a.Dir, a.TopicID, r.loss)
	case completeSwap:
		return a.completeSwap(f.name)
	case removeFile:
		return diskio.Remove(a.t, a.Dir, f.name)
	case removeSnapshot:
		a.changed = true
		return diskio.Remove(a.t, a.Dir, f.name)
	case removeOldest:
		return a.Segments.RemoveOld(a.t, a.Segments.OldEnd())
	case removeLater:
		return a.removeAfter(f.segment)
	case rebuildFile:
		a.recordRebuilt(f.name)
	case ignoreFile: // the scrub finds the damaged ranges again
		a.Rebuilt = append(a.Rebuilt, f.name)
	case saveFile:
		a.changed = true
	case rewritePoint:
		return a.rewritePoint(f.data)
	case startAsListed:
		a.startAsListed()
	case startAtZero: // any other start is recorded before there are records
		*a.Point = checkpoint.Point{Offset: a.Segments.First().Base}
	case writeTopicID:
		return a.writeTopicID()
	case addEmptyOldest:
		return a.addEmptyOldest()
	case skipOldest:
		a.Skipped = record.Range{From: a.Point.Start, To: a.Segments.First().Base}
		a.Point.Start, a.changed = a.Skipped.To, true
	case recordDamage:
		a.recordDamage(f.segment, f.damage)
	case trimSegment:
		return a.trim(f.segment, f.position)
	case scanFromStart, scanFromFirst, scanFromSegment, scanBelowPoint, scanFromNext, scanFromPoint:
		a.beginScan(r.action, f)
	case scanSegment:
		return a.scanWholeSegment()
	case rewriteBatch:
		return a.rewriteBatch(f)
	case nextSegment:
		return a.endSegment()
	case skipDamage:
		a.skipDamage(f.segment, f.damage)
	case trimTail:
		return a.trimTail(f)
	case truncateLog:
		return a.truncateLog(f)
	case restartEmpty: // flush.messages has allowed records to be lost after they were deleted
		return a.removeAfter(nil)
	case forgetCommit: // the recovery point may be newer than the segments
		a.HighWatermark = 0
	case adoptCommit:
		a.HighWatermark = max(a.HighWatermark, a.Expected.End)
	case syncDirs, writePoint:
		a.NeedsCheckpoint = r.action == writePoint
		return diskio.DoInOrder(a.t,
			env.Disk{Kind: env.SyncDir, Path: a.Dir}, env.Disk{Kind: env.SyncDir, Path: path.Dir(a.Dir)})
	default:
		assert.Failf("%s: unknown action %d of a recovery", a.Dir, r.action)
	}
	return nil
}

// declare reports a loss. The first reason stays.
func (a applier) declare(reason loss.Reason) {
	a.Loss = cmp.Or(a.Loss, reason)
}

// saveLoss writes the loss flag, and then gives up a recovery point beyond the end of the log: checkpoints
// do not sync what lies below the point.
func (a applier) saveLoss() error {
	if a.HasLoss() && !a.files[loss.FlagFile] {
		if err := loss.WriteFlag(a.t, a.Dir, a.Loss); err != nil {
			return err
		}
	}
	if a.Point.Offset <= a.End {
		return nil
	}
	a.Point.Offset, a.Point.Position, a.changed = a.End, 0, true
	if active := a.Segments.Active(); active != nil {
		a.Point.Offset = active.Base
	}
	return nil
}

// recordRebuilt reports a damaged file. The next checkpoint writes it again.
func (a applier) recordRebuilt(name string) {
	a.Rebuilt, a.changed = append(a.Rebuilt, name), true
}

// recordDamage adds a damaged range to a segment, and reports it.
func (a applier) recordDamage(s *segment.Segment, d segment.Damage) {
	a.Segments.AddDamage(s, d)
	a.Damaged = append(a.Damaged, d.Range)
}

// completeSwap lets the swap file with this name replace its segments.
func (a applier) completeSwap(name string) error {
	a.changed, a.isStale = true, true
	offsets, _ := segment.ParseSwapName(name)
	ops := segment.SwapOps(a.Dir, offsets, segment.FilesIn(a.entries, offsets))
	return diskio.DoInOrder(a.t, append(ops, env.Disk{Kind: env.SyncDir, Path: a.Dir})...)
}

// rewritePoint makes the file of the recovery point durable, so that deleted records whose files are still
// there do not come back. Without a write the sync might do nothing, see rewriteBatch.
func (a applier) rewritePoint(content []byte) error {
	id := a.t.Out().NewFile()
	return diskio.RunFileOps(a.t, checkpoint.PointFile, id, []env.Disk{
		{Kind: env.Open, File: id, Path: path.Join(a.Dir, checkpoint.PointFile)},
		{Kind: env.Write, File: id, Data: content},
		{Kind: env.Sync, File: id},
		{Kind: env.SyncDir, Path: a.Dir},
	})
}

// startAsListed puts the recovery point at the segment in which the log starts according to the manifest, or at the
// first one if that is missing. The manifest may be a second old, and not know of later records and deletions.
func (a applier) startAsListed() {
	start := a.Expected.Start
	*a.Point = checkpoint.Point{Offset: a.Segments.First().Base, Start: start}
	if s := a.Segments.Before(start + 1); s != nil {
		a.Point.Offset = s.Base
	}
}

// writeTopicID writes the MetadataFile, as after a crash while the log was created.
func (a applier) writeTopicID() error {
	a.changed = true
	err := diskio.ReplaceFile(a.t, path.Join(a.Dir, MetadataFile), EncodeMetadata(a.TopicID))
	if errors.Is(err, env.ErrNoSpace) {
		return nil // the next start tries again
	}
	a.FoundTopic = a.TopicID
	return err
}

// addEmptyOldest creates an empty segment at the start of the log, so that the missing records become a
// damaged range.
func (a applier) addEmptyOldest() error {
	start, id := a.Point.Start, a.t.Out().NewFile()
	if !a.HasPoint { // otherwise the next start would take the empty segment for one that was never synced
		if err := checkpoint.WriteFirst(a.t, a.Dir, start, a.Segments.First().Base); err != nil {
			return err
		}
	}
	name := path.Join(a.Dir, segment.FileName(start, segment.LogSuffix))
	err := diskio.DoInOrder(a.t,
		env.Disk{Kind: env.Open, File: id, Path: name, Flags: env.Create}, env.Disk{Kind: env.Close, File: id})
	if err != nil {
		return fmt.Errorf("create a segment in place of the missing ones from offset %d on: %w", start, err)
	}
	a.Segments.InsertFirst(start)
	return nil
}

// removeAfter deletes the segments after one, or all if it is nil.
func (a applier) removeAfter(last *segment.Segment) error {
	for a.Segments.Active() != last {
		a.changed = true
		if err := a.Segments.RemoveLast(a.t); err != nil {
			return err
		}
	}
	return nil
}

// trim removes the bytes of a segment from a position on, and syncs it.
func (a applier) trim(s *segment.Segment, position int64) error {
	a.changed = true
	a.TruncatedBytes += s.Size - position
	s.Size = position
	return s.CutFile(a.t, position)
}

// fixEnd makes the end that the scan has found that of all parts, and durable.
func (a applier) fixEnd() error {
	list := a.Segments
	a.End = max(a.End, list.Start)
	active := list.Active()
	if active == nil {
		list.Start = a.End
	}
	a.HighWatermark = min(a.HighWatermark, a.End)
	a.Epochs.TruncateFromStart(list.Start)
	a.Epochs.TruncateFromEnd(a.End)
	if active == nil {
		return nil
	}
	active.End = a.End
	active.Sealed = active.Sealed && active.Size > 0
	for s := range list.All() {
		s.Written, s.Synced = s.End, s.End
	}
	// Truncate again: after a failed sync an earlier truncation may exist only in the page cache.
	return active.CutFile(a.t, active.Size)
}

// truncateCleaner makes the state of compaction fit the end of the log.
func (a applier) truncateCleaner() error {
	a.Cleaner.Truncate(a.End)
	return a.Cleaner.LowerFirstDirty(a.t, a.End)
}
