package storage_test

import (
	"runtime"
	"testing"

	"odradek/node/env"
	"odradek/node/record"
)

func TestLookupByTimeDoesNotHoldTheDecompressedBatch(t *testing.T) {
	const valueBytes = 16 << 20 // too much for one step
	builder := record.NewBuilder(record.NewCompressor())
	builder.Codec = record.Gzip
	builder.Append(record.Record{Timestamp: 1, Value: make([]byte, valueBytes)})
	builder.Append(record.Record{Timestamp: 2})
	b, err := builder.Build()
	c := newCompactedLog(t, 1)
	c.must(err)
	c.append(b)
	var before, after runtime.MemStats
	var offset int64
	runtime.ReadMemStats(&before)
	c.must(c.run(func(task *env.Task) (err error) {
		offset, _, _, _, err = c.log.Reader().OffsetForTime(task, 2, c.log.End())
		return err
	}, nil))
	runtime.ReadMemStats(&after)
	if bytes := after.TotalAlloc - before.TotalAlloc; offset != 1 || bytes > valueBytes/4 {
		t.Errorf("offset %d, %d bytes allocated", offset, bytes)
	}
}
