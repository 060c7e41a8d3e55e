package storage

import (
	"errors"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
	"odradek/node/storage/diskio"
	"odradek/node/storage/segment"
)

// cleanerFile has the cleanerPoint of a log that is or was compacted:
//
//	int64 first dirty | int64 compacted | int64 purged | int64 horizon | uint32 CRC-32C
//
// If it is missing or damaged, the whole log is dirty, and the rest is derived from the batches.
const (
	cleanerFile     = "cleaner-checkpoint"
	cleanerFileSize = 4*8 + 4
)

// cleanerPoint says what compaction has done to a log. It is safe for firstDirty to be too low, and
// for compacted and purged to be too high. So the first is saved after segments are replaced, and
// the others before.
type cleanerPoint struct {
	firstDirty int64 // the records below have removed all earlier ones of their keys
	compacted  int64 // the batches from here on are as they were produced
	purged     int64 // no tombstone or marker from here on was removed because it had expired
	horizon    int64 // when the next tombstone or marker below firstDirty expires, in ms
}

// cleanerState is the state of a log's compaction.
type cleanerState struct {
	cleanerPoint
	saved   cleanerPoint // on disk, if isSaved
	isSaved bool
	hasFile bool    // there is a cleanerFile, perhaps a damaged one
	purgeID uint64  // see Log.PurgeID; 0: not drawn yet
	idle    Backlog // of a log without files, see NewIdleLog
}

// Compacted returns the offset below which compaction may have changed the log, here or on the
// replica from which it was copied. Other replicas may have other batches there.
func (l *Log) Compacted() int64 { return l.cleaner.compacted }

// PurgeID returns 0 if no expired tombstone or marker was removed at or after an offset. Otherwise
// the records from there on may only be added to records that were read with the same id: others may
// need such a tombstone or marker. The id is random, and changes whenever more are removed.
func (l *Log) PurgeID(offset int64) uint64 {
	c := &l.cleaner
	if offset >= c.purged {
		return 0
	}
	for c.purgeID == 0 {
		c.purgeID = l.opts.Rand.Uint64()
	}
	return c.purgeID
}

// usesCleaner reports whether the log is or was compacted.
func (l *Log) usesCleaner() bool {
	return l.opts.Config.Compact || l.cleaner.hasFile || l.cleaner.compacted > 0
}

// isCompactedBatch reports whether compaction has changed a batch. In other logs an empty batch
// stands for lost records.
func (l *Log) isCompactedBatch(b record.Batch) bool {
	return b.IsSparse() && (b.HasDeleteHorizon() || l.usesCleaner())
}

// noteCompacted updates the state for a batch that another replica or an earlier process may have
// compacted. A batch keeps its delete horizon when its tombstones are removed, and so does a gap.
func (l *Log) noteCompacted(b record.Batch) {
	if !l.isCompactedBatch(b) {
		return
	}
	c := &l.cleaner
	c.compacted = max(c.compacted, b.NextOffset())
	if b.HasDeleteHorizon() && !mutant.On("C15") { // C15: a copy of a log does not know that it lacks tombstones
		c.purged, c.purgeID = max(c.purged, b.NextOffset()), 0
	}
}

// saveCleanerPoint durably writes the state if it has changed. The caller excludes checkpoints.
func (l *Log) saveCleanerPoint(t *env.Task) error {
	c, p := &l.cleaner, l.cleaner.cleanerPoint
	if !l.usesCleaner() || c.isSaved && c.saved == p {
		return nil
	}
	b := appendInt64s(nil, p.fields())
	err := diskio.ReplaceFile(t, l.segments.Path(cleanerFile), be.AppendUint32(b, diskio.Checksum(b)))
	c.saved, c.isSaved, c.hasFile = p, err == nil, true
	return err
}

func (p *cleanerPoint) fields() []*int64 {
	return []*int64{&p.firstDirty, &p.compacted, &p.purged, &p.horizon}
}

func appendInt64s(b []byte, fields []*int64) []byte {
	for _, x := range fields {
		b = be.AppendUint64(b, uint64(*x))
	}
	return b
}

func readInt64s(b []byte, fields []*int64) {
	for i, x := range fields {
		*x = int64(be.Uint64(b[8*i:]))
	}
}

// lowerFirstDirty durably makes the log dirty from an offset on, before other records get these
// offsets.
func (l *Log) lowerFirstDirty(t *env.Task, offset int64) error {
	before := l.cleaner.firstDirty
	if before <= offset || mutant.On("C10") { // KAFKA-3123: cleaning does not resume where the log was truncated
		return nil
	}
	l.cleaner.firstDirty = offset
	err := l.saveCleanerPoint(t)
	if err != nil {
		l.cleaner.firstDirty = before
	}
	return err
}

// truncate notes that the batches at or after an offset were removed.
func (c *cleanerState) truncate(end int64) {
	if end < c.compacted {
		c.compacted, c.purged, c.purgeID = end, min(c.purged, end), 0
	}
}

// readCleanerPoint reads the cleanerFile, if there is an intact one.
func (r *recovery) readCleanerPoint() error {
	c := &r.l.cleaner
	if c.hasFile = r.files[cleanerFile]; !c.hasFile {
		return nil
	}
	b, err := diskio.ReadFile(r.t, r.l.segments.Path(cleanerFile))
	if err != nil && !errors.Is(err, env.ErrNotExist) {
		return err
	}
	if end := cleanerFileSize - 4; len(b) != cleanerFileSize || diskio.Checksum(b[:end]) != be.Uint32(b[end:]) {
		r.report.Rebuilt, r.changed = append(r.report.Rebuilt, cleanerFile), true
		return nil
	}
	readInt64s(b, c.fields())
	c.saved, c.isSaved = c.cleanerPoint, true
	return nil
}

// finishCleanerPoint makes the state fit the recovered log.
func (r *recovery) finishCleanerPoint() error {
	l := r.l
	if l.usesCleaner() && !l.cleaner.isSaved {
		if err := r.deriveCleanerPoint(); err != nil {
			return err
		}
	}
	l.cleaner.truncate(l.end)
	return l.lowerFirstDirty(r.t, l.end)
}

// deriveCleanerPoint reads the headers of the batches below the recovery point. The others were read
// before.
func (r *recovery) deriveCleanerPoint() error {
	l := r.l
	for s := range l.segments.All() {
		if s.Base >= l.points.Saved.Offset {
			break
		}
		r.changed = true
		err := s.EachHeader(r.t, 0, s.Size, func(b record.Batch, _ int64) bool {
			l.noteCompacted(b)
			return true
		})
		if c := &l.cleaner; segment.IsCorrupt(err) { // the rest of the segment is unknown
			c.compacted, c.purged = max(c.compacted, s.End), max(c.purged, min(s.End, l.highWatermark))
		} else if err != nil {
			return err
		}
	}
	return nil
}
