package journal

import (
	"bytes"
	"encoding/binary"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/diskio"
)

// A journal is one file, filled with zeros in advance. Its two halves are used in turn; their bounds
// change as the file grows:
//
//	| header, 512 | half 0: frame frame frame 0 0 0 | half 1: frame (older frames) |
//
//	header  "ODRJRNL1" | directory's id, 16 | journal's id, uint64 | uint32 CRC-32C
//	frame   uint32 magic | uint32 size | uint32 CRC-32C of the rest | journal's id, uint64 |
//	        uint64 sequence | uint64 synced | uint64 needed | entries
//	entry   uint8 kind | uint16 size of name | topic's id, 16 | int64 known | int64 offset |
//	        int32 leader epoch | uint32 size of batches | name | batches
//
// Sequence numbers are never reused in a file, so old frames of a half are distinguished from new
// ones. All frames up to synced were durable when this frame was written: if one of them is missing,
// storage was lost, and it is not just a torn write. Frames before needed are obsolete, because their
// records are synced in the segments. The journal's id is random, so that no client can produce a
// batch that looks like a frame.
//
// In an entry, known is the offset below which the log was durable at that time. offset is that of the
// first batch or, in an entry of kind truncate, the new end of the log. A note has no batches, and the
// largest possible offset.
const (
	fileHeader  = 512
	frameMagic  = 0x4f4a4652 // "OJFR"
	frameHeader = 44
	frameCRC    = 8 // position of the CRC, which covers the bytes after it
	entryHeader = 43
)

// Magic begins the file. Its last character is the version of the format.
const Magic = "ODRJRNL1"

var be = binary.BigEndian

// Kinds of entries.
const (
	entryBatches  = 1
	entryTruncate = 2
)

func encodeHeader(dir env.UUID, id uint64) []byte {
	b := append([]byte(Magic), dir[:]...)
	b = be.AppendUint64(b, id)
	b = be.AppendUint32(b, diskio.Checksum(b))
	return append(b, make([]byte, fileHeader-len(b))...)
}

func decodeHeader(b []byte) (dir env.UUID, id uint64, ok bool) {
	const size = len(Magic) + 16 + 8
	if len(b) < fileHeader || string(b[:len(Magic)]) != Magic || diskio.Checksum(b[:size]) != be.Uint32(b[size:]) {
		return dir, 0, false
	}
	copy(dir[:], b[len(Magic):])
	return dir, be.Uint64(b[size-8:]), true
}

// DirectoryID returns the id of the log directory that a journal's file belongs to. It reports false if
// the header is damaged.
func DirectoryID(file []byte) (env.UUID, bool) {
	dir, _, ok := decodeHeader(file)
	return dir, ok
}

// frame is the header of a frame, and its entries.
type frame struct {
	id, seq, synced, needed uint64
	entries                 []byte
}

// appendHead appends the header, without size and CRC. sealFrame fills these in.
func (f frame) appendHead(b []byte) []byte {
	b = be.AppendUint32(b, frameMagic)
	b = be.AppendUint64(b, 0)
	for _, x := range []uint64{f.id, f.seq, f.synced, f.needed} {
		b = be.AppendUint64(b, x)
	}
	return b
}

// sealFrame fills in the size and CRC of a complete frame.
func sealFrame(b []byte) {
	be.PutUint32(b[4:], uint32(len(b)))
	be.PutUint32(b[frameCRC:], diskio.Checksum(b[frameCRC+4:]))
}

// decodeFrame reads an intact frame at the beginning of b, and returns its size.
func decodeFrame(b []byte) (f frame, size int, ok bool) {
	if len(b) < frameHeader || be.Uint32(b) != frameMagic {
		return f, 0, false
	}
	size = int(be.Uint32(b[4:]))
	if size < frameHeader || size > len(b) || diskio.Checksum(b[frameCRC+4:size]) != be.Uint32(b[frameCRC:]) {
		return f, 0, false
	}
	f = frame{be.Uint64(b[12:]), be.Uint64(b[20:]), be.Uint64(b[28:]), be.Uint64(b[36:]), b[frameHeader:size]}
	return f, size, true
}

// findFrames returns all intact frames of a file, at any position.
func findFrames(b []byte, id uint64) (all []frame) {
	magic := be.AppendUint32(nil, frameMagic)
	for {
		at := bytes.Index(b, magic)
		if at < 0 {
			return all
		}
		b = b[at:]
		f, size, ok := decodeFrame(b)
		if !ok || f.id != id {
			b = b[1:]
			continue
		}
		all = append(all, f)
		b = b[size:]
	}
}

// entry is what one frame contains about one log.
type entry struct {
	kind    byte
	name    string // of the log's directory
	topicID env.UUID
	durable int64
	offset  int64
	epoch   int32
	batches []byte
}

func (e entry) appendHead(b []byte, size int) []byte {
	b = append(b, e.kind)
	b = be.AppendUint16(b, uint16(len(e.name)))
	b = append(b, e.topicID[:]...)
	b = be.AppendUint64(b, uint64(e.durable))
	b = be.AppendUint64(b, uint64(e.offset))
	b = be.AppendUint32(b, uint32(e.epoch))
	b = be.AppendUint32(b, uint32(size))
	return append(b, e.name...)
}

// decodeEntry reads the first entry of b; rest are the following ones.
func decodeEntry(b []byte) (e entry, rest []byte, ok bool) {
	if len(b) < entryHeader {
		return e, nil, false
	}
	name, size := int(be.Uint16(b[1:])), int(be.Uint32(b[39:]))
	if size > len(b) || entryHeader+name+size > len(b) {
		return e, nil, false
	}
	e = entry{
		kind:    b[0],
		durable: int64(be.Uint64(b[19:])),
		offset:  int64(be.Uint64(b[27:])),
		epoch:   int32(be.Uint32(b[35:])),
		name:    string(b[entryHeader : entryHeader+name]),
		batches: b[entryHeader+name : entryHeader+name+size],
	}
	copy(e.topicID[:], b[3:])
	return e, b[entryHeader+name+size:], true
}

// intactBatches returns the batches of an entry, up to the first damaged one.
func (e entry) intactBatches() (all []record.Batch) {
	for b, err := range record.Batches(e.batches) {
		if err != nil || record.Check(b) != nil {
			break
		}
		all = append(all, b)
	}
	return all
}
