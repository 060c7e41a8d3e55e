package record

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"

	"github.com/klauspost/compress/s2"
)

// Snappy data has one of two forms: one raw block (librdkafka and others), or the format of the xerial
// library, which Java clients use:
//
//	82 "SNAPPY" 00 | int32 version | int32 oldest compatible version | blocks
//	block: int32 length | raw snappy block (Java: 32 KiB before compression)
//
// Java may concatenate several of these, so that another header can follow a block.
var xerialMagic = []byte{0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0}

const (
	xerialHead  = 16
	xerialBlock = 32 << 10
)

var errSnappy = fmt.Errorf("snappy: %w", ErrCompression)

// snappyReader decompresses block by block. It allocates what a block really decodes to, not what
// it declares.
type snappyReader struct {
	src    []byte
	framed bool
	block  []byte // the decoded block; its memory is reused
	pos    int

	maxBlock int               // largest size of a decoded block; 0: no limit
	meter    func(n int) error // called before a block of n bytes is decoded
}

func (r *snappyReader) reset(src []byte) {
	r.framed = bytes.HasPrefix(src, xerialMagic)
	r.src, r.block, r.pos, r.maxBlock = src, r.block[:0], 0, 0
}

// Read returns bytes of the current block or, if it is used up, of the next one.
func (r *snappyReader) Read(p []byte) (int, error) {
	for r.pos == len(r.block) {
		if len(r.src) == 0 {
			return 0, io.EOF
		}
		raw, err := r.nextBlock()
		if err != nil {
			return 0, err
		}
		if err = r.meter(len(raw)); err != nil {
			return 0, err
		}
		if err = r.decode(raw); err != nil {
			return 0, err
		}
	}
	n := copy(p, r.block[r.pos:])
	r.pos += n
	return n, nil
}

// nextBlock removes the next compressed block from src and returns it without its framing. It
// returns nil if src contained only a xerial header.
func (r *snappyReader) nextBlock() (raw []byte, err error) {
	if !r.framed {
		raw, r.src = r.src, nil
		return raw, nil
	}
	if bytes.HasPrefix(r.src, xerialMagic) {
		if len(r.src) < xerialHead {
			return nil, errSnappy
		}
		r.src = r.src[xerialHead:]
		if len(r.src) == 0 {
			return nil, nil
		}
	}
	if len(r.src) < 4 {
		return nil, errSnappy
	}
	n := int64(int32(be.Uint32(r.src)))
	if n < 0 || n > int64(len(r.src)-4) {
		return nil, errSnappy
	}
	raw, r.src = r.src[4:4+n], r.src[4+n:]
	return raw, nil
}

// decode decompresses a block into r.block.
func (r *snappyReader) decode(raw []byte) error {
	r.block, r.pos = r.block[:0], 0
	if len(raw) == 0 {
		return nil
	}
	if !snappyLengthMatches(raw) {
		return errSnappy
	}
	size, _ := binary.Uvarint(raw)
	if r.maxBlock > 0 && size > uint64(r.maxBlock) {
		return fmt.Errorf("more than %d bytes: %w", r.maxBlock, ErrTooLarge)
	}
	block, err := s2.Decode(r.block[:cap(r.block)], raw)
	if err != nil {
		return errSnappy
	}
	r.block = block
	return nil
}

// snappyLengthMatches reports whether the elements of a block add up to the declared length. It
// also rejects S2 extensions (copies at distance 0), which the decoder would accept but other
// clients would not.
func snappyLengthMatches(raw []byte) bool {
	declared, head := binary.Uvarint(raw)
	if head <= 0 || declared > 1<<32-1 {
		return false
	}
	var sum uint64
	for s := raw[head:]; len(s) > 0; {
		produced, consumed := snappyElement(s)
		if consumed == 0 || consumed > uint64(len(s)) {
			return false
		}
		sum += produced
		s = s[consumed:]
	}
	return sum == declared
}

// snappyElement returns how many bytes the first element of s decodes to and how many it occupies;
// 0 occupied bytes mean that it is invalid.
func snappyElement(s []byte) (produced, consumed uint64) {
	tag := uint64(s[0])
	var word [4]byte
	copy(word[:], s[1:])
	arg := uint64(binary.LittleEndian.Uint32(word[:]))
	switch tag & 3 {
	case 0:
		n := tag >> 2
		if n < 60 {
			return n + 1, n + 2
		}
		extra := n - 59
		n = arg & (1<<(8*extra) - 1)
		return n + 1, n + 2 + extra
	case 1:
		if tag>>5 == 0 && arg&0xff == 0 {
			return 0, 0
		}
		return 4 + tag>>2&7, 2
	case 2:
		if arg&0xffff == 0 {
			return 0, 0
		}
		return 1 + tag>>2, 3
	}
	if arg == 0 {
		return 0, 0
	}
	return 1 + tag>>2, 5
}

// appendXerialHeader appends the beginning of Java's format.
func appendXerialHeader(dst []byte) []byte {
	return append(append(dst, xerialMagic...), 0, 0, 0, 1, 0, 0, 0, 1)
}

// appendXerialBlocks appends data as compressed blocks of Java's format.
func appendXerialBlocks(dst, data []byte) []byte {
	var block []byte
	for len(data) > 0 {
		n := min(len(data), xerialBlock)
		block = s2.EncodeSnappy(block[:cap(block)], data[:n])
		dst = be.AppendUint32(dst, uint32(len(block)))
		dst = append(dst, block...)
		data = data[n:]
	}
	return dst
}
