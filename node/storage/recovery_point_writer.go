package storage

import (
	"cmp"
	"errors"
	"fmt"
	"math"

	"odradek/node/env"
)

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
func (l *Log) createPointFile(first recoveryPoint, out *env.Outbox) {
	if l.pointWriter != nil {
		out.Disk(env.Disk{Kind: env.Close, File: l.pointWriter.file, OnDone: ignoreResult{}})
	}
	f := &recoveryPointWriter{file: out.NewFile(), size: slotSize}
	at := l.path(RecoveryPointFile)
	removed := out.Disk(env.Disk{Kind: env.Remove, Path: at + tmpSuffix, OnDone: f})
	out.Disk(env.Disk{Kind: env.Open, File: f.file, Path: at + tmpSuffix, Flags: env.Create, After: removed, OnDone: f})
	out.Disk(env.Disk{Kind: env.Write, File: f.file, Data: first.encode(), OnDone: f})
	synced := out.Disk(env.Disk{Kind: env.Sync, File: f.file, OnDone: f})
	renamed := out.Disk(env.Disk{Kind: env.Rename, Path: at + tmpSuffix, To: at, After: synced, OnDone: f})
	f.creation = out.Disk(env.Disk{Kind: env.SyncDir, Path: l.opts.Dir, After: renamed, OnDone: f})
	l.pointWriter = f
}

// writeRecoveryPoint durably writes a changed recovery point. Several writes may be in flight:
// each slot contains the changes of those before it.
func (l *Log) writeRecoveryPoint(t *env.Task, change func(*recoveryPoint)) error {
	change(&l.nextPoint)
	l.nextPoint.highWatermark = min(l.highWatermark, l.synced) // a follower may have synced less than the high watermark
	l.nextPoint.lastStable = l.LastStable(l.nextPoint.highWatermark)
	l.nextPoint.aborted = l.abortedChecksum(l.nextPoint.start, l.nextPoint.offset)
	if l.hasUncertainTransactions() {
		l.nextPoint.aborted = math.MaxUint32 // no files have this checksum
	}
	l.nextPoint.nextEpoch = l.epochs.EpochAt(l.nextPoint.offset-1) + 1
	slot, f := l.nextPoint, l.pointWriter
	if f == nil || f.size >= cmp.Or(t.Out().Knobs.RecoveryFileBytes, maxRecoveryFileSize) {
		l.createPointFile(slot, t.Out())
		f = l.pointWriter
	} else {
		t.Out().Disk(env.Disk{Kind: env.Write, File: f.file, Off: f.size, Data: slot.encode(), OnDone: f})
		f.size += slotSize
	}
	for _, done := range t.DoAll([]env.Disk{{Kind: env.Sync, File: f.file}, {Kind: env.Nop, After: f.creation}}) {
		f.err = cmp.Or(f.err, done.Err)
	}
	if f.err != nil {
		l.dropPointFile(t, f)
		return fmt.Errorf("write %s: %w", RecoveryPointFile, f.err)
	}
	l.recoveryPoint.start, l.recoveryPoint.highWatermark = max(l.recoveryPoint.start, slot.start), slot.highWatermark
	if slot.offset >= l.recoveryPoint.offset {
		l.recoveryPoint.offset, l.recoveryPoint.position = slot.offset, slot.position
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
