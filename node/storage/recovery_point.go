package storage

import "hash/crc32"

// recoveryPoint says that everything below an offset is synced in the segments, with its indexes,
// epochs and producer snapshot. The file recovery-point of each partition is a sequence of slots;
// the last intact one is valid:
//
//	int64 offset | int64 log start | int64 high watermark | int64 last stable offset |
//	int32 next epoch | uint32 aborted transactions | uint32 position in the segment | uint32 CRC-32C
//
// An intact slot is never overwritten, so a torn write leaves the one before it. Without an intact
// slot recovery reads the whole log. Files of earlier versions lack the fields about transactions.
type recoveryPoint struct {
	offset        int64
	start         int64
	position      int64 // of the batch at offset, in the segment that holds it
	highWatermark int64 // at most the offset that was synced here
	lastStable    int64 // last stable offset for this high watermark
	aborted       int64 // checksum of the aborted transactions whose markers are in [start, offset)
	nextEpoch     int32 // leader epoch of the record before offset, plus 1; 0: unknown
}

// contradicts reports whether leader epochs cannot be those of the records below the point, for
// instance because their file is an older copy.
func (p recoveryPoint) contradicts(e *Epochs) bool {
	return p.nextEpoch > 0 && p.offset > p.start && e.EpochAt(p.offset-1)+1 != p.nextEpoch
}

// RecoveryPointFile is the name of the file with the recovery points of a partition.
const RecoveryPointFile = "recovery-point"

const (
	slotSize            = 48
	earlierSlotSize     = 32            // without the fields about transactions
	slotCRCSize         = 4             // the CRC covers the bytes before it
	maxRecoveryFileSize = 80 * slotSize // a longer file is replaced by a new one
)

func (p recoveryPoint) encode() []byte {
	b := be.AppendUint64(nil, uint64(p.offset))
	b = be.AppendUint64(b, uint64(p.start))
	b = be.AppendUint64(b, uint64(p.highWatermark))
	b = be.AppendUint64(b, uint64(p.lastStable))
	b = be.AppendUint32(b, uint32(p.nextEpoch))
	b = be.AppendUint32(b, uint32(p.aborted))
	b = be.AppendUint32(b, uint32(p.position))
	return be.AppendUint32(b, crc32.Checksum(b, castagnoli))
}

// parseRecoveryPoint returns the last intact slot, and whether any slot is damaged.
func parseRecoveryPoint(b []byte) (p recoveryPoint, found, damaged bool) {
	if p, found, damaged = parseSlots(b, slotSize); found {
		return p, found, damaged
	}
	return parseSlots(b, earlierSlotSize)
}

// parseSlots reads the slots of a file in which each has this size.
func parseSlots(b []byte, size int) (p recoveryPoint, found, damaged bool) {
	for ; len(b) > 0; b = b[min(size, len(b)):] {
		if slot, ok := parseSlot(b[:min(size, len(b))], size); ok {
			p, found = slot, true
		} else {
			damaged = true
		}
	}
	return p, found, damaged
}

// SyncedMark returns the log start, and the offset below which all records were synced, according
// to the content of a RecoveryPointFile. Both are 0 if it has no intact slot.
func SyncedMark(file []byte) (start, mark int64) {
	p, _, _ := parseRecoveryPoint(file)
	return p.start, max(p.offset, p.highWatermark)
}

func parseSlot(b []byte, size int) (recoveryPoint, bool) {
	end := size - slotCRCSize
	if len(b) < size || crc32.Checksum(b[:end], castagnoli) != be.Uint32(b[end:]) {
		return recoveryPoint{}, false
	}
	p := recoveryPoint{offset: int64(be.Uint64(b)), start: int64(be.Uint64(b[8:])), highWatermark: int64(be.Uint64(b[16:])), position: int64(be.Uint32(b[end-4:]))}
	if size == slotSize {
		p.lastStable, p.nextEpoch, p.aborted = int64(be.Uint64(b[24:])), int32(be.Uint32(b[32:])), int64(be.Uint32(b[36:]))
	}
	return p, p.offset >= 0 && p.start >= 0 && p.highWatermark >= 0
}
