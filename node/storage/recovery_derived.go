package storage

import (
	"errors"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
	"odradek/node/storage/compact"
	"odradek/node/storage/diskio"
	"odradek/node/storage/producers"
	"odradek/node/storage/segment"
)

// rebuildTransactions derives the producers at the end of the log, and the transactions that have ended.
func (r *recovery) rebuildTransactions() error {
	l := r.l
	if err := r.readAborted(); err != nil {
		return err
	}
	p, from, err := l.producersAt(r.t, l.end)
	if err != nil {
		return err
	}
	// After a crash the snapshot may be newer than the recovery point. Markers in between are not counted.
	hasUncounted := from > l.points.Saved.Offset && (l.producers.HasEnded() || (l.StateIncomplete() && p.HasEnded()))
	l.setProducers(p, from)
	if p.HasEnded() {
		l.transactions.Resume(from, l.points.Saved.LastStable)
	}
	if from == 0 {
		return nil // all batches were read
	}
	return r.checkAborted(hasUncounted)
}

// readAborted reads the files of all segments. They replace what the scan past the recovery point has
// collected: it did not know the transactions that were open there.
func (r *recovery) readAborted() error {
	l := r.l
	var aborted []producers.EndedTransaction
	for s := range l.segments.All() {
		if s.HasAbortedFile = r.files[segment.FileName(s.Base, segment.AbortedSuffix)]; !s.HasAbortedFile {
			continue
		}
		b, err := diskio.ReadFile(r.t, s.Path(segment.AbortedSuffix))
		if err != nil && !errors.Is(err, env.ErrNotExist) {
			return err
		}
		aborted = append(aborted, producers.DecodeAborted(b, s.Base, s.End)...)
	}
	l.transactions.SetAborted(aborted)
	return nil
}

// checkAborted derives the aborted transactions from the batches if some are missing, or may be.
func (r *recovery) checkAborted(hasUncounted bool) error {
	l, p := r.l, &r.l.points.Saved
	isComplete := l.transactions.AbortedChecksum(p.Start, p.Offset) == p.Aborted && (r.hasPoint || !l.producers.HasEnded())
	if isComplete && !hasUncounted || mutant.On("E33") { // E33: a missing file makes aborted records committed ones
		return nil
	}
	r.changed = true
	r.report.Rebuilt = append(r.report.Rebuilt, "*"+segment.AbortedSuffix)
	return l.rebuildAborted(r.t)
}

// readCleanerPoint reads the state of compaction, if its file is there and intact.
func (r *recovery) readCleanerPoint() error {
	if !r.files[compact.FileName] {
		return nil
	}
	isIntact, err := r.l.cleaner.Load(r.t)
	if err == nil && !isIntact {
		r.report.Rebuilt, r.changed = append(r.report.Rebuilt, compact.FileName), true
	}
	return err
}

// finishCleanerPoint makes the state fit the recovered log.
func (r *recovery) finishCleanerPoint() error {
	l := r.l
	if l.cleaner.MustBeDerived() {
		if err := r.deriveCleanerPoint(); err != nil {
			return err
		}
	}
	l.cleaner.Truncate(l.end)
	return l.cleaner.LowerFirstDirty(r.t, l.end)
}

// deriveCleanerPoint reads the headers of the batches below the recovery point. The others were read
// before.
func (r *recovery) deriveCleanerPoint() error {
	l := r.l
	for s := range l.segments.All() {
		if s.Base >= l.points.Saved.Offset {
			break
		}
		r.changed = true
		err := s.EachHeader(r.t, 0, s.Size, func(b record.Batch, _ int64) bool {
			l.cleaner.Observe(b)
			return true
		})
		if segment.IsCorrupt(err) { // the rest of the segment is unknown
			l.cleaner.ObserveUnreadable(s.End, l.highWatermark)
		} else if err != nil {
			return err
		}
	}
	return nil
}
