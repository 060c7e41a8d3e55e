package producers

import (
	"errors"
	"fmt"
	"path"
	"slices"

	"odradek/node/env"
	"odradek/node/storage/diskio"
)

// SnapshotSuffix ends the name of a snapshot file, after the offset in 20 digits.
const SnapshotSuffix = ".snapshot"

// keptSnapshots is how many snapshots RemoveOld keeps: the latest one may be damaged.
const keptSnapshots = 2

// Snapshots is the set of snapshot files in the directory of a log. The one at an offset has the
// State after all batches below it.
type Snapshots struct {
	Dir     string
	offsets []int64 // ascending
}

// SnapshotName returns the name of the file with the snapshot at an offset.
func SnapshotName(offset int64) string { return fmt.Sprintf("%020d%s", offset, SnapshotSuffix) }

// Add records that the directory has a snapshot at an offset.
func (s *Snapshots) Add(offset int64) {
	if i, found := slices.BinarySearch(s.offsets, offset); !found {
		s.offsets = slices.Insert(s.offsets, i, offset)
	}
}

// Write writes a result of State.Encode for an offset below which all records are durable or deleted.
// The file is durable after the next sync of the directory.
func (s *Snapshots) Write(t *env.Task, offset int64, snapshot []byte) error {
	if err := diskio.WriteAndRename(t, path.Join(s.Dir, SnapshotName(offset)), snapshot); err != nil {
		return err
	}
	s.Add(offset)
	return nil
}

// Latest returns the latest intact snapshot at or below end, or an empty state at offset 0. It skips
// one with open transactions below the offset that purged returns: compaction may have removed their
// markers.
func (s *Snapshots) Latest(t *env.Task, end int64, purged func() int64) (p *State, offset int64, err error) {
	for _, offset := range slices.Backward(slices.Clone(s.offsets)) {
		if offset > end {
			continue
		}
		b, err := diskio.ReadFile(t, path.Join(s.Dir, SnapshotName(offset)))
		if err != nil && !errors.Is(err, env.ErrNotExist) {
			return nil, 0, err
		}
		if p, err := Decode(b); err == nil && (len(p.open) == 0 || offset >= purged()) {
			return p, offset, nil
		}
	}
	return New(), 0, nil
}

// LatestOffset returns the offset of the latest snapshot at or below end, or 0.
func (s *Snapshots) LatestOffset(end int64) int64 {
	if i, _ := slices.BinarySearch(s.offsets, end+1); i > 0 {
		return s.offsets[i-1]
	}
	return 0
}

// RemoveOld removes all snapshots except the latest two, and the latest one that no truncation can remove, because it
// is at or below the offset committed.
func (s *Snapshots) RemoveOld(t *env.Task, committed int64) error {
	kept := s.LatestOffset(committed)
	for _, offset := range slices.Clone(s.offsets[:max(len(s.offsets)-keptSnapshots, 0)]) {
		if offset == kept {
			continue
		}
		s.offsets = slices.DeleteFunc(s.offsets, func(x int64) bool { return x == offset })
		if err := diskio.Remove(t, s.Dir, SnapshotName(offset)); err != nil {
			return err
		}
	}
	return nil
}

// RemoveAfter removes the snapshots above a new end of the log: other records will have these offsets.
func (s *Snapshots) RemoveAfter(t *env.Task, end int64) error {
	for n := len(s.offsets); n > 0 && s.offsets[n-1] > end; n-- {
		if err := diskio.Remove(t, s.Dir, SnapshotName(s.offsets[n-1])); err != nil {
			return err
		}
		s.offsets = s.offsets[:n-1]
	}
	return nil
}
