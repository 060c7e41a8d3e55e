package storage

import (
	"errors"
	"slices"
	"strings"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/diskio"
)

// A cleaned segment replaces several others in three steps, with a sync of the directory after each:
//
//	<base>.log.cleaned.tmp -> <base>-<end>.swap     from here on, recovery completes the swap
//	all files of the segments in [base, end) are removed
//	<base>-<end>.swap -> <base>.log, and the new indexes get their names
//
// Indexes that a crash leaves without their names are derived from the records again.
const swapSuffix = ".swap"

func swapName(r record.Range) string { return fileName(r.From, "-") + fileName(r.To, swapSuffix) }

// ParseSwapName returns the offsets of a file that replaces all segments that begin in this range. It
// reports false for other files.
func ParseSwapName(name string) (record.Range, bool) {
	if !strings.HasSuffix(name, swapSuffix) {
		return record.Range{}, false
	}
	left, right, _ := strings.Cut(name, "-")
	from, hasFrom := parseBaseOffset(left, "")
	to, hasTo := parseBaseOffset(right, swapSuffix)
	return record.Range{From: from, To: to}, hasFrom && hasTo && from < to
}

// swap replaces the group by the new segment. Readers change to it first and in one step, so that
// none opens a file while the names change.
func (w *cleanedSegment) swap() error {
	l, purges := w.l, w.purged > w.segment.base
	if err := w.exclusively(w.announce); err != nil {
		return err
	}
	if err := w.await(func() bool { return l.writers == 1 && !l.isBusy() && !l.retaining }); err != nil {
		return err
	}
	if w.group[0].removed || purges && !w.Owner.MayPurge() {
		return ErrBusy
	}
	if purges {
		l.cleaner.purgeID = 0
	}
	w.replaceInMemory()
	return l.runExclusive(w.t, func(t *env.Task) error {
		w.segment.replacing = true
		err := l.stopOnError(t, errors.Join(w.replaceFiles(), w.closeGroup()))
		if w.segment.replacing = false; err != nil {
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
		c.compacted, c.purged = max(c.compacted, w.Dirty.To, w.segment.end), max(c.purged, w.purged)
	}
	return w.l.saveCleanerPoint(t)
}

// replaceInMemory makes the new segment a part of the log. Running reads of the group begin again.
func (w *cleanedSegment) replaceInMemory() {
	l, s := w.l, w.segment
	l.assertReplaces(s, w.group)
	for _, old := range w.group {
		old.removed = true
		old.replacements++
		l.opts.IndexCache.remove(old)
	}
	i := slices.Index(l.segments, w.group[0])
	l.segments, w.swapped = slices.Concat(l.segments[:i], []*segment{s}, l.segments[i+len(w.group):]), true
	l.assertSegments()
	l.recent.dropBefore(s.end)
	l.transactions.aborted = slices.DeleteFunc(l.transactions.aborted, w.producers.isEmptied)
	for _, p := range []*checkpoint.Point{&l.recoveryPoint, &l.nextPoint} {
		if p.Offset == s.end && p.Position > 0 {
			p.Position = s.size
		}
	}
	l.opts.IndexCache.touch(l, s)
}

// replaceFiles carries out the swap on disk.
func (w *cleanedSegment) replaceFiles() error {
	l, s := w.l, w.segment
	offsets := record.Range{From: s.base, To: s.end}
	var old []string
	for _, x := range w.group {
		for _, suffix := range x.suffixes() {
			old = append(old, fileName(x.base, suffix))
		}
	}
	ops := []env.Disk{{Kind: env.Rename, Path: w.tmpPath(logSuffix), To: l.path(swapName(offsets))}}
	ops = append(ops, l.swapOps(offsets, old)...)
	for _, suffix := range s.suffixes()[1:] {
		ops = append(ops, env.Disk{Kind: env.Rename, Path: w.tmpPath(suffix), To: l.path(fileName(s.base, suffix))})
	}
	return diskio.DoInOrder(w.t, append(ops, env.Disk{Kind: env.SyncDir, Path: l.opts.Dir})...)
}

// closeGroup closes the replaced files. Fetch responses that are being sent keep them open.
func (w *cleanedSegment) closeGroup() (err error) {
	for _, s := range w.group {
		if s.file != 0 {
			err = errors.Join(err, diskio.DoInOrder(w.t, env.Disk{Kind: env.Close, File: s.file}))
		}
	}
	return err
}

// swapOps returns the operations by which a swap file replaces old files. A sync of the directory has
// to follow.
func (l *Log) swapOps(offsets record.Range, old []string) (ops []env.Disk) {
	sync := env.Disk{Kind: env.SyncDir, Path: l.opts.Dir}
	if !mutant.On("C13") { // C13: old segments are removed before the new one has a durable name
		ops = append(ops, sync)
	}
	for _, name := range old {
		ops = append(ops, env.Disk{Kind: env.Remove, Path: l.path(name)})
	}
	return append(ops, sync, env.Disk{Kind: env.Rename, Path: l.path(swapName(offsets)), To: l.path(fileName(offsets.From, logSuffix))})
}

// completeSwap completes a swap that a crash has interrupted, and returns the files after that.
func (r *recovery) completeSwap(entries []env.Entry) ([]env.Entry, error) {
	for _, e := range entries {
		offsets, isSwap := ParseSwapName(e.Name)
		if !isSwap {
			continue
		}
		r.changed = true
		ops := append(r.l.swapOps(offsets, segmentFiles(entries, offsets)), env.Disk{Kind: env.SyncDir, Path: r.l.opts.Dir})
		if err := diskio.DoInOrder(r.t, ops...); err != nil {
			return nil, err
		}
		list := r.t.Do(env.Disk{Kind: env.List, Path: r.l.opts.Dir})
		return list.Entries, list.Err
	}
	return entries, nil
}

// segmentFiles returns the names of the files of the segments that begin in a range.
func segmentFiles(entries []env.Entry, offsets record.Range) (names []string) {
	for _, e := range entries {
		for _, suffix := range segmentSuffixes {
			if base, ok := parseBaseOffset(e.Name, suffix); ok && offsets.From <= base && base < offsets.To {
				names = append(names, e.Name)
			}
		}
	}
	return names
}
