package storage

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
	"odradek/node/storage/diskio"
	"odradek/node/storage/loss"
	"odradek/node/storage/producers"
	"odradek/node/storage/segment"
)

// finish makes the log ready for appends, with all records durable. It writes a recovery point, so
// that the next start need not read the same records again.
func (r *recovery) finish() error {
	l := r.l
	if err := r.restartBeyondEnd(); err != nil {
		return err
	}
	if l.highWatermark > l.end { // it was synced when it was saved
		r.reportLoss(loss.BelowHighWatermark)
		l.highWatermark = l.end
	}
	l.points.Next, l.written, l.durable, l.synced = l.points.Saved, l.end, l.end, l.end
	l.journal.ResumeAt(l.end)
	l.epochs.TruncateFromStart(l.segments.Start)
	l.epochs.TruncateFromEnd(l.end)
	if err := r.openActiveSegment(); err != nil {
		return err
	}
	for s := range l.segments.All() {
		s.Written, s.Synced = s.End, s.End
	}
	if err := r.removeStaleSnapshots(); err != nil {
		return err
	}
	if err := r.finishCleanerPoint(); err != nil {
		return err
	}
	known := l.DamagedRanges()
	if err := r.rebuildTransactions(); err != nil {
		return err
	}
	found := slices.DeleteFunc(l.DamagedRanges(), func(d record.Range) bool { return slices.Contains(known, d) })
	r.report.Damaged = append(r.report.Damaged, found...)
	r.checkExpected()
	if err := r.saveLossFlag(); err != nil {
		return err
	}
	r.lowerPointAfterLoss()
	if r.wasClosedCleanly() {
		return nil
	}
	if err := r.syncDirs(); err != nil || l.StateIncomplete() || r.isSmall() {
		return err
	}
	if err := l.Checkpoint(r.t); !errors.Is(err, env.ErrNoSpace) { // a later checkpoint writes it
		return err
	}
	return nil
}

// lowerPointAfterLoss moves a recovery point beyond the end of the log to the base of the last segment.
// Checkpoints do not sync what lies below the point.
func (r *recovery) lowerPointAfterLoss() {
	l := r.l
	if l.points.Saved.Offset <= l.end || mutant.On("H14") { // H14: records that replace lost ones are not synced
		return
	}
	l.points.Saved.Offset, l.points.Saved.Position = l.end, 0
	if s := l.segments.Active(); s != nil {
		l.points.Saved.Offset = s.Base
	}
	l.points.Next, r.changed = l.points.Saved, true
}

// restartBeyondEnd empties a log whose recorded start is beyond its last record. That happens if
// flush.messages allowed records to be lost after they were deleted.
func (r *recovery) restartBeyondEnd() error {
	l := r.l
	for l.segments.Start > l.end && l.segments.Len() > 0 {
		r.changed = true
		if err := l.segments.RemoveLast(r.t); err != nil {
			return err
		}
	}
	l.end = max(l.end, l.segments.Start)
	if l.segments.Len() == 0 {
		l.segments.Start = l.end
	}
	return nil
}

// openActiveSegment opens the last segment for appends.
func (r *recovery) openActiveSegment() error {
	l, s := r.l, r.l.segments.Active()
	if s == nil {
		return nil
	}
	s.End = l.end
	s.Sealed = s.Sealed && s.Size > 0
	if err := s.Open(r.t); err != nil {
		return err
	}
	// Truncate again: after a failed sync an earlier truncation may exist only in the page cache.
	if err := r.truncateSegment(s, s.Size); err != nil {
		return err
	}
	if err := s.LoadIndexes(r.t); err != nil {
		return err
	}
	return s.ReadFirstTimestamp(r.t)
}

// removeStaleSnapshots removes producer snapshots past the end of the log. Other records will have
// these offsets.
func (r *recovery) removeStaleSnapshots() error {
	for _, at := range r.snapshots {
		if at <= r.l.end {
			r.l.snapshots.Add(at)
			continue
		}
		r.changed = true
		if err := r.remove(producers.SnapshotName(at)); err != nil {
			return err
		}
	}
	return nil
}

// wasClosedCleanly reports whether the log was closed with a checkpoint. A segment that begins at
// the recovery point may be new, and its directory entry not durable.
func (r *recovery) wasClosedCleanly() bool {
	s := r.l.segments.Active()
	return r.hasPoint && !r.changed && (s == nil || s.Base < r.l.points.Saved.Offset)
}

// smallRecoveryBytes is how many bytes are cheaper to read again at the next start than to
// checkpoint now.
const smallRecoveryBytes = 16 << 10

// isSmall reports whether the log needs no checkpoint now: it was intact, and only a few bytes
// were past its recovery point.
func (r *recovery) isSmall() bool {
	n := &r.report
	whole := r.hasPoint && !n.HasLoss() && n.TruncatedBytes == 0 && len(n.Rebuilt) == 0 && len(n.Damaged) == 0
	limit := cmp.Or(r.t.Out().Knobs.SmallRecoveryBytes, smallRecoveryBytes)
	return whole && n.RecoveredBytes > 0 && n.RecoveredBytes <= limit
}

// syncDirs makes the files of the log, and its directory itself, durable.
func (r *recovery) syncDirs() error {
	for _, dir := range []string{r.l.opts.Dir, path.Dir(r.l.opts.Dir)} {
		if done := r.t.Do(env.Disk{Kind: env.SyncDir, Path: dir}); done.Err != nil {
			return fmt.Errorf("sync %s: %w", dir, done.Err)
		}
	}
	return nil
}

// removeLeftovers removes the files of interrupted work: temporary files, indexes without a
// segment, segments before the start.
func (r *recovery) removeLeftovers(entries []env.Entry) error {
	for _, e := range entries {
		if r.isLeftover(e.Name) {
			if err := r.remove(e.Name); err != nil {
				return err
			}
		}
	}
	return r.l.removeOldSegments(r.t)
}

// isLeftover reports whether a file is temporary, or an index without a segment.
func (r *recovery) isLeftover(file string) bool {
	if strings.HasSuffix(file, diskio.TmpSuffix) {
		return file != LastLevelFile
	}
	for _, suffix := range []string{segment.IndexSuffix, segment.TimeSuffix, segment.AbortedSuffix} {
		if base, ok := segment.ParseFileName(file, suffix); ok {
			return !slices.ContainsFunc(r.l.segments.Snapshot(), func(s *segment.Segment) bool { return s.Base == base })
		}
	}
	return false
}

// remove removes a file of the log's directory.
func (r *recovery) remove(file string) error {
	if done := r.t.Do(env.Disk{Kind: env.Remove, Path: r.l.segments.Path(file)}); done.Err != nil {
		return fmt.Errorf("remove %s: %w", file, done.Err)
	}
	return nil
}
