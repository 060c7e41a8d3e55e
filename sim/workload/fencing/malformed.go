package fencing

import (
	"encoding/binary"
	"hash/crc32"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
	"odradek/sim/workload"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// malformation is a mistake of a client in a batch with two records. The batch has a correct checksum, so that only
// the check for this mistake keeps it out of the log. One of the functions is set.
type malformation struct {
	want    *kerr.Error
	records func(plain []byte) []byte // before they are compressed
	batch   func(*kmsg.RecordBatch)
	frame   func(encoded []byte) []byte
}

// Attributes of a batch.
const (
	codecBits     = 0x07
	appendTimeBit = 0x08
)

var malformations = []malformation{
	{want: kerr.InvalidRecord, records: withoutLastByte},
	{want: kerr.InvalidRecord, records: func(b []byte) []byte { return append(b, 0) }},
	// The number of headers is -1.
	{want: kerr.InvalidRecord, records: func(b []byte) []byte { return append(withoutLastByte(b), 1) }},
	// The number of headers is 1.
	{want: kerr.InvalidRecord, records: func(b []byte) []byte { return append(withoutLastByte(b), 2) }},
	{want: kerr.InvalidRecord, records: func(b []byte) []byte { return append([]byte{b[0] ^ 2}, b[1:]...) }}, // length
	{want: kerr.InvalidRecord, records: repeatFirstRecord},

	{want: kerr.InvalidRecord, batch: func(b *kmsg.RecordBatch) { b.Records = b.Records[:len(b.Records)/2] }},
	{want: kerr.InvalidRecord, batch: func(b *kmsg.RecordBatch) { b.NumRecords, b.LastOffsetDelta = 3, 2 }},
	{want: kerr.InvalidRecord, batch: func(b *kmsg.RecordBatch) { b.NumRecords, b.LastOffsetDelta = 1, 0 }},
	{want: kerr.InvalidRecord, batch: func(b *kmsg.RecordBatch) { b.LastOffsetDelta = 0 }},
	{want: kerr.InvalidRecord, batch: func(b *kmsg.RecordBatch) { b.LastOffsetDelta = 2 }},
	{want: kerr.InvalidRecord, batch: removeRecords},
	{want: kerr.InvalidRecord, batch: func(b *kmsg.RecordBatch) { b.FirstOffset = 1 }},
	{want: kerr.InvalidRecord, batch: func(b *kmsg.RecordBatch) { b.FirstSequence = -1 }},
	{want: kerr.InvalidRecord, batch: func(b *kmsg.RecordBatch) { b.ProducerEpoch = -1 }},
	{want: kerr.InvalidRecord, batch: func(b *kmsg.RecordBatch) { b.Magic = 1 }},
	{want: kerr.CorruptMessage, batch: func(b *kmsg.RecordBatch) { b.Magic = 3 }},
	{want: kerr.InvalidTimestamp, batch: func(b *kmsg.RecordBatch) { b.Attributes |= appendTimeBit }},
	{want: kerr.UnsupportedCompressionType, batch: func(b *kmsg.RecordBatch) { b.Attributes |= codecBits }},

	{want: kerr.InvalidRecord, frame: withoutLastByte},
	{want: kerr.InvalidRecord, frame: func(b []byte) []byte { return slices.Concat(b, b) }},
}

func withoutLastByte(b []byte) []byte { return b[:len(b)-1] }

// repeatFirstRecord returns two records with the same offset.
func repeatFirstRecord(plain []byte) []byte {
	length, n := binary.Varint(plain)
	return slices.Repeat(plain[:n+int(length)], 2)
}

func removeRecords(b *kmsg.RecordBatch) {
	b.NumRecords, b.LastOffsetDelta, b.Records = 0, -1, nil
	b.Attributes &^= codecBits
}

// sendMalformed sends a batch that consumers could not read, or whose offsets would be wrong.
func (m *idempotentModel) sendMalformed() bool {
	x := world.OneOf(m.World.Rand, malformations...)
	valid := kafka.BuildBatch(m.builder(m.session, m.sequence), m.newRecords(2))
	b, err := x.apply(valid, workload.DrawCodec(m.World.Rand), m.compressor)
	if err != nil {
		panic("sim: " + err.Error())
	}
	return m.expectRefusal(b, x.want)
}

// apply returns an uncompressed batch with the mistake and a codec.
func (x malformation) apply(valid record.Batch, codec record.Codec, c *record.Compressor) ([]byte, error) {
	var b kmsg.RecordBatch
	err := b.ReadFrom(valid)
	if err != nil {
		return nil, err
	}
	if x.records != nil {
		b.Records = x.records(b.Records)
	}
	b.Attributes |= int16(codec)
	b.Records, err = c.Compress(nil, b.Records, codec, record.Levels{})
	if err != nil {
		return nil, err
	}
	if x.batch != nil {
		x.batch(&b)
	}
	if x.frame != nil {
		return x.frame(encodeBatch(b)), nil
	}
	return encodeBatch(b), nil
}

// encodeBatch returns a batch with its length and checksum.
func encodeBatch(b kmsg.RecordBatch) []byte {
	const checkedFrom = 21 // the position of the attributes
	b.Length = int32(record.HeaderSize - record.Overhead + len(b.Records))
	b.CRC = int32(crc32.Checksum(b.AppendTo(nil)[checkedFrom:], crc32.MakeTable(crc32.Castagnoli)))
	return b.AppendTo(nil)
}
