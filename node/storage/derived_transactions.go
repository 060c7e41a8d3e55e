package storage

import (
	"errors"

	"odradek/node/env"
	"odradek/node/storage/diskio"
	"odradek/node/storage/producers"
	"odradek/node/storage/segment"
)

// lastStable is Log.LastStable.
func (d *derivedState) lastStable(highWatermark int64) int64 {
	if d.producers == nil { // the log is closed, so that it has no open transaction
		return highWatermark
	}
	return min(max(d.transactions.FirstUnstable(d.producers, highWatermark), d.segments.Start), highWatermark)
}

// collectEnded takes the transactions that have ended from the producer state.
func (d *derivedState) collectEnded() {
	for _, t := range d.transactions.Collect(d.producers) {
		d.segments.At(t.Marker).AbortedChanged = true
	}
	d.transactions.ForgetDecided(d.offsets.highWatermark, d.offsets.synced)
}

// readAborted reads the aborted transactions of all segments. They replace what the scan past the recovery point
// has collected: it did not know the transactions that were open there.
func (d *derivedState) readAborted(t *env.Task) error {
	var aborted []producers.EndedTransaction
	for s := range d.segments.All() {
		if !s.HasAbortedFile {
			continue
		}
		b, err := diskio.ReadFile(t, s.Path(segment.AbortedSuffix))
		if err != nil && !errors.Is(err, env.ErrNotExist) {
			return err
		}
		aborted = append(aborted, producers.DecodeAborted(b, s.Base, s.End)...)
	}
	d.transactions.SetAborted(aborted)
	return nil
}

// saveAborted writes the aborted transactions of a segment to its file, or removes the file if there
// are none.
func (d *derivedState) saveAborted(t *env.Task, s *segment.Segment) error {
	if !s.AbortedChanged || s.Removed {
		return nil
	}
	s.AbortedChanged = false
	file := s.Path(segment.AbortedSuffix)
	all := d.transactions.AbortedBetween(s.Base, s.End)
	if len(all) == 0 {
		return diskio.Remove(t, d.opts.Dir, segment.FileName(s.Base, segment.AbortedSuffix))
	}
	s.HasAbortedFile = true
	if err := diskio.WriteAndRename(t, file, producers.EncodeAborted(all)); err != nil {
		s.AbortedChanged = true
		return err
	}
	return diskio.SyncDir(t, d.opts.Dir) // before any producer snapshot that no longer has the transactions
}

// rebuildAborted derives the aborted transactions from all durable batches, and saves them. Records may be
// appended meanwhile.
func (d *derivedState) rebuildAborted(t *env.Task) error {
	all, end := producers.New(), d.offsets.durable
	if err := d.replayProducers(t, all, 0, end); err != nil {
		return err
	}
	d.transactions.Rebuild(all, end, d.segments.DamagedRanges())
	for _, s := range d.segments.Snapshot() {
		s.AbortedChanged = true
		if err := d.saveAborted(t, s); err != nil && !errors.Is(err, env.ErrNoSpace) {
			return err
		}
	}
	return nil
}

// resolveUncertain derives the aborted transactions again if some are uncertain and no damage is left.
// Until then the log is not compacted, and its recovery point has a checksum that matches no files, so that
// the next start derives them again.
func (d *derivedState) resolveUncertain(t *env.Task) error {
	if !d.transactions.HasUncertain(d.segments.Start) || len(d.segments.DamagedRanges()) > 0 {
		return nil
	}
	return d.rebuildAborted(t)
}
