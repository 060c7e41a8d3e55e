package checkpoint

import (
	"bytes"
	"slices"
	"testing"

	"pgregory.net/rapid"

	_ "odradek/internal/fixedseed"
)

var (
	firstPoint  = Point{Offset: 10, Start: 2, Position: 700, HighWatermark: 9}
	secondPoint = Point{Offset: 1 << 40, Start: 1 << 39, Position: 1<<31 - 1}
)

func TestTheLastIntactRecoveryPointCounts(t *testing.T) {
	both := slices.Concat(firstPoint.encode(), secondPoint.encode())
	if p, found, damaged := Parse(both); p != secondPoint || !found || damaged {
		t.Error(p, found, damaged)
	}
	torn := both[:len(both)-1]
	if p, found, damaged := Parse(torn); p != firstPoint || !found || !damaged {
		t.Error(p, found, damaged)
	}
	flipped := bytes.Clone(both)
	flipped[3] ^= 1 // in the first slot, which no longer matters
	if p, found, damaged := Parse(flipped); p != secondPoint || !found || !damaged {
		t.Error(p, found, damaged)
	}
}

func TestAFileWithoutARecoveryPointIsNoError(t *testing.T) {
	for _, b := range [][]byte{
		{1}, make([]byte, slotSize), bytes.Repeat([]byte{0xff}, 100), Point{Offset: -1}.encode(),
		Point{Start: -1}.encode(), Point{HighWatermark: -1}.encode(),
	} {
		if p, found, damaged := Parse(b); found || !damaged || p != (Point{}) {
			t.Errorf("%x: %+v %v %v", b, p, found, damaged)
		}
	}
	if _, found, damaged := Parse(nil); found || damaged {
		t.Error(found, damaged)
	}
}

func TestATornRecoveryPointLeavesTheOneBefore(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var file []byte
		var points []Point
		for range rapid.IntRange(1, 5).Draw(t, "slots") {
			p := Point{
				Offset:        rapid.Int64Min(0).Draw(t, "offset"),
				Start:         rapid.Int64Min(0).Draw(t, "start"),
				Position:      int64(rapid.Uint32().Draw(t, "position")),
				HighWatermark: rapid.Int64Min(0).Draw(t, "high"),
				LastStable:    rapid.Int64Min(0).Draw(t, "last stable"),
				Aborted:       int64(rapid.Uint32().Draw(t, "aborted")),
				NextEpoch:     rapid.Int32Min(0).Draw(t, "epoch"),
			}
			points, file = append(points, p), append(file, p.encode()...)
		}
		length := rapid.IntRange(0, len(file)).Draw(t, "written")
		p, found, damaged := Parse(file[:length])
		whole := length / slotSize
		if found != (whole > 0) || damaged != (length%slotSize != 0) {
			t.Fatal(found, damaged)
		}
		if found && p != points[whole-1] {
			t.Fatalf("%+v, want %+v", p, points[whole-1])
		}
	})
}

func FuzzParseRecoveryPoint(f *testing.F) {
	f.Add(slices.Concat(firstPoint.encode(), secondPoint.encode()))
	f.Fuzz(func(t *testing.T, b []byte) {
		p, found, _ := Parse(b)
		if again, _, _ := Parse(p.encode()); found && again != p {
			t.Fatalf("%+v, %+v", p, again)
		}
		if p.Offset < 0 || p.Start < 0 || p.Position < 0 {
			t.Fatalf("%+v", p)
		}
	})
}
