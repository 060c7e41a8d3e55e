package storage

import (
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/storage/diskio"
)

// lossFile is an empty file. It says that recovery removed records that had been synced, and that
// the partition's metadata may still count on them. The log itself shows no trace, because it has
// a new recovery point. So the file is written before that point, and every start reports the loss
// until ClearLossMark:
//
//	truncate -> storage-lost -> recovery point -> replica leaves the ISR -> ClearLossMark
const lossFile = "storage-lost"

// readLossMark reports a loss that an earlier start found and that was not handled.
func (r *recovery) readLossMark() {
	if r.files[lossFile] {
		r.l.lostStorage = true
		r.reportLoss()
	}
}

// saveLossMark makes a loss durable that this recovery found.
func (r *recovery) saveLossMark() error {
	if !r.report.StorageLost || r.l.lostStorage {
		return nil
	}
	r.l.lostStorage = true
	return diskio.ReplaceFile(r.t, r.l.path(lossFile), nil)
}

// LostStorage reports whether the log has lost synced records, and ClearLossMark was not called
// since.
func (l *Log) LostStorage() bool { return l.lostStorage }

// ClearLossMark is called when the cluster no longer counts on the lost records: the replica is in
// neither the ISR nor the ELR. The log can then be filled again like any other. If it returns an
// error nothing has changed.
func (l *Log) ClearLossMark(t *env.Task) error {
	removed := t.Do(env.Disk{Kind: env.Remove, Path: l.path(lossFile)})
	synced := t.Do(env.Disk{Kind: env.SyncDir, Path: l.opts.Dir})
	switch {
	case errors.Is(synced.Err, env.ErrNotExist): // the directory is missing: the next record creates it
		l.dirExists = len(l.segments) > 0
	case removed.Err != nil || synced.Err != nil:
		return fmt.Errorf("clear the mark of storage loss in %s: %w", l.opts.Dir, errors.Join(removed.Err, synced.Err))
	}
	l.lostStorage = false
	return nil
}

// reportLoss notes that synced records are missing or damaged.
func (r *recovery) reportLoss() {
	// B30: a truncation below the synced offset passes for a clean restart. B12 (see
	// canMarkDamage) truncates there, too.
	if !mutant.On("B30") && !mutant.On("B12") {
		r.report.StorageLost = true
	}
}
