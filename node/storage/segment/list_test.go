package segment

import (
	"testing"

	"odradek/node/assert"
)

// newTestList returns segments with the offsets [0, 10) and [10, 20), and the start 5.
func newTestList() *List {
	l := NewList(Options{})
	l.AddSummary(0, 10, 100, TimestampUnknown)
	l.AddSummary(10, 20, 100, TimestampUnknown)
	l.Start = 5
	return l
}

func TestAnImpossibleListFailsAnAssertion(t *testing.T) {
	replaceFirst := func(l *List, end, logEnd int64) {
		s := l.NewSegment(0, 0)
		s.End = end
		l.Replace(l.segments[:1], s, logEnd)
	}
	for name, do := range map[string]func(l *List){
		"gap between segments":   func(l *List) { l.Add(21, 0) },
		"readable records":       func(l *List) { l.assertDeletable(l.First()) },
		"shorter after cleaning": func(l *List) { replaceFirst(l, 9, 20) },
		"shorter than the log":   func(l *List) { replaceFirst(l, 10, 21) },
	} {
		l := newTestList()
		l.Active().Sealed = true
		l.assertContiguous(20)
		if assert.Catch(func() { do(l) }) == "" {
			t.Errorf("%s: no assertion fails", name)
		}
	}
}

func TestSegmentsAreFoundByOffset(t *testing.T) {
	l := newTestList()
	first, last := l.First(), l.Active()
	for _, c := range []struct {
		offset     int64
		at, before *Segment
	}{{-1, last, nil}, {0, first, nil}, {9, first, first}, {10, last, first}, {11, last, last}, {99, last, last}} {
		if l.At(c.offset) != c.at || l.Before(c.offset) != c.before {
			t.Errorf("offset %d: at %v, before %v", c.offset, l.At(c.offset), l.Before(c.offset))
		}
	}
	if l.Next(first) != last || l.Next(last) != nil {
		t.Errorf("after the first segment: %v, after the last: %v", l.Next(first), l.Next(last))
	}
}
