package core

import (
	"cmp"
	"encoding/binary"
	"math"
)

// Never is a time that is not reached.
const Never = math.MaxInt64

// Position is a place in the one order in which all tasks process records and timers. A record of
// an input topic has the latest time of its partition up to it, the rank of its topic, its partition
// and its offset. A result has the position of the record or timer that caused it.
type Position struct {
	Time            int64 // in milliseconds since 1970
	Rank, Partition int32
	Offset          int64
}

// Topics have ranks from 1. Timers precede the records of their time, those of earlier stages first.
const (
	firstTimerRank = -1 << 12
	lastRank       = 1 << 12
)

func (p Position) isBefore(q Position) bool {
	if p.Time != q.Time {
		return p.Time < q.Time
	}
	return cmp.Or(cmp.Compare(p.Rank, q.Rank), cmp.Compare(p.Partition, q.Partition),
		cmp.Compare(p.Offset, q.Offset)) < 0
}

// advance sets p to q if that is later.
func (p *Position) advance(q Position) {
	if p.isBefore(q) {
		*p = q
	}
}

// watermark returns the latest time whose timers all precede the position.
func (p Position) watermark() int64 {
	if p.Rank < 0 {
		return p.Time - 1
	}
	return p.Time
}

// AppendTieBreaker appends bytes that sort like the position without its time.
func (p Position) AppendTieBreaker(dst []byte) []byte {
	dst = binary.BigEndian.AppendUint16(dst, uint16(p.Rank-firstTimerRank))
	dst = binary.BigEndian.AppendUint32(dst, uint32(p.Partition))
	return binary.BigEndian.AppendUint64(dst, uint64(p.Offset))
}

// appendTo encodes the position. Its time is relative to base, which makes it short.
func (p Position) appendTo(dst []byte, base int64) []byte {
	return appendNumbers(dst, p.Time-base, int64(p.Rank), int64(p.Partition), p.Offset)
}

func appendNumbers(dst []byte, numbers ...int64) []byte {
	for _, n := range numbers {
		dst = binary.AppendVarint(dst, n)
	}
	return dst
}

// numberReader decodes what appendNumbers wrote. After an error it returns zeros.
type numberReader struct {
	rest   []byte
	failed bool
}

func (r *numberReader) number() int64 {
	value, n := binary.Varint(r.rest)
	if n <= 0 {
		r.rest, r.failed = nil, true
		return 0
	}
	r.rest = r.rest[n:]
	return value
}

func (r *numberReader) position(base int64) Position {
	return Position{base + r.number(), int32(r.number()), int32(r.number()), r.number()}
}
