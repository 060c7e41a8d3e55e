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
	for name, do := range map[string]func(l *List){
		"gap between segments":   func(l *List) { l.Add(21, 0) },
		"readable records":       func(l *List) { l.assertDeletable(l.First()) },
		"shorter after cleaning": func(l *List) { l.Replace(l.segments[:1], &Segment{Summary: Summary{End: 9}}) },
	} {
		l := newTestList()
		l.Active().Sealed = true
		l.assertContiguous()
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
	}{{0, first, nil}, {9, first, first}, {10, last, first}, {11, last, last}, {99, last, last}} {
		if l.At(c.offset) != c.at || l.Before(c.offset) != c.before {
			t.Errorf("offset %d: at %v, before %v", c.offset, l.At(c.offset), l.Before(c.offset))
		}
	}
}
