package storage

import (
	"testing"

	"odradek/node/storage/checkpoint"
)

// newSealedSegment returns a sealed segment below the recovery point, with a kilobyte of indexes.
func newSealedSegment(base int64) *segment {
	s := newSegment(base, 0)
	s.end, s.sealed = base+10, true
	s.offsetIndex.b, s.timeIndex.b = make([]byte, 400), make([]byte, 624)
	return s
}

func TestIndexesUsedLongestAgoAreForgotten(t *testing.T) {
	b := NewIndexCache(3 << 10)
	l := &Log{recovered: true, recoveryPoint: checkpoint.Point{Offset: 1000}}
	var all []*segment
	for i := range int64(10) {
		all = append(all, newSealedSegment(10*i))
		b.touch(l, all[i])
		b.touch(l, all[0])
	}
	for i, s := range all {
		if kept := i == 0 || i >= 8; (s.offsetIndex != nil) != kept || !kept && !s.maxTimestampKnown {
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
	l := &Log{recovered: true, recoveryPoint: checkpoint.Point{Offset: 15}}
	saved, unsaved, active := newSealedSegment(0), newSealedSegment(10), newSealedSegment(20)
	active.sealed = false
	for _, s := range []*segment{saved, unsaved, active, newSealedSegment(0)} {
		b.touch(l, s)
	}
	if saved.offsetIndex != nil || unsaved.offsetIndex == nil || active.offsetIndex == nil {
		t.Errorf("kept: %v %v %v", saved.offsetIndex != nil, unsaved.offsetIndex != nil, active.offsetIndex != nil)
	}
	l.writers = 1
	b.touch(l, newSealedSegment(0))
	if b.entries.Len() != 3 {
		t.Errorf("%d are kept while the log is at work", b.entries.Len())
	}
}
