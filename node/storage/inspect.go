package storage

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/diskio"
	"odradek/node/storage/epochs"
	"odradek/node/storage/journal"
	"odradek/node/storage/loss"
	"odradek/node/storage/manifest"
	"odradek/node/storage/producers"
	"odradek/node/storage/segment"
)

// LogSummary says how far the files of a log reach. It predicts what the next start will find.
type LogSummary struct {
	Name          string // of the log's directory
	TopicID       env.UUID
	Start, End    int64
	LastEpoch     int32 // leader epoch of the record before End, or epochs.None
	MaxProducerID int64 // -1: no producer is known
	HasLostSynced bool  // records that had been synced are missing, see Report.Loss
}

// InspectLogs summarizes the logs in a log directory of a stopped node, by name. id is that of the directory.
// It also returns the storage marks of the manifest. It changes no file, but syncs the segments that it
// reads, so that a power cut cannot shorten a log afterwards. Of each log it reads only what follows the
// recovery point.
func InspectLogs(t *env.Task, dir string, id env.UUID) (logs []LogSummary, marks [2]env.UUID, err error) {
	list := t.Do(env.Disk{Kind: env.List, Path: dir})
	if list.Err != nil {
		return nil, marks, fmt.Errorf("list %s: %w", dir, list.Err)
	}
	file, err := diskio.ReadFile(t, path.Join(dir, manifest.FileName))
	if err != nil && !errors.Is(err, env.ErrNotExist) {
		return nil, marks, err
	}
	listed, _ := manifest.Read(file)
	expected := maps.Clone(listed.Expected)
	for _, name := range slices.Sorted(maps.Keys(listed.Idle)) {
		expected[name] = listed.Idle[name].Expected()
	}
	names, journalFiles := slices.Sorted(maps.Keys(expected)), []string(nil)
	for _, e := range list.Entries {
		if !e.Dir && journal.IsFile(e.Name) {
			journalFiles = append(journalFiles, e.Name)
		} else if e.Dir && !IsDeleted(e.Name) && !strings.HasSuffix(e.Name, straySuffix) {
			names = append(names, e.Name)
		}
	}
	journals, err := journal.Load(t, dir, id, journalFiles)
	if err != nil {
		return nil, marks, err
	}
	journaled := map[string][]*journal.Records{}
	for _, x := range journals.Logs {
		journaled[x.Name] = append(journaled[x.Name], x)
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		s, err := inspectLog(t, path.Join(dir, name), expected[name], journaled[name])
		if err != nil {
			return nil, marks, fmt.Errorf("read %s: %w", path.Join(dir, name), err)
		}
		if !s.TopicID.IsZero() {
			s.HasLostSynced = s.HasLostSynced || journals.Damaged
			logs = append(logs, s)
		}
	}
	return logs, listed.StorageMarks, nil
}

// inspection is the state of reading one log. It uses the steps of a recovery that do not write.
type inspection struct {
	recovery
	summary LogSummary
}

// inspectLog summarizes one log. The topic id of the result is zero if the directory is not that of a partition.
func inspectLog(t *env.Task, dir string, expected manifest.ExpectedLog, journaled []*journal.Records) (LogSummary, error) {
	x := inspection{recovery: recovery{t: t, l: newLog(Options{Dir: dir})}}
	s := &x.summary
	*s = LogSummary{Name: path.Base(dir), TopicID: expected.TopicID, LastEpoch: epochs.None, MaxProducerID: -1}
	list := t.Do(env.Disk{Kind: env.List, Path: dir})
	if errors.Is(list.Err, env.ErrNotExist) {
		s.HasLostSynced = expected.HasRecords()
		return *s, nil
	}
	x.listFiles(list.Entries)
	if err := cmp.Or(list.Err, x.readMetadataFile()); err != nil {
		return *s, err
	}
	s.TopicID = cmp.Or(x.report.TopicID, s.TopicID)
	if s.TopicID.IsZero() {
		return *s, nil
	}
	syncedEnd, batches := int64(0), []record.Batch(nil)
	if expected.TopicID == s.TopicID {
		syncedEnd = expected.End
	}
	for _, j := range journaled {
		if j.TopicID == s.TopicID {
			syncedEnd, batches = max(syncedEnd, j.DurableEnd), append(batches, j.Batches...)
		}
	}
	err := errors.Join(x.readRecords(batches), x.readProducers(), x.l.closeFiles(t))
	s.HasLostSynced = x.files[loss.FlagFile] || s.End < max(syncedEnd, x.l.points.Saved.Offset)
	return *s, err
}

// readRecords follows the batches from the recovery point on, through the segments and the journal.
func (x *inspection) readRecords(journaled []record.Batch) error {
	segments, position, err := x.beginAtRecoveryPoint()
	if err != nil {
		return err
	}
	for _, s := range segments {
		x.addAll(journaled) // they may fill the end of the previous segment
		if s.Base > x.summary.End {
			break
		}
		_, err := s.EachBatch(x.t, position, s.Size, func(b record.Batch, _ int64) (bool, error) {
			return record.Check(b) == nil && x.add(b), nil
		})
		if err == nil && s.File != 0 {
			err = x.t.Do(env.Disk{Kind: env.Sync, File: s.File}).Err
		}
		if err != nil {
			return err
		}
		position = 0
	}
	x.addAll(journaled)
	x.summary.End = max(x.summary.End, x.summary.Start)
	if x.summary.LastEpoch != epochs.None || !x.files[epochs.File] {
		return nil
	}
	text, err := diskio.ReadFile(x.t, x.l.segments.Path(epochs.File)) // all records were deleted, or the point has no epoch
	if saved, damage := epochs.Parse(text); damage == nil && x.summary.End > 0 {
		x.summary.LastEpoch = saved.EpochAt(x.summary.End - 1)
		if x.summary.LastEpoch == epochs.None {
			x.summary.LastEpoch = saved.Latest()
		}
	}
	return err
}

// beginAtRecoveryPoint sets the summary to the recovery point, and returns the segments that follow, with the
// position in the first one. If the files do not reach the point, it begins at the start of a segment.
func (x *inspection) beginAtRecoveryPoint() (segments []*segment.Segment, position int64, err error) {
	if x.files[checkpoint.PointFile] {
		file, err := diskio.ReadFile(x.t, x.l.segments.Path(checkpoint.PointFile))
		if err != nil {
			return nil, 0, err
		}
		x.l.points.Saved, x.hasPoint, _ = checkpoint.Parse(file)
	}
	p, s := x.l.points.Saved, &x.summary
	segments = x.l.segments.Snapshot()
	s.Start, s.End = p.Start, p.Start
	if len(segments) == 0 {
		return nil, 0, nil
	}
	beforeRevived := x.l.segmentBeyondPoint(p)
	for len(segments) > 1 && segments[1].Base <= p.Offset && segments[0] != beforeRevived {
		segments = segments[1:]
	}
	first := segments[0]
	switch {
	case !x.hasPoint || first.Base > p.Offset:
		s.End = first.Base
	case first.Base == p.Offset:
		s.End, s.LastEpoch = p.Offset, p.NextEpoch-1
	case p.Position > 0 && p.Position <= first.Size:
		s.End, s.LastEpoch, position = p.Offset, p.NextEpoch-1, p.Position
	default:
		s.End = first.Base
	}
	return segments, position, nil
}

// add extends the summary by a batch. It returns false if there is a gap before the batch.
func (x *inspection) add(b record.Batch) bool {
	s := &x.summary
	if b.BaseOffset() == s.End {
		s.End, s.LastEpoch = b.NextOffset(), b.PartitionLeaderEpoch()
		s.MaxProducerID = max(s.MaxProducerID, b.ProducerID())
	}
	return b.NextOffset() <= s.End
}

func (x *inspection) addAll(batches []record.Batch) {
	for _, b := range batches {
		x.add(b)
	}
}

// readProducers adds the producers of the latest snapshot to the summary, unless it is damaged.
func (x *inspection) readProducers() error {
	if len(x.snapshots) == 0 {
		return nil
	}
	file, err := diskio.ReadFile(x.t, x.l.segments.Path(producers.SnapshotName(x.snapshots[len(x.snapshots)-1])))
	if known, damage := producers.Decode(file); damage == nil {
		for _, p := range known.Describe() {
			x.summary.MaxProducerID = max(x.summary.MaxProducerID, p.ID)
		}
	}
	return err
}
