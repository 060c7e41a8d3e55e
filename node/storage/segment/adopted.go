package segment

import (
	"encoding/binary"
	"math"
	"path"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/diskio"
)

// Kafka's cleaner leaves holes: offsets that no batch covers. In a segment of Odradek that would be damage. So a log
// lists the segments that it has adopted from Kafka, and only these may have holes:
//
//	Base | hole | batch | hole | batch | hole, only while the file has its adopted size | adopted End
//
// A missing or shortened file is therefore noticed as in any log. EachCovering fills holes with empty batches, so that
// followers, the object store and the cleaner get none.

// AdoptedFile is the name of the file with the Adopted of each such segment, and then a CRC-32C.
const AdoptedFile = "adopted-segments"

// AdoptedCopyFile is a copy of AdoptedFile, whose content cannot be derived from the records or other replicas.
const AdoptedCopyFile = "adopted-segments.copy"

// Adopted describes a segment as Kafka has left it. Its fields and their order are a format.
type Adopted struct {
	Base, End int64
	Size      int64 // in bytes
	Timestamp int64 // the age of its holes for retention, in ms
}

// EncodeAdopted returns the content of an AdoptedFile.
func EncodeAdopted(all []Adopted) []byte {
	b, _ := binary.Append(nil, be, all) // the type has a fixed size
	return be.AppendUint32(b, diskio.Checksum(b))
}

// LoadAdopted allows holes in the segments of the AdoptedFile, or else of its copy. isDamaged is true if one of them
// exists, and none is intact.
func (l *List) LoadAdopted(t *env.Task, exists func(name string) bool) (isDamaged bool, _ error) {
	for _, name := range []string{AdoptedFile, AdoptedCopyFile} {
		if !exists(name) {
			continue
		}
		file, err := diskio.ReadFile(t, path.Join(l.dir.Dir, name))
		if err != nil || l.applyAdopted(file) {
			return false, err
		}
		isDamaged = true
	}
	return isDamaged, nil
}

func (l *List) applyAdopted(file []byte) (isIntact bool) {
	end := len(file) - 4
	if end < 0 || diskio.Checksum(file[:end]) != be.Uint32(file[end:]) {
		return false
	}
	all := make([]Adopted, end/binary.Size(Adopted{}))
	if _, err := binary.Decode(file, be, all); err != nil {
		return false
	}
	for i, a := range all {
		if l.Has(a.Base) {
			l.At(a.Base).adopted = &all[i]
		}
	}
	return true
}

// MayHaveHoles reports whether the segment may have a hole at or after an offset.
func (s *Segment) MayHaveHoles(from int64) bool { return s.adopted != nil && from < s.adopted.End }

// Continues reports whether a batch may follow one that ends at an offset.
func (s *Segment) Continues(b record.Batch, end int64) bool {
	base := b.BaseOffset()
	return base == end || (base > end && s.MayHaveHoles(base-1))
}

// AfterLastHole returns the end of the hole that follows the last batch, at most limit. The batch ends at a position
// and at the offset end, which is the result if there is no hole.
func (s *Segment) AfterLastHole(position, end, limit int64) int64 {
	if s.adopted == nil || position != s.adopted.Size {
		return end
	}
	return max(end, min(s.adopted.End, limit))
}

// IsHole reports whether Kafka has removed all batches of the segment.
func (s *Segment) IsHole() bool { return s.Size == 0 && s.AfterLastHole(0, s.Base, s.End) > s.Base }

// EachCovering is EachBatch from the position of an offset to the end of the segment. For a hole it visits empty
// batches, with the position of the batch after it.
func (s *Segment) EachCovering(
	t *env.Task, at, offset int64, visit func(b record.Batch, at int64) (bool, error),
) (int64, error) {
	if !s.MayHaveHoles(offset) {
		return s.EachBatch(t, at, s.Size, visit)
	}
	cover := func(to, at int64) (more bool, err error) {
		for more = true; more && err == nil && offset < to; {
			gap := s.gapAt(offset, to)
			offset = gap.To
			more, err = visit(gap.Batch(), at)
		}
		return more, err
	}
	size, end := s.Size, s.End
	at, err := s.EachBatch(t, at, size, func(b record.Batch, at int64) (bool, error) {
		offset = s.AfterDamage(offset)
		if offset < b.BaseOffset() && s.Continues(b, offset) && b.NextOffset() <= end && record.Check(b) == nil {
			if more, err := cover(b.BaseOffset(), at); !more || err != nil {
				return false, err
			}
		}
		offset = b.NextOffset()
		return visit(b, at)
	})
	if err == nil && at == size {
		offset = s.AfterDamage(offset)
		_, err = cover(s.AfterLastHole(size, offset, end), at)
	}
	return at, err
}

// gapAt returns the first empty batch for a hole. Each leader epoch has its own.
func (s *Segment) gapAt(from, to int64) record.Gap {
	g := record.Gap{
		From: from, To: s.dir.Epochs.NextStart(from, min(to, from+math.MaxInt32)),
		LeaderEpoch: s.dir.Epochs.EpochAt(from), MaxTimestamp: s.adopted.Timestamp, Horizon: record.NoTimestamp,
	}
	if from < *s.dir.Purged {
		g.Horizon = 0 // a replica that copies it must know that tombstones may be missing
	}
	return g
}
