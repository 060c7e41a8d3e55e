package producers

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/record"
)

// State is the state of the idempotent producers of a log (Kafka's ProducerStateManager): the
// epoch and last batches of each producer id. Leaders check batches against it; followers and
// recovery only update it:
//
//	Check(batch)   duplicate -> DuplicateResult    gap, old epoch -> ProduceError    else append it
//	Update(batch)  after the batch has got its offset
//
// It also has the open transactions. Those that have ended are in Transactions.
//
// The state outlives the records: a producer whose records were deleted by retention or
// DeleteRecords is known until it expires (KIP-360). After that only its id is remembered.
type State struct {
	byID  map[int64]*producer
	open  []openTransaction  // in the order of their first offsets
	ended []EndedTransaction // by batches that Update has applied; Transactions.Collect takes them

	expired expiredIDs
}

// DuplicateResult says whether a batch is already in the log, and if so its first and last offset
// and its largest timestamp in ms.
type DuplicateResult struct {
	Duplicate              bool
	BaseOffset, LastOffset int64
	MaxTimestamp           int64
}

// New returns an empty state.
func New() *State { return &State{byID: map[int64]*producer{}} }

// Len returns the number of known producers.
func (p *State) Len() int { return len(p.byID) }

// Has reports whether a producer is known.
func (p *State) Has(id int64) bool { return p.byID[id] != nil }

// IsEmpty reports whether there are neither known nor expired producers.
func (p *State) IsEmpty() bool { return len(p.byID) == 0 && len(p.expired) == 0 }

// MayHaveExpired reports whether Expire may have removed a producer. It is also true for some other ids.
func (p *State) MayHaveExpired(id int64) bool { return p.expired.contains(id) }

// IsFenced reports whether a producer has a later epoch than this one.
func (p *State) IsFenced(id int64, epoch int16) bool {
	x := p.byID[id]
	return x != nil && epoch < x.epoch
}

// HasBatches reports whether batches of a producer are known.
func (p *State) HasBatches(id int64) bool {
	x := p.byID[id]
	return x != nil && len(x.window) > 0
}

// LastSequence returns the last sequence number of a producer in an epoch. It reports false if no batch of the epoch
// is remembered.
func (p *State) LastSequence(id int64, epoch int16) (sequence int32, ok bool) {
	if !p.HasBatches(id) || p.byID[id].epoch != epoch {
		return record.NoSequence, false
	}
	return p.byID[id].lastSeq(), true
}

// Status describes a producer.
type Status struct {
	ID               int64
	Epoch            int16
	LastSequence     int32 // -1: none
	LastTimestamp    int64 // of the last append, in ms
	CoordinatorEpoch int32 // of the last marker; -1: none
	OpenFrom         int64 // first offset of the open transaction; -1: none
}

// Describe returns all producers, ordered by id.
func (p *State) Describe() (all []Status) {
	for _, id := range p.ids() {
		x := p.byID[id]
		all = append(all, Status{id, x.epoch, x.lastSeq(), x.lastTimestamp, x.txn.coordinatorEpoch, x.txn.firstOffset})
	}
	return all
}

// LastOffset returns the offset of a producer's last record, or -1 if no batch is remembered. It reports false if
// the producer is unknown or has another epoch.
func (p *State) LastOffset(id int64, epoch int16) (offset int64, ok bool) {
	x := p.byID[id]
	if x == nil || x.epoch != epoch {
		return -1, false
	}
	return x.lastOffset(), true
}

// Remembers reports whether a batch of the log is among the last ones of its producer, which may be sent again.
func (p *State) Remembers(b record.Batch) bool {
	x := p.byID[b.ProducerID()]
	return x != nil && slices.ContainsFunc(x.window, func(a batchInfo) bool { return a.lastOffset == b.LastOffset() })
}

// Check checks a batch that a client produced, as Kafka's ProducerAppendInfo does. It changes
// nothing. The error is a *record.ProduceError: INVALID_PRODUCER_EPOCH for a fenced producer,
// OUT_OF_ORDER_SEQUENCE_NUMBER for a gap, INVALID_TXN_STATE for a batch outside of the transaction that
// is open. An unknown producer may begin with any sequence number.
func (p *State) Check(b record.Batch) (DuplicateResult, error) {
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
		return DuplicateResult{}, newProduceError(kerr.InvalidTxnState,
			"expected a transactional batch from producer %d: its transaction is open", b.ProducerID())
	}
	return DuplicateResult{}, nil
}

// Update applies a batch that was appended to the log. The header is enough, except for control
// batches. It checks nothing, because the leader did.
func (p *State) Update(b record.Batch) {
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
	known.add(b.ProducerEpoch(), batchInfo{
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
func (p *State) RememberTruncated(original *State, end int64) {
	for _, id := range original.ids() {
		if b := original.byID[id].truncatedAt(end); b.set {
			x := p.getOrCreate(id)
			x.truncated = b
			if x.lastTimestamp == record.NoTimestamp {
				x.lastTimestamp = original.byID[id].lastTimestamp
			}
		}
	}
}

// HasTruncated reports whether some producer has to send a truncated batch again. No snapshot
// contains that.
func (p *State) HasTruncated() bool {
	return slices.ContainsFunc(p.ids(), func(id int64) bool { return p.byID[id].truncated.set })
}

// ids returns the ids of all producers, ascending.
func (p *State) ids() []int64 { return slices.Sorted(maps.Keys(p.byID)) }

// getOrCreate returns the state of a producer, which is empty for a new one.
func (p *State) getOrCreate(id int64) *producer {
	known := p.byID[id]
	if known == nil {
		known = newProducer()
		p.byID[id] = known
	}
	return known
}

// Before returns a copy of the state that contains only batches and markers below an offset. A producer
// that is known only from a marker stays, because its epoch fences earlier ones.
func (p *State) Before(offset int64) *State {
	some := New()
	some.expired = p.expired
	for _, id := range p.ids() {
		if x, known := p.byID[id].before(offset); known {
			some.byID[id] = &x
		}
	}
	some.listOpen()
	return some
}

// AddUnknown adds the producers that are not known here.
func (p *State) AddUnknown(others *State) {
	for _, id := range others.ids() {
		if p.byID[id] == nil {
			p.byID[id] = others.byID[id]
		}
	}
	p.expired = p.expired.with(others.expired)
	p.listOpen()
}

// Expire removes producers that have appended nothing for expiration ms
// (producer.id.expiration.ms) and have no open or undecided transaction. now is in ms. After a restart, only the
// producers in the snapshot show that transactions may be undecided.
func (p *State) Expire(now, expiration int64, ended *Transactions, highWatermark int64) {
	isUndecided := map[int64]bool{}
	for _, t := range endingFrom(ended.undecided, highWatermark) {
		isUndecided[t.ProducerID] = true
	}
	var removed []idRange
	maps.DeleteFunc(p.byID, func(id int64, x *producer) bool {
		mayBeUndecided := isUndecided[id] || (highWatermark < ended.knownFrom && x.txn.coordinatorEpoch >= 0)
		hasExpired := x.txn.firstOffset < 0 && !mayBeUndecided && now-x.lastTimestamp >= expiration
		if hasExpired {
			removed = append(removed, idRange{id, id})
		}
		return hasExpired
	})
	p.expired = p.expired.with(removed)
}

// Forget removes the batches in a range of offsets, whose records are lost.
func (p *State) Forget(lost record.Range) {
	isLost := func(a batchInfo) bool { return a.lastOffset >= lost.From && a.lastOffset < lost.To }
	for _, id := range p.ids() {
		x := p.byID[id]
		x.window = slices.DeleteFunc(x.window, isLost)
	}
}
