package storage

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/record"
)

// Producers is the state of the idempotent producers of a log (Kafka's ProducerStateManager): the
// epoch and last batches of each producer id. Leaders check batches against it; followers and
// recovery only update it:
//
//	Check(batch)   duplicate -> DuplicateResult    gap, old epoch -> ProduceError    else append it
//	Update(batch)  after the batch has got its offset
//
// They also know the open transactions (see transactions).
//
// The state outlives the records: a producer whose records were deleted by retention or
// DeleteRecords is known until it expires (KIP-360).
type Producers struct {
	byID  map[int64]*producer
	open  []openTransaction  // in the order of their first offsets
	ended []EndedTransaction // by batches that Update has applied; the log removes them from here

	refused int // producers without an appended batch; Expire counts them again
}

// DuplicateResult says whether a batch is already in the log, and if so its first and last offset
// and its largest timestamp in ms.
type DuplicateResult struct {
	Duplicate              bool
	BaseOffset, LastOffset int64
	MaxTimestamp           int64
}

// NewProducers returns an empty state.
func NewProducers() *Producers { return &Producers{byID: map[int64]*producer{}} }

// Len returns the number of known producers.
func (p *Producers) Len() int { return len(p.byID) }

// Check checks a batch that a client produced, as Kafka's ProducerAppendInfo does. It changes
// nothing. The error is a *record.ProduceError: INVALID_PRODUCER_EPOCH for a fenced producer,
// OUT_OF_ORDER_SEQUENCE_NUMBER for a gap, INVALID_TXN_STATE for a batch outside of the transaction that
// is open. An unknown producer may begin with any sequence number.
func (p *Producers) Check(b record.Batch) (DuplicateResult, error) {
	if !b.HasProducerID() {
		return DuplicateResult{}, nil
	}
	known := p.byID[b.ProducerID()]
	if known == nil {
		return DuplicateResult{}, nil
	}
	if old, found := known.findDuplicate(b); found {
		return DuplicateResult{true, old.lastOffset - int64(old.offsetDelta), old.lastOffset, old.maxTimestamp}, nil
	}
	if err := known.checkSequence(b); err != nil {
		return DuplicateResult{}, err
	}
	if known.txn.firstOffset >= 0 && !b.IsTransactional() {
		return DuplicateResult{}, newProduceError(kerr.InvalidTxnState, "expected a transactional batch from producer %d: its transaction is open", b.ProducerID())
	}
	return DuplicateResult{}, nil
}

// Update applies a batch that was appended to the log. The header is enough, except for control
// batches. It checks nothing, because the leader did.
func (p *Producers) Update(b record.Batch) {
	switch {
	case !b.HasProducerID():
		return
	case b.IsControl():
		p.endTransaction(b)
		return
	}
	known := p.getOrCreate(b.ProducerID())
	if b.IsTransactional() && known.txn.firstOffset < 0 {
		known.txn.firstOffset = b.BaseOffset()
		p.open = append(p.open, openTransaction{b.BaseOffset(), b.ProducerID()})
	}
	known.add(b.ProducerEpoch(), producerBatch{
		firstSeq:     b.BaseSequence(),
		lastSeq:      b.LastSequence(),
		offsetDelta:  b.LastOffsetDelta(),
		lastOffset:   b.LastOffset(),
		maxTimestamp: b.MaxTimestamp(),
	})
}

// RememberTruncated notes, after a log was truncated at end, which batch each producer has to send
// again first. original is the state before the truncation. Otherwise a later batch that was
// already in flight would be accepted first, as that of an unknown producer.
func (p *Producers) RememberTruncated(original *Producers, end int64) {
	for _, id := range slices.Sorted(maps.Keys(original.byID)) {
		if b := original.byID[id].truncatedAt(end); b.set {
			x := p.getOrCreate(id)
			if x.truncated = b; x.lastTimestamp == record.NoTimestamp {
				x.lastTimestamp = original.byID[id].lastTimestamp
			}
		}
	}
}

// maxRefused bounds the producers that are known only by a refused batch. They cost a client no disk space.
const maxRefused = 1000

// RememberRefused notes that a valid batch was refused because of the disk, and will be sent again. If its producer
// is unknown, a later batch that is already in flight would otherwise be accepted first. The note expires like a
// producer that wrote at now, in ms.
func (p *Producers) RememberRefused(b record.Batch, now int64) {
	if !b.HasProducerID() || b.IsTransactional() || p.byID[b.ProducerID()] != nil || p.refused >= maxRefused {
		return
	}
	p.refused++
	x := p.getOrCreate(b.ProducerID())
	x.truncated, x.lastTimestamp = truncatedBatch{true, b.ProducerEpoch(), b.BaseSequence()}, now
}

// hasTruncated reports whether some producer has to send a truncated batch again. No snapshot
// contains that.
func (p *Producers) hasTruncated() bool {
	return slices.ContainsFunc(slices.Sorted(maps.Keys(p.byID)), func(id int64) bool { return p.byID[id].truncated.set })
}

// getOrCreate returns the state of a producer, which is empty for a new one.
func (p *Producers) getOrCreate(id int64) *producer {
	known := p.byID[id]
	if known == nil {
		known = newProducer()
		p.byID[id] = known
	}
	return known
}

// addUnknown adds the producers that are not known here.
func (p *Producers) addUnknown(others *Producers) {
	for _, id := range slices.Sorted(maps.Keys(others.byID)) {
		if p.byID[id] == nil {
			p.byID[id] = others.byID[id]
		}
	}
	p.listOpen()
}

// Expire removes producers that have appended nothing for expiration ms
// (producer.id.expiration.ms) and have no open transaction. now is in ms.
func (p *Producers) Expire(now, expiration int64) {
	p.refused = 0
	for _, id := range slices.Sorted(maps.Keys(p.byID)) {
		switch x := p.byID[id]; {
		case x.txn.firstOffset < 0 && now-x.lastTimestamp >= expiration:
			delete(p.byID, id)
		case x.epoch == record.NoProducerEpoch:
			p.refused++
		}
	}
}

// forget removes the batches in a range of offsets, whose records are lost.
func (p *Producers) forget(lost record.Range) {
	for _, id := range slices.Sorted(maps.Keys(p.byID)) {
		x := p.byID[id]
		x.window = slices.DeleteFunc(x.window, func(a producerBatch) bool { return a.lastOffset >= lost.From && a.lastOffset < lost.To })
	}
}

// DropBefore removes producers whose last batch lies below an offset. Only mutant D5 (KAFKA-7190)
// calls it: a correct log keeps producers after their records are deleted.
func (p *Producers) DropBefore(offset int64) {
	for _, id := range slices.Sorted(maps.Keys(p.byID)) {
		if p.byID[id].lastOffset() < offset {
			delete(p.byID, id)
		}
	}
	p.listOpen()
}
