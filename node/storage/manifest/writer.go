package manifest

import (
	"cmp"
	"errors"
	"fmt"
	"path"

	"odradek/node/env"
	"odradek/node/storage/diskio"
)

// Writer keeps the manifest of a log directory (see FileName) up to date:
//
//	a log was closed and is idle ----------Add--------------> appended, synced
//	committed records of open logs --------Add--------------> appended, synced
//	an idle log is about to be opened -----ReplaceIdleEntry-> appended, synced -> it may be opened
//	a new storage mark --------------------SetStorageMark---> slot overwritten, synced -> it may be reported
//
// Invariants: the entry of an idle log is exact, because the log is opened only after the entry
// was durably replaced. The entry of an open log is a lower bound.
//
// After each frame a slot gets the size of the file, so that a file that is cut short is not taken for complete.
//
// On a full disk no entry can be appended. A flag in a slot, which needs no space, then says that
// idle logs may have changed. The file is rewritten as soon as there is space.
type Writer struct {
	Dir       string
	Tasks     *env.Tasks
	OnFailure func(error) // the log directory has to go offline

	header        Manifest // the content of the last slot; no entries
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

// rewriteSlack delays rewriting: a file is rewritten without obsolete entries once it is longer
// than twice its size after the last rewrite, plus this.
const rewriteSlack = 64 << 10

func (w *Writer) path() string { return path.Join(w.Dir, FileName) }

// Open reads the manifest of an earlier process, lets review change it, and writes the result to a
// new file. readable is false if there is no manifest, or a damaged one.
func (w *Writer) Open(t *env.Task, review func(m *Manifest, readable bool)) error {
	m, readable, err := w.read(t)
	if err != nil {
		return err
	}
	review(&m, readable)
	if err := w.writeFile(t, m); err != nil {
		w.closeFile(t)
		return err
	}
	return nil
}

// read reads the manifest. readable is false if it is missing or damaged.
func (w *Writer) read(t *env.Task) (m Manifest, readable bool, err error) {
	b, err := diskio.ReadFile(t, w.path())
	if err != nil && !errors.Is(err, env.ErrNotExist) {
		return m, false, err
	}
	m, readable = Read(b)
	return m, readable, nil
}

// Add appends entries of logs.
func (w *Writer) Add(now env.Time, entries []byte, out *env.Outbox) {
	w.pending = append(w.pending, entries...)
	w.startWriting(now, out)
}

// ReplaceIdleEntry replaces the entry of an idle log, and calls done when that is durable.
func (w *Writer) ReplaceIdleEntry(now env.Time, entry []byte, done func(), out *env.Outbox) {
	if w.closed {
		done()
		return
	}
	w.pending, w.waiters = append(w.pending, entry...), append(w.waiters, done)
	w.startWriting(now, out)
}

// IsOutdated reports whether the last entries are not in the file, because the disk is full.
func (w *Writer) IsOutdated() bool { return w.outdated }

// SetStorageMark writes a new storage mark beside the one that the controller has confirmed, and
// calls done with whether it is durable.
func (w *Writer) SetStorageMark(now env.Time, confirmed, mark env.UUID, done func(ok bool), out *env.Outbox) {
	if w.closed || w.markRequest != nil {
		done(false)
		return
	}
	w.markRequest = &markRequest{confirmed, mark, done}
	w.startWriting(now, out)
}

// StorageMarks returns the storage marks of the directory, the latest last.
func (w *Writer) StorageMarks() [2]env.UUID { return w.header.StorageMarks }

// startWriting starts the task that writes to the file, unless it is running.
func (w *Writer) startWriting(now env.Time, out *env.Outbox) {
	if w.writing || w.closed {
		return
	}
	w.writing = true
	w.Tasks.Start(now, out, w.writePending, func(env.Time, error, *env.Outbox) { w.writing = false })
}

// writePending writes the waiting entries and marks, until there are no more.
func (w *Writer) writePending(t *env.Task) error {
	for len(w.pending) > 0 || w.markRequest != nil {
		entries, waiting, newMark := w.pending, w.waiters, w.markRequest
		w.pending, w.waiters = nil, nil
		markWritten, err := false, w.appendEntries(t, entries)
		if err == nil && newMark != nil {
			markWritten, err = w.writeMarks(t, newMark)
		}
		if errors.Is(err, env.ErrCancelled) {
			return err
		}
		if err != nil {
			w.closed = true
			w.OnFailure(err)
		}
		for _, done := range waiting {
			done()
		}
		if newMark != nil {
			w.markRequest = nil
			newMark.done(markWritten)
		}
		if w.closed {
			continue
		}
		if err := w.writeSize(t); errors.Is(err, env.ErrCancelled) {
			return err
		} else if err != nil {
			w.closed = true
			w.OnFailure(err)
		}
	}
	return nil
}

// writeSize writes the size of the file to a slot, if frames were appended since the last one.
func (w *Writer) writeSize(t *env.Task) error {
	if w.size <= w.header.syncedSize {
		return nil
	}
	return w.writeSlot(t)
}

// appendEntries appends a frame of entries to the file, or rewrites the file if that is due.
func (w *Writer) appendEntries(t *env.Task, entries []byte) error {
	if len(entries) == 0 {
		return nil
	}
	slack := cmp.Or(t.Out().Knobs.ManifestSlackBytes, rewriteSlack)
	if w.file == 0 || w.outdated || w.size > 2*w.rewrittenSize+slack {
		return w.rewrite(t, entries)
	}
	frame := appendFrame(nil, entries)
	for _, d := range []env.Disk{
		{Kind: env.Write, File: w.file, Off: w.size, Data: frame},
		{Kind: env.Sync, File: w.file},
	} {
		if done := t.Do(d); done.Err != nil {
			return w.flagAsOutdated(t, done.Err)
		}
	}
	w.size += int64(len(frame))
	return nil
}

var errRestored = errors.New("an older copy has replaced it while the node was running. " +
	"Restart the node: it then copies missing records from other brokers")

// rewrite writes the current entries of the file and the new ones to a new file.
func (w *Writer) rewrite(t *env.Task, entries []byte) error {
	m, readable, err := w.read(t)
	if readable && m.sequence < w.header.sequence {
		err = errRestored
	}
	if err != nil {
		return fmt.Errorf("manifest of %s: %w", w.Dir, err)
	}
	m.StorageMarks, m.sequence = w.header.StorageMarks, w.header.sequence
	m.applyEntries(entries)
	return w.writeFile(t, m)
}

// writeFile replaces the file. On a full disk the old one is kept.
func (w *Writer) writeFile(t *env.Task, m Manifest) error {
	m.sequence = max(m.sequence, 1)
	w.header = Manifest{StorageMarks: m.StorageMarks, sequence: m.sequence, syncedSize: m.syncedSize}
	whole := m.encode()
	if err := diskio.ReplaceFile(t, w.path(), whole); err != nil {
		return w.flagAsOutdated(t, err)
	}
	w.closeFile(t)
	w.size, w.rewrittenSize, w.outdated = int64(len(whole)), int64(len(whole)), false
	w.header.syncedSize = w.size
	return w.openFile(t)
}

// openFile opens the manifest for writing.
func (w *Writer) openFile(t *env.Task) error {
	file := t.Out().NewFile()
	if done := t.Do(env.Disk{Kind: env.Open, File: file, Path: w.path()}); done.Err != nil {
		return fmt.Errorf("manifest of %s: %w", w.Dir, done.Err)
	}
	w.file = file
	return nil
}

// flagAsOutdated sets the flag that entries are missing, if err says that the disk is full. Other
// errors are returned.
func (w *Writer) flagAsOutdated(t *env.Task, cause error) error {
	if !errors.Is(cause, env.ErrNoSpace) {
		return fmt.Errorf("manifest of %s: %w", w.Dir, cause)
	}
	if w.file == 0 {
		if err := w.openFile(t); errors.Is(err, env.ErrNotExist) {
			return nil
		} else if err != nil {
			return err
		}
	}
	w.outdated = true
	return w.writeSlot(t)
}

// writeSlot overwrites the older slot.
func (w *Writer) writeSlot(t *env.Task) error {
	w.header.sequence++
	w.header.syncedSize = max(w.header.syncedSize, w.size)
	flags := uint64(0)
	if w.outdated {
		flags = flagOutdated
	}
	for _, d := range []env.Disk{
		{Kind: env.Reset, File: w.file}, // clear the error of a write that failed on the full disk
		{Kind: env.Write, File: w.file, Off: int64(w.header.sequence%2) * slotSize, Data: w.header.encodeSlot(flags)},
		{Kind: env.Sync, File: w.file},
	} {
		if done := t.Do(d); done.Err != nil {
			return fmt.Errorf("manifest of %s: %w", w.Dir, done.Err)
		}
	}
	return nil
}

// writeMarks writes storage marks, and reports whether they are durable. They are not after an error,
// or if there is no file because the disk is full.
func (w *Writer) writeMarks(t *env.Task, r *markRequest) (ok bool, err error) {
	if w.file == 0 {
		if err := w.rewrite(t, nil); err != nil || w.file == 0 {
			return false, err
		}
	}
	w.header.StorageMarks = [2]env.UUID{r.confirmed, r.mark}
	err = w.writeSlot(t)
	return err == nil, err
}

// closeFile closes the manifest if it is open.
func (w *Writer) closeFile(t *env.Task) {
	if w.file != 0 {
		t.Do(env.Disk{Kind: env.Close, File: w.file})
		w.file = 0
	}
}

// Close appends the entries of the logs that were closed last, and closes the file.
func (w *Writer) Close(t *env.Task, entries []byte) error {
	if err := t.Await(func() bool { return !w.writing }); err != nil {
		return err
	}
	w.closed = true
	err := w.appendEntries(t, entries)
	if err == nil {
		err = w.writeSize(t)
	}
	w.closeFile(t)
	return err
}
