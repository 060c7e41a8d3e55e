package recovery

import (
	"cmp"
	"errors"
	"path"
	"slices"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/epochs"
	"odradek/node/storage/journal"
	"odradek/node/storage/loss"
	"odradek/node/storage/manifest"
	"odradek/node/storage/producers"
	"odradek/node/storage/segment"
)

// Summary says how far the files of a log reach. It predicts what the next start will find.
type Summary struct {
	Name          string // of the log's directory
	TopicID       env.UUID
	Start, End    int64
	LastEpoch     int32 // leader epoch of the record before End, or epochs.None
	MaxProducerID int64 // -1: no producer is known
	HasLostSynced bool  // records that had been synced are missing, see Report.Loss
}

// inspection is the state of Inspect.
type inspection struct {
	survey
	summary Summary
}

// Inspect summarizes a log that is not open, with its records in journals. It changes no file, but syncs the
// segments that it reads, so that a power cut cannot shorten the log afterwards. It reads only what follows
// the recovery point. The topic id of the result is zero if the directory is not that of a partition.
func Inspect(t *env.Task, dir string, expected manifest.ExpectedLog, journaled []*journal.Records) (Summary, error) {
	x := inspection{survey: newSurvey(t, Options{Dir: dir})}
	s := &x.summary
	*s = Summary{Name: path.Base(dir), TopicID: expected.TopicID, LastEpoch: epochs.None, MaxProducerID: -1}
	err := x.list()
	if errors.Is(err, env.ErrNotExist) {
		s.HasLostSynced = expected.HasRecords()
		return *s, nil
	}
	x.loadEntries()
	if err := cmp.Or(err, x.readTopicID()); err != nil {
		return *s, err
	}
	s.TopicID = cmp.Or(x.FoundTopic, s.TopicID)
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
	err = errors.Join(x.readRecords(batches), x.readProducers(), x.Segments.Close(t))
	s.HasLostSynced = x.files[loss.FlagFile] || s.End < max(syncedEnd, x.Point.Offset)
	return *s, err
}

// readRecords follows the batches from the recovery point on, through the segments and the journal.
func (x *inspection) readRecords(journaled []record.Batch) error {
	segments, position, err := x.beginAtRecoveryPoint()
	if err != nil {
		return err
	}
	if _, err := x.adoptedFile(); err != nil {
		return err
	}
	for _, s := range segments {
		x.addAll(journaled) // they may fill the end of the previous segment
		if s.Base > x.summary.End {
			break
		}
		end, err := s.EachBatch(x.t, position, s.Size, func(b record.Batch, _ int64) (bool, error) {
			isIntact := record.Check(b) == nil
			if isIntact && s.Continues(b, x.summary.End) {
				x.summary.End = b.BaseOffset()
			}
			return isIntact && x.add(b), nil
		})
		if next := x.Segments.Next(s); next != nil {
			x.summary.End = s.AfterLastHole(end, x.summary.End, next.Base)
		}
		if err == nil && s.File != 0 {
			err = s.Sync(x.t)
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
	text, err := x.read(epochs.File) // all records were deleted, or the point has no epoch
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
	if _, _, err := x.readPoint(); err != nil {
		return nil, 0, err
	}
	p, s := x.Point, &x.summary
	segments = x.Segments.Snapshot()
	s.Start, s.End = p.Start, p.Start
	if len(segments) == 0 {
		return nil, 0, nil
	}
	beforeRevived := x.segmentBeyondPoint()
	for len(segments) > 1 && segments[1].Base <= p.Offset && segments[0] != beforeRevived {
		segments = segments[1:]
	}
	first := segments[0]
	switch {
	case x.HasPoint && first.Base > p.Offset && p.Offset <= p.Start: // the name of the oldest segment was not durable
	case !x.HasPoint || first.Base > p.Offset:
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
	if len(x.listedSnapshots) == 0 {
		return nil
	}
	file, err := x.read(producers.SnapshotName(slices.Max(x.listedSnapshots)))
	if known, damage := producers.Decode(file); damage == nil {
		for _, p := range known.Describe() {
			x.summary.MaxProducerID = max(x.summary.MaxProducerID, p.ID)
		}
	}
	return err
}
