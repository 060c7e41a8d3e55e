package storage

import (
	"cmp"
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/storage/loss"
)

// readLossFlag reports a loss that an earlier start found and that was not handled.
func (r *recovery) readLossFlag() {
	if r.files[loss.FlagFile] {
		r.reportLoss(loss.Flagged)
	}
}

// saveLossFlag makes a loss durable that this recovery found.
func (r *recovery) saveLossFlag() error {
	if !r.report.HasLoss() || r.files[loss.FlagFile] {
		return nil
	}
	return loss.WriteFlag(r.t, r.l.opts.Dir, r.report.Loss)
}

// ClearLossFlag is called when the cluster no longer counts on the lost records: the replica is in
// neither the ISR nor the ELR. The log can then be filled again like any other. If it returns an
// error nothing has changed.
func (l *Log) ClearLossFlag(t *env.Task) error {
	removed := t.Do(env.Disk{Kind: env.Remove, Path: l.segments.Path(loss.FlagFile)})
	synced := t.Do(env.Disk{Kind: env.SyncDir, Path: l.opts.Dir})
	switch {
	case errors.Is(synced.Err, env.ErrNotExist): // the directory is missing: the next record creates it
		l.dirExists = l.segments.Len() > 0
	case removed.Err != nil || synced.Err != nil:
		return fmt.Errorf("clear the loss flag in %s: %w", l.opts.Dir, errors.Join(removed.Err, synced.Err))
	}
	return nil
}

// reportLoss notes that synced records are missing or damaged.
func (r *recovery) reportLoss(reason loss.Reason) {
	// B30: a truncation below the synced offset passes for a clean restart. B12 (see
	// canMarkDamage) truncates there, too.
	if !mutant.On("B30") && !mutant.On("B12") {
		r.report.Loss = cmp.Or(r.report.Loss, reason)
	}
}
