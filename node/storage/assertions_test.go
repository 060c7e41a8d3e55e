package storage

import (
	"testing"

	"odradek/node/assert"
)

func TestAnImpossibleLogFailsAnAssertion(t *testing.T) {
	for name, do := range map[string]func(l *Log){
		"durable before written": func(l *Log) { l.durable = 15; l.assertOffsets() },
		"uncommitted records":    func(l *Log) { l.assertRetainable(10, 9) },
	} {
		l := newLog(Options{Config: &Config{}})
		l.segments.Start, l.durable, l.written, l.end = 5, 10, 12, 20
		l.assertOffsets()
		if assert.Catch(func() { do(l) }) == "" {
			t.Errorf("%s: no assertion fails", name)
		}
	}
}
