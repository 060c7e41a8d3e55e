package metalog

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/logdir"
	"odradek/node/quorum"
	"odradek/node/storage/diskio"
)

// history keeps a copy of the node's quorum.History in each directory. So the node knows after a restart which
// metadata its partitions have followed, also if the metadata log was lost or replaced in the meantime. A copy that
// lags behind is still true, so nothing waits for it.
type history struct {
	node *local.Node
	dirs *logdir.Set

	known     quorum.History // what this node knows to be committed; the open log extends it
	files     []*historyFile
	successor quorum.Identity // of the recovered log that this node has met; zero: none
	stopAt    time.Duration   // with a successor
}

const (
	historyInterval  = time.Second // least time between two writes of a file
	supersedeTimeout = time.Second // for writing the files before the node stops
)

// historyFile is the copy of the history in one directory.
type historyFile struct {
	dir       string
	saved     quorum.Position
	nextWrite time.Duration // not before this time
	isWriting bool
	hasFailed bool // the last write
}

// read reads the files, and keeps the longest history of the latest generation.
func (h *history) read(t *env.Task) error {
	for dir := range h.dirs.OnlinePaths() {
		found, err := quorum.ReadHistory(t, dir)
		if errors.Is(err, env.ErrCancelled) || errors.Is(err, diskio.ErrNewerFormat) {
			return err
		}
		if err != nil {
			t.Out().Logf(env.Warn, "cannot read %s in %s; it will be written again: %v", quorum.HistoryFile, dir, err)
		}
		h.files = append(h.files, &historyFile{dir: dir, saved: found.Position()})
		if found.IsLaterThan(&h.known) {
			h.known = found
		}
	}
	return nil
}

// supersede makes it durable that a recovery has replaced the log of this node. The node then stops, see mustStop.
func (h *history) supersede(successor quorum.Identity) {
	h.successor, h.stopAt = successor, h.node.Now.Mono+supersedeTimeout
	h.save()
}

func (h *history) isSuperseded() bool { return h.successor.Generation != 0 }

// mustStop reports whether the log is superseded, and the files say so or cannot be written in time.
func (h *history) mustStop() bool {
	isUnsaved := func(f *historyFile) bool { return f.isWriting || h.needsWrite(f) }
	return h.isSuperseded() && (h.node.Now.Mono >= h.stopAt || !slices.ContainsFunc(h.files, isUnsaved))
}

// toSave returns the history for the files. That of a node that has met its successor is only the identity
// of the successor, with which the old log cannot be opened.
func (h *history) toSave() *quorum.History {
	if h.isSuperseded() {
		return &quorum.History{Identity: h.successor}
	}
	return &h.known
}

// needsWrite reports whether a file is outdated, and may be written.
func (h *history) needsWrite(f *historyFile) bool {
	next := h.toSave()
	isNewLog := next.End() == 0 && next.Generation <= quorum.Unidentified.Generation
	return !isNewLog && f.saved != next.Position() && !f.isWriting && !h.dirs.IsOffline(f.dir)
}

// save starts to write the files that are due.
func (h *history) save() {
	for _, f := range h.files {
		if h.needsWrite(f) && (h.node.Now.Mono >= f.nextWrite || h.isSuperseded()) && !h.node.HasStopped() {
			h.node.Start(func(t *env.Task) error { return f.write(t, h.toSave()) }, func(error) {})
		}
	}
}

// close writes the files at a shutdown.
func (h *history) close(t *env.Task) {
	for _, f := range h.files {
		if !h.needsWrite(f) {
			continue
		}
		if err := f.write(t, h.toSave()); errors.Is(err, env.ErrCancelled) {
			return
		}
	}
}

// write replaces the file. It logs the first of a series of errors.
func (f *historyFile) write(t *env.Task, h *quorum.History) error {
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

// explainHistory adds the cause and the remedy to an error that means that the metadata log in dir does not fit the
// history of this node. It returns other errors unchanged.
func explainHistory(dir string, err error) error {
	switch {
	case errors.Is(err, quorum.ErrSuperseded):
		return fmt.Errorf("%s: %w of the cluster, so this node must not serve with it. "+
			"To join the recovered cluster, run %s and start the node. Its partitions then follow "+
			"their new leaders, and lose records that these lack (docs/operate/recovery.md)", dir, err, joinCommand)
	case errors.Is(err, quorum.ErrForeignLog), errors.Is(err, quorum.ErrDivergedLog), errors.Is(err, quorum.ErrBehind):
		return fmt.Errorf("%s is not the metadata log that this node has used, according to its files %s: %w. "+
			"It was lost, or replaced by a copy. Put the right directory back. If there is none, "+
			"and other controllers have a working quorum, run %s. Otherwise %s",
			dir, quorum.HistoryFile, err, joinCommand, recoverAdvice)
	}
	return err
}
