package storage

import (
	"cmp"
	"errors"
	"fmt"
	"path"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/storage/diskio"
)

// ManifestWriter keeps the manifest of a log directory (see ManifestFile) up to date:
//
//	a log was closed and is idle ----------Add--------------> appended, synced
//	committed records of open logs --------Add--------------> appended, synced
//	an idle log is about to be opened -----ReplaceIdleEntry-> appended, synced -> it may be opened
//	a new storage mark --------------------SetStorageMark---> slot overwritten, synced -> it may be reported
//
// Invariants: the entry of an idle log is exact, because the log is opened only after the entry
// was durably replaced. The entry of an open log is a lower bound.
//
// On a full disk no entry can be appended. A flag in a slot, which needs no space, then says that
// idle logs may have changed. The file is rewritten as soon as there is space.
type ManifestWriter struct {
	Dir       string
	Tasks     *env.Tasks
	OnFailure func(error) // the log directory has to go offline

	header        Manifest // storage marks and sequence number; no entries
	outdated      bool     // entries are missing on disk: flagOutdated is set
	file          env.FileID
	size          int64
	rewrittenSize int64 // size when the file was last rewritten
	pending       []byte
	waiters       []func()
	markRequest   *markRequest
	writing       bool
	closed        bool
}

// markRequest is a storage mark to write. done is called with whether it is durable.
type markRequest struct {
	confirmed, mark env.UUID
	done            func(ok bool)
}

// manifestSlack delays rewriting: a file is rewritten without obsolete entries once it is longer
// than twice its size after the last rewrite, plus this.
const manifestSlack = 64 << 10

func (l *ManifestWriter) path() string { return path.Join(l.Dir, ManifestFile) }

// Open reads the manifest of an earlier process, lets review change it, and writes the result to a
// new file. readable is false if there is no manifest, or a damaged one.
func (l *ManifestWriter) Open(t *env.Task, review func(m *Manifest, readable bool)) error {
	m, readable, err := l.read(t)
	if err != nil {
		return err
	}
	review(&m, readable)
	if err := l.writeFile(t, m); err != nil {
		l.closeFile(t)
		return err
	}
	return nil
}

// read reads the manifest. readable is false if it is missing or damaged.
func (l *ManifestWriter) read(t *env.Task) (m Manifest, readable bool, err error) {
	b, err := diskio.ReadFile(t, l.path())
	if err != nil && !errors.Is(err, env.ErrNotExist) {
		return m, false, err
	}
	m, readable = ReadManifest(b)
	return m, readable, nil
}

// Add appends entries of logs.
func (l *ManifestWriter) Add(now env.Time, entries []byte, out *env.Outbox) {
	l.pending = append(l.pending, entries...)
	l.startWriting(now, out)
}

// ReplaceIdleEntry replaces the entry of an idle log, and calls done when that is durable.
func (l *ManifestWriter) ReplaceIdleEntry(now env.Time, entry []byte, done func(), out *env.Outbox) {
	if l.closed || mutant.On("B35") { // B35: the entry stays, and is trusted although the log has changed
		done()
		return
	}
	l.pending, l.waiters = append(l.pending, entry...), append(l.waiters, done)
	l.startWriting(now, out)
}

// IsOutdated reports whether the last entries are not in the file, because the disk is full.
func (l *ManifestWriter) IsOutdated() bool { return l.outdated }

// SetStorageMark writes a new storage mark beside the one that the controller has confirmed, and
// tells done whether it is durable.
func (l *ManifestWriter) SetStorageMark(now env.Time, confirmed, mark env.UUID, done func(ok bool), out *env.Outbox) {
	if l.closed || l.markRequest != nil {
		done(false)
		return
	}
	l.markRequest = &markRequest{confirmed, mark, done}
	l.startWriting(now, out)
}

// StorageMarks returns the storage marks of the directory, the latest last.
func (l *ManifestWriter) StorageMarks() [2]env.UUID { return l.header.StorageMarks }

// startWriting starts the task that writes to the file, unless it is running.
func (l *ManifestWriter) startWriting(now env.Time, out *env.Outbox) {
	if l.writing || l.closed {
		return
	}
	l.writing = true
	l.Tasks.Start(now, out, l.writePending, func(env.Time, error, *env.Outbox) { l.writing = false })
}

// writePending writes the waiting entries and marks, until there are no more.
func (l *ManifestWriter) writePending(t *env.Task) error {
	for len(l.pending) > 0 || l.markRequest != nil {
		entries, waiting, newMark := l.pending, l.waiters, l.markRequest
		l.pending, l.waiters = nil, nil
		markWritten, err := false, l.appendEntries(t, entries)
		if err == nil && newMark != nil {
			markWritten, err = l.writeMarks(t, newMark)
		}
		if errors.Is(err, env.ErrCancelled) {
			return err
		}
		if err != nil {
			l.closed = true
			l.OnFailure(err)
		}
		for _, done := range waiting {
			done()
		}
		if newMark != nil {
			l.markRequest = nil
			newMark.done(markWritten)
		}
	}
	return nil
}

// appendEntries appends a frame of entries to the file, or rewrites the file if that is due.
func (l *ManifestWriter) appendEntries(t *env.Task, entries []byte) error {
	switch {
	case len(entries) == 0:
		return nil
	case l.file == 0 || l.outdated || l.size > 2*l.rewrittenSize+cmp.Or(t.Out().Knobs.ManifestSlackBytes, manifestSlack):
		return l.rewrite(t, entries)
	}
	frame := appendManifestFrame(nil, entries)
	for _, d := range []env.Disk{{Kind: env.Write, File: l.file, Off: l.size, Data: frame}, {Kind: env.Sync, File: l.file}} {
		if done := t.Do(d); done.Err != nil {
			return l.markOutdated(t, done.Err)
		}
	}
	l.size += int64(len(frame))
	return nil
}

var errRestored = errors.New("an older copy has replaced it while the node was running. Restart the node: it then copies missing records from other brokers")

// rewrite writes the current entries of the file and the new ones to a new file.
func (l *ManifestWriter) rewrite(t *env.Task, entries []byte) error {
	m, readable, err := l.read(t)
	if readable && m.sequence < l.header.sequence && !mutant.On("H20") { // H20: the older copy gets the current storage mark
		err = errRestored
	}
	if err != nil {
		return fmt.Errorf("manifest of %s: %w", l.Dir, err)
	}
	m.StorageMarks, m.sequence = l.header.StorageMarks, l.header.sequence
	m.applyEntries(entries)
	return l.writeFile(t, m)
}

// writeFile replaces the file. On a full disk the old one is kept.
func (l *ManifestWriter) writeFile(t *env.Task, m Manifest) error {
	m.sequence = max(m.sequence, 1)
	l.header = Manifest{StorageMarks: m.StorageMarks, sequence: m.sequence}
	whole := m.encode()
	if err := diskio.ReplaceFile(t, l.path(), whole); err != nil {
		return l.markOutdated(t, err)
	}
	l.closeFile(t)
	l.size, l.rewrittenSize, l.outdated = int64(len(whole)), int64(len(whole)), false
	return l.openFile(t)
}

// openFile opens the manifest for writing.
func (l *ManifestWriter) openFile(t *env.Task) error {
	file := t.Out().NewFile()
	if done := t.Do(env.Disk{Kind: env.Open, File: file, Path: l.path()}); done.Err != nil {
		return fmt.Errorf("manifest of %s: %w", l.Dir, done.Err)
	}
	l.file = file
	return nil
}

// markOutdated sets the flag that entries are missing, if err says that the disk is full. Other
// errors are returned.
func (l *ManifestWriter) markOutdated(t *env.Task, cause error) error {
	if !errors.Is(cause, env.ErrNoSpace) {
		return fmt.Errorf("manifest of %s: %w", l.Dir, cause)
	}
	if l.file == 0 {
		if err := l.openFile(t); errors.Is(err, env.ErrNotExist) {
			return nil
		} else if err != nil {
			return err
		}
	}
	l.outdated = true
	return l.writeSlot(t)
}

// writeSlot overwrites the older slot.
func (l *ManifestWriter) writeSlot(t *env.Task) error {
	l.header.sequence++
	flags := uint64(0)
	if l.outdated {
		flags = flagOutdated
	}
	for _, d := range []env.Disk{
		{Kind: env.Reset, File: l.file}, // clear the error of a write that failed on the full disk
		{Kind: env.Write, File: l.file, Off: int64(l.header.sequence%2) * manifestSlot, Data: l.header.encodeSlot(flags)},
		{Kind: env.Sync, File: l.file},
	} {
		if done := t.Do(d); done.Err != nil {
			return fmt.Errorf("manifest of %s: %w", l.Dir, done.Err)
		}
	}
	return nil
}

// writeMarks writes storage marks, and reports whether they are durable. They are not after an error,
// or if there is no file because the disk is full.
func (l *ManifestWriter) writeMarks(t *env.Task, r *markRequest) (ok bool, err error) {
	if l.file == 0 {
		if err := l.rewrite(t, nil); err != nil || l.file == 0 {
			return false, err
		}
	}
	l.header.StorageMarks = [2]env.UUID{r.confirmed, r.mark}
	err = l.writeSlot(t)
	return err == nil, err
}

// closeFile closes the manifest if it is open.
func (l *ManifestWriter) closeFile(t *env.Task) {
	if l.file != 0 {
		t.Do(env.Disk{Kind: env.Close, File: l.file})
		l.file = 0
	}
}

// Close appends the entries of the logs that were closed last, and closes the file.
func (l *ManifestWriter) Close(t *env.Task, entries []byte) error {
	if err := t.Await(func() bool { return !l.writing }); err != nil {
		return err
	}
	l.closed = true
	err := l.appendEntries(t, entries)
	l.closeFile(t)
	return err
}
