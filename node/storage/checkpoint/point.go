package checkpoint

import (
	"encoding/binary"
	"path"

	"odradek/node/env"
	"odradek/node/storage/diskio"
	"odradek/node/storage/epochs"
)

// Point says that everything below an offset is synced in the segments, with its indexes,
// epochs and producer snapshot. The file recovery-point of each partition is a sequence of slots;
// the last intact one is valid:
//
//	int64 offset | int64 log start | int64 high watermark | int64 last stable offset |
//	int32 next epoch | uint32 aborted transactions | uint32 position in the segment | uint32 CRC-32C
//
// An intact slot is never overwritten, so a torn write leaves the one before it. Without an intact
// slot recovery reads the whole log.
type Point struct {
	Offset        int64
	Start         int64
	Position      int64 // of the batch at offset, in the segment that holds it
	HighWatermark int64 // at most the offset that was synced here
	LastStable    int64 // last stable offset for this high watermark
	Aborted       int64 // checksum of the aborted transactions whose markers are in [start, offset)
	NextEpoch     int32 // leader epoch of the record before offset, plus 1; 0: unknown
}

// UnknownAborted is a value of Point.Aborted that no files have, so that they are derived from the records again.
const UnknownAborted = 1<<32 - 1

// Contradicts reports whether leader epochs cannot be those of the records below the point, for
// instance because their file is an older copy.
func (p Point) Contradicts(e *epochs.Cache) bool {
	return p.NextEpoch > 0 && p.Offset > p.Start && e.EpochAt(p.Offset-1)+1 != p.NextEpoch
}

// PointFile is the name of the file with the recovery points of a partition.
const PointFile = "recovery-point"

// slotSize is the size of an encoded Point in bytes.
const slotSize = 48

var be = binary.BigEndian

// slotCRCSize is the size of the CRC, which covers the bytes before it.
const slotCRCSize = 4

// encode returns the slot of the point.
func (p Point) encode() []byte {
	b := be.AppendUint64(nil, uint64(p.Offset))
	b = be.AppendUint64(b, uint64(p.Start))
	b = be.AppendUint64(b, uint64(p.HighWatermark))
	b = be.AppendUint64(b, uint64(p.LastStable))
	b = be.AppendUint32(b, uint32(p.NextEpoch))
	b = be.AppendUint32(b, uint32(p.Aborted))
	b = be.AppendUint32(b, uint32(p.Position))
	return be.AppendUint32(b, diskio.Checksum(b))
}

// WriteFirst durably writes the PointFile of a log that has no intact one, with what its segments show.
func WriteFirst(t *env.Task, dir string, start, synced int64) error {
	p := Point{Offset: synced, Start: start, Aborted: UnknownAborted}
	return diskio.ReplaceFile(t, path.Join(dir, PointFile), p.encode())
}

// Parse returns the last intact slot, and whether any slot is damaged.
func Parse(b []byte) (p Point, found, damaged bool) {
	for ; len(b) > 0; b = b[min(slotSize, len(b)):] {
		if slot, ok := parseSlot(b); ok {
			p, found = slot, true
		} else {
			damaged = true
		}
	}
	return p, found, damaged
}

// SyncedOffsets returns the log start, and the offset below which all records were synced, according
// to the content of a PointFile. Both are 0 if it has no intact slot.
func SyncedOffsets(file []byte) (start, synced int64) {
	p, _, _ := Parse(file)
	return p.Start, max(p.Offset, p.HighWatermark)
}

func parseSlot(b []byte) (Point, bool) {
	const end = slotSize - slotCRCSize
	if len(b) < slotSize || diskio.Checksum(b[:end]) != be.Uint32(b[end:]) {
		return Point{}, false
	}
	p := Point{
		Offset:        int64(be.Uint64(b)),
		Start:         int64(be.Uint64(b[8:])),
		HighWatermark: int64(be.Uint64(b[16:])),
		LastStable:    int64(be.Uint64(b[24:])),
		NextEpoch:     int32(be.Uint32(b[32:])),
		Aborted:       int64(be.Uint32(b[36:])),
		Position:      int64(be.Uint32(b[40:])),
	}
	return p, p.Offset >= 0 && p.Start >= 0 && p.HighWatermark >= 0
}
