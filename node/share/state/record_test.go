package state

import (
	"encoding/hex"
	"reflect"
	"testing"

	"odradek/node/coordinator"
	"odradek/node/env"
)

var exampleKey = newKey("g", env.UUID{1}, 11)

// kafkaRecords were encoded by ShareCoordinatorRecordSerde of Apache Kafka 4.4.0.
var kafkaRecords = []struct {
	entry      entry
	key, value string
}{{
	entry{snapshotType, exampleKey, &value{
		snapshotEpoch: 1, leaderEpoch: 3, start: 4, complete: 5, batches: batches{{8, 9, delivery{acknowledged, 10}}},
		stateEpoch: 2, created: 6, written: 7,
	}},
	"0000000167010000000000000000000000000000000000000b",
	"0000000000010000000200000003000000000000000400000000000000060000000000000007" +
		"020000000000000008000000000000000902000a0001000400000005",
}, {
	entry{updateType, exampleKey, &value{
		snapshotEpoch: 1, leaderEpoch: 3, start: 4, complete: 5, batches: batches{{8, 9, delivery{acknowledged, 10}}},
	}},
	"0001000167010000000000000000000000000000000000000b",
	"000000000001000000030000000000000004020000000000000008000000000000000902000a0001000400000005",
}, {
	entry{updateType, exampleKey, &value{snapshotEpoch: 1, leaderEpoch: 3, start: 4, complete: unknown}},
	"0001000167010000000000000000000000000000000000000b",
	"0000000000010000000300000000000000040100",
}, {
	entry{snapshotType, exampleKey, nil},
	"0000000167010000000000000000000000000000000000000b",
	"",
}}

func TestRecordsHaveKafkasBytes(t *testing.T) {
	for _, want := range kafkaRecords {
		r := want.entry.encode()
		if hex.EncodeToString(r.Key) != want.key || hex.EncodeToString(r.Value) != want.value {
			t.Errorf("encoded %x %x, want %s %s", r.Key, r.Value, want.key, want.value)
		}
		if got, err := decode(r); err != nil || !reflect.DeepEqual(got, want.entry) {
			t.Errorf("decoded %+v, %v; want %+v", got.value, err, want.entry.value)
		}
		for n := range len(r.Value) {
			if _, err := decode(coordinator.Record{Key: r.Key, Value: r.Value[:n]}); err == nil {
				t.Errorf("%d bytes of %s were decoded", n, want.value)
			}
		}
	}
}

// Whatever record is replayed, the state stays one that a snapshot can store: encode reads it back.
func FuzzReplay(f *testing.F) {
	for _, x := range kafkaRecords {
		r := x.entry.encode()
		f.Add(r.Key, r.Value)
	}
	f.Fuzz(func(t *testing.T, key, value []byte) {
		c := newHarness(t, 0).c
		records := []coordinator.Record{
			kafkaRecords[0].entry.encode(), {Key: key, Value: value}, kafkaRecords[1].entry.encode(),
		}
		for _, r := range records {
			_ = c.Replay(r, coordinator.Origin{})
		}
		for k, p := range c.partitions {
			entry{snapshotType, k, &p.value}.encode()
		}
	})
}
