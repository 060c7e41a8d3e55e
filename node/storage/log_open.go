package storage

import (
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
	"odradek/node/storage/diskio"
	"odradek/node/storage/epochs"
	"odradek/node/storage/loss"
	"odradek/node/storage/producers"
	"odradek/node/storage/recovery"
	"odradek/node/storage/segment"
)

// ErrOtherTopic is returned by Open if a directory belongs to an earlier topic of the same name.
var ErrOtherTopic = recovery.ErrOtherTopic

// Open opens a log and recovers the records past its recovery point. A missing directory is an empty log;
// the first append creates it.
func Open(t *env.Task, o Options) (*Log, recovery.Report, error) {
	l := newLog(o)
	l.epochs, l.producers, l.inManifest = &epochs.Cache{}, producers.New(), o.Expected.HasRecords()
	r := recovery.New(t, o.forRecovery(), recovery.Parts{
		Segments: l.segments, Point: &l.points.Saved, Epochs: l.epochs, Cleaner: &l.cleaner, Snapshots: &l.snapshots,
		Append: func(s *segment.Segment, b record.Batch) { l.applyBatch(s, b, segment.TimestampOf(b), &t.Out().Knobs) },
	})
	if err := (opening{t, l, r}).run(); err != nil {
		return nil, r.Result().Report, fmt.Errorf("open log %s: %w", o.Dir, errors.Join(err, l.closeFiles(t)))
	}
	l.status.Recovered = true
	return l, r.Result().Report, nil
}

// forRecovery returns what a recovery needs of the options.
func (o *Options) forRecovery() recovery.Options {
	return recovery.Options{
		Dir: o.Dir, TopicID: o.TopicID, PreviousTopic: o.PreviousTopic, Repairable: o.Repairable,
		Expected: o.Expected, SyncedBelow: o.syncedBelow,
	}
}

// opening is a log while Open fills it.
type opening struct {
	t        *env.Task
	l        *Log
	recovery *recovery.Recovery
}

// run recovers the log, and derives its producers and transactions.
func (o opening) run() error {
	if err := o.recovery.Run(); err != nil || !o.recovery.Result().Exists {
		return err
	}
	o.adoptResult()
	if err := o.rebuildTransactions(); err != nil {
		return err
	}
	if err := o.recovery.Finish(); err != nil {
		return err
	}
	o.adoptResult()
	if !o.recovery.Result().NeedsCheckpoint {
		return nil
	}
	if err := o.l.Checkpoint(o.t); !errors.Is(err, env.ErrNoSpace) { // a later checkpoint writes it
		return err
	}
	return nil
}

// adoptResult sets the offsets of the log to what the recovery has found.
func (o opening) adoptResult() {
	l, found := o.l, o.recovery.Result()
	l.end, l.written, l.durable, l.synced = found.End, found.End, found.End, found.End
	l.dirExists, l.highWatermark, l.points.Next = true, found.HighWatermark, l.points.Saved
	l.journal.ResumeAt(found.End)
}

// rebuildTransactions derives the producers at the end of the log, and the transactions that have ended.
func (o opening) rebuildTransactions() error {
	l := o.l
	if err := o.readAborted(); err != nil {
		return err
	}
	p, from, err := l.producersAt(o.t, l.end)
	if err != nil {
		return err
	}
	// After a crash the snapshot may be newer than the recovery point. Markers in between are not counted.
	hasUncounted := from > l.points.Saved.Offset && (l.producers.HasEnded() || (l.StateIncomplete() && p.HasEnded()))
	l.setProducers(p, from)
	if p.HasEnded() {
		l.transactions.Resume(from, l.points.Saved.LastStable)
	}
	if from == 0 {
		return nil // all batches were read
	}
	return o.checkAborted(hasUncounted)
}

// readAborted reads the files of all segments. They replace what the scan past the recovery point has
// collected: it did not know the transactions that were open there.
func (o opening) readAborted() error {
	l := o.l
	var aborted []producers.EndedTransaction
	for s := range l.segments.All() {
		if !s.HasAbortedFile {
			continue
		}
		b, err := diskio.ReadFile(o.t, s.Path(segment.AbortedSuffix))
		if err != nil && !errors.Is(err, env.ErrNotExist) {
			return err
		}
		aborted = append(aborted, producers.DecodeAborted(b, s.Base, s.End)...)
	}
	l.transactions.SetAborted(aborted)
	return nil
}

// checkAborted derives the aborted transactions from the batches if some are missing, or may be.
func (o opening) checkAborted(hasUncounted bool) error {
	l, p := o.l, &o.l.points.Saved
	isCounted := !hasUncounted && (o.recovery.Result().HasPoint || !l.producers.HasEnded())
	// E33: a missing file makes aborted records committed ones.
	if (isCounted && l.transactions.AbortedChecksum(p.Start, p.Offset) == p.Aborted) || mutant.On("E33") {
		return nil
	}
	o.recovery.Rebuilt("*" + segment.AbortedSuffix)
	return l.rebuildAborted(o.t)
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
