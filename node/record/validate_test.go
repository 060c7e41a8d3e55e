package record_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"math"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/internal/wholebatch"
	"odradek/node/record"
)

const now = int64(1_700_000_000_000)

// buildBatch returns a batch of n records with keys at time now. edit may change the builder.
func buildBatch(t testing.TB, n int, edit func(*record.Builder)) []byte {
	t.Helper()
	b := record.NewBuilder(record.NewCompressor())
	if edit != nil {
		edit(b)
	}
	for range n {
		b.Append(record.Record{Timestamp: now, Key: []byte("key"), Value: bytes.Repeat([]byte("v"), 50)})
	}
	out, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// changeBytes returns a changed copy of a batch with a correct CRC.
func changeBytes(b []byte, change func([]byte)) []byte {
	b = bytes.Clone(b)
	change(b)
	binary.BigEndian.PutUint32(b[17:], crc32.Checksum(b[21:], crc32.MakeTable(crc32.Castagnoli)))
	return b
}

func setBytes(at int, v ...byte) func([]byte) { return func(b []byte) { copy(b[at:], v) } }

func withCodec(c record.Codec) func(*record.Builder) { return func(b *record.Builder) { b.Codec = c } }

func TestInvalidBatchesHaveKafkasErrorCodes(t *testing.T) {
	good := buildBatch(t, 3, nil)
	gz := buildBatch(t, 3, withCodec(record.Gzip))
	idempotent := buildBatch(t, 3, func(b *record.Builder) { b.ProducerID, b.ProducerEpoch, b.BaseSequence = 5, 0, 0 })
	for _, c := range []struct {
		name string
		b    []byte
		edit func(*record.Rules)
		code *kerr.Error
	}{
		{name: "nothing", b: nil, code: kerr.InvalidRecord},
		{name: "a partial batch", b: good[:len(good)-1], code: kerr.InvalidRecord},
		{name: "two batches", b: append(bytes.Clone(good), good...), code: kerr.InvalidRecord},
		{
			name: "an impossible second size",
			b:    append(bytes.Clone(good), make([]byte, 20)...),
			code: kerr.CorruptMessage,
		},
		{name: "format 1", b: changeBytes(good, setBytes(16, 1)), code: kerr.InvalidRecord},
		{name: "format 3", b: changeBytes(good, setBytes(16, 3)), code: kerr.CorruptMessage},
		{name: "a negative format", b: changeBytes(good, setBytes(16, 0xff)), code: kerr.CorruptMessage},
		{name: "a tiny length", b: changeBytes(good, setBytes(8, 0, 0, 0, 13)), code: kerr.CorruptMessage},
		{name: "less than a header", b: changeBytes(good, setBytes(8, 0, 0, 0, 20))[:32], code: kerr.CorruptMessage},
		{name: "a chosen base offset", b: changeBytes(good, setBytes(7, 1)), code: kerr.InvalidRecord},
		{
			name: "too large",
			b:    good,
			edit: func(r *record.Rules) { r.MaxMessageBytes = len(good) - 1 },
			code: kerr.MessageTooLarge,
		},
		{name: "a wrong CRC", b: append(bytes.Clone(good[:len(good)-1]), 1), code: kerr.CorruptMessage},
		{name: "codec 5", b: changeBytes(good, setBytes(22, 5)), code: kerr.UnsupportedCompressionType},
		{name: "no records", b: changeBytes(good, setBytes(57, 0, 0, 0, 0)), code: kerr.InvalidRecord},
		{
			name: "a negative count",
			b:    changeBytes(good, setBytes(57, 0xff, 0xff, 0xff, 0xff)),
			code: kerr.InvalidRecord,
		},
		{
			name: "count too small",
			b:    changeBytes(good, func(b []byte) { b[60], b[26] = 2, 1 }),
			code: kerr.InvalidRecord,
		},
		{
			name: "count too large",
			b:    changeBytes(good, func(b []byte) { b[60], b[26] = 4, 3 }),
			code: kerr.InvalidRecord,
		},
		{name: "a wrong last delta", b: changeBytes(good, setBytes(26, 9)), code: kerr.InvalidRecord},
		{name: "a repeated offset delta", b: changeBytes(good, setBytes(61+4, 2)), code: kerr.InvalidRecord},
		{
			name: "a control batch",
			b:    buildBatch(t, 1, func(b *record.Builder) { b.Control = true }),
			code: kerr.InvalidRecord,
		},
		{
			name: "no sequence",
			b:    changeBytes(idempotent, setBytes(53, 0xff, 0xff, 0xff, 0xff)),
			code: kerr.InvalidRecord,
		},
		{name: "no producer epoch", b: changeBytes(idempotent, setBytes(51, 0xff, 0xff)), code: kerr.InvalidRecord},
		{
			name: "a transaction without a producer id",
			b:    buildBatch(t, 1, func(b *record.Builder) { b.Transactional = true }),
			code: kerr.InvalidRecord,
		},
		{
			name: "too old",
			b:    good,
			edit: func(r *record.Rules) { r.Now, r.BeforeMaxMs = now+11, 10 },
			code: kerr.InvalidTimestamp,
		},
		{
			name: "too early",
			b:    good,
			edit: func(r *record.Rules) { r.Now, r.AfterMaxMs = now-11, 10 },
			code: kerr.InvalidTimestamp,
		},
		{name: "append time from a client", b: changeBytes(good, setBytes(22, 8)), code: kerr.InvalidTimestamp},
		{name: "zstd in an old request", b: buildBatch(t, 1, withCodec(record.Zstd)),
			edit: func(r *record.Rules) { r.NoZstd = true }, code: kerr.UnsupportedCompressionType},
		{name: "not really gzip", b: changeBytes(good, setBytes(22, 1)), code: kerr.InvalidRecord},
		{
			name: "gzip with a wrong count",
			b:    changeBytes(gz, func(b []byte) { b[60], b[26] = 2, 1 }),
			code: kerr.InvalidRecord,
		},
		{name: "gzip cut short", b: changeBytes(gz, func(b []byte) { clear(b[len(b)-12:]) }), code: kerr.InvalidRecord},
		{
			name: "too large when recompressed",
			b:    buildBatch(t, 100, withCodec(record.Gzip)),
			edit: func(r *record.Rules) {
				r.CompressionType, r.MaxMessageBytes = record.Uncompressed, 1000
			},
			code: kerr.MessageTooLarge,
		},
	} {
		r := record.DefaultRules(now)
		if c.edit != nil {
			c.edit(&r)
		}
		_, err := record.Validate(c.b, r)
		var refusal *record.ProduceError
		if !errors.As(err, &refusal) || refusal.Code != c.code.Code || refusal.Message == "" {
			t.Errorf("%s: %v (%+v), want %s", c.name, err, refusal, c.code.Message)
		}
	}
}

func TestEachRecordAtFaultIsNamed(t *testing.T) {
	for _, codec := range codecs {
		b := record.NewBuilder(record.NewCompressor())
		b.Codec = codec
		for i := range 4 {
			r := record.Record{Timestamp: now, Key: []byte("k")}
			if i%2 == 1 {
				r.Key = nil
			}
			b.Append(r)
		}
		batch, _ := b.Build()
		r := record.DefaultRules(now)
		r.Compacted = true
		_, err := record.Validate(batch, r)
		var refusal *record.ProduceError
		if !errors.As(err, &refusal) || refusal.Code != kerr.InvalidRecord.Code || len(refusal.Records) != 2 ||
			refusal.Records[0].Index != 1 || refusal.Records[1].Index != 3 {
			t.Fatalf("%v: %+v", codec, refusal)
		}
	}
}

func TestATornTailAfterTheBatchIsLeftOut(t *testing.T) {
	good := buildBatch(t, 3, nil)
	v, err := record.Validate(append(bytes.Clone(good), good[:40]...), record.DefaultRules(now))
	if err != nil || !bytes.Equal(v.Batch, good) {
		t.Fatal(err, len(v.Batch), len(good))
	}
}

func TestABatchOfTheRightCodecIsNotCopied(t *testing.T) {
	for _, codec := range codecs {
		good := buildBatch(t, 3, withCodec(codec))
		v, err := record.Validate(good, record.DefaultRules(now))
		if err != nil || &v.Batch[0] != &good[0] {
			t.Fatalf("%v: %v", codec, err)
		}
	}
}

func TestAWrongLargestTimestampIsCorrected(t *testing.T) {
	b := changeBytes(buildBatch(t, 3, nil), func(b []byte) { binary.BigEndian.PutUint64(b[35:], math.MaxInt64) })
	v, err := record.Validate(b, record.DefaultRules(now))
	if err != nil {
		t.Fatal(err)
	}
	v.Assign(100, 2)
	if err := record.Check(v.Batch); err != nil || v.Batch.MaxTimestamp() != now || v.Batch.LastOffset() != 102 {
		t.Fatal(err, v.Batch.MaxTimestamp(), v.Batch.LastOffset())
	}
}

func TestATopicWithAppendTimeOverridesTheRecords(t *testing.T) {
	r := record.DefaultRules(now + 1<<40)
	r.TimestampType, r.BeforeMaxMs = record.LogAppendTime, 1
	v, err := record.Validate(buildBatch(t, 3, nil), r)
	if err != nil {
		t.Fatal(err)
	}
	v.Assign(0, 0)
	for rec, err := range wholebatch.Records(v.Batch, nil, 0) {
		if err != nil || rec.Timestamp != r.Now {
			t.Fatal(rec, err)
		}
	}
	if err := record.Check(v.Batch); err != nil || v.Max.Timestamp != r.Now || v.Batch.MaxTimestamp() != r.Now {
		t.Fatal(err, v.Max)
	}
}

func TestTheFirstRecordWithTheLargestTimestampIsFound(t *testing.T) {
	b := record.NewBuilder(nil)
	for _, d := range []int64{0, 5, 2, 9, 9, 1} {
		b.Append(record.Record{Timestamp: now + d})
	}
	batch, _ := b.Build()
	v, err := record.Validate(batch, record.DefaultRules(now))
	if want := (record.TimestampOffset{Timestamp: now + 9, Offset: 3}); err != nil || v.Max != want {
		t.Fatal(v.Max, err)
	}
}
