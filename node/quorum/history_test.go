package quorum

import (
	"errors"
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"odradek/node/record"
)

// drawBatches continues a log with batches of some leaders. The first one is elected at a time of its own.
func drawBatches(t *rapid.T, log []record.Batch, timestamp int64) []record.Batch {
	log = slices.Clone(log)
	at := position{}
	if n := len(log); n > 0 {
		at = position{log[n-1].NextOffset(), log[n-1].PartitionLeaderEpoch()}
	}
	for i := range rapid.IntRange(1, 8).Draw(t, "batches") {
		b, err := dataBatch(at, timestamp, make([][]byte, rapid.IntRange(1, 3).Draw(t, "records")))
		if err != nil {
			t.Fatal(err)
		}
		if i == 0 || rapid.Bool().Draw(t, "election") {
			at.epoch += rapid.Int32Range(1, 2).Draw(t, "terms")
			b = controlBatch(at, controlRecord(leaderChange, timestamp+int64(i), encodeLeaderChange(Voter{}, nil)))
		}
		log, at.offset = append(log, b), b.NextOffset()
	}
	return log
}

func historyOf(t *rapid.T, log []record.Batch) *History {
	h := &History{Identity: Unidentified}
	for i, b := range log {
		if err := h.add(b, uint64(i+2)); err != nil {
			t.Fatal(err)
		}
	}
	return h
}

func TestPartsOfOneLogNeverConflict(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		log := drawBatches(t, nil, 100)
		var all []*History
		for range 4 {
			part := log[:rapid.IntRange(1, len(log)).Draw(t, "length")]
			all = append(all, historyOf(t, part))
		}
		merged := &History{}
		for _, a := range all {
			for _, b := range all {
				if err := errors.Join(a.Compare(b), a.Check(b.Position())); err != nil {
					t.Fatal(a, b, err)
				}
			}
			if err := merged.merge(a); err != nil || merged.End() < a.End() {
				t.Fatal(merged, a, err)
			}
			if again, err := parseHistory(merged.appendTo(nil)); err != nil || !reflect.DeepEqual(&again, merged) {
				t.Fatal(merged, again, err)
			}
		}
	})
}

// A request and its response are enough, whichever log is longer, and the next request convinces the other side.
func TestBothSidesNoticeThatTheirLogsHaveDiverged(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var shared []record.Batch
		want := ErrForeignLog
		if rapid.Bool().Draw(t, "restored") {
			shared, want = drawBatches(t, nil, 100), ErrDivergedLog
		}
		client, server := historyOf(t, drawBatches(t, shared, 200)), historyOf(t, drawBatches(t, shared, 300))
		response := server.PositionFor(client.Position())
		verdicts := []error{client.Check(response), server.Check(client.PositionFor(response)), server.Compare(client)}
		for _, err := range verdicts {
			if !errors.Is(err, want) {
				t.Fatal(client, server, err)
			}
		}
	})
}

func TestAHistoryKeepsItsLatestEpochs(t *testing.T) {
	h := &History{Identity: Unidentified}
	for i := range int64(2 * maxEpochs) {
		h.extend(Epoch{int32(i + 1), i, i + 1, 7}, uint64(i))
	}
	if len(h.Epochs) != maxEpochs || h.End() != 2*maxEpochs || h.checkEpoch(Epoch{1, 0, 1, 7}) != nil {
		t.Errorf("%d epochs up to offset %d", len(h.Epochs), h.End())
	}
}

func TestARecoveredLogSupersedesOnlyItsOwnOrigin(t *testing.T) {
	old := Identity{Origin: [16]byte{1}, Generation: 1}
	recovered := old.Successor(0, 5)
	for _, x := range []struct {
		own, other Identity
		want       error
	}{
		{old, recovered, ErrSuperseded}, {Unidentified, recovered, ErrSuperseded},
		{recovered, old, ErrOldGeneration}, {recovered, Unidentified, ErrOldGeneration},
		{recovered, old.Successor(0, 6), ErrForeignLog},
		{Identity{Origin: [16]byte{2}, Generation: 1}, recovered, ErrForeignLog},
		{recovered, Identity{}, nil}, {old, Unidentified, nil},
	} {
		if err := x.own.check(x.other); err != x.want {
			t.Errorf("%v meets %v: %v, want %v", x.own, x.other, err, x.want)
		}
	}
}

func FuzzHistoriesAndPositions(f *testing.F) {
	h := &History{Identity: Unidentified, Epochs: []Epoch{{1, 0, 5, 7}, {3, 5, 6, 8}}, Index: 4}
	f.Add(h.appendTo(nil))
	f.Add(h.Position().AppendTo(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		if p, err := ParsePosition(b); err == nil && h.Check(h.PositionFor(p)) != nil {
			t.Errorf("the position for %v is not of the history", p)
		}
		if other, err := parseHistory(b); err == nil && other.Compare(&other) != nil {
			t.Errorf("%v conflicts with itself", other)
		}
	})
}
