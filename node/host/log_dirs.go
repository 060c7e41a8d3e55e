package host

import (
	"path"
	"slices"
	"sync/atomic"

	"odradek/node/env"
)

// logDir is a log directory, or that of the metadata log. Directories share nothing that is held during a call of the
// file system, so a disk that hangs does not delay the others.
//
//	a call does not return --> env.DirStalled --> machine 0 --> env.AbandonDir --> all operations fail at once
//
// A system call cannot be cancelled. Those of an abandoned directory may be carried out much later, so the node keeps
// the lock of the directory until the process has ended, and does not reuse memory that they may read.
type logDir struct {
	name        string // as in the configuration
	path        string // without redundant elements
	fs          FileSystem
	isAbandoned atomic.Bool
	lateCalls   atomic.Int32 // that were abandoned, and have not returned
	isStalled   bool         // used only by checkStall
}

// newLogDirs returns the directories of a node, each with its part of the file descriptors, and the file system for
// all other paths.
func newLogDirs(cfg Config) (dirs []*logDir, other FileSystem) {
	newCache := func() *fileCache {
		files := newFileCache(cfg.FileSystem, max(divideDescriptors(cfg.MaxDescriptors).files/max(len(cfg.Dirs), 1), 1))
		files.log.log = cfg.Log
		return files
	}
	for _, name := range cfg.Dirs {
		dir := &logDir{name: name, path: path.Clean(name), fs: newCache()}
		dir.isAbandoned.Store(cfg.Locks.IsUnresponsive(name))
		dirs = append(dirs, dir)
	}
	return dirs, newCache()
}

// checkStall tells machine 0 of the begin and the end of a stall of a directory. Operations that wait for a file
// descriptor are no stall of the disk.
func (h *host) checkStall(dir *logDir) {
	isStalled := false
	for _, r := range h.runners {
		isStalled = r.disk.checkStall(dir) || isStalled
	}
	if files, isCache := dir.fs.(*fileCache); isCache && files.retrying.Load() > 0 {
		isStalled = false
	}
	if isStalled != dir.isStalled && !dir.isAbandoned.Load() {
		dir.isStalled = isStalled
		h.runners[0].mailbox.put(env.DirStalled{Dir: dir.name, Stalled: isStalled})
	}
}

// dirAbandoned is the internal event that tells all runners of env.AbandonDir.
type dirAbandoned struct {
	env.Drained // makes it an event
	dir         *logDir
}

// abandon carries out env.AbandonDir.
func (h *host) abandon(name string) {
	at := slices.IndexFunc(h.dirs, func(dir *logDir) bool { return dir.name == name })
	if at < 0 {
		return
	}
	h.dirs[at].isAbandoned.Store(true)
	for _, r := range h.runners {
		r.disk.abandon(h.dirs[at])
		r.mailbox.put(dirAbandoned{dir: h.dirs[at]})
	}
}

// disconnectReaders ends the stream to the peers whose response waits for a file in a directory. They connect again,
// and get the records of the other directories.
func (r *runner) disconnectReaders(dir *logDir) {
	for _, c := range r.conns {
		if c.readsFrom.Load() == dir {
			_ = c.socket.CloseWrite() // Close would wait for sendfile
		}
	}
}

// hasLateCalls reports whether an abandoned write may still read the bytes of a request.
func (h *host) hasLateCalls() bool {
	return slices.ContainsFunc(h.dirs, func(dir *logDir) bool { return dir.lateCalls.Load() > 0 })
}

// keepLocks keeps the directories locked in which a call may still be carried out.
func (h *host) keepLocks() {
	for _, dir := range h.dirs {
		if dir.isAbandoned.Load() ||
			slices.ContainsFunc(h.runners, func(r *runner) bool { return r.disk.isBusy(dir) }) {
			h.cfg.Locks.keep(dir.name)
		}
	}
}
