package storage

import (
	"maps"
	"slices"

	"odradek/node/assert"
)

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

// assertSequence is called before a frame is written. A frame that names a later one as needed would let recovery
// skip records that are in no segment.
func (j *Journal) assertSequence() {
	if j.durableNeededSeq > j.neededSeq || j.neededSeq > j.syncedSeq+1 || j.syncedSeq >= j.nextSeq {
		assert.Failf("%s: the sequence numbers of the journal do not ascend: needed %d and %d, synced %d, next %d",
			j.opts.Dir, j.durableNeededSeq, j.neededSeq, j.syncedSeq, j.nextSeq)
	}
}

// assertStored is called when a snapshot is made: the same producers would be loaded from it. One that is refused
// has a batch with impossible fields, and the log is read instead.
func (p *Producers) assertStored(snapshot []byte) {
	if !assert.Expensive {
		return
	}
	loaded, err := DecodeProducers(snapshot)
	if err != nil {
		return
	}
	for _, id := range slices.Sorted(maps.Keys(p.byID)) {
		if x := p.byID[id]; x.epoch >= 0 {
			assert.ReadBack("a producer", x.stored(), loaded.getOrCreate(id).stored())
		}
	}
}

// stored returns a copy without the fields that a snapshot does not have. It has one time for the last batch and
// for the marker that follows it.
func (p producer) stored() producer {
	p.truncated, p.markerOffset, p.window = truncatedBatch{}, 0, slices.Clone(p.window)
	for i := range p.window {
		if a := &p.window[i]; a.firstSeq < 0 || a.lastSeq < 0 {
			a.firstSeq = -1
		}
	}
	if last := len(p.window) - 1; last >= 0 && p.txn.coordinatorEpoch >= 0 {
		p.window[last].maxTimestamp = 0
	} else if last >= 0 {
		p.lastTimestamp = 0
	}
	return p
}
