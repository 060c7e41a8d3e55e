package storage

import (
	"testing"

	"odradek/node/record"
)

// From seed 5 with --lookups --transactions: after a restart, a producer expired by its last batch.
func TestASnapshotKeepsTheTimeOfTheLastMarker(t *testing.T) {
	build := record.NewBuilder(nil)
	build.ProducerID, build.ProducerEpoch, build.BaseSequence, build.Transactional = 1, 0, 0, true
	build.Append(record.Record{Timestamp: 100})
	b, err := build.Build()
	if err != nil {
		t.Fatal(err)
	}
	marker, err := record.NewMarkerBatch(1, 0, record.Commit, 0, 900)
	if err != nil {
		t.Fatal(err)
	}
	marker.Assign(1, 0)
	p := NewProducers()
	p.Update(b)
	p.Update(marker.Batch)
	loaded, err := DecodeProducers(p.Encode(nil))
	if err != nil {
		t.Fatal(err)
	}
	loaded.Expire(1000, 500)
	if loaded.Len() != 1 {
		t.Error("the producer has expired 100 ms after its marker, with a limit of 500 ms")
	}
}
