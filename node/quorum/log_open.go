package quorum

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"path"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/diskio"
)

// readChunkBytes is the size of one read of the log.
const readChunkBytes = 1 << 20

// newMetadataLog returns a log that is not open yet. Retention never deletes a segment of it.
func newMetadataLog(o Options) *metadataLog {
	l := &metadataLog{dir: o.Dir, config: storage.DefaultConfig(), history: cmp.Or(o.History, &History{})}
	l.config.RetentionMs, l.config.RetentionBytes, l.config.SegmentMs = -1, -1, math.MaxInt64
	l.config.SegmentBytes = cmp.Or(o.SegmentBytes, l.config.SegmentBytes)
	return l
}

// readCheckpoint reads the latest checkpoint, or else the candidate, if there is one.
func (l *metadataLog) readCheckpoint(t *env.Task) error {
	files, err := diskio.List(t, l.dir)
	if err != nil {
		return err
	}
	names := checkpointsIn(files)
	if len(names) == 0 {
		return l.readCandidate(t, files)
	}
	last := names[len(names)-1]
	file, err := diskio.ReadFile(t, path.Join(l.dir, last))
	if err != nil {
		return err
	}
	offset, epoch, _ := parseCheckpointName(last)
	l.entries.snapshot, err = parseCheckpoint(offset, epoch, file)
	if err != nil {
		return fmt.Errorf("%w: %s: %w", ErrLost, last, err)
	}
	return nil
}

// checkHasCheckpoint returns ErrLost if the log has records, but no checkpoint.
func (l *metadataLog) checkHasCheckpoint() error {
	if l.entries.snapshot == nil && l.segments.End() > 0 {
		return fmt.Errorf("%w: no checkpoint for a log of %d records", ErrLost, l.segments.End())
	}
	return nil
}

// open opens the segments. onDurable is called whenever more of them is durable.
func (l *metadataLog) open(
	t *env.Task, tasks *taskRunner, random *rand.Rand, onDurable func(env.Time, *env.Outbox),
) error {
	l.tasks, l.onDurable = tasks, onDurable
	segments, report, err := storage.Open(t, storage.Options{
		Dir: l.dir, Config: &l.config, Owner: l, Tasks: tasks.tasks, Rand: random,
		Repairable: true, // keeps the records after a damaged one: they may be the last copy
	})
	if err != nil {
		return fmt.Errorf("metadata log: %w", err)
	}
	if report.HasLoss() {
		return fmt.Errorf("%w: records that had been synced are missing", ErrLost)
	}
	if damaged := segments.DamagedRanges(); len(damaged) > 0 {
		return fmt.Errorf("%w: offsets %d to %d cannot be read", ErrLost, damaged[0].From, damaged[0].To-1)
	}
	report.Log(t.Out(), l.dir)
	l.segments = segments
	return nil
}

// readEntries reads the log after the checkpoint into memory. If the process ended while a leader's
// snapshot was being installed, the log does not continue the checkpoint; it is then reset to the
// checkpoint's end.
func (l *metadataLog) readEntries(t *env.Task) error {
	head := l.entries.startOffset()
	if c := l.entries.snapshot; c != nil && l.segments.Start() <= head && !l.continues(c) {
		if err := l.reset(t, head); err != nil {
			return err
		}
	}
	if l.segments.Start() > head {
		return fmt.Errorf("%w: the log starts at offset %d, after the end of the checkpoint at %d",
			ErrLost, l.segments.Start(), head)
	}
	for at := head; at < l.segments.End(); at = l.entries.endOffset() {
		b, err := l.readBatches(t, at)
		switch {
		case err == nil:
			err = l.addBatches(b)
		case storage.IsDamage(err): // recovery reads only the last segment
			err = fmt.Errorf("%w: %w", ErrLost, err)
		}
		if err != nil {
			return fmt.Errorf("metadata log at offset %d: %w", at, err)
		}
		if l.entries.endOffset() <= at {
			return fmt.Errorf("%w: no batch at offset %d in %d bytes", ErrLost, at, len(b))
		}
	}
	return nil
}

// continues reports whether the log starts at the end of a checkpoint, or contains the
// checkpoint's last record with the same epoch.
func (l *metadataLog) continues(c *checkpoint) bool {
	switch {
	case c.offset == l.segments.Start():
		return true
	case c.offset > l.segments.End() || c.offset < l.segments.Start():
		return false
	}
	return l.segments.Epochs().EpochAt(c.offset-1) == c.epoch
}

// readBatches reads batches from an offset on. The last one may be incomplete.
func (l *metadataLog) readBatches(t *env.Task, at int64) ([]byte, error) {
	size := cmp.Or(t.Out().Knobs.QuorumReadBytes, readChunkBytes)
	slice, err := l.segments.Reader().ReadSlow(t, at, size, l.segments.End(), true)
	if err != nil {
		return nil, err
	}
	return slice.ReadAll(t)
}

// addBatches adds complete batches of the log to the entries in memory.
func (l *metadataLog) addBatches(b []byte) error {
	for batch, err := range record.Batches(b) {
		if errors.Is(err, record.ErrTruncated) {
			return nil
		}
		err = cmp.Or(err, checkBatch(batch, uint64(batch.PartitionLeaderEpoch())))
		if err != nil {
			return fmt.Errorf("%w: %w", ErrLost, err)
		}
		if batch.BaseOffset() != l.entries.endOffset() {
			return fmt.Errorf("%w: batch at offset %d, expected %d",
				ErrLost, batch.BaseOffset(), l.entries.endOffset())
		}
		e, err := newEntry(l.entries.last()+1, batch)
		if err != nil {
			return fmt.Errorf("%w: %w", ErrLost, err)
		}
		l.entries.list = append(l.entries.list, e)
	}
	return nil
}
