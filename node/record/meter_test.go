package record_test

import (
	"encoding/binary"
	"errors"
	"runtime"
	"slices"
	"strings"
	"testing"

	"odradek/node/record"
)

// manyHeaders is the number of headers in batchOfHeaders.
const manyHeaders = 1 << 20

// batchOfHeaders returns a small batch with one record that has manyHeaders empty headers.
func batchOfHeaders(t *testing.T, codec record.Codec) record.Batch {
	builder := record.NewBuilder(nil)
	builder.Append(record.Record{Timestamp: now})
	b, err := builder.Build()
	if err != nil {
		t.Fatal(err)
	}
	body := binary.AppendVarint([]byte{0, 0, 0, 0, 0}, manyHeaders)
	body = append(body, make([]byte, 2*manyHeaders)...)
	b = append(binary.AppendVarint(b[:record.HeaderSize], int64(len(body))), body...)
	binary.BigEndian.PutUint32(b[8:], uint32(len(b)-record.Overhead))
	b.SetProducer(record.NoProducerID, record.NoProducerEpoch, record.NoSequence) // computes the CRC
	rules := record.DefaultRules(now)
	rules.MaxMessageBytes, rules.CompressionType = 0, record.CompressionType(codec.String())
	v, err := record.Validate(b, rules)
	if err != nil {
		t.Fatal(err)
	}
	return v.Batch
}

// usesOf returns all that the node does with the records of a client's batch.
func usesOf(b record.Batch, c *record.Compressor) map[string]func() error {
	rules := record.DefaultRules(now)
	rules.Compressor, rules.MaxMessageBytes, rules.CompressionType = c, 0, "gzip"
	return map[string]func() error{
		"validation": func() error {
			_, err := record.Validate(b, rules)
			return err
		},
		"lookup": func() error { return c.EachTimestamp(b, func(record.TimestampOffset) bool { return true }) },
		"compaction": func() error {
			f := record.Filter{Compressor: c}
			_, err := f.Select(b, func(record.Keyed) bool { return true })
			if err == nil {
				_, err = f.Build(now)
			}
			return err
		},
	}
}

func TestTheMeterEndsAllWorkOnACompressedBatch(t *testing.T) {
	c, errEnough := record.NewCompressor(), errors.New("enough")
	for _, codec := range codecs[1:] {
		for name, use := range usesOf(batchOfHeaders(t, codec), c) {
			total := 0
			c.Meter = func(work int) error {
				total += work
				if total > manyHeaders {
					return errEnough
				}
				return nil
			}
			if err := use(); !errors.Is(err, errEnough) || total > manyHeaders+64<<10 {
				t.Errorf("%v, %s: %v after work of %d", codec, name, err, total)
			}
		}
	}
}

func TestNoUseHoldsTheDecompressedBatch(t *testing.T) {
	uses := usesOf(batchOfHeaders(t, record.LZ4), record.NewCompressor())
	for _, name := range []string{"validation", "lookup", "compaction"} {
		var before, after runtime.MemStats
		warmUp := uses[name]()
		runtime.ReadMemStats(&before)
		err := errors.Join(warmUp, uses[name]())
		runtime.ReadMemStats(&after)
		if bytes := after.TotalAlloc - before.TotalAlloc; err != nil || bytes > manyHeaders {
			t.Errorf("%s: %d bytes allocated, error %v", name, bytes, err)
		}
	}
}

// withRecords returns a batch of one record with these compressed bytes.
func withRecords(t *testing.T, codec record.Codec, records []byte) record.Batch {
	b := record.Batch(slices.Concat(batchOfHeaders(t, codec)[:record.HeaderSize], records))
	binary.BigEndian.PutUint32(b[8:], uint32(len(b)-record.Overhead))
	b.SetProducer(record.NoProducerID, record.NoProducerEpoch, record.NoSequence) // computes the CRC
	return b
}

// A block takes time even if it yields nothing: gzip and zstd build tables for each.
func TestTheMeterEndsTheWorkOnEmptyBlocks(t *testing.T) {
	c, errEnough := record.NewCompressor(), errors.New("enough")
	for codec, stream := range map[record.Codec]struct{ head, block, end string }{
		record.Gzip:   {"\x1f\x8b\x08\x00\x00\x00\x00\x00\x00\x00", "\x00\x00\x00\xff\xff", ""},
		record.Snappy: {"\x82SNAPPY\x00\x00\x00\x00\x01\x00\x00\x00\x01", "\x00\x00\x00\x01\x00", ""},
		record.LZ4:    {"\x04\x22\x4d\x18\x60\x70\x73", "\x01\x00\x00\x00\x00", "\x00\x00\x00\x00"},
		record.Zstd:   {"\x28\xb5\x2f\xfd\x00\x00", "\x00\x00\x00", ""},
	} {
		b := withRecords(t, codec, []byte(stream.head+strings.Repeat(stream.block, 20_000)+stream.end))
		for name, use := range usesOf(b, c) {
			calls := 0
			c.Meter = func(int) error {
				calls++
				if calls == 10 {
					return errEnough
				}
				return nil
			}
			if err := use(); !errors.Is(err, errEnough) || errors.Is(err, record.ErrCompression) {
				t.Errorf("%v, %s: %v after %d calls of the meter", codec, name, err, calls)
			}
		}
	}
}

func TestASnappyBlockAboveTheLimitIsNotDecoded(t *testing.T) {
	const copies = 1 << 18 // of 64 bytes
	block := append(binary.AppendUvarint(nil, 1+64*copies), "\x00a"+strings.Repeat("\xfe\x01\x00", copies)...)
	b, rules := withRecords(t, record.Snappy, block), record.DefaultRules(now)
	rules.MaxDecompressed = 1 << 20
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err := record.Validate(b, rules)
	runtime.ReadMemStats(&after)
	if bytes := after.TotalAlloc - before.TotalAlloc; !errors.Is(err, record.ErrTooLarge) || bytes > 1<<20 {
		t.Errorf("%d bytes allocated, error %v", bytes, err)
	}
}

func TestASlowLevelCountsAsMoreWork(t *testing.T) {
	const size = 1 << 20
	for codec, levels := range map[record.Codec]record.Levels{
		record.Gzip: {Gzip: 9}, record.LZ4: {LZ4: 17}, record.Zstd: {Zstd: 22},
	} {
		total, c := 0, record.NewCompressor()
		c.Meter = func(work int) error {
			total += work
			return nil
		}
		builder := record.NewBuilder(c)
		builder.Codec, builder.Levels = codec, levels
		builder.Append(record.Record{Timestamp: now, Value: make([]byte, size)})
		b, err := builder.Build()
		if err != nil || total < 20*size {
			t.Fatalf("%v: building is work of %d, error %v", codec, total, err)
		}
		f := record.Filter{Compressor: c, Levels: levels}
		total = 0
		if _, err = f.Select(b, func(record.Keyed) bool { return true }); err == nil {
			_, err = f.Build(now)
		}
		if err != nil || total < 20*size {
			t.Errorf("%v: compaction is work of %d, error %v", codec, total, err)
		}
	}
}
