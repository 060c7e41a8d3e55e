package compact

import (
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"path"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/diskio"
)

// FileName is the name of the file with the Point of a log that is or was compacted:
//
//	int64 first dirty | int64 compacted | int64 purged | int64 horizon | uint32 CRC-32C
//
// If it is missing or damaged, the whole log is dirty, and the rest is derived from the batches.
const FileName = "cleaner-checkpoint"

const pointSize = 4 * 8 // without the CRC

var be = binary.BigEndian

// Point says what compaction has done to a log. It is safe for FirstDirty to be too low, and for
// Compacted and Purged to be too high. So the first is saved after segments are replaced, and the
// others before.
type Point struct {
	FirstDirty int64 // the records below have removed all earlier ones of their keys
	Compacted  int64 // the batches from here on are as they were produced
	Purged     int64 // no tombstone or marker from here on was removed because it had expired
	Horizon    int64 // when the next tombstone or marker below FirstDirty expires, in ms
}

func (p *Point) fields() []*int64 {
	return []*int64{&p.FirstDirty, &p.Compacted, &p.Purged, &p.Horizon}
}

// State is the Point of a log, and its file.
type State struct {
	Point
	dir     string
	policy  *Policy
	saved   Point // on disk, if isSaved
	isSaved bool
	hasFile bool   // there is a file, perhaps a damaged one
	purgeID uint64 // 0: not drawn yet
}

// NewState returns the state of a log in a directory that was never compacted.
func NewState(dir string, policy *Policy) State { return State{dir: dir, policy: policy} }

// Load reads the file, which the directory lists. It reports false if the file is damaged.
func (s *State) Load(t *env.Task) (isIntact bool, err error) {
	s.hasFile = true
	b, err := diskio.ReadFile(t, path.Join(s.dir, FileName))
	if err != nil && !errors.Is(err, env.ErrNotExist) {
		return false, err
	}
	if len(b) != pointSize+4 || diskio.Checksum(b[:pointSize]) != be.Uint32(b[pointSize:]) {
		return false, nil
	}
	for i, x := range s.fields() {
		*x = int64(be.Uint64(b[8*i:]))
	}
	s.saved, s.isSaved = s.Point, true
	return true, nil
}

// Save durably writes the Point if it has changed. The caller excludes checkpoints.
func (s *State) Save(t *env.Task) error {
	p := s.Point
	if !s.isUsed() || (s.isSaved && s.saved == p) {
		return nil
	}
	var b []byte
	for _, x := range p.fields() {
		b = be.AppendUint64(b, uint64(*x))
	}
	err := diskio.ReplaceFile(t, path.Join(s.dir, FileName), be.AppendUint32(b, diskio.Checksum(b)))
	s.saved, s.isSaved, s.hasFile = p, err == nil, true
	return err
}

// isUsed reports whether the log is or was compacted.
func (s *State) isUsed() bool { return s.policy.Compact || s.hasFile || s.Compacted > 0 }

// MustBeDerived reports whether the log is or was compacted, and has no intact file. All its batches then
// have to be passed to Observe.
func (s *State) MustBeDerived() bool { return s.isUsed() && !s.isSaved }

// isCompacted reports whether compaction has changed a batch. In other logs an empty batch stands for
// lost records.
func (s *State) isCompacted(b record.Batch) bool {
	return b.IsSparse() && (b.HasDeleteHorizon() || s.isUsed())
}

// HasRewritten reports whether compaction has removed records of a batch, or given it a delete horizon.
func (s *State) HasRewritten(b record.Batch) bool {
	return s.isCompacted(b) || (s.isUsed() && b.HasDeleteHorizon())
}

// Observe updates the state for a batch that another replica or an earlier process may have compacted. A
// batch keeps its delete horizon when its tombstones are removed, and so does a gap.
func (s *State) Observe(b record.Batch) {
	if !s.isCompacted(b) {
		return
	}
	s.Compacted = max(s.Compacted, b.NextOffset())
	if b.HasDeleteHorizon() {
		s.Purged, s.purgeID = max(s.Purged, b.NextOffset()), 0
	}
}

// ObserveUnreadable updates the state for batches below an offset that cannot be read: compaction may have
// done anything to them.
func (s *State) ObserveUnreadable(end, highWatermark int64) {
	s.Compacted, s.Purged = max(s.Compacted, end), max(s.Purged, min(end, highWatermark))
}

// PurgeID returns 0 if no expired tombstone or marker was removed at or after an offset. Otherwise it returns
// a random id that changes whenever more are removed.
func (s *State) PurgeID(offset int64, random *rand.Rand) uint64 {
	if offset >= s.Purged {
		return 0
	}
	for s.purgeID == 0 {
		s.purgeID = random.Uint64()
	}
	return s.purgeID
}

// LowerFirstDirty durably makes the log dirty from an offset on, before other records get these offsets.
func (s *State) LowerFirstDirty(t *env.Task, offset int64) error {
	before := s.FirstDirty
	if before <= offset {
		return nil
	}
	s.FirstDirty = offset
	err := s.Save(t)
	if err != nil {
		s.FirstDirty = before
	}
	return err
}

// Truncate records that the batches at or after an offset were removed.
func (s *State) Truncate(end int64) {
	if end < s.Compacted {
		s.Compacted, s.Purged, s.purgeID = end, min(s.Purged, end), 0
	}
}
