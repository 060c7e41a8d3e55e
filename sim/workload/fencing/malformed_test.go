package fencing

import (
	"errors"
	"testing"

	"odradek/node/record"
	"odradek/sim/workload/kafka"
)

func TestEachMalformationIsRefusedWithEachCodec(t *testing.T) {
	c := record.NewCompressor()
	validate := func(x malformation, codec record.Codec, size int) error {
		build := record.NewBuilder(nil)
		build.ProducerID, build.ProducerEpoch, build.BaseSequence = 1, 0, 0
		r := record.Record{Timestamp: 1, Key: []byte{1}, Value: make([]byte, size)}
		b, err := x.apply(kafka.BuildBatch(build, []record.Record{r, r}), codec, c)
		if err != nil {
			t.Fatal(err)
		}
		_, err = record.Validate(b, record.Rules{Now: 1, Compressor: c})
		return err
	}
	for codec := record.None; codec <= record.Zstd; codec++ {
		for size := range 200 {
			if err := validate(malformation{}, codec, size); err != nil {
				t.Fatalf("%v, %d bytes, no mistake: %v", codec, size, err)
			}
			for i, x := range malformations {
				var refusal *record.ProduceError
				err := validate(x, codec, size)
				if !errors.As(err, &refusal) || refusal.Code != x.want.Code {
					t.Fatalf("%v, %d bytes, mistake %d: %v; want %s", codec, size, i, err, x.want.Message)
				}
			}
		}
	}
}
