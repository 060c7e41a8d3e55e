package storage

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/storage/diskio"
	"odradek/node/storage/segment"
)

// The aborted transactions of a segment, by the offsets of their markers, are in its .txnindex file
// (Kafka's TransactionIndex). A segment without any has no such file. Entries of 34 bytes:
//
//	int16 0 | int64 producer id | int64 first offset | int64 offset of the marker | int64 last stable offset
//
// Without an entry the records of its transaction would count as committed. So the recovery point
// has a checksum of them. If some are missing or damaged, all are derived from the batches again.
const (
	abortedEntrySize = 34
)

func encodeAborted(all []EndedTransaction) (b []byte) {
	for _, t := range all {
		b = be.AppendUint16(b, 0)
		for _, x := range []int64{t.ProducerID, t.FirstOffset, t.Marker, t.LastStable} {
			b = be.AppendUint64(b, uint64(x))
		}
	}
	return b
}

// decodeAborted returns the entries of a file that fit the segment, in order.
func decodeAborted(b []byte, s *segment.Segment) (all []EndedTransaction) {
	last := s.Base - 1
	for ; len(b) >= abortedEntrySize; b = b[abortedEntrySize:] {
		t := EndedTransaction{aborted: true}
		for i, x := range []*int64{&t.ProducerID, &t.FirstOffset, &t.Marker, &t.LastStable} {
			*x = int64(be.Uint64(b[2+8*i:]))
		}
		if be.Uint16(b) != 0 || t.ProducerID < 0 || t.FirstOffset < 0 || t.FirstOffset > t.Marker || t.Marker <= last || t.Marker >= s.End {
			return all
		}
		all, last = append(all, t), t.Marker
	}
	return all
}

// abortedChecksum returns the sum of all fields of the entries whose markers are in [from, to), in 32
// bits, but below math.MaxUint32. It differs if entries are missing or a bit has flipped.
func (l *Log) abortedChecksum(from, to int64) (sum int64) {
	for _, t := range l.abortedBetween(from, to) {
		sum += t.ProducerID + t.FirstOffset + t.Marker + t.LastStable
	}
	return int64(uint64(sum) % math.MaxUint32) // unlike a truncation, this depends on all bits
}

// saveAborted writes the aborted transactions of a segment to its file, or removes the file if there
// are none.
func (l *Log) saveAborted(t *env.Task, s *segment.Segment) error {
	if !s.AbortedChanged || s.Removed {
		return nil
	}
	s.AbortedChanged = false
	file := s.Path(segment.AbortedSuffix)
	all := l.abortedBetween(s.Base, s.End)
	if len(all) == 0 {
		if done := t.Do(env.Disk{Kind: env.Remove, Path: file}); done.Err != nil {
			return fmt.Errorf("remove %s: %w", file, done.Err)
		}
		return nil
	}
	s.HasAbortedFile = true
	if err := diskio.WriteAndRename(t, file, encodeAborted(all), env.Sync); err != nil {
		s.AbortedChanged = true
		return err
	}
	return diskio.SyncDir(t, l.opts.Dir) // before any producer snapshot that no longer has the transactions
}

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
	hasUncounted := from > l.points.Saved.Offset && (l.producers.hasEnded() || (l.StateIncomplete() && p.hasEnded()))
	l.setProducers(p, from)
	if p.hasEnded() {
		l.transactions.knownFrom, l.transactions.savedLastStable = from, l.points.Saved.LastStable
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
	l.transactions.aborted = nil
	for s := range l.segments.All() {
		if s.HasAbortedFile = r.files[segment.FileName(s.Base, segment.AbortedSuffix)]; !s.HasAbortedFile {
			continue
		}
		b, err := diskio.ReadFile(r.t, s.Path(segment.AbortedSuffix))
		if err != nil && !errors.Is(err, env.ErrNotExist) {
			return err
		}
		l.transactions.aborted = append(l.transactions.aborted, decodeAborted(b, s)...)
	}
	return nil
}

// checkAborted derives the aborted transactions from the batches if some are missing, or may be.
func (r *recovery) checkAborted(hasUncounted bool) error {
	l, p := r.l, &r.l.points.Saved
	isComplete := l.abortedChecksum(p.Start, p.Offset) == p.Aborted && (r.hasPoint || !l.producers.hasEnded())
	if isComplete && !hasUncounted || mutant.On("E33") { // E33: a missing file makes aborted records committed ones
		return nil
	}
	r.changed = true
	r.report.Rebuilt = append(r.report.Rebuilt, "*"+segment.AbortedSuffix)
	return l.rebuildAborted(r.t)
}

// rebuildAborted derives the aborted transactions from all durable batches, and saves them. Records may be
// appended meanwhile.
func (l *Log) rebuildAborted(t *env.Task) error {
	all, end := NewProducers(), l.durable
	if err := l.replayProducers(t, all, 0, end); err != nil {
		return err
	}
	x := &l.transactions
	x.uncertain = l.DamagedRanges()
	l.markInterrupted(all, 0)
	aborted := slices.DeleteFunc(all.ended, func(t EndedTransaction) bool { return !t.aborted })
	x.aborted = append(aborted, l.abortedBetween(end, math.MaxInt64)...)
	for _, s := range l.segments.Snapshot() {
		s.AbortedChanged = true
		if err := l.saveAborted(t, s); err != nil && !errors.Is(err, env.ErrNoSpace) {
			return err
		}
	}
	return nil
}
