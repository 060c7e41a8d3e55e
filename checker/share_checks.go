package checker

import (
	"fmt"
	"slices"
	"time"

	"odradek/models"
)

// check runs all checks of a share partition.
func (p *sharePartition) check() {
	for _, records := range p.byKey() {
		for _, q := range records {
			for i, d := range q.deliveries {
				p.checkContent(q, d)
				p.checkAgainstAcknowledgements(q, d)
				for _, other := range q.deliveries[:i] {
					p.checkRedelivery(q, other, d)
				}
			}
			p.checkOutcome(q)
		}
		p.checkKeyOrder(records)
	}
}

func (p *sharePartition) report(name string, q *queuedRecord, ops []ID, format string, args ...any) {
	p.reportAt(name, p.tp, ops, "group %s: offset %d %s", p.Name, q.Offset, fmt.Sprintf(format, args...))
}

// checkContent compares a delivered record with its produce, and its count with the limit.
func (p *sharePartition) checkContent(q *queuedRecord, d *delivery) {
	if n := d.record.Count; n < 1 || n > p.DeliveryLimit || int(n) > len(q.deliveries)+len(p.lost) {
		p.report("wrong-delivery-count", q, []ID{d.id}, "has the count %d after at most %d deliveries; the limit is %d",
			n, len(q.deliveries)+len(p.lost), p.DeliveryLimit)
	}
	from, isSent := p.sent.unique(d.record.Value)
	if !isSent || p.row(from.produce).tp != d.tp {
		p.report("phantom", q, []ID{d.id}, "has the value %d", d.record.Value)
		return
	}
	switch produce := p.row(from.produce); {
	case produce.outcome == Fail || (p.ReadCommitted && p.txns.of(produce).outcome == Fail):
		p.report("failed-read", q, []ID{from.produce, d.id}, "was refused or aborted, and is delivered")
	case d.record.Value != q.Value:
		p.report("inconsistent-offsets", q, []ID{d.id}, "has the values %d and %d", q.Value, d.record.Value)
	}
}

// checkAgainstAcknowledgements checks that successful acknowledgements are durable, and that a delivery has fenced
// older leaders.
func (p *sharePartition) checkAgainstAcknowledgements(q *queuedRecord, d *delivery) {
	for _, a := range q.acks {
		switch {
		case a.outcome != OK || a.action == models.Renew:
		case a.finishes() && mustKnow(d.row, a.row):
			p.report("finished-record-delivered", q, []ID{a.id, d.id}, "is delivered after its %v", a.action)
		case q.isKept && a.invoke > d.ret && a.maxEpoch() < d.minEpoch():
			p.report("fenced-acknowledgement", q, []ID{d.id, a.id}, "is acknowledged by a deposed leader")
		}
	}
}

// checkRedelivery checks two deliveries of a record. first was requested first.
func (p *sharePartition) checkRedelivery(q *queuedRecord, first, second *delivery) {
	isKnownRelease := func(a acknowledgement) bool {
		return a.outcome == OK && a.action == models.Release && mustKnow(second.row, a.row)
	}
	if !hasSameLeader(first.row, second.row) && !slices.ContainsFunc(first.acks, isKnownRelease) {
		return
	}
	if first.ret >= second.invoke && first.record.Count > second.record.Count {
		first, second = second, first
	}
	isConcurrentFinish := func(a acknowledgement) bool { // checkAgainstAcknowledgements has the earlier ones
		return p.finishesInTime(a, first) && hasSameLeader(first.row, second.row) && !mustKnow(second.row, a.row)
	}
	ops, count := []ID{first.id, second.id}, first.record.Count
	switch waited := time.Duration(second.ret - p.lockedUntil(first)); {
	case waited < 0:
		p.report("two-holders", q, ops, "is delivered again %v before its lock can have ended", -waited)
	case second.record.Count <= count:
		p.report("wrong-delivery-count", q, ops, "has the count %d after %d", second.record.Count, count)
	case slices.ContainsFunc(first.acks, isConcurrentFinish):
		p.report("finished-record-delivered", q, ops, "has the count %d, but was finished at %d",
			second.record.Count, count)
	case waited < p.backoffAfter(count):
		p.report("early-retry", q, ops, "has waited for at most %v instead of %v", waited, p.backoffAfter(count))
	}
}

// finishesInTime reports whether an acknowledgement has finished a record while it certainly had the lock of d.
func (p *sharePartition) finishesInTime(a acknowledgement, d *delivery) bool {
	isLocked := a.invoke == p.lockedUntil(d) && a.ret < d.invoke+int64(p.Lock) && p.sessions[d.process].isFirst
	return a.outcome == OK && a.finishes() && isLocked && hasSameLeader(a.row, d.row)
}

func (p *sharePartition) backoffAfter(count int16) time.Duration {
	const maxDoublings = 24 // Kafka allows 25 deliveries
	return min(p.Backoff<<min(max(count-1, 0), maxDoublings), max(p.MaxBackoff, p.Backoff))
}

// checkOutcome checks how a record has ended.
func (p *sharePartition) checkOutcome(q *queuedRecord) {
	has := func(action models.AcknowledgeType) bool {
		return slices.ContainsFunc(q.acks, func(a acknowledgement) bool { return a.action == action })
	}
	last := ID(-1)
	if len(q.deliveries) > 0 {
		last = q.deliveries[len(q.deliveries)-1].id
	}
	switch {
	case q.deadLetter >= 0 && !has(models.Reject) && p.exhaustedAt(q) == never:
		p.report("false-dead-letter", q, []ID{last, q.deadLetter}, "was neither rejected nor at the delivery limit")
	case !q.isKept || has(models.Accept):
	case p.finishedAt(q) == never:
		p.report("unfinished-record", q, []ID{last, p.drained}, "is dropped after %d deliveries", len(q.deliveries))
	case p.DeadLetters && q.deadLetter < 0:
		p.report("lost-dead-letter", q, []ID{last, p.drained}, "was not accepted, and has no dead letter")
	}
}

// checkKeyOrder compares each delivery with the previous record of its key, and with those before it up to one that
// was delivered.
func (p *sharePartition) checkKeyOrder(records []*queuedRecord) {
	for i, q := range records {
		for _, d := range q.deliveries {
			for _, previous := range slices.Backward(records[:i]) {
				p.checkSuccessor(previous, d)
				if len(previous.deliveries) > 0 {
					break
				}
			}
		}
	}
}

// checkSuccessor checks the delivery of a later record with the key of q.
func (p *sharePartition) checkSuccessor(q *queuedRecord, next *delivery) {
	last := ID(-1)
	for _, d := range q.deliveries {
		last = d.id
		switch {
		case mustKnow(d.row, next.row):
			p.report("key-order", q, []ID{next.id, d.id}, "is delivered after %d", next.record.Offset)
			return
		case d.id == next.id || (hasSameLeader(d.row, next.row) && p.lockedUntil(d) > next.ret):
			p.report("key-order", q, []ID{d.id, next.id}, "is locked when %d is delivered", next.record.Offset)
			return
		}
	}
	if q.isKept && p.finishedAt(q) > next.ret {
		p.report("key-order", q, []ID{last, next.id}, "is not finished when %d is delivered", next.record.Offset)
	}
}
