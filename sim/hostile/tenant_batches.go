package hostile

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
)

// The dimensions of a batch.
const (
	recordCount = iota
	headerCount // of each record
	keyBytes
	valueBytes
	headerKeyBytes
	headerValueBytes
	dimensions
)

// batchShape describes a valid batch.
type batchShape struct {
	size        [dimensions]int // -1: null
	codec       record.Codec
	hasOwnKeys  bool  // each record has another key, if that has room for a number
	isRandom    bool  // the values cannot be compressed
	time, delta int64 // the timestamp of the first record, and how much later each next one is
}

func (b batchShape) String() string {
	return fmt.Sprintf("%v, %d records with keys of %d bytes (different: %v), values of %d (random: %v), "+
		"%d headers of %d+%d, %d ms apart", b.codec, b.size[recordCount], b.size[keyBytes], b.hasOwnKeys,
		b.size[valueBytes], b.isRandom, b.size[headerCount], b.size[headerKeyBytes], b.size[headerValueBytes], b.delta)
}

// drawBatch returns a batch in which one or two dimensions are as large as possible, and all others as small. It
// has at most maxBytes after decompression. Most batches are small enough for the tenant's quota.
func drawBatch(rng *rand.Rand, maxBytes int, now time.Time) (record.Batch, batchShape) {
	b := batchShape{
		size:       [dimensions]int{1, 0, pick(rng, []int{-1, 0, 4, 4, 4}), -rng.IntN(2), 0, -rng.IntN(2)},
		codec:      record.Codec(min(rng.IntN(8), int(record.Zstd))), // mostly zstd, which compresses best
		hasOwnKeys: rng.IntN(2) == 0, isRandom: rng.IntN(16) == 0,
		time:  pick(rng, []int64{0, now.UnixMilli(), now.UnixMilli(), now.UnixMilli(), now.UnixMilli()}),
		delta: pick(rng, []int64{0, 0, 0, 1, -1}),
	}
	large := []int{recordCount, headerCount, rng.IntN(dimensions), rng.IntN(dimensions)}
	first, second := pick(rng, large), pick(rng, large)
	if max(first, second) >= headerKeyBytes {
		b.size[headerCount] = 1
	}
	if first != second && rng.IntN(2) == 0 {
		b.size[second] = drawCount(rng, 2000)
	}
	const sampleBytes = 1 << 20
	sentBytes := pick(rng, []int{16 << 10, 32 << 10, 64 << 10, 64 << 10, 256 << 10, 1_000_000})
	if rng.IntN(60) == 0 {
		sentBytes = maxBytes / 4
	}
	sample := b.grown(first, min(sampleBytes, maxBytes))
	ratio := float64(sample.plainBytes()) / float64(len(sample.build(rng)))
	b = b.grown(first, min(maxBytes>>pick(rng, []int{0, 0, 1, 3}), int(ratio*float64(sentBytes))))
	return b.build(rng), b
}

// plainBytes returns at least the size of the records without compression.
func (b batchShape) plainBytes() int {
	field := func(dimension int) int {
		return len(binary.AppendVarint(nil, int64(b.size[dimension]))) + max(0, b.size[dimension])
	}
	const overhead = 14 // length, attributes, timestamp, offset and number of headers
	headers := b.size[headerCount] * (field(headerKeyBytes) + field(headerValueBytes))
	return b.size[recordCount] * (overhead + field(keyBytes) + field(valueBytes) + headers)
}

// grown returns the shape in which a dimension is as large as it can be within some bytes.
func (b batchShape) grown(dimension, limit int) batchShape {
	for more := 1 << 30; more > 0; more /= 2 {
		b.size[dimension] += more
		if b.plainBytes() > limit {
			b.size[dimension] -= more
		}
	}
	return b
}

// build returns the batch. A record.Builder would need 40 bytes for each header.
func (b batchShape) build(rng *rand.Rand) record.Batch {
	field := func(dimension int) []byte {
		return append(binary.AppendVarint(nil, int64(b.size[dimension])), make([]byte, max(0, b.size[dimension]))...)
	}
	key, value := field(keyBytes), field(valueBytes)
	headers := binary.AppendVarint(nil, int64(b.size[headerCount]))
	headers = append(headers, bytes.Repeat(append(field(headerKeyBytes), field(headerValueBytes)...),
		b.size[headerCount])...)
	plain, start := make([]byte, 0, b.plainBytes()), []byte(nil)
	count := int64(b.size[recordCount])
	for i := range count {
		if b.hasOwnKeys && b.size[keyBytes] >= 4 {
			putNumber(key[len(key)-4:], i)
		}
		for at := 0; b.isRandom && at < b.size[valueBytes]; at++ {
			value[len(value)-1-at] = byte(rng.Uint32())
		}
		start = binary.AppendVarint(binary.AppendVarint(append(start[:0], 0), i*b.delta), i)
		plain = binary.AppendVarint(plain, int64(len(start)+len(key)+len(value)+len(headers)))
		plain = append(append(append(append(plain, start...), key...), value...), headers...)
	}
	compressed, err := record.NewCompressor().Compress(nil, plain, b.codec, record.Levels{})
	if err != nil {
		panic(fmt.Sprintf("hostile: compress a batch: %v", err))
	}
	batch := kmsg.RecordBatch{
		Length: int32(record.HeaderSize - record.Overhead + len(compressed)), Magic: record.Magic,
		Attributes: int16(b.codec), LastOffsetDelta: int32(count - 1), NumRecords: int32(count), Records: compressed,
		FirstTimestamp: b.time, MaxTimestamp: b.time + max(0, (count-1)*b.delta),
	}
	return batch.AppendTo(nil)
}

// stamped returns a copy of a batch as the next one of a session's producer, if that has one.
func (s session) stamped(batch record.Batch) []byte {
	const transactional = 0x10
	batch = slices.Clone(batch)
	batch.SetProducer(record.NoProducerID, record.NoProducerEpoch, record.NoSequence)
	if id := s.number("ProducerID"); id >= 0 {
		batch.SetProducer(id, int16(s.number("ProducerEpoch")), int32(s.number("Sequence")&math.MaxInt32))
		if s["TransactionalID"] != absent {
			batch[attributesAt+1] |= transactional
		}
	}
	return sealed(batch)
}
