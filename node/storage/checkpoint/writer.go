package checkpoint

import (
	"cmp"
	"errors"
	"fmt"
	"path"

	"odradek/node/env"
	"odradek/node/storage/diskio"
)

const maxRecoveryFileSize = 80 * slotSize // a longer file is replaced by a new one

// Writer has the recovery point of a log, and writes it.
type Writer struct {
	Saved Point // on disk
	Next  Point // on disk once the running writes have ended; the caller changes it before Write

	dir  string
	file *pointFile // nil: no point was written by this process, or the last write has failed
}

// NewWriter returns the Writer for a log's directory.
func NewWriter(dir string) *Writer { return &Writer{dir: dir} }

// Write durably writes Next. It lowers neither the start nor the offset of Saved. Several writes may be in flight:
// each slot contains the changes of those before it.
func (w *Writer) Write(t *env.Task) error {
	slot, f := w.Next, w.file
	if f == nil || (f.isNamed && f.size >= cmp.Or(t.Out().Knobs.RecoveryFileBytes, maxRecoveryFileSize)) {
		w.createFile(slot, t.Out())
		f = w.file
	} else {
		t.Out().Disk(env.Disk{Kind: env.Write, File: f.file, Off: f.size, Data: slot.encode(), OnDone: f})
		f.size += slotSize
	}
	for _, done := range t.DoAll([]env.Disk{{Kind: env.Sync, File: f.file}, {Kind: env.Nop, After: f.creation}}) {
		f.err = cmp.Or(f.err, done.Err)
	}
	if f.err != nil {
		if w.file == f { // the next slot begins a new file
			w.file = nil
			f.close(t)
		}
		return fmt.Errorf("write %s: %w", PointFile, f.err)
	}
	f.isNamed = true
	w.Saved.Start, w.Saved.HighWatermark = max(w.Saved.Start, slot.Start), slot.HighWatermark
	if slot.Offset >= w.Saved.Offset {
		w.Saved.Offset, w.Saved.Position = slot.Offset, slot.Position
	}
	return nil
}

// Close closes the file, if it is open.
func (w *Writer) Close(t *env.Task) error { return w.file.close(t) }

// pointFile is the open recovery-point file. Each process begins a new file, and again
// when it has become too long:
//
//	recovery-point.tmp: [slot] -- sync, rename, sync the directory --> named
//	recovery-point:     [slot][slot][slot]...
//
// Slots may be appended before the file has its final name. They are durable once it has.
type pointFile struct {
	file     env.FileID
	size     int64
	creation env.OpID // the last operation of the file's creation: it is durable under its final name
	isNamed  bool     // until then it is not replaced: the next file would get the same temporary name
	err      error    // the first error of an operation on the file
}

// Completed notes the result of an operation on the file.
func (f *pointFile) Completed(_ env.Time, done *env.DiskDone, _ *env.Outbox) {
	f.err = cmp.Or(f.err, done.Err)
}

func (f *pointFile) close(t *env.Task) error {
	if f == nil {
		return nil
	}
	if done := t.Do(env.Disk{Kind: env.Close, File: f.file}); !errors.Is(done.Err, env.ErrNoFile) {
		return done.Err
	}
	return nil
}

// createFile begins a file with one slot. It contains the values of all slots that are still
// being written to the old file.
func (w *Writer) createFile(first Point, out *env.Outbox) {
	if w.file != nil {
		out.Disk(env.Disk{Kind: env.Close, File: w.file.file, OnDone: diskio.IgnoreResult{}})
	}
	f := &pointFile{file: out.NewFile(), size: slotSize}
	at := path.Join(w.dir, PointFile)
	removed := out.Disk(env.Disk{Kind: env.Remove, Path: at + diskio.TmpSuffix, OnDone: f})
	out.Disk(env.Disk{
		Kind: env.Open, File: f.file, Path: at + diskio.TmpSuffix, Flags: env.Create, After: removed, OnDone: f,
	})
	out.Disk(env.Disk{Kind: env.Write, File: f.file, Data: first.encode(), OnDone: f})
	synced := out.Disk(env.Disk{Kind: env.Sync, File: f.file, OnDone: f})
	renamed := out.Disk(env.Disk{Kind: env.Rename, Path: at + diskio.TmpSuffix, To: at, After: synced, OnDone: f})
	f.creation = out.Disk(env.Disk{Kind: env.SyncDir, Path: w.dir, After: renamed, OnDone: f})
	w.file = f
}
