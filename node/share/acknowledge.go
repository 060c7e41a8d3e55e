package share

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
)

// Types of acknowledgements, numbered as in the protocol.
const (
	Gap int8 = iota // the offset has no record for the application
	Accept
	Release
	Reject
	Renew // KIP-1222
)

// Acknowledgement is for the offsets from First to Last. It has one type for all of them, or one for each.
type Acknowledgement struct {
	First, Last int64
	Types       []int8
}

func (a *Acknowledgement) typeAt(offset int64) int8 {
	if len(a.Types) == 1 {
		return a.Types[0]
	}
	return a.Types[offset-a.First]
}

// AreValid reports whether acknowledgements ascend, and have the right number of known types.
func AreValid(all []Acknowledgement, mayRenew bool) bool {
	isUnknown := func(t int8) bool { return t < Gap || t > Renew || (t == Renew && !mayRenew) }
	previous := int64(-1)
	for _, a := range all {
		n := int64(len(a.Types))
		if a.First < previous || a.Last < a.First || n == 0 || (n > 1 && a.Last-a.First != n-1) ||
			slices.ContainsFunc(a.Types, isUnknown) {
			return false
		}
		previous = a.Last
	}
	return true
}

// TypeCounts has a number of records for each type of acknowledgement.
type TypeCounts [Renew + 1]int64

// Acknowledge applies all of some valid acknowledgements, or none, and adds them to counts. The client may get the
// result when IsDurable reports true for the returned number of a write. As in Kafka, offsets below the start offset
// are ignored.
//
// The errors are INVALID_RECORD_STATE for a record that the holder has not acquired, and INVALID_REQUEST for one beyond
// those that were fetched.
func (p *Partition) Acknowledge(
	now time.Duration, h Holder, all []Acknowledgement, counts *TypeCounts,
) (write uint64, err *kerr.Error) {
	start := p.Start()
	for len(all) > 0 && all[0].Last < start {
		all = all[1:]
	}
	for i, a := range all {
		if i > 0 && a.First == all[i-1].Last {
			return 0, kerr.InvalidRecordState
		}
		if err := p.check(h, a, start); err != nil {
			return 0, err
		}
	}
	for _, a := range all {
		entries := p.between(a.First, a.Last)
		for i := range entries {
			e := &entries[i]
			t := a.typeAt(e.offset)
			p.apply(now, e, t)
			counts[t]++
			if t != Renew {
				write = p.writes.nextNumber()
			}
		}
	}
	return write, nil
}

// check returns an error unless the holder has all records of an acknowledgement from start on.
func (p *Partition) check(h Holder, a Acknowledgement, start int64) *kerr.Error {
	switch end := max(p.knownEnd, p.next); {
	case a.Last >= end && start < end:
		return kerr.InvalidRequest
	case a.Last >= p.next, !p.Settings.MayRenew && slices.Contains(a.Types, Renew):
		return kerr.InvalidRecordState
	}
	entries := p.between(a.First, a.Last)
	isOthers := func(e entry) bool { return e.phase != acquired || e.holder != h }
	if int64(len(entries)) != a.Last-max(a.First, start)+1 || slices.ContainsFunc(entries, isOthers) {
		return kerr.InvalidRecordState
	}
	return nil
}

func (p *Partition) apply(now time.Duration, e *entry, t int8) {
	switch t {
	case Gap:
		p.change(e, finishing, Archived)
	case Accept:
		p.change(e, finishing, Acknowledged)
	case Release:
		p.release(now, e)
	case Reject:
		p.reject(e)
	case Renew:
		p.setDeadline(e, now+p.Settings.LockDuration)
	}
}

// ReleaseAll releases the records of a holder. Their deliveries stay counted.
func (p *Partition) ReleaseAll(now time.Duration, h Holder) {
	for i := range p.entries {
		if e := &p.entries[i]; e.phase == acquired && e.holder == h {
			p.release(now, e)
		}
	}
}

// release ends a delivery that has failed.
func (p *Partition) release(now time.Duration, e *entry) {
	if e.deliveries >= p.Settings.DeliveryLimit {
		e.isExhausted = true
		p.reject(e)
		return
	}
	e.deadline = 0
	if p.Settings.Backoff > 0 {
		e.deadline = now + p.Settings.backoffAfter(e.deliveries)
	}
	p.change(e, releasing, Available)
}

// reject archives an entry, after its dead letter if the group has them.
func (p *Partition) reject(e *entry) {
	if p.Settings.HasDeadLetters {
		p.change(e, rejecting, Archiving)
	} else {
		p.change(e, finishing, Archived)
	}
}

// Rejected is a record that waits for its dead letter (KIP-1191).
type Rejected struct {
	Offset      int64
	Deliveries  int16
	IsExhausted bool // it has reached the delivery limit; otherwise a consumer has rejected it
}

// HasRejected reports whether records wait for their dead letters.
func (p *Partition) HasRejected() bool { return p.counts[rejected] > 0 }

// Rejected returns the first records that wait for their dead letters.
func (p *Partition) Rejected(limit int) (some []Rejected) {
	for i := 0; len(some) < min(limit, p.counts[rejected]); i++ {
		if e := &p.entries[i]; e.phase == rejected {
			some = append(some, Rejected{e.offset, e.deliveries, e.isExhausted})
		}
	}
	return some
}

// Archive ends records from Rejected. Their dead letters must be durable.
func (p *Partition) Archive(some []Rejected) {
	for _, r := range some {
		p.change(&p.entries[p.search(r.Offset)], finishing, Archived)
	}
}
