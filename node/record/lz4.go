package record

import (
	"bytes"
	"encoding/binary"
	"fmt"
)

// Kafka reads one LZ4 frame:
//
//	magic | flags | block size | options | checksum | blocks | int32 0 | checksum of the content, if flagged
//	block: int32 length (little-endian; the top bit: not compressed) | bytes | checksum, if flagged
//
// The library also reads further frames, and those of older formats. It recurses for some of them, so that
// 16 MB would overflow the stack.
var lz4Magic = []byte{0x04, 0x22, 0x4d, 0x18}

var errLZ4Frame = fmt.Errorf("not exactly one LZ4 frame: %w", ErrCompression)

// Flags of a frame that add fields.
const (
	lz4DictionaryID    = 0x01
	lz4ContentChecksum = 0x04
	lz4ContentSize     = 0x08
	lz4BlockChecksum   = 0x10
)

// lz4Uncompressed is a flag in the length of a block.
const lz4Uncompressed = 1 << 31

// isOneLZ4Frame reports whether the lengths in data are those of one frame, after which it ends. As in
// Kafka, it may not need a dictionary.
func isOneLZ4Frame(data []byte) bool {
	const fixedHeader, lengthBytes = 7, 4
	if len(data) < fixedHeader || !bytes.HasPrefix(data, lz4Magic) || data[len(lz4Magic)]&lz4DictionaryID != 0 {
		return false
	}
	optional := func(flag byte, size int64) int64 {
		if data[len(lz4Magic)]&flag == 0 {
			return 0
		}
		return size
	}
	at := fixedHeader + optional(lz4ContentSize, 8)
	for at+lengthBytes <= int64(len(data)) {
		length := binary.LittleEndian.Uint32(data[at:])
		at += lengthBytes
		if length&^lz4Uncompressed == 0 {
			return length == 0 && at+optional(lz4ContentChecksum, 4) == int64(len(data))
		}
		at += int64(length&^lz4Uncompressed) + optional(lz4BlockChecksum, 4)
	}
	return false
}
