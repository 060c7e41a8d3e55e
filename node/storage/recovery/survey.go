package recovery

import (
	"cmp"
	"errors"
	"path"
	"slices"
	"strings"

	"odradek/node/env"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/compact"
	"odradek/node/storage/diskio"
	"odradek/node/storage/epochs"
	"odradek/node/storage/loss"
	"odradek/node/storage/producers"
	"odradek/node/storage/segment"
)

// survey reads the files of a log into the state, and returns findings about them. This file has the
// directory and its small files.
type survey struct {
	*state
	summaries       segment.Summaries // the listing has no sizes for these segments
	listedSnapshots []int64           // their offsets, ascending
	hasEpochs       bool              // their file was usable, or there is nothing to derive them from
	savedEpochs     epochs.Cache      // below the recovery point, according to their file
	wrongEpochs     map[int64]bool    // positions in the segment that is scanned, see epochOrder
}

// newSurvey returns a survey of files that no log has open. It loads no indexes. The caller closes its
// segments.
func newSurvey(t *env.Task, o Options) survey {
	point := &checkpoint.Point{}
	list := segment.NewList(segment.Options{Dir: o.Dir, TopicID: o.TopicID, Point: point})
	parts := Parts{Point: point, Segments: list}
	return survey{state: &state{Options: o, Parts: parts, t: t}}
}

// finding is the evidence about a subject, with the details that actions need.
type finding struct {
	subject  subject
	evidence evidence

	name     string // of a file
	data     []byte // content of the file, or the batch
	segment  *segment.Segment
	position int64 // in the segment
	damage   segment.Damage
}

// withReplicas returns the fact that there are other replicas, if there are.
func (s *survey) withReplicas() evidence { return when(s.Repairable, repairable) }

// list lists the directory.
func (s *survey) list() error {
	done := s.t.Do(env.Disk{Kind: env.List, Path: s.Dir, To: s.summaries.FirstOtherName()})
	s.entries, s.isStale = done.Entries, false
	return done.Err
}

// listWithSummaries is list for a caller that takes the older segments from their summaries.
func (s *survey) listWithSummaries() (err error) {
	s.summaries, err = s.Segments.ReadSummaries(s.t)
	if err != nil {
		return err
	}
	return s.list()
}

// refresh lists the directory again if apply has changed it.
func (s *survey) refresh() error {
	if !s.isStale {
		return nil
	}
	return s.list()
}

// read returns the content of a small file.
func (s *survey) read(name string) ([]byte, error) {
	return diskio.ReadFile(s.t, path.Join(s.Dir, name))
}

// directory finds out whether the log has a directory.
func (s *survey) directory() ([]finding, error) {
	err := s.listWithSummaries()
	if errors.Is(err, env.ErrNotExist) {
		return []finding{{subject: directory, evidence: missing | when(s.Expected.HasRecords(), inManifest)}}, nil
	}
	s.Exists = err == nil
	return nil, err
}

// swap finds a swap of the cleaner that a crash has interrupted. It returns an error for files of a newer
// version, before anything is done to them.
func (s *survey) swap() ([]finding, error) {
	if err := s.refresh(); err != nil {
		return nil, err
	}
	if err := CheckVersions(s.Dir, s.entries); err != nil {
		return nil, err
	}
	for _, e := range s.entries {
		if _, ok := segment.ParseSwapName(e.Name); ok {
			return []finding{{subject: file, evidence: swapFile, name: e.Name}}, nil
		}
	}
	return nil, nil
}

// listedFiles takes the segments and snapshots from the listing, and finds the flag of an earlier loss.
func (s *survey) listedFiles() ([]finding, error) {
	if err := s.refresh(); err != nil {
		return nil, err
	}
	s.loadEntries()
	if err := s.Segments.ApplySummaries(s.summaries); err != nil {
		return nil, err
	}
	return []finding{{subject: directory, evidence: when(s.files[loss.FlagFile], flagged)}}, nil
}

// loadEntries sorts the files of the listing.
func (s *survey) loadEntries() {
	s.Segments.Load(s.entries)
	s.files = map[string]bool{}
	for _, e := range s.entries {
		if !strings.HasPrefix(e.Name, "0") {
			s.files[e.Name] = true
		}
		if offset, ok := segment.ParseFileName(e.Name, producers.SnapshotSuffix); ok {
			s.listedSnapshots = append(s.listedSnapshots, offset)
		}
	}
	slices.Sort(s.listedSnapshots)
}

// smallFile returns the finding about a file whose content can be derived from the records.
func smallFile(name string, isDamaged bool) finding {
	return finding{subject: file, evidence: when(isDamaged, unreadable), name: name}
}

// adoptedFile reads which segments may have holes. Without it they are damaged ranges.
func (s *survey) adoptedFile() ([]finding, error) {
	isDamaged, err := s.Segments.LoadAdopted(s.t, func(name string) bool { return s.files[name] })
	if !isDamaged {
		return nil, err
	}
	return []finding{{subject: file, evidence: unreadable | hint, name: segment.AdoptedFile}}, nil
}

// cleanerFile reads the state of compaction.
func (s *survey) cleanerFile() ([]finding, error) {
	if !s.files[compact.FileName] {
		return nil, nil
	}
	isIntact, err := s.Cleaner.Load(s.t)
	return []finding{smallFile(compact.FileName, !isIntact)}, err
}

// pointFile reads the recovery point.
func (s *survey) pointFile() ([]finding, error) {
	content, isDamaged, err := s.readPoint()
	if err != nil {
		return nil, err
	}
	first := s.Segments.First()
	e := when(s.HasPoint, hasPoint) |
		when(first != nil, hasSegments) |
		when(first == nil || s.Point.Start > first.Base, onlyStart) |
		when(s.Expected.End > 0, inManifest)
	return []finding{smallFile(checkpoint.PointFile, isDamaged), {subject: pointFile, evidence: e, data: content}}, nil
}

// readPoint sets the recovery point from its file, if there is one. It reports whether any slot is damaged.
func (s *survey) readPoint() (content []byte, isDamaged bool, err error) {
	if !s.files[checkpoint.PointFile] {
		return nil, false, nil
	}
	content, err = s.read(checkpoint.PointFile)
	*s.Point, s.HasPoint, isDamaged = checkpoint.Parse(content)
	s.HighWatermark = s.Point.HighWatermark
	return content, isDamaged, err
}

// topicID finds out which topic the directory belongs to. Without a segment an id counts as missing: it
// may be only in the page cache, and must be durable before there are records.
func (s *survey) topicID() ([]finding, error) {
	if err := s.readTopicID(); err != nil || s.TopicID.IsZero() {
		return nil, err
	}
	id := s.FoundTopic
	isOther := !id.IsZero() && id != s.TopicID
	e := when(isOther, otherTopic) | when(id.IsZero() || s.Segments.Len() == 0, missing)
	return []finding{{subject: topicID, evidence: e}}, nil
}

// readTopicID sets FoundTopic from the MetadataFile, or to PreviousTopic if that has no valid id and there
// are records.
func (s *survey) readTopicID() error {
	if s.files[MetadataFile] {
		content, err := s.read(MetadataFile)
		if err != nil {
			return err
		}
		s.FoundTopic = parseMetadata(content, s.TopicID)
	}
	if s.FoundTopic.IsZero() && s.Segments.Len() > 0 {
		s.FoundTopic = s.PreviousTopic
	}
	return nil
}

// leftovers finds the files of interrupted work. The list of segments is complete now, so that their ends
// and the start of the log are known.
func (s *survey) leftovers() (found []finding, _ error) {
	list := s.Segments
	list.SetEnds()
	list.Start = s.Point.Start
	for _, e := range s.entries {
		if s.isLeftover(e.Name) {
			found = append(found, finding{subject: file, evidence: leftover, name: e.Name})
		}
	}
	if first := list.First(); first != nil {
		list.Start = max(list.Start, first.Base)
		found = append(found,
			finding{subject: file, evidence: when(first.Sealed && first.End <= list.Start, beforeStart)})
	}
	return found, nil
}

// isLeftover reports whether a file is temporary, or an index without a segment.
func (s *survey) isLeftover(name string) bool {
	if strings.HasSuffix(name, diskio.TmpSuffix) {
		return true
	}
	for _, suffix := range []string{segment.IndexSuffix, segment.TimeSuffix, segment.AbortedSuffix} {
		if base, ok := segment.ParseFileName(name, suffix); ok {
			return !s.Segments.Has(base)
		}
	}
	return false
}

// epochFile reads the leader epochs. If the file is missing or damaged, scanStart derives them.
func (s *survey) epochFile() ([]finding, error) {
	if !s.files[epochs.File] {
		s.hasEpochs = s.Segments.Len() == 0 || !s.HasPoint
		return nil, nil
	}
	content, err := s.read(epochs.File)
	if err != nil {
		return nil, err
	}
	saved, err := epochs.Parse(content)
	s.hasEpochs = err == nil && !s.Point.Contradicts(saved)
	if s.hasEpochs {
		*s.Epochs, s.savedEpochs = *saved, *saved.CopyBelow(s.Point.Offset)
	}
	return []finding{smallFile(epochs.File, !s.hasEpochs)}, nil
}

// summaryFile returns segment.ErrWrongSummary unless the summaries belong to these records. The scan needs the real
// sizes, and a copy from before a truncation has another leader epoch.
func (s *survey) summaryFile() ([]finding, error) {
	x := s.summaries
	hasOtherEpoch := x.End > s.Segments.Start && s.Epochs.EpochAt(x.End-1) != x.LastEpoch
	if s.hasSummariesPastPoint() || hasOtherEpoch {
		return nil, s.Segments.RejectSummaries()
	}
	return nil, nil
}

// hasSummariesPastPoint reports whether a segment with a summary does not end before the recovery point.
func (s *survey) hasSummariesPastPoint() bool {
	return s.summaries.End > 0 && s.summaries.End >= s.Point.Offset
}

// staleSnapshots finds the producer snapshots after the end of the log. Other records will have these offsets.
func (s *survey) staleSnapshots() (found []finding, _ error) {
	for _, offset := range s.listedSnapshots {
		if offset <= s.End {
			s.Snapshots.Add(offset)
		} else {
			found = append(found, finding{subject: file, evidence: afterEnd, name: producers.SnapshotName(offset)})
		}
	}
	return found, nil
}

// end compares the end that the scan has found with the recovery point.
func (s *survey) end() ([]finding, error) {
	start := s.Segments.Start
	e := when(s.End < start, belowStart) |
		when(s.HasPoint && s.End < s.Point.Offset, belowPoint) |
		when(max(s.End, start) < s.HighWatermark, belowHighWatermark) // it was synced when it was saved
	return []finding{{subject: logEnd, evidence: e}}, nil
}

// manifestEntry compares the recovered log with its entry in the manifest. An older copy of the files is
// consistent in itself. It is shorter, or has records of another leader epoch, which were truncated later.
//
// A log is listed after its first segment is durable. Without a segment and a recovery point it has lost
// all files.
func (s *survey) manifestEntry() ([]finding, error) {
	listed, synced := s.Expected, min(s.End, s.Point.Offset)
	hasOther := s.hasOtherEpoch(listed.End, listed.NextEpoch) ||
		s.hasOtherEpoch(synced, s.savedEpochs.EpochAt(synced-1)+1)
	e := when(listed.CommitUnknown && s.Segments.Len() == 0 && !s.HasPoint, noFiles) |
		when(hasOther, otherEpoch) |
		when(s.End < listed.End, belowManifest) |
		s.withReplicas()
	return []finding{{subject: manifestEntry, evidence: e}}, nil
}

// hasOtherEpoch reports whether the log has an intact record before an offset, and its leader epoch is not
// nextEpoch-1. It reports false if nextEpoch is 0.
func (s *survey) hasOtherEpoch(offset int64, nextEpoch int32) bool {
	if nextEpoch == 0 || offset <= s.Segments.Start || offset > s.End {
		return false
	}
	_, damage := s.Segments.IntactLimit(offset-1, offset)
	return damage == nil && s.Epochs.EpochAt(offset-1)+1 != nextEpoch
}

// smallRecoveryBytes is how many bytes are cheaper to read again at the next start than to checkpoint now.
const smallRecoveryBytes = 16 << 10

// wholeLog sums up the recovery. A segment that begins at the recovery point does not count as closed
// cleanly: it may be new, and its directory entry not durable. If it is empty, and the last checkpoint has seen it,
// another checkpoint would write the same files again.
func (s *survey) wholeLog() ([]finding, error) {
	active := s.Segments.Active()
	isClean := s.HasPoint && !s.changed && (active == nil || active.Base < s.Point.Offset)
	wasIntact := s.HasPoint && !s.HasLoss() && s.TruncatedBytes == 0 && len(s.Rebuilt) == 0 && len(s.Damaged) == 0
	limit := cmp.Or(s.t.Out().Knobs.SmallRecoveryBytes, smallRecoveryBytes)
	hasFewBytes := s.RecoveredBytes > 0 && s.RecoveredBytes <= limit
	hasEmptyTail := !s.changed && s.RecoveredBytes == 0 && s.Point.Position == 0
	e := when(isClean, closedCleanly) |
		when(s.Segments.StateIncomplete(), incomplete) |
		when(wasIntact && (hasFewBytes || hasEmptyTail), smallTail)
	return []finding{{subject: wholeLog, evidence: e}}, nil
}
