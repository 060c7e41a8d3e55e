package hostile

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"slices"

	"odradek/node/record"
)

// recordTime is the timestamp of valid records, in milliseconds. It is not in the future of any cluster.
const recordTime = 1_700_000_000_000

// Places in a batch, in bytes.
const (
	crcAt        = 17
	attributesAt = 21
)

// headerFields are the offsets and sizes of the numbers in the header of a batch, except for length and CRC.
var headerFields = [][2]int{
	{0, 8}, {12, 4}, {16, 1}, {21, 2}, {23, 4}, {27, 8}, {35, 8}, {43, 8}, {51, 2}, {53, 4}, {57, 4},
}

// newBuilder returns a builder for the next batch of a session's producer.
func (s session) newBuilder(compressor *record.Compressor) *record.Builder {
	b := record.NewBuilder(compressor)
	if s.number("ProducerID") >= 0 {
		b.ProducerID, b.ProducerEpoch = s.number("ProducerID"), int16(s.number("ProducerEpoch"))
		b.BaseSequence, b.Transactional = int32(s.number("Sequence")), s["TransactionalID"] != absent
	}
	return b
}

// batchOf returns a batch with copies of a record.
func batchOf(b *record.Builder, r record.Record, copies int) []byte {
	for range copies {
		b.Append(r)
	}
	batch, err := b.Build()
	if err != nil {
		panic(fmt.Sprintf("hostile: build a batch: %v", err))
	}
	return batch
}

// validRecord returns a record that every topic accepts.
func validRecord(value string) record.Record {
	return record.Record{Timestamp: recordTime, Key: []byte("key"), Value: []byte(value)}
}

// oddBatch returns records for a Produce request, and what is odd about them. Their CRC is right.
func (g *Generator) oddBatch() ([]byte, string) {
	b, r, copies := g.session.newBuilder(g.compressor), validRecord("value"), 1
	b.Codec = record.Codec(g.rng.IntN(int(record.Zstd) + 1))
	size := drawCount(g.rng, g.options.MaxBytes)
	if b.Codec != record.None {
		size *= 8
	}
	switch g.rng.IntN(8) {
	case 0:
		r.Value = make([]byte, size)
	case 1:
		r.Headers = make([]record.Header, min(size/2, 1000))
		copies = max(1, size/2000)
	case 2:
		copies = max(1, size/20)
	case 3:
		r.Key, r.Value, r.Timestamp = nil, nil, oddNumber(g.rng, recordTime, 64)
	case 4:
		return slices.Repeat(batchOf(b, r, 1), max(1, size/1000)), fmt.Sprintf("%d batches", max(1, size/1000))
	default:
		return g.damageBatch(batchOf(b, r, 1+g.rng.IntN(3)))
	}
	return batchOf(b, r, copies), fmt.Sprintf("%v, %d records of %d bytes with %d headers at time %d",
		b.Codec, copies, len(r.Value), len(r.Headers), r.Timestamp)
}

// damageBatch changes a field of the header or the records, and sets the CRC.
func (g *Generator) damageBatch(batch []byte) ([]byte, string) {
	text := "damaged records"
	if g.rng.IntN(3) == 0 {
		overwrite(g.rng, batch[record.HeaderSize:])
	} else {
		field := pick(g.rng, headerFields)
		n := oddNumber(g.rng, 0, 8*field[1])
		putNumber(batch[field[0]:][:field[1]], n)
		text = fmt.Sprintf("%d at byte %d of the header", n, field[0])
	}
	return sealed(batch), text
}

// sealed sets the CRC of a batch, and returns the batch.
func sealed(batch []byte) []byte {
	binary.BigEndian.PutUint32(batch[crcAt:], crc32.Checksum(batch[attributesAt:], crc32.MakeTable(crc32.Castagnoli)))
	return batch
}
