package storage

import (
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/diskio"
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
	l, report, err := open(t, o)
	if errors.Is(err, segment.ErrWrongSummary) && !diskio.IsDeviceError(err) { // that file is removed now
		l, report, err = open(t, o)
		report.Rebuilt = append(report.Rebuilt, segment.SummaryFile)
	}
	return l, report, err
}

func open(t *env.Task, o Options) (*Log, recovery.Report, error) {
	l := newLog(o)
	l.addRepairParts()
	l.state.producers, l.creator.inManifest = producers.New(), o.Expected.HasRecords()
	r := recovery.New(t, o.forRecovery(), recovery.Parts{
		Segments: l.segments, Point: &l.checkpoints.points.Saved,
		Epochs: &l.state.epochs, Cleaner: &l.state.cleaner, Snapshots: &l.state.snapshots,
		Append: func(s *segment.Segment, b record.Batch) { l.applyBatch(s, b, segment.TimestampOf(b), &t.Out().Knobs) },
	})
	if err := l.load(t, r); err != nil {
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

// load recovers the files, and derives the producers and transactions.
func (l *Log) load(t *env.Task, r *recovery.Recovery) error {
	if err := r.Run(); err != nil || !r.Result().Exists {
		return err
	}
	l.adopt(r.Result())
	isComplete, err := l.state.load(t, &l.checkpoints.points.Saved, r.Result().HasPoint)
	if err == nil && !isComplete {
		r.Rebuilt("*" + segment.AbortedSuffix)
		err = l.state.rebuildAborted(t)
	}
	if err != nil {
		return err
	}
	if err := r.Finish(); err != nil {
		return err
	}
	l.adopt(r.Result())
	if !r.Result().NeedsCheckpoint {
		return nil
	}
	if err := l.Checkpoint(t); !errors.Is(err, env.ErrNoSpace) { // a later checkpoint writes it
		return err
	}
	return nil
}

// adopt sets the offsets of the log to what the recovery has found.
func (l *Log) adopt(found recovery.Result) {
	l.offsets = allAt(found.End)
	l.offsets.highWatermark = found.HighWatermark
	l.creator.dirExists = true
	l.checkpoints.points.Next = l.checkpoints.points.Saved
	l.flusher.journal.ResumeAt(found.End)
}

// ClearLossFlag is called when the cluster no longer counts on the lost records: the replica is in
// neither the ISR nor the ELR. The log can then be filled again like any other. If it returns an
// error nothing has changed.
func (l *Log) ClearLossFlag(t *env.Task) error {
	removed := t.Do(env.Disk{Kind: env.Remove, Path: l.segments.Path(loss.FlagFile)})
	synced := t.Do(env.Disk{Kind: env.SyncDir, Path: l.opts.Dir})
	switch {
	case errors.Is(synced.Err, env.ErrNotExist): // the directory is missing: the next record creates it
		l.creator.dirExists = l.segments.Len() > 0
	case removed.Err != nil || synced.Err != nil:
		return fmt.Errorf("clear the loss flag in %s: %w", l.opts.Dir, errors.Join(removed.Err, synced.Err))
	}
	return nil
}
