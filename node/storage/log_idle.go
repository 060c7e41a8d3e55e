package storage

import (
	"odradek/node/env"
	"odradek/node/storage/manifest"
	"odradek/node/storage/segment"
)

// A log that is neither appended to nor read need not be open:
//
//	open --checkpoint, close--> manifest.IdleLog (in memory and on disk) --NewIdleLog--> a Log without files
//	 ^                                                                                        |
//	 '------------------------- Open, before anything else is done with it -------------------'

// Idle returns the description with which the log may be closed. It reports false if the log is
// not fully checkpointed, or has work to do.
func (l *Log) Idle() (manifest.IdleLog, bool) {
	r := manifest.IdleLog{
		TopicID:           l.opts.TopicID,
		Start:             l.segments.Start,
		End:               l.offsets.end,
		Size:              l.Size(),
		FirstMaxTimestamp: segment.TimestampUnknown,
		Epochs:            l.state.epochs.CopyBelow(l.offsets.end),
	}
	if !l.creator.dirExists {
		r.TopicID = env.UUID{}
	}
	if l.segments.Len() > 0 {
		s := l.segments.First()
		r.FirstBase, r.FirstSize, r.FirstMaxTimestamp = s.Base, s.Size, l.retention.firstTime()
	}
	o, points := &l.offsets, l.checkpoints.points
	isBusy := l.status.Writers > 0 || l.retention.isRunning || l.jobs.isBusy()
	isCheckpointed := o.end == points.Saved.Offset && o.end == o.synced && o.written == o.end &&
		l.segments.Start >= points.Next.Start
	isHealthy := !l.segments.HasDamage() && !l.status.RebuildingState && (l.status.StopErr == nil || l.status.Closed)
	epochsFit := len(r.Epochs.Entries()) <= manifest.MaxEpochs
	return r, epochsFit && (isCheckpointed || !l.creator.dirExists) && !isBusy && isHealthy &&
		!l.state.producers.HasTruncated() && !l.state.producers.HasOpen()
}

// NewIdleLog returns a log without open files. It reports its offsets, epochs and size, and
// whether retention or compaction is due; it must be opened for everything else.
func NewIdleLog(r manifest.IdleLog, c *Config) *Log {
	l := newLog(Options{TopicID: r.TopicID, Config: c})
	l.creator.dirExists, l.status.Recovered, l.state.epochs = !r.TopicID.IsZero(), true, *r.Epochs.CopyBelow(r.End)
	l.segments.Start, l.offsets = r.Start, allAt(r.End)
	if r.Backlog.Known {
		backlog := r.Backlog
		l.idleBacklog = &backlog
	}
	if r.Size > 0 {
		l.segments.AddSummary(r.Start, r.End, r.FirstSize, r.FirstMaxTimestamp)
	}
	if r.Size > r.FirstSize {
		l.segments.AddSummary(r.End, r.End, r.Size-r.FirstSize, segment.TimestampUnknown)
	}
	return l
}

// HasSegmentBytes reports whether the segments in a directory have this total size, as the log had
// when it was closed. It reads only the directory; the scrubber checks the contents.
func HasSegmentBytes(t *env.Task, dir string, bytes int64) bool {
	list := t.Do(env.Disk{Kind: env.List, Path: dir})
	segments := segment.NewList(segment.Options{Dir: dir})
	segments.Load(list.Entries)
	return list.Err == nil && segments.Size() == bytes
}
