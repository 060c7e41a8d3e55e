package record_test

import (
	"bytes"
	"errors"
	"testing"

	"odradek/node/record"
)

func build(t *testing.T, codec record.Codec, records ...record.Record) record.Batch {
	builder := record.NewBuilder(record.NewCompressor())
	builder.Codec = codec
	for _, r := range records {
		builder.Append(r)
	}
	b, err := builder.Build()
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestMillionsOfHeadersAreOverTheBudget(t *testing.T) {
	for r, err := range record.Read(batchOfHeaders(t, record.Zstd), record.Budget{Memory: 16 << 20}) {
		if err != nil {
			t.Fatal(err)
		}
		if _, err := r.Headers(); !errors.Is(err, record.ErrOverBudget) {
			t.Errorf("the headers: %v", err)
		}
	}
}

func TestAllRecordsShareTheBudgetAndReadingContinuesBeyondIt(t *testing.T) {
	x := record.Record{Value: make([]byte, 600), Headers: []record.Header{{Key: "h", Value: []byte("v")}}}
	var results []error
	for r, err := range record.Read(build(t, record.LZ4, x, x), record.Budget{Memory: 1000}) {
		if err != nil {
			t.Fatal(err)
		}
		_, err = r.Value()
		results = append(results, err)
		if headers, err := r.Headers(); err != nil || len(headers) != 1 || headers[0].Key != "h" {
			t.Errorf("the headers at offset %d: %v, %v", r.Offset, headers, err)
		}
	}
	if len(results) != 2 || results[0] != nil || !errors.Is(results[1], record.ErrOverBudget) {
		t.Errorf("the values: %v", results)
	}
}

func TestKeyIDsAreShortAndEqualOnlyForEqualKeys(t *testing.T) {
	long := make([]byte, 100_000)
	keys := [][]byte{nil, {}, long[:1024], long[:1025], long, append(bytes.Clone(long[1:]), 1)}
	var records []record.Record
	for _, key := range keys {
		records = append(records, record.Record{Key: key})
	}
	indexByID := map[string]int64{}
	for _, codec := range codecs {
		for r, err := range record.Read(build(t, codec, records...), record.Budget{}) {
			if err != nil {
				t.Fatal(err)
			}
			id, err := r.KeyID()
			if err != nil || len(id) > 2000 || (id == nil) != (r.Offset == 0) {
				t.Fatalf("%v, key %d: %d bytes, %v", codec, r.Offset, len(id), err)
			}
			indexByID[string(id)] = r.Offset
		}
	}
	if len(indexByID) != len(keys)-1 { // null and empty are the same string
		t.Errorf("%d ids for %d keys", len(indexByID), len(keys))
	}
}

func TestTheMeterEndsTheReadingOfAnUncompressedBatch(t *testing.T) {
	c, errEnough, total := record.NewCompressor(), errors.New("enough"), 0
	c.Meter = func(work int) error {
		total += work
		if total > 100_000 {
			return errEnough
		}
		return nil
	}
	b := build(t, record.None, make([]record.Record, 20_000)...)
	if err := c.EachTimestamp(b, func(record.TimestampOffset) bool { return true }); !errors.Is(err, errEnough) {
		t.Errorf("%v after work of %d", err, total)
	}
}
