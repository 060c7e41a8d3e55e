package record_test

import (
	"bytes"
	"encoding/binary"
	"testing"

	"odradek/internal/wholebatch"
	"odradek/node/record"
)

func addSeeds(f *testing.F) {
	for _, codec := range codecs {
		f.Add(buildBatch(f, 3, withCodec(codec)))
	}
	f.Add(sampleBatch())
	f.Add([]byte{})
}

// fixHeader corrects length, magic and CRC, so that the fuzzer reaches the records.
func fixHeader(b []byte) []byte {
	if len(b) < record.HeaderSize {
		return b
	}
	return changeBytes(b, func(b []byte) {
		binary.BigEndian.PutUint32(b[8:], uint32(len(b)-record.Overhead))
		b[16] = record.Magic
	})
}

const fuzzLimit = 1 << 20

func FuzzValidate(f *testing.F) {
	addSeeds(f)
	c := record.NewCompressor()
	f.Fuzz(func(t *testing.T, b []byte) {
		for _, in := range [][]byte{b, fixHeader(b)} {
			before := bytes.Clone(in)
			r := lenientRules(c)
			r.MaxDecompressed = fuzzLimit
			v, err := record.Validate(in, r)
			if !bytes.Equal(in, before) {
				t.Fatal("the input was changed")
			}
			if err == nil {
				v.Assign(10, 1)
				checkAccepted(t, v, c)
			}
		}
	})
}

// checkAccepted checks that readers can decode a batch that Validate accepted.
func checkAccepted(t *testing.T, v record.Validated, c *record.Compressor) {
	if err := record.Check(v.Batch); err != nil {
		t.Fatal(err)
	}
	next := int64(10)
	for rec, err := range wholebatch.Records(v.Batch, c, fuzzLimit) {
		if err != nil || rec.Offset != next {
			t.Fatal(rec.Offset, next, err)
		}
		next++
	}
	if next != v.Batch.NextOffset() {
		t.Fatal(next, v.Batch.NextOffset())
	}
}

func FuzzRecords(f *testing.F) {
	addSeeds(f)
	c := record.NewCompressor()
	f.Fuzz(func(t *testing.T, b []byte) {
		for batch, err := range record.Batches(fixHeader(b)) {
			if err != nil || record.Check(batch) != nil {
				return
			}
			total := 0
			for rec, err := range wholebatch.Records(batch, c, fuzzLimit) {
				if err == nil {
					total += len(rec.Key) + len(rec.Value)
				}
			}
			if total > fuzzLimit && batch.Codec() != record.None {
				t.Fatalf("%d bytes of records", total)
			}
		}
	})
}
