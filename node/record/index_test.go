package record_test

import (
	"bytes"
	"errors"
	"reflect"
	"testing"

	"odradek/internal/wholebatch"
	"odradek/node/record"
)

func decodeAll(t *testing.T, b record.Batch) (all []record.Record) {
	for r, err := range wholebatch.Records(b, nil, 0) {
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, r)
	}
	return all
}

func TestAnExcerptKeepsOffsetsTimestampsAndTheProducer(t *testing.T) {
	for codec := record.None; codec.Known(); codec++ {
		builder := record.NewBuilder(record.NewCompressor())
		builder.Codec, builder.BaseOffset, builder.LeaderEpoch = codec, 100, 7
		builder.ProducerID, builder.ProducerEpoch, builder.BaseSequence, builder.Transactional = 1, 2, 3, true
		builder.TimestampType, builder.AppendTime = record.TimestampType(codec%2), 5000
		for delta := int32(0); delta < 20; delta += 2 {
			builder.AppendAt(delta, record.Record{
				Timestamp: 1000 - int64(delta), Value: make([]byte, 1000*delta), Headers: []record.Header{{Key: "h"}},
			})
		}
		b, _ := builder.Build()
		index, err := record.NewIndex(b, record.Budget{Memory: 100_000})
		if err != nil {
			t.Fatal(err)
		}
		ranges := []record.Range{{From: 90, To: 101}, {From: 103, To: 107}, {From: 118, To: 1 << 40}}
		got, all := index.Excerpt(ranges, 100_000), decodeAll(t, b)
		if want := []record.Record{all[0], all[2], all[3], all[9]}; !reflect.DeepEqual(decodeAll(t, got), want) {
			t.Errorf("%v: other records", codec)
		}
		const fromLastDelta, count = 23, 57
		if record.Check(got) != nil || got.Attributes() != b.Attributes()-int16(codec) ||
			got.PartitionLeaderEpoch() != 7 || !bytes.Equal(got[fromLastDelta:count], b[fromLastDelta:count]) {
			t.Errorf("%v: header %x", codec, got[:record.HeaderSize])
		}
		gap := []record.Range{{From: 101, To: 102}}
		if index.Excerpt(ranges, len(got)-1) != nil || index.Excerpt(gap, 1000) != nil {
			t.Errorf("%v: an excerpt is too large or empty", codec)
		}
		_, err = record.NewIndex(b, record.Budget{Memory: 50_000})
		if errors.Is(err, record.ErrOverBudget) != (codec != record.None) {
			t.Errorf("%v: with little memory: %v", codec, err)
		}
	}
}
