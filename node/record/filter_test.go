package record_test

import (
	"reflect"
	"testing"

	"odradek/internal/wholebatch"
	"odradek/node/record"
)

// evenRecords returns the records of a batch that have even offsets.
func evenRecords(t *testing.T, b record.Batch, c *record.Compressor) (all []record.Record) {
	for r, err := range wholebatch.Records(b, c, 0) {
		if err != nil {
			t.Fatal(err)
		}
		if r.Offset%2 == 0 {
			all = append(all, r)
		}
	}
	return all
}

func FuzzFilter(f *testing.F) {
	addSeeds(f)
	c := record.NewCompressor()
	f.Fuzz(func(t *testing.T, in []byte) {
		b, filter := record.Batch(fixHeader(in)), record.Filter{Compressor: c}
		if record.Check(b) != nil {
			return
		}
		for _, err := range wholebatch.Records(b, c, fuzzLimit) {
			if err != nil {
				return
			}
		}
		count, err := filter.Select(b, func(r record.Keyed) bool { return r.Offset%2 == 0 })
		if err != nil || count == 0 {
			return
		}
		for _, horizon := range []int64{record.NoTimestamp, 0, 1<<63 - 1} {
			out, err := filter.Build(horizon)
			if err != nil || record.Check(out) != nil || out.Codec() != b.Codec() ||
				out.LastOffset() != b.LastOffset() {
				t.Fatalf("built %x: %v", out, err)
			}
			want := evenRecords(t, b, c)
			if len(want) != int(out.Count()) || !reflect.DeepEqual(evenRecords(t, out, c), want) {
				t.Fatalf("with the horizon %d the records differ", horizon)
			}
		}
	})
}
