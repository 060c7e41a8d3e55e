package storage

import "odradek/node/assert"

// assertOffsets is called before the owner learns of new offsets, on which it acknowledges records.
func (l *Log) assertOffsets() {
	if l.status.Truncations == 0 && (l.synced > l.durable || l.durable > l.written || l.written > l.end || l.segments.Start > l.end) {
		assert.Failf("%s: the offsets do not ascend: start %d, synced %d, durable %d, written %d, end %d",
			l.opts.Dir, l.segments.Start, l.synced, l.durable, l.written, l.end)
	}
}

// assertRetainable is called before retention moves the start: it deletes only committed records.
func (l *Log) assertRetainable(to, highWatermark int64) {
	if to > highWatermark {
		assert.Failf("%s: retention deletes up to %d, above the high watermark %d", l.opts.Dir, to, highWatermark)
	}
}
