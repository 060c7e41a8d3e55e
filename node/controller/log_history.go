package controller

import (
	"cmp"
	"errors"
	"time"

	"odradek/node/env"
	"odradek/node/quorum"
	"odradek/node/storage/diskio"
)

// Each directory of a node has a copy of its quorum.History. So the node knows after a restart which metadata its
// partitions have followed, also if the metadata log was lost or replaced in the meantime. A copy that lags behind
// is still true, so nothing waits for it.

// historyInterval is the least time between two writes of a history file.
const historyInterval = time.Second

// historyFile is the copy of the history in one directory.
type historyFile struct {
	dir       string
	saved     quorum.Position
	nextWrite time.Duration // not before this time
	isWriting bool
	hasFailed bool // the last write
}

// readHistory reads the history files, and keeps the longest history of the latest generation.
func (c *Controller) readHistory(t *env.Task) error {
	c.historyFiles = nil
	for _, dir := range AllDirs(c.config) {
		if c.offlineDirs[dir] {
			continue
		}
		h, err := quorum.ReadHistory(t, dir)
		if errors.Is(err, env.ErrCancelled) || errors.Is(err, diskio.ErrNewerFormat) {
			return err
		}
		if err != nil {
			t.Out().Logf(env.Warn, "cannot read %s in %s; it will be written again: %v", quorum.HistoryFile, dir, err)
		}
		c.historyFiles = append(c.historyFiles, &historyFile{dir: dir, saved: h.Position()})
		if h.IsLaterThan(&c.history) {
			c.history = h
		}
	}
	return nil
}

// historyToSave returns the history for the files. That of a node that has met its successor is only the identity
// of the successor, with which the old log cannot be opened.
func (c *Controller) historyToSave() *quorum.History {
	if c.isSuperseded() {
		return &quorum.History{Identity: c.conflicts.successor}
	}
	return &c.history
}

// needsWrite reports whether a history file is outdated, and may be written.
func (c *Controller) needsWrite(f *historyFile) bool {
	h := c.historyToSave()
	isNewLog := h.End() == 0 && h.Generation <= quorum.Unidentified.Generation
	return !isNewLog && f.saved != h.Position() && !f.isWriting && !c.offlineDirs[f.dir]
}

// saveHistory starts to write the history files that are due.
func (c *Controller) saveHistory() {
	for _, f := range c.historyFiles {
		if c.needsWrite(f) && (c.Now.Mono >= f.nextWrite || c.isSuperseded()) && !c.hasStopped {
			c.Start(func(t *env.Task) error { return c.writeHistory(t, f) }, func(error) {})
		}
	}
}

// closeHistory writes the history files at a shutdown.
func (c *Controller) closeHistory(t *env.Task) {
	for _, f := range c.historyFiles {
		if c.needsWrite(f) && errors.Is(c.writeHistory(t, f), env.ErrCancelled) {
			return
		}
	}
}

// writeHistory writes one history file. It logs the first of a series of errors.
func (c *Controller) writeHistory(t *env.Task, f *historyFile) error {
	h := c.historyToSave()
	position := h.Position()
	f.isWriting = true
	err := quorum.WriteHistory(t, f.dir, h)
	f.isWriting, f.nextWrite = false, t.Now().Mono+cmp.Or(t.Out().Knobs.HistoryPeriod, historyInterval)
	switch {
	case err == nil:
		f.saved = position
	case !f.hasFailed && !errors.Is(err, env.ErrCancelled) && !errors.Is(err, env.ErrNoSpace):
		t.Out().Logf(env.Warn, "cannot write %s in %s; retrying: %v", quorum.HistoryFile, f.dir, err)
	}
	f.hasFailed = err != nil
	return err
}
