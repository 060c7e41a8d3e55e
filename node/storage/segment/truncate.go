package segment

import (
	"fmt"
	"slices"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/diskio"
)

// Truncate truncates a segment and its file at an offset, and seals it. The next batch
// begins a new file, because a fetch response that is being sent may still refer to the removed
// bytes. An empty segment stays open: none of its bytes were readable, and a new file would have its name.
func (s *Segment) Truncate(t *env.Task, to int64) error {
	if err := s.Open(t); err != nil {
		return err
	}
	if reset := t.Do(env.Disk{Kind: env.Reset, File: s.File}); reset.Err != nil {
		return fmt.Errorf("truncate segment %d: %w", s.Base, reset.Err)
	}
	if err := s.LoadIndexes(t); err != nil {
		return err
	}
	position, err := s.PositionOf(t, to)
	if err != nil {
		return err
	}
	largest, first, readErr := s.timestampsBelow(t, position)
	if err := s.cutOpenFile(t, position); err != nil {
		return err
	}
	if diskio.IsDeviceError(s.dir.StopErr) {
		return s.dir.StopErr // an earlier sync of the file has failed, so that this one proves nothing
	}
	if readErr == nil {
		s.maxTimestamp, s.firstTimestamp = largest, first // with the end, or a lookup would search a removed record
	}
	s.offsetIndex.Truncate(position)
	s.timeIndex.Truncate(to - s.Base)
	s.Size, s.End, s.Written, s.Synced = position, to, to, to
	s.Sealed = to > s.Base
	s.savedOffsetEntries = min(s.savedOffsetEntries, s.offsetIndex.Len())
	s.savedTimeEntries = min(s.savedTimeEntries, s.timeIndex.Len())
	s.bytesSinceEntry = 0
	s.Truncations++
	s.truncateDamage()
	return readErr
}

// timestampsBelow reads the largest timestamp of the batches before a position, and that of the first one.
func (s *Segment) timestampsBelow(t *env.Task, end int64) (largest record.TimestampOffset, first int64, err error) {
	largest, first = record.NoTimestampOffset(), int64(record.NoTimestamp)
	err = s.EachHeader(t, 0, end, func(b record.Batch, _ int64) bool {
		if first == record.NoTimestamp {
			first = b.MaxTimestamp()
		}
		if b.Count() > 0 {
			largest.Observe(b.MaxTimestamp(), b.LastOffset()-s.Base)
		}
		return true
	})
	return largest, first, err
}

// truncateDamage removes damaged ranges past the end of a truncated segment.
func (s *Segment) truncateDamage() {
	s.Damaged = slices.DeleteFunc(s.Damaged, func(d Damage) bool { return d.From >= s.End })
	for i := range s.Damaged {
		d := &s.Damaged[i]
		d.To, d.EndPosition = min(d.To, s.End), min(d.EndPosition, s.Size)
	}
}

// CutFile truncates the file at a position, and syncs it. It changes no field of the segment except File.
func (s *Segment) CutFile(t *env.Task, position int64) error {
	if err := s.Open(t); err != nil {
		return err
	}
	return s.cutOpenFile(t, position)
}

func (s *Segment) cutOpenFile(t *env.Task, position int64) error {
	cut := env.Disk{Kind: env.Truncate, File: s.File, Off: position}
	if err := diskio.DoInOrder(t, cut, env.Disk{Kind: env.Sync, File: s.File}); err != nil {
		return fmt.Errorf("truncate segment %d: %w", s.Base, err)
	}
	return nil
}

// remove closes and deletes the files of a segment that is no longer part of the log.
func (s *Segment) remove(t *env.Task) error {
	s.Removed = true
	s.dir.Cache.remove(s)
	if s.File != 0 {
		t.Do(env.Disk{Kind: env.Close, File: s.File})
	}
	for _, suffix := range s.Suffixes() {
		if done := t.Do(env.Disk{Kind: env.Remove, Path: s.Path(suffix)}); done.Err != nil {
			return fmt.Errorf("remove segment %d: %w", s.Base, done.Err)
		}
	}
	return nil
}
