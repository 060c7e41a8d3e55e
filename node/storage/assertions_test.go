package storage

import (
	"testing"

	"odradek/node/assert"
)

func TestAnImpossibleLogFailsAnAssertion(t *testing.T) {
	for name, do := range map[string]func(l *Log){
		"durable before written": func(l *Log) { l.offsets.durable = 15; l.flusher.assertOffsets() },
		"uncommitted records":    func(l *Log) { l.retention.assertRetainable(10, 9) },
	} {
		l := newLog(Options{Config: &Config{}})
		l.segments.Start, l.offsets.durable, l.offsets.written, l.offsets.end = 5, 10, 12, 20
		l.flusher.assertOffsets()
		if assert.Catch(func() { do(l) }) == "" {
			t.Errorf("%s: no assertion fails", name)
		}
	}
}
