package storage

import (
	"testing"

	"odradek/node/assert"
)

func TestAnImpossibleLogFailsAnAssertion(t *testing.T) {
	for name, do := range map[string]func(l *Log){
		"durable before written": func(l *Log) { l.durable = 15; l.assertOffsets() },
		"gap between segments":   func(l *Log) { l.segments[0].end--; l.assertSegments() },
		"readable records":       func(l *Log) { l.assertDeletable(l.segments[0]) },
		"uncommitted records":    func(l *Log) { l.assertRetainable(10, 9) },
		"shorter after cleaning": func(l *Log) { l.assertReplaces(&segment{end: 9}, l.segments[:1]) },
		"frames are skipped":     func(*Log) { (&Journal{neededSeq: 3, syncedSeq: 1, nextSeq: 3}).assertSequence() },
	} {
		l := &Log{segments: []*segment{{end: 10}, {base: 10, end: 20}}, start: 5, durable: 10, written: 12, end: 20}
		l.assertOffsets()
		l.assertSegments()
		if assert.Catch(func() { do(l) }) == "" {
			t.Errorf("%s: no assertion fails", name)
		}
	}
}
