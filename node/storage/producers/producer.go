package producers

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/record"
)

// windowSize is how many batches of a producer are remembered to detect duplicates: as many as an
// idempotent client has in flight at most (KAFKA-5494).
const windowSize = 5

// producer is the state of one producer id (Kafka's ProducerStateEntry).
type producer struct {
	epoch         int16
	window        []batchInfo    // of the current epoch, oldest first; the next batch continues the last one
	truncated     truncatedBatch // a truncated batch that has to be sent again first
	lastTimestamp int64          // of the last append, in ms
	txn           txnState
	markerOffset  int64 // offset of the marker that began the epoch; -1: a batch began it
}

// batchInfo is a batch of a producer in the log.
type batchInfo struct {
	firstSeq, lastSeq int32
	offsetDelta       int32 // last offset minus base offset
	lastOffset        int64 // of the batch
	maxTimestamp      int64 // in ms
}

// txnState is the transactional state of a producer. Snapshots contain it, as in Kafka.
type txnState struct {
	coordinatorEpoch int32 // of the last transaction marker, or -1
	firstOffset      int64 // of the open transaction, or -1
}

func newProducer() *producer {
	return &producer{
		epoch:         record.NoProducerEpoch,
		lastTimestamp: record.NoTimestamp,
		txn:           txnState{coordinatorEpoch: -1, firstOffset: -1},
		markerOffset:  -1,
	}
}

// findDuplicate returns the remembered batch with exactly the same epoch and sequence numbers.
func (p *producer) findDuplicate(b record.Batch) (batchInfo, bool) {
	if b.ProducerEpoch() != p.epoch {
		return batchInfo{}, false
	}
	for _, a := range p.window {
		if a.firstSeq == b.BaseSequence() && a.lastSeq == b.LastSequence() {
			return a, true
		}
	}
	return batchInfo{}, false
}

// checkSequence returns an error unless a batch continues the last one, or begins a new epoch.
func (p *producer) checkSequence(b record.Batch) error {
	id, epoch, first := b.ProducerID(), b.ProducerEpoch(), b.BaseSequence()
	switch {
	case p.truncated.set && epoch == p.truncated.epoch:
		if first != p.truncated.firstSeq {
			return newProduceError(kerr.OutOfOrderSequenceNumber,
				"out of order sequence number for producer %d: %d (incoming), %d has to be sent again first",
				id, first, p.truncated.firstSeq)
		}
	case epoch < p.epoch:
		return newProduceError(kerr.InvalidProducerEpoch,
			"the epoch of producer %d is %d, which is smaller than the last seen epoch %d", id, epoch, p.epoch)
	case epoch > p.epoch && first != 0:
		return newProduceError(kerr.OutOfOrderSequenceNumber,
			"out of order sequence number for producer %d: epoch %d begins with %d instead of 0", id, epoch, first)
	case epoch == p.epoch && first != record.NextSequence(p.lastSeq(), 1):
		return newProduceError(kerr.OutOfOrderSequenceNumber,
			"out of order sequence number for producer %d: %d (incoming), %d (current end)", id, first, p.lastSeq())
	}
	return nil
}

func newProduceError(code *kerr.Error, format string, args ...any) error {
	return &record.ProduceError{Code: code.Code, Message: fmt.Sprintf(format, args...)}
}

// add appends a batch to the window. A new epoch forgets the batches of the old one.
func (p *producer) add(epoch int16, a batchInfo) {
	p.setEpoch(epoch)
	if len(p.window) == windowSize {
		p.window = slices.Delete(p.window, 0, 1)
	}
	p.window = append(p.window, a)
	p.lastTimestamp, p.truncated = a.maxTimestamp, truncatedBatch{}
}

// setEpoch begins another epoch, without batches.
func (p *producer) setEpoch(epoch int16) {
	if p.epoch != epoch {
		p.epoch, p.window, p.markerOffset = epoch, p.window[:0], -1
	}
}

// lastSeq returns the last sequence number of the epoch, or -1 if there is none: the next one is
// then 0.
func (p *producer) lastSeq() int32 {
	if len(p.window) == 0 {
		return record.NoSequence
	}
	return p.window[len(p.window)-1].lastSeq
}

// truncatedBatch is the first batch of a producer that a truncation removed. The producer may send
// it again, and no later batch is accepted before it. It is kept only in memory, in no snapshot.
type truncatedBatch struct {
	set      bool
	epoch    int16
	firstSeq int32 // first sequence number of the batch
}

// truncatedAt returns the first batch that a truncation at an offset removes, or the one that an
// earlier truncation removed.
func (p *producer) truncatedAt(end int64) truncatedBatch {
	for _, a := range p.window {
		if a.lastOffset >= end {
			return truncatedBatch{true, p.epoch, a.firstSeq}
		}
	}
	return p.truncated
}

// lastOffset returns the offset of the producer's last record; -1 if no batch is known.
func (p *producer) lastOffset() int64 {
	if len(p.window) == 0 {
		return -1
	}
	return p.window[len(p.window)-1].lastOffset
}

// before returns a copy of the state that contains only what lies below an offset. It reports false if
// nothing is left.
func (p *producer) before(offset int64) (x producer, known bool) {
	x = *p
	x.truncated = truncatedBatch{} // does not concern the copy
	if x.txn.firstOffset >= offset {
		x.txn.firstOffset = -1
	}
	x.window = slices.DeleteFunc(slices.Clone(p.window), func(a batchInfo) bool { return a.lastOffset >= offset })
	isFenced := p.markerOffset >= 0 && p.markerOffset < offset && (len(p.window) == 0 || p.window[0].firstSeq == 0)
	return x, len(x.window) > 0 || isFenced
}
