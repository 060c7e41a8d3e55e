package segment

import (
	"testing"

	"odradek/node/storage/checkpoint"
)

// newSealedSegment returns a sealed segment below the recovery point, with a kilobyte of indexes.
func newSealedSegment(d *directory, base int64) *Segment {
	s := newEmptySegment(d, base, 0)
	s.End, s.Sealed = base+10, true
	s.offsetIndex.b, s.timeIndex.b = make([]byte, 400), make([]byte, 624)
	return s
}

func TestIndexesUsedLongestAgoAreForgotten(t *testing.T) {
	b := NewIndexCache(3 << 10)
	d := &directory{Options: Options{Point: &checkpoint.Point{Offset: 1000}}, Status: Status{Recovered: true}}
	var all []*Segment
	for i := range int64(10) {
		all = append(all, newSealedSegment(d, 10*i))
		b.touch(all[i])
		b.touch(all[0])
	}
	for i, s := range all {
		if kept := i == 0 || i >= 8; (s.offsetIndex != nil) != kept || (!kept && !s.maxTimestampKnown) {
			t.Errorf("segment %d: kept %v", i, s.offsetIndex != nil)
		}
	}
	if b.bytes != 3<<10 || b.entries.Len() != 3 {
		t.Errorf("%d bytes of %d segments", b.bytes, b.entries.Len())
	}
	for _, s := range all {
		b.remove(s)
	}
	if b.bytes != 0 || b.entries.Len() != 0 {
		t.Errorf("%d bytes of %d segments are left", b.bytes, b.entries.Len())
	}
}

func TestIndexesThatAreNotOnDiskAreKept(t *testing.T) {
	b := NewIndexCache(1)
	d := &directory{Options: Options{Point: &checkpoint.Point{Offset: 15}}, Status: Status{Recovered: true}}
	saved, unsaved, active := newSealedSegment(d, 0), newSealedSegment(d, 10), newSealedSegment(d, 20)
	active.Sealed = false
	for _, s := range []*Segment{saved, unsaved, active, newSealedSegment(d, 0)} {
		b.touch(s)
	}
	if saved.offsetIndex != nil || unsaved.offsetIndex == nil || active.offsetIndex == nil {
		t.Errorf("kept: %v %v %v", saved.offsetIndex != nil, unsaved.offsetIndex != nil, active.offsetIndex != nil)
	}
	d.Writers = 1
	b.touch(newSealedSegment(d, 0))
	if b.entries.Len() != 3 {
		t.Errorf("%d are kept while the log is at work", b.entries.Len())
	}
}
