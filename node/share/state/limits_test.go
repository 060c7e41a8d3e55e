package state

import (
	"reflect"
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/coordinator"
)

func TestTwentyThousandScatteredRecordsFitIntoASnapshot(t *testing.T) {
	const writes, each = 20, 1000
	h := newHarness(t, 7)
	h.expect(h.initialize("g", 0, 0), nil)
	offset := int64(0)
	for range writes {
		var v value
		for range each {
			for _, d := range []delivery{{available, 1}, {acknowledged, 1}, {archived, 1}, {acknowledged, 2}} {
				v.batches = append(v.batches, batch{offset, offset, d})
				offset++
			}
		}
		h.expect(h.write("g", v), nil)
	}
	h.cleanUp(2)
	h.load(h.start)
	v, err := h.read("g", 0)
	if err != nil || len(v.batches) != 2*writes*each {
		t.Fatalf("%d batches, %v", len(v.batches), err)
	}
	for _, b := range v.batches {
		if b.isFinished() == (b.first%4 == 0) || b.isFinished() != (b.last-b.first == 2) {
			t.Fatalf("batch %+v", b)
		}
	}
}

func TestAStateNeverOutgrowsItsSnapshot(t *testing.T) {
	h := newHarness(t, 500)
	h.expect(h.initialize(strings.Repeat("g", coordinator.MaxStringBytes+1), 0, 0), kerr.UnknownServerError)
	h.maxBytes = 1000
	h.expect(h.initialize("g", 0, 0), nil)
	var err error
	for i := int64(0); i < 200 && err == nil; i += 2 {
		err = h.write("g", value{batches: batches{{first: i, last: i}}})
	}
	h.expect(err, kerr.UnknownServerError)
	h.expect(h.write("g", value{start: 10}), nil)

	h.maxBytes = 300
	h.cleanUp(3)
	h.load(h.start)
	h.expect(h.write("g", value{start: 200}), nil)
}

func TestScansRunInSlicesAndEndWithOneRecordForEachSharePartition(t *testing.T) {
	const count = 3000
	h := newHarness(t, 500)
	h.maxBytes = 10_000
	for i := range count {
		h.expect(h.initialize(strconv.Itoa(i), 0, 0), nil)
		h.expect(h.write(strconv.Itoa(i), value{start: 1}), nil)
	}
	steps := h.cleanUp(5)
	if steps < 10 || h.start != 2*count || h.LogEnd() != 3*count {
		t.Errorf("after %d steps the log has the offsets %d to %d", steps, h.start, h.LogEnd())
	}
	h.isTopicDeleted = true
	h.cleanUp(2)
	h.load(h.start)
	if h.c.Count() > 0 {
		t.Errorf("a deleted topic has %d share partitions", h.c.Count())
	}
}

func TestALoweredStateHasNoOffsetsBeyondTheEnd(t *testing.T) {
	done := delivery{acknowledged, 1}
	for end, want := range map[int64]value{
		1:  {start: 1},
		6:  {start: 2, batches: batches{{4, 5, done}}},
		10: {start: 2, batches: batches{{4, 9, done}}},
	} {
		h := newHarness(t, 500)
		h.expect(h.initialize("g", 0, 2), nil)
		h.expect(h.write("g", value{batches: batches{{4, 9, done}}}), nil)
		h.log = append(h.log, h.c.Lowered(func(coordinator.Partition) int64 { return end })...)
		h.load(0)
		got, _ := h.read("g", 0)
		if !reflect.DeepEqual(got, want) {
			t.Errorf("with the end %d the state is %+v", end, got)
		}
	}
}
