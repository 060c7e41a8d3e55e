package storage

import (
	"errors"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/diskio"
	"odradek/node/storage/segment"
)

// swap replaces the group by the new segment. Readers change to it first and in one step, so that
// none opens a file while the names change.
func (w *cleanedSegment) swap() error {
	l, purges := w.l, w.purged > w.segment.Base
	if err := w.exclusively(w.announce); err != nil {
		return err
	}
	if err := w.await(func() bool { return l.status.Writers == 1 && !l.isBusy() && !l.retaining }); err != nil {
		return err
	}
	if w.group[0].Removed || purges && !w.Owner.MayPurge() {
		return ErrBusy
	}
	if purges {
		l.cleaner.ChangePurgeID()
	}
	w.replaceInMemory()
	return l.runExclusive(w.t, func(t *env.Task) error {
		w.segment.Replacing = true
		err := l.stopOnError(t, errors.Join(w.replaceFiles(), w.closeGroup()))
		if w.segment.Replacing = false; err != nil {
			return err
		}
		if err := l.writeRecoveryPoint(t, func(*checkpoint.Point) {}); err != nil { // it counts the aborted transactions
			return err
		}
		return l.removeOldSegments(t) // their deletion may have waited for the swap
	})
}

// announce durably notes what the log is going to lack.
func (w *cleanedSegment) announce(t *env.Task) error {
	if c := &w.l.cleaner; w.changed {
		c.Compacted, c.Purged = max(c.Compacted, w.Dirty.To, w.segment.End), max(c.Purged, w.purged)
	}
	return w.l.cleaner.Save(t)
}

// replaceInMemory makes the new segment a part of the log. Running reads of the group begin again.
func (w *cleanedSegment) replaceInMemory() {
	l, s := w.l, w.segment
	l.segments.Replace(w.group, s)
	w.swapped = true
	l.transactions.RemoveAborted(w.producers.isEmptied)
	for _, p := range []*checkpoint.Point{&l.points.Saved, &l.points.Next} {
		if p.Offset == s.End && p.Position > 0 {
			p.Position = s.Size
		}
	}
}

// replaceFiles carries out the swap on disk.
func (w *cleanedSegment) replaceFiles() error {
	l, s := w.l, w.segment
	offsets := record.Range{From: s.Base, To: s.End}
	var old []string
	for _, x := range w.group {
		for _, suffix := range x.Suffixes() {
			old = append(old, segment.FileName(x.Base, suffix))
		}
	}
	ops := []env.Disk{{Kind: env.Rename, Path: w.tmpPath(segment.LogSuffix), To: l.segments.Path(segment.SwapName(offsets))}}
	ops = append(ops, segment.SwapOps(l.opts.Dir, offsets, old)...)
	for _, suffix := range s.Suffixes()[1:] {
		ops = append(ops, env.Disk{Kind: env.Rename, Path: w.tmpPath(suffix), To: s.Path(suffix)})
	}
	return diskio.DoInOrder(w.t, append(ops, env.Disk{Kind: env.SyncDir, Path: l.opts.Dir})...)
}

// closeGroup closes the replaced files. Fetch responses that are being sent keep them open.
func (w *cleanedSegment) closeGroup() (err error) {
	for _, s := range w.group {
		if s.File != 0 {
			err = errors.Join(err, diskio.DoInOrder(w.t, env.Disk{Kind: env.Close, File: s.File}))
		}
	}
	return err
}
