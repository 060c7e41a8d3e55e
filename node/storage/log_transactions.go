package storage

import (
	"cmp"
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
	"odradek/node/storage/diskio"
	"odradek/node/storage/producers"
	"odradek/node/storage/segment"
)

// LastStable returns the last stable offset (LSO): read_committed consumers may read below it.
func (l *Log) LastStable(highWatermark int64) int64 {
	if l.producers == nil { // the log is closed, so that it has no open transaction
		return highWatermark
	}
	return min(max(l.transactions.FirstUnstable(l.producers, highWatermark), l.segments.Start), highWatermark)
}

// OldestTransaction returns the producer and the first offset of the oldest open transaction, or -1 and the
// end of the log if none is open.
func (l *Log) OldestTransaction() (producerID, firstOffset int64) {
	if l.producers == nil || !l.producers.HasOpen() {
		return -1, l.End()
	}
	return l.producers.OldestOpen()
}

// AbortedTransactions returns the aborted transactions that have records in a slice, which begins at
// an offset and was read below limit. They are in the order of their first offsets.
func (l *Log) AbortedTransactions(from, limit int64, slice *Slice) []producers.EndedTransaction {
	if len(slice.Parts) == 0 || l.transactions.AbortedCount() == 0 {
		return nil
	}
	limit = min(limit, cmp.Or(slice.endBound, l.segments.At(from).End))
	return l.transactions.AbortedOverlapping(record.Range{From: from, To: limit}, l.end)
}

// CommittedLimit returns the offset up to which a consumer with read_committed may read, if it begins at from:
// limit, or the next records of which it is unknown whether they are aborted. It returns a segment.DamagedError if from is
// among these.
func (l *Log) CommittedLimit(from, limit int64) (int64, error) {
	for _, r := range l.transactions.Uncertain() {
		switch {
		case r.To <= from || from < l.segments.Start || from >= limit:
		case r.From <= from:
			return 0, &segment.DamagedError{Range: r}
		default:
			limit = min(limit, r.From)
		}
	}
	return limit, nil
}

// collectEnded takes the transactions that have ended from the producer state.
func (l *Log) collectEnded() {
	for _, t := range l.transactions.Collect(l.producers) {
		l.segments.At(t.Marker).AbortedChanged = true
	}
	l.transactions.ForgetDecided(l.highWatermark, l.synced)
}

// saveAborted writes the aborted transactions of a segment to its file, or removes the file if there
// are none.
func (l *Log) saveAborted(t *env.Task, s *segment.Segment) error {
	if !s.AbortedChanged || s.Removed {
		return nil
	}
	s.AbortedChanged = false
	file := s.Path(segment.AbortedSuffix)
	all := l.transactions.AbortedBetween(s.Base, s.End)
	if len(all) == 0 {
		if done := t.Do(env.Disk{Kind: env.Remove, Path: file}); done.Err != nil {
			return fmt.Errorf("remove %s: %w", file, done.Err)
		}
		return nil
	}
	s.HasAbortedFile = true
	if err := diskio.WriteAndRename(t, file, producers.EncodeAborted(all), env.Sync); err != nil {
		s.AbortedChanged = true
		return err
	}
	return diskio.SyncDir(t, l.opts.Dir) // before any producer snapshot that no longer has the transactions
}

// rebuildAborted derives the aborted transactions from all durable batches, and saves them. Records may be
// appended meanwhile.
func (l *Log) rebuildAborted(t *env.Task) error {
	all, end := producers.New(), l.durable
	if err := l.replayProducers(t, all, 0, end); err != nil {
		return err
	}
	l.transactions.Rebuild(all, end, l.DamagedRanges())
	for _, s := range l.segments.Snapshot() {
		s.AbortedChanged = true
		if err := l.saveAborted(t, s); err != nil && !errors.Is(err, env.ErrNoSpace) {
			return err
		}
	}
	return nil
}

// resolveUncertain derives the aborted transactions again if some are uncertain and no damage is left.
// Until then the log is not compacted, and its recovery point has a checksum that matches no files, so that
// the next start derives them again.
func (l *Log) resolveUncertain(t *env.Task) error {
	// E36: the transactions of repaired records stay unknown, and count as committed.
	if mutant.On("E36") {
		l.transactions.ForgetUncertain()
	}
	if !l.transactions.HasUncertain(l.segments.Start) || len(l.DamagedRanges()) > 0 {
		return nil
	}
	return l.rebuildAborted(t)
}
