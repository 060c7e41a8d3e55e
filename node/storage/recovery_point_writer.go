package storage

import (
	"cmp"
	"errors"
	"fmt"
	"math"

	"odradek/node/env"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/diskio"
)

const maxRecoveryFileSize = 80 * checkpoint.SlotSize // a longer file is replaced by a new one

// recoveryPointWriter is the open recovery-point file. Each process begins a new file, and again
// when it has become too long:
//
//	recovery-point.tmp: [slot] -- sync, rename, sync the directory --> named
//	recovery-point:     [slot][slot][slot]...
//
// Slots may be appended before the file has its final name. They are durable once it has.
type recoveryPointWriter struct {
	file     env.FileID
	size     int64
	creation env.OpID // the last operation of the file's creation: it is durable under its final name
	err      error    // the first error of an operation on the file
}

// Completed notes the result of an operation on the file.
func (f *recoveryPointWriter) Completed(_ env.Time, done *env.DiskDone, _ *env.Outbox) {
	f.err = cmp.Or(f.err, done.Err)
}

func (f *recoveryPointWriter) close(t *env.Task) error {
	if f == nil {
		return nil
	}
	if done := t.Do(env.Disk{Kind: env.Close, File: f.file}); !errors.Is(done.Err, env.ErrNoFile) {
		return done.Err
	}
	return nil
}

// createPointFile begins a file with one slot. It contains the values of all slots that are still
// being written to the old file.
func (l *Log) createPointFile(first checkpoint.Point, out *env.Outbox) {
	if l.pointWriter != nil {
		out.Disk(env.Disk{Kind: env.Close, File: l.pointWriter.file, OnDone: diskio.IgnoreResult{}})
	}
	f := &recoveryPointWriter{file: out.NewFile(), size: checkpoint.SlotSize}
	at := l.path(checkpoint.PointFile)
	removed := out.Disk(env.Disk{Kind: env.Remove, Path: at + diskio.TmpSuffix, OnDone: f})
	out.Disk(env.Disk{Kind: env.Open, File: f.file, Path: at + diskio.TmpSuffix, Flags: env.Create, After: removed, OnDone: f})
	out.Disk(env.Disk{Kind: env.Write, File: f.file, Data: first.Encode(), OnDone: f})
	synced := out.Disk(env.Disk{Kind: env.Sync, File: f.file, OnDone: f})
	renamed := out.Disk(env.Disk{Kind: env.Rename, Path: at + diskio.TmpSuffix, To: at, After: synced, OnDone: f})
	f.creation = out.Disk(env.Disk{Kind: env.SyncDir, Path: l.opts.Dir, After: renamed, OnDone: f})
	l.pointWriter = f
}

// writeRecoveryPoint durably writes a changed recovery point. Several writes may be in flight:
// each slot contains the changes of those before it.
func (l *Log) writeRecoveryPoint(t *env.Task, change func(*checkpoint.Point)) error {
	change(&l.nextPoint)
	l.nextPoint.HighWatermark = min(l.highWatermark, l.synced) // a follower may have synced less than the high watermark
	l.nextPoint.LastStable = l.LastStable(l.nextPoint.HighWatermark)
	l.nextPoint.Aborted = l.abortedChecksum(l.nextPoint.Start, l.nextPoint.Offset)
	if l.hasUncertainTransactions() {
		l.nextPoint.Aborted = math.MaxUint32 // no files have this checksum
	}
	l.nextPoint.NextEpoch = l.epochs.EpochAt(l.nextPoint.Offset-1) + 1
	slot, f := l.nextPoint, l.pointWriter
	if f == nil || f.size >= cmp.Or(t.Out().Knobs.RecoveryFileBytes, maxRecoveryFileSize) {
		l.createPointFile(slot, t.Out())
		f = l.pointWriter
	} else {
		t.Out().Disk(env.Disk{Kind: env.Write, File: f.file, Off: f.size, Data: slot.Encode(), OnDone: f})
		f.size += checkpoint.SlotSize
	}
	for _, done := range t.DoAll([]env.Disk{{Kind: env.Sync, File: f.file}, {Kind: env.Nop, After: f.creation}}) {
		f.err = cmp.Or(f.err, done.Err)
	}
	if f.err != nil {
		l.dropPointFile(t, f)
		return fmt.Errorf("write %s: %w", checkpoint.PointFile, f.err)
	}
	l.recoveryPoint.Start, l.recoveryPoint.HighWatermark = max(l.recoveryPoint.Start, slot.Start), slot.HighWatermark
	if slot.Offset >= l.recoveryPoint.Offset {
		l.recoveryPoint.Offset, l.recoveryPoint.Position = slot.Offset, slot.Position
	}
	return nil
}

// dropPointFile closes a file that failed. The next slot begins a new one.
func (l *Log) dropPointFile(t *env.Task, f *recoveryPointWriter) {
	if l.pointWriter == f {
		l.pointWriter = nil
		f.close(t)
	}
}
