package record

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"
)

// Builder builds batches, as a producer does. Its fields may be set at any time before Build. It
// can be reused after Reset.
type Builder struct {
	BaseOffset    int64
	LeaderEpoch   int32
	ProducerID    int64
	ProducerEpoch int16
	BaseSequence  int32
	Transactional bool
	Control       bool
	TimestampType TimestampType
	AppendTime    int64 // the batch's timestamp if TimestampType is LogAppendTime
	Codec         Codec
	Levels        Levels

	c         *Compressor
	body      []byte
	count     int32
	lastDelta int32
	baseTime  int64
	maxTime   int64
}

// NewBuilder returns a Builder for uncompressed batches without a producer id. c may be nil while
// Codec is None.
func NewBuilder(c *Compressor) *Builder {
	b := &Builder{
		LeaderEpoch:   NoLeaderEpoch,
		ProducerID:    NoProducerID,
		ProducerEpoch: NoProducerEpoch,
		BaseSequence:  NoSequence,
		c:             c,
	}
	b.Reset()
	return b
}

// Reset removes the records and keeps the fields.
func (b *Builder) Reset() {
	b.body, b.count, b.lastDelta = b.body[:0], 0, -1
	b.baseTime, b.maxTime = NoTimestamp, NoTimestamp
}

// Count returns the number of records appended since Reset.
func (b *Builder) Count() int { return int(b.count) }

// Size returns the size of the batch without compression, in bytes.
func (b *Builder) Size() int { return HeaderSize + len(b.body) }

// Append adds a record at the next offset. It ignores r.Offset.
func (b *Builder) Append(r Record) { b.AppendAt(b.lastDelta+1, r) }

// AppendAt adds a record delta offsets after the base offset. Deltas must ascend; gaps are
// allowed, as after compaction.
func (b *Builder) AppendAt(delta int32, r Record) {
	if b.count == 0 {
		b.baseTime = r.Timestamp
	}
	timeDelta := r.Timestamp - b.baseTime
	size := 1 + kbin.VarlongLen(timeDelta) + kbin.VarlongLen(int64(delta)) + fieldLen(r.Key) + fieldLen(r.Value) +
		kbin.VarlongLen(int64(len(r.Headers)))
	for _, h := range r.Headers {
		size += kbin.VarlongLen(int64(len(h.Key))) + len(h.Key) + fieldLen(h.Value)
	}
	body := slices.Grow(b.body, kbin.VarlongLen(int64(size))+size)
	body = append(binary.AppendVarint(body, int64(size)), 0) // no attributes
	body = binary.AppendVarint(body, timeDelta)
	body = binary.AppendVarint(body, int64(delta))
	body = appendField(appendField(body, r.Key), r.Value)
	body = binary.AppendVarint(body, int64(len(r.Headers)))
	for _, h := range r.Headers {
		body = append(binary.AppendVarint(body, int64(len(h.Key))), h.Key...)
		body = appendField(body, h.Value)
	}
	b.body = body
	b.count, b.lastDelta = b.count+1, delta
	b.maxTime = max(b.maxTime, r.Timestamp)
}

// fieldLen returns the number of bytes that appendField appends.
func fieldLen(v []byte) int { return kbin.VarlongLen(int64(len(v))) + len(v) }

// appendField appends a key or value with its length; nil is null.
func appendField(dst, v []byte) []byte {
	if v == nil {
		return binary.AppendVarint(dst, -1)
	}
	return append(binary.AppendVarint(dst, int64(len(v))), v...)
}

var errNoCompressor = errors.New("record builder: a codec needs a Compressor")

// Build returns the batch, in new memory. It fails for an undefined codec or level, and if the
// batch would be too large.
func (b *Builder) Build() (Batch, error) {
	out := make([]byte, HeaderSize, HeaderSize+len(b.body))
	if b.Codec != None {
		if b.c == nil {
			return nil, errNoCompressor
		}
		var err error
		out, err = b.c.Compress(out, b.body, b.Codec, b.Levels)
		if err != nil {
			return nil, err
		}
	} else {
		out = append(out, b.body...)
	}
	if len(out) > math.MaxInt32 {
		return nil, fmt.Errorf("%d bytes: %w", len(out), ErrSize)
	}
	b.header(out)
	return sealBatch(out, b.Codec), nil
}

// header writes the header into out, except for the length and the CRC.
func (b *Builder) header(out Batch) {
	be.PutUint64(out, uint64(b.BaseOffset))
	out.SetLeaderEpoch(b.LeaderEpoch)
	out[atMagic] = Magic
	be.PutUint16(out[atAttributes:], b.flags())
	be.PutUint32(out[atLastDelta:], uint32(b.lastDelta))
	be.PutUint64(out[atBaseTime:], uint64(b.baseTime))
	be.PutUint64(out[atMaxTime:], uint64(b.batchTime()))
	be.PutUint64(out[atProducerID:], uint64(b.ProducerID))
	be.PutUint16(out[atProdEpoch:], uint16(b.ProducerEpoch))
	be.PutUint32(out[atBaseSequence:], uint32(b.BaseSequence))
	be.PutUint32(out[atCount:], uint32(b.count))
}

// batchTime returns the largest timestamp of the batch, in ms.
func (b *Builder) batchTime() int64 {
	if b.TimestampType == LogAppendTime {
		return b.AppendTime
	}
	return b.maxTime
}

// flags returns the attributes without the codec.
func (b *Builder) flags() (flags uint16) {
	if b.TimestampType == LogAppendTime {
		flags |= flagAppendTime
	}
	if b.Transactional {
		flags |= flagTransactional
	}
	if b.Control {
		flags |= flagControl
	}
	return flags
}

// EmptyBatch returns a batch without records that covers the offsets from base to last, as
// compaction leaves them.
func EmptyBatch(base, last int64, leaderEpoch int32) (Batch, error) {
	b := NewBuilder(nil)
	b.BaseOffset, b.LeaderEpoch, b.lastDelta = base, leaderEpoch, int32(last-base)
	return b.Build()
}
