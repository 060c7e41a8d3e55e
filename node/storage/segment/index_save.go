package segment

import (
	"errors"
	"slices"

	"odradek/node/env"
	"odradek/node/storage/diskio"
)

// Unsaved is the part of a segment that a checkpoint saves: the records up to End, and the index entries that are
// not in the files yet.
type Unsaved struct {
	Segment                    *Segment
	End                        int64
	offsetEntries, timeEntries []byte
}

// Unsaved returns a copy of what is not saved of the segments that have records past the recovery point.
func (l *List) Unsaved() (all []Unsaved) {
	for _, s := range l.segments {
		if s.End > l.dir.Point.Offset {
			s.indexMaxTimestamp()
			offsets, times := s.offsetIndex.Bytes(s.savedOffsetEntries), s.timeIndex.Bytes(s.savedTimeEntries)
			all = append(all, Unsaved{s, s.End, slices.Clone(offsets), slices.Clone(times)})
		}
	}
	return all
}

// WriteIndexes durably adds the entries to the index files.
func (u Unsaved) WriteIndexes(t *env.Task) error {
	s := u.Segment
	if err := s.saveIndex(t, IndexSuffix, u.offsetEntries, int64(s.savedOffsetEntries*offsetEntrySize)); err != nil {
		return err
	}
	return s.saveIndex(t, TimeSuffix, u.timeEntries, int64(s.savedTimeEntries*timeEntrySize))
}

// SetSaved records that the files have the entries. The segment must not have been truncated since they were copied.
func (u Unsaved) SetSaved() {
	u.Segment.savedOffsetEntries += len(u.offsetEntries) / offsetEntrySize
	u.Segment.savedTimeEntries += len(u.timeEntries) / timeEntrySize
}

// saveIndex writes index entries from a byte position on, and truncates what follows. A file is
// replaced as a whole or appended to, never rewritten in place: below the recovery point it may be
// the only copy of the index.
func (s *Segment) saveIndex(t *env.Task, suffix string, entries []byte, at int64) error {
	file := s.Path(suffix)
	if at == 0 {
		return diskio.WriteAndRename(t, file, entries)
	}
	id := t.Out().NewFile()
	return diskio.RunFileOps(t, file, id, []env.Disk{
		{Kind: env.Open, File: id, Path: file, Flags: env.Create},
		{Kind: env.Truncate, File: id, Off: at},
		{Kind: env.Write, File: id, Off: at, Data: entries},
		{Kind: env.Sync, File: id},
	})
}

// saveRebuiltIndexes writes rebuilt indexes to their files. On a full disk the next start has to
// rebuild them again.
func (s *Segment) saveRebuiltIndexes(t *env.Task, index, times []byte) error {
	if s.dir.StopErr != nil || s.Removed { // a cleaned segment may have its name now
		return nil
	}
	if s.isSavingRebuilt { // another task has rebuilt the same, and uses the temporary files
		return nil
	}
	s.isSavingRebuilt = true
	s.dir.Writers++
	defer func() {
		s.isSavingRebuilt = false
		s.dir.Writers--
	}()
	err := s.saveIndex(t, IndexSuffix, index, 0)
	if err == nil {
		err = s.saveIndex(t, TimeSuffix, times, 0)
	}
	if errors.Is(err, env.ErrNoSpace) {
		return nil
	}
	return err
}
