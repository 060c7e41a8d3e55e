package share

import (
	"cmp"
	"slices"
	"time"

	"odradek/node/record"
)

// maxLocks bounds the locks of a partition even if they are rounded up to a whole batch. It is the largest value of
// share.partition.max.record.locks.
const maxLocks = 10_000

// Budget is what is left of the limits of a ShareFetch.
type Budget struct {
	Records    int
	Bytes      int
	RangeSize  int  // BatchSize of the request: an acquired range ends with the batch that reaches it
	IsExact    bool // record_limit (KIP-1206): Records is not rounded up to whole batches
	MaxExtra   int  // it is rounded up only if that adds at most so many records; 0: always
	HasRecords bool // the fetch has a batch. The first one may exceed Bytes
}

// IsSpent reports whether the fetch can take no more records.
func (b *Budget) IsSpent() bool { return b.Records <= 0 || (b.HasRecords && b.Bytes <= 0) }

// Delivery is acquired records of one partition, and the batches that contain them. Both ascend.
type Delivery struct {
	Ranges  []Range
	Batches []record.Batch
}

// Merge returns the records of d and of a later delivery. If they overlap, the locks of d have ended, and it is
// dropped.
func (d Delivery) Merge(later Delivery) Delivery {
	if len(d.Ranges) == 0 {
		return later
	}
	all := Delivery{slices.Concat(d.Ranges, later.Ranges), slices.Concat(d.Batches, later.Batches)}
	slices.SortFunc(all.Ranges, compareRanges)
	for i := 1; i < len(all.Ranges); i++ {
		if all.Ranges[i].First <= all.Ranges[i-1].Last {
			return later
		}
	}
	byOffset := func(a, b record.Batch) int { return cmp.Compare(a.BaseOffset(), b.BaseOffset()) }
	slices.SortStableFunc(all.Batches, byOffset)
	all.Batches = slices.CompactFunc(all.Batches, func(a, b record.Batch) bool { return byOffset(a, b) == 0 })
	return all
}

// CanAcquire reports whether Acquire would make progress in a log that consumers may read below end.
func (p *Partition) CanAcquire(end int64) bool {
	hasReady := p.counts[ready] > 0 && p.hasLock(p.Settings.MaxLocks)
	return !p.writes.isAtBarrier() && (hasReady || (p.next < end && p.hasRoom(p.Settings.MaxLocks)))
}

// hasLock reports whether a limit of locks allows to acquire an entry.
func (p *Partition) hasLock(limit int) bool { return p.Settings.hasWindow() || p.Locked() < limit }

// hasRoom reports whether a limit of locks allows to take the next offset from the log.
func (p *Partition) hasRoom(limit int) bool {
	if p.Settings.hasWindow() {
		return p.next-p.Start() < int64(limit) && !p.IsFull()
	}
	return p.Locked() < limit && !p.IsFull()
}

// Acquire locks records for a holder, the lowest offsets first, and subtracts them from the budget. missing is the
// offset that has to be read before a further call can acquire more, or -1.
func (p *Partition) Acquire(now time.Duration, h Holder, b *Budget, log Log) (d Delivery, missing int64) {
	if !p.CanAcquire(log.To) {
		return Delivery{}, -1
	}
	a := acquisition{p: p, holder: h, now: now, budget: b, log: log, missing: -1}
	if a.takeReady() {
		a.takeNew()
	}
	for _, r := range a.Ranges {
		entries := p.between(r.First, r.Last)
		for i := range entries {
			entries[i].rangeSize = cmp.Or(entries[i].rangeSize, uint16(len(entries)))
		}
	}
	if a.retries > 0 {
		b.Records, a.missing = 0, -1
	}
	p.removeFinished()
	return a.Delivery, a.missing
}

// acquisition is one call of Acquire.
type acquisition struct {
	Delivery
	p      *Partition
	holder Holder
	now    time.Duration
	budget *Budget
	log    Log

	batch   *Batch // of the current offset
	sentEnd int64  // offset after the last of Batches
	count   int    // of acquired records
	retries int    // retryLimit of the first record
	missing int64
}

// takeReady acquires entries, and reports whether it has visited all that are ready.
func (a *acquisition) takeReady() bool {
	p := a.p
	for i := 0; i < len(p.entries) && p.counts[ready] > 0; i++ {
		e := &p.entries[i]
		if e.phase == ready && !(p.hasLock(a.lockLimit(e.offset)) && a.seek(e.offset) && a.take(e)) {
			return false
		}
	}
	return true
}

// takeNew takes offsets from the log, and acquires those that need not wait.
func (a *acquisition) takeNew() {
	p := a.p
	for p.next < a.log.To && p.hasRoom(a.lockLimit(p.next)) && a.seek(p.next) {
		key := a.batch.keyAt(p.next)
		if key == NoRecord && (len(p.ahead) == 0 || p.ahead[0].First > p.next) {
			a.skipNew()
			continue
		}
		e := p.add(a.now, max(key, NoKey))
		if key == NoRecord && e.phase == delayed { // it cannot block its key, so it must not stay
			p.setPhase(e, ready)
		}
		if e.phase == ready && !a.take(e) {
			return
		}
	}
}

// skipNew skips offsets for which nothing is stored. Stored ones get entries: they may need dead letters.
func (a *acquisition) skipNew() {
	p, end := a.p, a.p.next+1
	if a.batch.Data == nil {
		end = a.batch.To
	}
	if len(p.ahead) > 0 {
		end = min(end, p.ahead[0].First)
	}
	if r := (Range{First: p.next, Last: end - 1, State: Archived}); a.batch.IsMarker {
		p.writes.add(r)
	} else {
		p.skip(r)
	}
	p.advance(end)
}

// skip archives offsets without records. The next leader may still have these records. So with key order no later
// ones are delivered until it would skip them, too.
func (p *Partition) skip(r Range) {
	p.writes.add(r)
	if p.Settings.IsOrdered {
		p.writes.setBarrier()
	}
}

// isRoundedUp reports whether an offset may exceed the limits, because its batch is sent anyway.
func (a *acquisition) isRoundedUp(offset int64) bool {
	b, rest := a.budget, a.sentEnd-offset
	return !b.IsExact && rest > 0 && (b.MaxExtra == 0 || rest <= int64(b.Records+b.MaxExtra))
}

func (a *acquisition) lockLimit(offset int64) int {
	if a.isRoundedUp(offset) {
		return maxLocks
	}
	return a.p.Settings.MaxLocks
}

// seek finds the batch of an offset. It reports false if the budget is spent, or the batch is not in memory.
func (a *acquisition) seek(offset int64) bool {
	if (a.budget.Records <= 0 && !a.isRoundedUp(offset)) || (a.budget.IsSpent() && offset >= a.sentEnd) {
		return false
	}
	if a.batch == nil || offset >= a.batch.To {
		a.batch = a.log.Find(offset)
	}
	if a.batch == nil {
		a.missing = offset
	}
	return a.batch != nil
}

// take acquires or archives a ready entry of the current batch. It reports whether the acquisition goes on.
func (a *acquisition) take(e *entry) bool {
	p := a.p
	switch {
	case a.batch.keyAt(e.offset) == NoRecord:
		p.skip(Range{e.offset, e.offset, Archived, e.deliveries})
		p.finish(e)
		return true
	case e.deliveries >= p.Settings.DeliveryLimit: // the limit was lowered
		e.isExhausted = true
		p.reject(e)
		return true
	case p.writes.isAtBarrier(): // go on, so that one write covers many skipped records
		return true
	}
	beginsBatch := e.offset >= a.sentEnd
	if !a.admit(e) || (beginsBatch && !a.addBatch()) {
		a.budget.Records = 0
		return false
	}
	e.holder = a.holder
	e.deliveries++
	p.setPhase(e, acquired)
	p.setDeadline(e, a.now+p.Settings.LockDuration)
	a.addToRanges(e, beginsBatch)
	a.budget.Records--
	a.count++
	return true
}

// admit reports whether an entry may be delivered together with those before it.
func (a *acquisition) admit(e *entry) bool {
	limit := a.p.retryLimit(e)
	if a.count == 0 {
		a.retries = limit
		return limit == 0 || !a.budget.HasRecords
	}
	return (limit == 0 && a.retries == 0) || (limit > 1 && a.count < a.retries)
}

// retryLimit returns how many records may be delivered together with an entry that has failed often, or 0 for any
// number. From half of the delivery limit on, the number halves with each attempt, and the last attempt is alone. So
// a record that crashes its consumers does not take others with it.
func (p *Partition) retryLimit(e *entry) int {
	limit := p.Settings.DeliveryLimit
	switch from := max(2, (limit+1)/2); {
	case e.deliveries < from:
		return 0
	case e.deliveries == limit-1:
		return 1
	default:
		return max(1, int(e.rangeSize)>>(e.deliveries-from+1))
	}
}

// addBatch adds the current batch to the delivery, and reports false if it is too large for that.
func (a *acquisition) addBatch() bool {
	data := a.batch.Data
	if a.budget.HasRecords && len(data) > a.budget.Bytes {
		return false
	}
	a.Batches, a.sentEnd = append(a.Batches, data), data.NextOffset()
	a.p.knownEnd = max(a.p.knownEnd, a.sentEnd)
	a.budget.Bytes -= len(data)
	a.budget.HasRecords = true
	return true
}

func (a *acquisition) addToRanges(e *entry, beginsBatch bool) {
	r, n := Range{e.offset, e.offset, Acquired, e.deliveries}, len(a.Ranges)
	if n > 0 && beginsBatch && !a.budget.IsExact && e.offset-a.Ranges[n-1].First >= int64(a.budget.RangeSize) {
		a.Ranges = append(a.Ranges, r)
		return
	}
	a.Ranges = appendRange(a.Ranges, r)
}
