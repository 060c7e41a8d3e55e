package compact

import (
	"errors"
	"path"
	"slices"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/diskio"
	"odradek/node/storage/segment"
)

// prepareSwap makes the new files of a group durable, and what the log is going to lack. It returns when no other
// job uses the directory.
func (c *cleaning) prepareSwap(group []*segment.Segment, w *segmentWriter) error {
	s := w.segment
	aborted := slices.Clone(c.Transactions.AbortedBetween(s.Base, s.End))
	if err := w.finish(slices.DeleteFunc(aborted, c.selector.producers.isEmptied)); err != nil {
		return err
	}
	err := c.exclusively(func(t *env.Task) error {
		if w.changed {
			c.State.Compacted = max(c.State.Compacted, c.selector.dirty.To, s.End)
			c.State.Purged = max(c.State.Purged, c.selector.purged)
		}
		return c.State.Save(t)
	})
	if err != nil {
		return err
	}
	if err := c.await(c.isAlone); err != nil {
		return err
	}
	if group[0].Removed || (c.purgesIn(s) && !c.opts.Owner.MayPurge()) {
		return diskio.ErrBusy
	}
	return nil
}

// isAlone reports whether the cleaning is the only job of the log.
func (c *cleaning) isAlone() bool {
	isBusy, isRetaining := c.Log.Jobs()
	return c.Segments.Status().Writers == 1 && !isBusy && !isRetaining
}

// purgesIn reports whether the segment that was written last lacks expired tombstones or markers.
func (c *cleaning) purgesIn(s *segment.Segment) bool { return c.selector.purged > s.Base }

// swap replaces a group by a new segment. Readers change to it first and in one step, so that none opens a file
// while the names change. Running reads of the group begin again.
func (c *cleaning) swap(group []*segment.Segment, s *segment.Segment) error {
	if c.purgesIn(s) {
		c.State.purgeID = 0
	}
	_, end := c.Log.Offsets()
	c.Segments.Replace(group, s, end)
	c.Transactions.RemoveAborted(c.selector.producers.isEmptied)
	for _, p := range []*checkpoint.Point{&c.Points.Saved, &c.Points.Next} {
		if p.Offset == s.End && p.Position > 0 {
			p.Position = s.Size
		}
	}
	return c.Log.RunExclusive(c.t, func(t *env.Task) error {
		s.Replacing = true
		err := c.Segments.InvalidateSummaries(t, s.Base)
		if err == nil {
			err = replaceFiles(t, c.State.dir, group, s)
		}
		err = errors.Join(err, closeFiles(t, group))
		s.Replacing = false
		return c.Log.Swapped(t, err)
	})
}

// replaceFiles carries out a swap on disk.
func replaceFiles(t *env.Task, dir string, group []*segment.Segment, s *segment.Segment) error {
	offsets := record.Range{From: s.Base, To: s.End}
	var old []string
	for _, x := range group {
		for _, suffix := range x.Suffixes() {
			old = append(old, segment.FileName(x.Base, suffix))
		}
	}
	swapFile := path.Join(dir, segment.SwapName(offsets))
	ops := []env.Disk{{Kind: env.Rename, Path: tmpPath(s, segment.LogSuffix), To: swapFile}}
	ops = append(ops, segment.SwapOps(dir, offsets, old)...)
	for _, suffix := range s.Suffixes()[1:] {
		ops = append(ops, env.Disk{Kind: env.Rename, Path: tmpPath(s, suffix), To: s.Path(suffix)})
	}
	return diskio.DoInOrder(t, append(ops, env.Disk{Kind: env.SyncDir, Path: dir})...)
}

// closeFiles closes the replaced files. Fetch responses that are being sent keep them open.
func closeFiles(t *env.Task, group []*segment.Segment) error {
	var errs []error
	for _, s := range group {
		if s.File != 0 {
			errs = append(errs, diskio.DoInOrder(t, env.Disk{Kind: env.Close, File: s.File}))
		}
	}
	return errors.Join(errs...)
}
